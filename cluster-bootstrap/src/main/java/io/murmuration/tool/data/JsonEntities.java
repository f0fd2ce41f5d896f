package io.murmuration.tool.data;

import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.Codec;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.data.ColumnOptions.Format;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads JSON with one entity or row in each object. Not thread-safe. */
final class JsonEntities {
    private static final String PSQL = "psql -XqAt -c 'select to_jsonb(t) from TABLE t'";

    /** PostgreSQL may have written the name of its only column first, and NULL for an empty json_agg. */
    private static final Pattern START =
            Pattern.compile("(?<header>\\w+\\r?\\n)?\\s*+(?:(?<none>\\\\N\\s*\\z)|\\z|\"?\\[\\s*]"
                    + "|(?:\\[\\s*)?\\{|(?<quoted>\"[\\s\\[]*\\{\\s*\"\"))");

    /** One of JSON's escapes after COPY's text format. That of a quote is then no longer valid JSON. */
    private static final Pattern DOUBLED = Pattern.compile("\\\\\\\\(?:[bfnrt/]|u\\p{XDigit}{4}|\\\\\\\\)");

    private final InputText in;
    private final EntityColumns columns;
    private final Matcher start;
    private long firstDoubled;
    private boolean formatIsKnown;

    JsonEntities(InputText in, EntityColumns columns) {
        this.in = in;
        this.columns = columns;
        this.start = START.matcher(in.beginning);
    }

    boolean recognizes() {
        return start.lookingAt()
                && (header().isEmpty() || header().contains("json"))
                && columns.score(List.of(header())) == 0;
    }

    private String header() {
        return Objects.requireNonNullElse(start.group("header"), "");
    }

    /** Reads a file that it has recognized. An entity's origin is its first line, added to the file's. */
    void readInto(Item.Sink sink, long origin) throws IOException {
        FileOptions options = columns.options;
        if (in.beginning.isEmpty() && options.format != Format.JSON) {
            throw CommandException.unusable(in.file + " is empty, as after a query that has failed."
                    + " If it is the JSON of an empty table, pass " + options.advice("--format", "json") + ".");
        }
        Format format = start.group("quoted") != null || start.group().contains("\"[")
                ? Format.CSV
                : options.format == Format.TEXT ? Format.TEXT : Format.JSON;
        formatIsKnown = format == Format.CSV || format == options.format;
        in.skipFully(start.group("none") != null ? start.end() : header().length());
        JsonObjects objects = new JsonObjects(in, format, header().isEmpty() ? 1 : 2);
        try {
            for (Line line = next(objects); line != null; line = next(objects)) {
                sink.accept(Item.NO_SHARD, columns.entityOf(line.names(), line), origin + objects.line());
            }
        } catch (BadField | CommandException | Codec.CodecException failure) {
            checkEscapes();
            throw options.explained(BadField.at(in.file, objects.line(), failure));
        }
        checkEscapes();
    }

    private void checkEscapes() {
        if (firstDoubled == 0 || formatIsKnown) {
            return;
        } else if (!header().isEmpty()) {
            // COPY writes a header, but JSON has none.
            throw BadField.at(
                    in.file,
                    firstDoubled,
                    new BadField("", "Its backslashes may have been doubled. " + columns.options.whichFormat("json")));
        }
        columns.options.warnOfEscapes(firstDoubled, "json", "For plain JSON, use: " + PSQL + ".");
    }

    private @Nullable Line next(JsonObjects objects) throws IOException {
        String object;
        Map<String, String> fields;
        try {
            object = objects.next();
            if (object == null) {
                return null;
            }
            fields = JsonLines.fieldsOf(object);
        } catch (BadField malformed) {
            throw new BadField(
                    "",
                    malformed.getMessage() + " If \\copy has written it, pass "
                            + columns.options.advice("--format", "text")
                            + ". Otherwise, use: " + PSQL + ".");
        }
        fields.forEach(in::requireWellFormed);
        if (!formatIsKnown && object.contains("\\")) {
            formatIsKnown = DOUBLED.matcher(object).replaceAll("").contains("\\");
            firstDoubled = firstDoubled > 0 ? firstDoubled : objects.line();
        }
        return new Line(List.copyOf(fields.keySet()), List.copyOf(fields.values()));
    }

    private record Line(List<String> names, List<String> values) implements EntityColumns.Line {
        @Override
        public boolean isTyped() {
            return true;
        }

        @Override
        public boolean isEmpty(int column) {
            return values.get(column).equals("null");
        }

        @Override
        public String text(int column) {
            String json = values.get(column);
            try {
                return json.startsWith("\"")
                        ? JsonLines.unquoted(json)
                        : CellText.whole(json).toString();
            } catch (BadValue invalid) {
                throw isEmpty(column)
                        ? new BadField(names.get(column), "It has no value.")
                        : BadField.withSql(names.get(column), "It must be a string or a whole number.", "%s::text");
            }
        }

        @Override
        public String json(int column, ValueField field) {
            return field.fromJson(values.get(column), names.get(column));
        }
    }
}
