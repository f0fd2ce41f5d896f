package io.murmuration.tool.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.model.text.Printable;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code --json} option and a command's output. Standard output gets either text or one JSON document, so a command
 * calls both {@link #line} and {@link #document}. Progress goes to standard error. Control characters are printed as
 * escape sequences, so that text from a node or a file cannot drive the terminal.
 */
public final class Output {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--json", description = "Print one JSON document instead of text, also for an error.")
    private boolean json;

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public boolean isJson() {
        return json;
    }

    /** Standard output, for a command that makes its own text printable. */
    public PrintWriter writer() {
        return spec.commandLine().getOut();
    }

    /** Prints a line of the text result, formatted like {@link String#format}. Does nothing with {@code --json}. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation needs another dependency
    public void line(String format, Object... values) {
        if (!json) {
            spec.commandLine().getOut().println(printable(String.format(Locale.ROOT, format, values)));
        }
    }

    /** A row of a table, with a hyphen for each value that is null or empty. */
    public static List<String> row(@Nullable Object... values) {
        return Arrays.stream(values)
                .map(value -> value == null || "".equals(value) ? "-" : value.toString())
                .toList();
    }

    /** Prints a table below headings that are separated by spaces. */
    public void table(String headings, Stream<List<String>> rows) {
        table(Stream.concat(Stream.of(List.of(headings.split(" "))), rows).toList());
    }

    /** Prints rows of equal length in aligned columns. Does nothing with {@code --json}. */
    public void table(List<List<String>> rows) {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], printable(row.get(i)).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = printable(row.get(i));
                text.append(cell).append(" ".repeat(widths[i] - cell.length() + 2));
            }
            line("%s", text.toString().stripTrailing());
        }
    }

    /** Prints the result with {@code --json}, and does nothing without it. Call it once, when nothing can fail. */
    public void document(JsonNode result) {
        if (json) {
            spec.commandLine().getOut().println(printable(result));
        }
    }

    /** Prints a line to standard error at once. */
    public void progress(String text) {
        spec.commandLine().getOut().flush();
        spec.commandLine().getErr().println(printable(text));
        spec.commandLine().getErr().flush();
    }

    /** Prints advice for a person to standard error. Does nothing with {@code --json}. */
    public void hint(String text) {
        if (!json) {
            progress(text);
        }
    }

    /** Jackson escapes only ASCII control characters. The others occur only in strings, so they can be replaced. */
    public static String printable(JsonNode document) {
        return String.join(
                "\n", document.toPrettyString().lines().map(Output::printable).toList());
    }

    public static String printable(String text) {
        return Printable.of(text);
    }
}
