package io.murmuration.tool.journal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.ClassPathOption;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code murmuration journal} command. Each annotated method is a subcommand. */
@Command(
        name = "journal",
        description = "Reads the data directory of a stopped node, or a copy of it. Writes nothing.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the data is intact",
            "1:the data is corrupt",
            "2:usage error, or the directory is in use, unreadable or not a data directory"
        })
public final class JournalCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** The data directory parameter. */
    static final class Folder {
        @Parameters(paramLabel = "DIR", description = "The data directory (murmuration.data-dir).")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private Path folder;

        JournalInspection open() {
            return JournalInspection.of(folder);
        }
    }

    /** The output format option. */
    static final class Form {
        @Option(names = "--json", description = "Print JSON instead of text.")
        private boolean json;
    }

    /** The options that select entries. */
    static final class Selection {
        @Option(names = "--group", required = true, paramLabel = "NAME", description = "The name of the group.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String group;

        @Option(
                names = "--node",
                paramLabel = "NAME",
                description = "The node whose log to read, if the directory"
                        + " holds the group for several nodes (default: the directory's owner).")
        private @Nullable String node;

        @Option(
                names = "--from",
                paramLabel = "INDEX",
                description = "The first log index to print (default: the start of the log).")
        private long from = 1;

        @Option(
                names = "--to",
                paramLabel = "INDEX",
                description = "The last log index to print (default: the end of the log).")
        private long to = Long.MAX_VALUE;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing command; for example, run \"murmuration journal inspect DIR\".");
    }

    @Command(
            name = "inspect",
            description = "Shows segments, groups, terms, index ranges, snapshots and any corruption.",
            mixinStandardHelpOptions = true)
    int inspect(@Mixin Folder folder, @Mixin Form form) {
        return report(folder, form, Json::inspected, TextReport::inspected);
    }

    @Command(
            name = "verify",
            description = "Verifies every checksum, and reports what is corrupt, what is lost and how to recover.",
            mixinStandardHelpOptions = true)
    int verify(@Mixin Folder folder, @Mixin Form form) {
        return report(folder, form, Json::verified, TextReport::verified);
    }

    @Command(
            name = "dump",
            description =
                    "Prints a group's log entries, one per line. Decodes commands whose classes are on the class path.",
            mixinStandardHelpOptions = true)
    int dump(
            @Mixin Folder folder,
            @Mixin Selection selection,
            @Mixin ClassPathOption classPath,
            @Mixin Form form,
            @Option(
                            names = "--records",
                            description =
                                    "Print all records in journal order, including terms and votes, log bases, and"
                                            + " overwritten or compacted entries.")
                    boolean records) {
        return walk(
                folder,
                selection,
                classPath,
                records,
                commands -> form.json
                        ? new JsonLines(out(), commands, JsonLines.Bytes.SHORT)
                        : new TextLines(out(), commands));
    }

    @Command(
            name = "export",
            description = "Prints a group's log entries as JSON lines with the full payload, for other tools.",
            mixinStandardHelpOptions = true)
    int export(@Mixin Folder folder, @Mixin Selection selection, @Mixin ClassPathOption classPath) {
        return walk(
                folder, selection, classPath, false, commands -> new JsonLines(out(), commands, JsonLines.Bytes.WHOLE));
    }

    private int walk(
            Folder folder,
            Selection selection,
            ClassPathOption classPath,
            boolean records,
            Function<CommandReader, EntryWalk.Sink> sink) {
        if (selection.from < 1 || selection.to < selection.from) {
            throw new ParameterException(
                    spec.commandLine(),
                    "The index range from " + selection.from + " to " + selection.to
                            + " is invalid; --from must be at least 1, and --to must not be less than --from.");
        }
        try (JournalInspection inspection = folder.open();
                CommandReader commands = CommandReader.open(classPath.loader(), err())) {
            ReplicaFacts replica = ReplicaFacts.choose(inspection, selection.group, selection.node);
            EntryWalk walk = new EntryWalk(replica, selection.from, selection.to, records, sink.apply(commands));
            inspection.events(replica.persistenceId(), 1, Long.MAX_VALUE, walk::take);
            out().flush();
            return notes(inspection, replica, selection.from, records);
        }
    }

    /** Prints notes on compaction and corruption to standard error, and returns the exit code. */
    private int notes(JournalInspection inspection, ReplicaFacts replica, long from, boolean records) {
        long base = replica.base().index();
        if (base >= from && from > 1 && !records) {
            err().println("The log begins after index " + base
                    + ", because a snapshot covers the earlier entries; use --records to see those that are still on"
                    + " disk.");
        }
        String doubt = replica.doubt();
        if (doubt != null) {
            err().println(doubt);
        }
        boolean damaged = doubt != null || !inspection.damages().isEmpty();
        if (damaged) {
            err().println("The data directory is corrupt; run \"murmuration journal verify " + inspection.folder()
                    + "\" for details.");
        }
        return damaged ? ExitCodes.PROBLEM : ExitCodes.FINE;
    }

    private int report(Folder folder, Form form, Function<FolderFacts, ObjectNode> json, Consumer<TextReport> text) {
        try (JournalInspection inspection = folder.open()) {
            FolderFacts facts = FolderFacts.of(inspection, new ByteProgress(this::progress));
            if (form.json) {
                out().println(json.apply(facts).toPrettyString());
            } else {
                text.accept(new TextReport(facts, out()));
            }
            return facts.damages().isEmpty() ? ExitCodes.FINE : ExitCodes.PROBLEM;
        }
    }

    private void progress(String line) {
        err().println(Output.printable(line));
        err().flush();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
