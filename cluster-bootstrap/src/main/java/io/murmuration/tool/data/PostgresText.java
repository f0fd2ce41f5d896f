package io.murmuration.tool.data;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits the text in which PostgreSQL writes several values. It throws {@link BadField}. */
final class PostgresText {
    static final String NULL_MARKER = "\\N";

    private static final Pattern BOUNDS = Pattern.compile("(\\[-?\\d+:-?\\d+])++=");
    private static final Pattern RANGE = Pattern.compile("empty|\\[[^,]*,[^,]*[])]|\\([^,]*,[^,]*]");

    /** Multiranges and arrays of boxes have commas in elements without quotes. */
    private static final Pattern PAIR = Pattern.compile("[\\[(][^]),]*+,[^]),]*+[])]");

    private final String text;
    private final String where;
    private int at;

    private PostgresText(String text, String where) {
        this.text = text;
        this.where = where;
    }

    /** Splits a line of COPY's text format. */
    static List<@Nullable String> cellsOf(String line, char separator, String nullMarker) {
        List<@Nullable String> cells = new ArrayList<>();
        for (int at = 0; at <= line.length(); at++) {
            StringBuilder cell = new StringBuilder();
            int end = at + nullMarker.length();
            boolean isNull = line.startsWith(nullMarker, at) && (end == line.length() || line.charAt(end) == separator);
            for (at = isNull ? end : at; at < line.length() && line.charAt(at) != separator; at++) {
                cell.append(
                        line.charAt(at) == '\\'
                                ? unescaped(++at < line.length() ? line.charAt(at) : -1)
                                : line.charAt(at));
            }
            cells.add(isNull ? null : cell.toString());
        }
        return cells;
    }

    /** What a character stands for after a backslash in COPY's text format. */
    static char unescaped(int escaped) {
        int known = "bfnrtv\\,;|".indexOf(escaped);
        if (known < 0) {
            throw new BadField(
                    "", "It has a backslash that the text format of \\copy does not write. Check --format and --null.");
        }
        return "\b\f\n\r\t\013\\,;|".charAt(known);
    }

    /** Whether a cell has backslashes, and only such as COPY's text format writes. */
    static boolean mayBeEscaped(String cell) {
        return cell.contains("\\") && !cell.replaceAll("\\\\[bfnrtv\\\\]", "").contains("\\");
    }

    static boolean isArray(String text) {
        return text.startsWith("{") || BOUNDS.matcher(text).lookingAt();
    }

    /** The elements of an array. Those of its further dimensions stay the text of an array. */
    static List<@Nullable String> elementsOf(String text, boolean mayNest, String where) {
        if (!text.startsWith("{")) {
            throw BadField.withSql(where, "The array does not begin at 1, which a list cannot keep.", "to_json(%s)");
        } else if (text.startsWith("{{") && !mayNest) {
            throw BadField.withSql(where, "The array has more dimensions than its field.", "array(select unnest(%s))");
        }
        PostgresText array = new PostgresText(text, where);
        List<@Nullable String> elements = new ArrayList<>();
        array.require(array.skip("{"));
        while (!array.skip("}")) {
            array.require(elements.isEmpty() || array.skip(","));
            elements.add(array.element());
        }
        array.require(array.at == text.length());
        return elements;
    }

    static String hstoreAsJson(String text, String where) {
        PostgresText pairs = new PostgresText(text, where);
        StringJoiner json = new StringJoiner(",", "{", "}");
        while (pairs.at < text.length()) {
            pairs.require(pairs.at == 0 || pairs.skip(", "));
            String key = JsonLines.quoted(pairs.quoted());
            pairs.require(pairs.skip("=>"));
            json.add(key + ":" + (pairs.skip("NULL") ? "null" : JsonLines.quoted(pairs.quoted())));
        }
        return json.toString();
    }

    /** The parts of a composite or range have no names, and their order need not be that of a record's fields. */
    static void refuseUnnamed(String text, String where) {
        if (RANGE.matcher(text).matches() && !text.contains("{")) {
            throw BadField.withSql(
                    where,
                    "A range does not name its bounds. Use the names of your fields for low and high.",
                    "json_build_object('low', lower(%s), 'high', upper(%s))");
        } else if (text.startsWith("(")) {
            throw BadField.withSql(
                    where,
                    "It does not name its parts. Those of a range or point need json_build_object.",
                    "to_json(%s)");
        }
    }

    private @Nullable String element() {
        int start = at;
        if (peek() == '"') {
            return quoted();
        }
        for (int depth = 0; depth > 0 || (peek() != ',' && peek() != '}'); ) {
            if (peek() == '"') {
                var _ = quoted();
            } else {
                depth += peek() == '{' ? 1 : peek() == '}' ? -1 : 0;
                at++;
            }
        }
        String element = text.substring(start, at);
        if (PAIR.matcher(text).region(start, text.length()).lookingAt()) {
            throw BadField.withSql(where, "Its elements may contain commas.", "to_json(array(select unnest(%s)))");
        }
        require(element.startsWith("{") || !(element.isEmpty() || element.contains("\"") || element.contains("\\")));
        return element.equals("NULL") ? null : element;
    }

    private String quoted() {
        require(skip("\""));
        StringBuilder content = new StringBuilder();
        for (; !skip("\""); at++) {
            at += peek() == '\\' ? 1 : 0;
            content.append(peek());
        }
        return content.toString();
    }

    private char peek() {
        require(at < text.length());
        return text.charAt(at);
    }

    private boolean skip(String expected) {
        boolean found = text.startsWith(expected, at);
        at += found ? expected.length() : 0;
        return found;
    }

    private void require(boolean wellFormed) {
        if (!wellFormed) {
            throw new BadField(
                    where, "A list must be an array of JSON or PostgreSQL, and a map a JSON object or an hstore.");
        }
    }
}
