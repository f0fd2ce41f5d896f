package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.ReferencePage.header;
import static io.murmuration.bootstrap.ReferencePage.markdown;
import static io.murmuration.bootstrap.ReferencePage.row;

import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command-line reference from the picocli model, which also produces {@code --help}. */
final class CliReferenceTest {
    private static final String INTRODUCTION = """
            # Command-line reference

            This page lists every command of `murmuration` with its options, as `murmuration COMMAND --help` does.
            `murmuration --version` prints the version. [The murmuration command](../operations/cli.md) explains how to
            run the tool, and describes its [exit codes](../operations/cli.md#exit-codes) and
            [JSON output](../operations/cli.md#json-output).
            """;

    private final CommandSpec root = new CommandLine(MurmurationCommand.class).getCommandSpec();

    /** The rows of the options with which most commands reach a node. The page lists them once. */
    private final List<String> connection = Stream.of(
                    "--url", "--discover", "--token-file", "--tls-ca", "--tls-certificate", "--tls-key")
            .map(name -> rowOf(root.subcommands().get("status").getCommandSpec().findOption(name)))
            .toList();

    @Test
    void theReferenceMatchesTheCommands() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION).append(header("Command", "Purpose"));
        for (CommandSpec command : subcommands(root)) {
            String link = "[`" + command.name() + "`](#" + command.name() + ")";
            page.append(row(link, text(command.usageMessage().description()).replaceFirst("\\. .*", ".")));
        }
        page.append("\n## Connection options\n\nThe commands that contact running nodes share these options.\n")
                .append(header("Option", "Meaning"))
                .append(String.join("", connection));
        subcommands(root).forEach(command -> describe(command, "##", page));

        ReferencePage.check("cli.md", page.toString());
    }

    private void describe(CommandSpec command, String heading, StringBuilder page) {
        page.append("\n" + heading
                        + command.qualifiedName().substring(root.name().length()) + "\n\n")
                .append(text(command.usageMessage().description()))
                .append("\n\n```text\n" + synopsis(command) + "\n```\n");
        List<String> rows = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(option -> !option.usageHelp() && !option.versionHelp())
                                .sorted(Comparator.comparing(OptionSpec::longestName)))
                .filter(argument -> !argument.hidden())
                .map(CliReferenceTest::rowOf)
                .toList();
        boolean connects = rows.containsAll(connection);
        String own = rows.stream()
                .filter(row -> !connects || !connection.contains(row))
                .collect(Collectors.joining());
        if (!own.isEmpty()) {
            page.append(header("Argument", "Meaning")).append(own);
        }
        if (connects) {
            page.append("\nIt also takes the [connection options](#connection-options).\n");
        }
        if (command.usageMessage().footer().length > 0) {
            String examples = String.join("\n", command.usageMessage().footer()).stripIndent();
            page.append("\nFor example:\n\n```sh\n" + examples + "\n```\n");
        }
        if (!command.usageMessage().exitCodeList().isEmpty()) {
            page.append(header("Exit code", "Meaning"));
            command.usageMessage().exitCodeList().forEach((code, meaning) -> page.append(row(code, text(meaning))));
        }
        subcommands(command).forEach(subcommand -> describe(subcommand, heading + "#", page));
    }

    /** Sorted, because reflection returns the methods that define subcommands in no fixed order. */
    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .sorted(Comparator.comparing(CommandSpec::name))
                .toList();
    }

    private static String synopsis(CommandSpec command) {
        command.usageMessage().abbreviateSynopsis(true);
        Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
        return help.synopsis(0).strip().replaceAll("\\s+", " ");
    }

    private static String rowOf(ArgSpec argument) {
        String name = argument.paramLabel() + (argument.splitRegex().equals(",") ? "[,...]" : "");
        if (argument instanceof OptionSpec option) {
            name = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + name);
        }
        String required = argument.isOption() && argument.required() && argument.group() == null ? "Required. " : "";
        return row("`" + name + "`", required + text(argument.description()));
    }

    private static String text(String... lines) {
        return markdown(String.join(" ", lines).replaceAll("(%n|\\s)+", " ").strip());
    }
}
