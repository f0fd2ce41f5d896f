package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.murmuration.core.model.text.Printable;
import io.murmuration.tool.cli.CommandException;
import java.io.PrintWriter;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Prints the rows of a query as they come. No text can drive a terminal. JSON is exact, whereas a table and CSV replace
 * such characters with escapes. Not thread-safe.
 */
public final class ResultPrinter {
    /** The widths of a table's columns are those of so many rows. */
    private static final int ROWS_MEASURED = 1_000;

    /** A pipe takes a write of up to 4,096 bytes whole or not at all. */
    private static final int PIECE_CHARS = 1_000;

    /** Control characters other than tabs and line ends, and those that reverse the direction of text. */
    private static final Pattern CONTROLS =
            Pattern.compile("[\\p{Cc}\\u202a-\\u202e\\u2066-\\u2069&&[^\\t\\r\\n]]|\\r(?!\\n)");

    private static final Pattern FORMULA = Pattern.compile("[\\s\\h]*[-=+@\\uff0d\\uff1d\\uff0b\\uff20]|[\\t\\r]");
    private static final Pattern NUMBER = Pattern.compile("-[0-9]+(\\.[0-9]+)?");

    /** {@code JSON} is one document with all rows. */
    public enum Format {
        TABLE,
        CSV,
        JSONL,
        JSON
    }

    private final Format format;
    private final boolean keepsFormulas;
    private final PrintWriter out;
    private final StringBuilder unwritten = new StringBuilder();
    private long changed;

    public ResultPrinter(Format format, boolean keepsFormulas, PrintWriter out) {
        this.format = format;
        this.keepsFormulas = keepsFormulas;
        this.out = out;
    }

    /** How many cells of CSV differ from their values. */
    public long changed() {
        return changed;
    }

    void print(ResultSet rows) throws SQLException {
        ResultSetMetaData columns = rows.getMetaData();
        List<String> names = new ArrayList<>();
        List<String> types = new ArrayList<>();
        Set<String> used = new HashSet<>();
        for (int column = 1; column <= columns.getColumnCount(); column++) {
            names.add(Database.unused(columns.getColumnLabel(column), used));
            types.add(columns.getColumnTypeName(column));
        }
        List<List<String>> measured = new ArrayList<>(List.of(names));
        int[] widths = new int[names.size()];
        if (format == Format.CSV) {
            write(names.stream()
                    .map(name -> cellOf(TextNode.valueOf(name)))
                    .collect(Collectors.joining(",", "", "\n")));
        }
        long count = 0;
        while (rows.next()) {
            List<JsonNode> row = new ArrayList<>();
            for (int column = 0; column < names.size(); column++) {
                row.add(ResultValues.of(rows, column + 1, types.get(column)));
            }
            switch (format) {
                case TABLE ->
                    measured.add(row.stream()
                            .map(value -> value.isNull() ? "NULL" : ResultValues.textOf(value))
                            .toList());
                case CSV -> write(row.stream().map(this::cellOf).collect(Collectors.joining(",", "", "\n")));
                case JSONL -> write(objectOf(names, row) + "\n");
                case JSON -> write((count == 0 ? "{\"rows\":[\n" : ",\n") + objectOf(names, row));
            }
            if (++count % ROWS_MEASURED == 0) {
                flush(measured, widths);
            }
        }
        if (format == Format.JSON) {
            write(count == 0 ? "{\"rows\":[]}\n" : "\n]}\n");
        }
        flush(measured, widths);
        out.print(unwritten);
        requireWritten();
    }

    /**
     * Writes pieces that never end with a line break. Only the complete output ends with one, so its reader can tell if
     * this process has failed or was killed.
     */
    private void write(CharSequence text) {
        unwritten.append(text);
        int from = 0;
        for (int to = PIECE_CHARS; to < unwritten.length(); to++) {
            if (unwritten.charAt(to - 1) != '\n') {
                out.append(unwritten, from, to).flush();
                from = to;
                to += PIECE_CHARS;
            }
        }
        unwritten.delete(0, from);
    }

    private void flush(List<List<String>> lines, int[] widths) {
        if (format == Format.TABLE) {
            lines.replaceAll(line -> line.stream().map(Printable::of).toList());
            lines.forEach(line -> Arrays.setAll(
                    widths, at -> Math.max(widths[at], line.get(at).length())));
            for (List<String> line : lines) {
                StringBuilder text = new StringBuilder();
                for (int at = 0; at < widths.length; at++) {
                    text.append(line.get(at))
                            .append(
                                    at == widths.length - 1
                                            ? "\n"
                                            : " "
                                                    .repeat(widths[at]
                                                            - line.get(at).length()
                                                            + 2));
                }
                write(text);
            }
        }
        lines.clear();
        requireWritten();
    }

    private void requireWritten() {
        if (out.checkError()) {
            throw CommandException.problem(
                    "output", "The output is incomplete, because its reader has ended or its disk is full.");
        }
    }

    private static String objectOf(List<String> names, List<JsonNode> row) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (int at = 0; at < row.size(); at++) {
            object.set(names.get(at), row.get(at));
        }
        return Printable.of(object.toString());
    }

    /** Only null is an empty cell without quotes. */
    private String cellOf(JsonNode value) {
        if (value.isNull()) {
            return "";
        }
        String exact = ResultValues.textOf(value);
        String text = value.isTextual()
                ? CONTROLS.matcher(exact).replaceAll(found -> Matcher.quoteReplacement(Printable.of(found.group())))
                : Printable.of(exact);
        if (value.isTextual()) {
            boolean isFormula =
                    FORMULA.matcher(text).lookingAt() && !NUMBER.matcher(text).matches();
            text = isFormula && !keepsFormulas ? "'" + text : text;
            changed += text.equals(exact) ? 0 : 1;
        }
        return value.isTextual() || text.contains(",") || text.contains("\"")
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }
}
