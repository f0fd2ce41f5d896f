package io.murmuration.tool.data;

import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.Codec;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV or the text format of PostgreSQL's COPY, with a header and one entity or row a record. It finds the
 * separator and the header by the names of the fields.
 */
final class CsvEntities {
    static final String COPY = "In PostgreSQL, use: \\copy (QUERY) to 'FILE' with (format csv, header).";

    static final Pattern FOOTER = Pattern.compile("\\(\\d+ rows?\\)");
    static final Set<String> USUAL_NULLS = Set.of("NULL", "null", "(null)", "<null>", "<NULL>", "[NULL]");

    private CsvEntities() {}

    /** An entity's origin is its first line, added to the file's. */
    static void read(InputText in, EntityColumns columns, Item.Sink sink, long origin) throws IOException {
        CsvHeader header = CsvHeader.find(in, columns::score);
        if (header == null) {
            throw CommandException.unusable(
                    in.file + " has no header that names its columns. " + COPY + " " + columns.expected());
        }
        long line = header.line();
        FileOptions options = columns.options;
        boolean isText = options.format == ColumnOptions.Format.TEXT;
        if (options.format == null && header.separator() == '\t') {
            options.warn(
                    "It was read as CSV, with its rules for quotes and empty cells. " + options.whichFormat("csv"));
        }
        boolean doubtsSpaces = options.format == null && header.hasDoubtfulSpaces(in);
        in.skipFully(header.end());
        try (CSVParser parser = header.format()
                .builder()
                .setNullString(options.nullMarker)
                .setIgnoreSurroundingSpaces(
                        options.format == null && header.format().getIgnoreSurroundingSpaces())
                .get()
                .parse(in)) {
            columns.check(header.names());
            Iterator<CSVRecord> records = parser.iterator();
            while (true) {
                line = isText ? line + 1 : header.line() + parser.getCurrentLineNumber() + 1;
                in.beginRecord();
                List<@Nullable String> record =
                        isText ? nextOfText(in, header, options) : CsvHeader.next(records, " " + COPY);
                if (record == null) {
                    return;
                }
                Line cells = new Line(header, record, options, doubtsSpaces);
                if (cells.check(in, line)) {
                    sink.accept(Item.NO_SHARD, columns.entityOf(header.names(), cells), origin + line);
                }
            }
        } catch (BadField | CommandException | Codec.CodecException failure) {
            throw options.explained(BadField.at(in.file, line, failure));
        }
    }

    private static @Nullable List<@Nullable String> nextOfText(InputText in, CsvHeader header, FileOptions options)
            throws IOException {
        String line = in.readLine();
        return line == null
                ? null
                : PostgresText.cellsOf(
                        line.endsWith("\r") ? line.substring(0, line.length() - 1) : line,
                        header.separator(),
                        Objects.requireNonNullElse(options.nullMarker, PostgresText.NULL_MARKER));
    }

    private record Line(CsvHeader header, List<@Nullable String> cells, FileOptions options, boolean doubtsSpaces)
            implements EntityColumns.Line {
        /** Returns false for an empty record. */
        boolean check(InputText in, long line) {
            List<String> names = header.names();
            boolean any = false;
            boolean repeatsHeader = true;
            for (int column = 0; column < cells.size(); column++) {
                String name = column < names.size() ? names.get(column) : "";
                String text = cell(column);
                in.requireWellFormed(name, text);
                any |= !text.isBlank();
                repeatsHeader &= text.equals(name);
                if (name.isEmpty() && !text.isBlank()) {
                    throw new BadField(
                            Integer.toString(column + 1),
                            "The header has no name for this column. Quote a value that has the separator. " + COPY);
                }
                checkAmbiguity(name, text, line);
            }
            for (int column = cells.size(); any && column < names.size(); column++) {
                if (!names.get(column).isEmpty()) {
                    throw new BadField(names.get(column), "The line ends before this column. " + COPY);
                }
            }
            if (any && repeatsHeader && options.format == null) {
                throw new BadField(
                        "",
                        "It repeats the header. Remove it, or if it is data, pass " + options.advice("--format", "csv")
                                + ".");
            } else if (cells.size() == 1 && FOOTER.matcher(cell(0)).matches()) {
                throw new BadField("", "It is the footer of psql. " + COPY);
            } else if (!any && cells.size() == names.size()) {
                options.warn("Lines in which every column is empty or NULL were left out, because they have no key.");
            }
            return any;
        }

        private void checkAmbiguity(String name, String text, long line) {
            if (options.nullMarker == null && USUAL_NULLS.contains(text)) {
                options.warn("The column " + name + " has the text " + text
                        + ". If that stands for a missing value, pass " + options.advice("--null", text) + ".");
            } else if (options.nullMarker == null
                    && options.format != ColumnOptions.Format.TEXT
                    && text.equals(PostgresText.NULL_MARKER)) {
                throw new BadField(
                        name,
                        "\\N may stand for NULL. If \\copy has written it without (format csv), pass "
                                + options.advice("--format", "text") + ". In CSV, pass "
                                + options.advice("--null", text) + ", or " + options.advice("--null", "")
                                + " if it is text.");
            } else if (options.format == null && PostgresText.mayBeEscaped(text)) {
                if (PostgresText.NULL_MARKER.equals(options.nullMarker)
                        && (header.separator() == '\t' || header.names().size() == 1)) {
                    throw new BadField(name, "Its backslashes may be escapes. " + options.whichFormat("csv"));
                }
                options.warnOfEscapes(line, "csv", COPY);
            }
        }

        @Override
        public boolean isEmpty(int column) {
            return cell(column).isBlank();
        }

        @Override
        public String text(int column) {
            if (doubtsSpaces && column > 0) {
                throw new BadField(
                        header.names().get(column),
                        "The file has a space after each separator, except in its header. To drop these spaces,"
                                + " add them to the header too. To keep them, pass "
                                + options.advice("--format", "csv") + ".");
            }
            return cell(column);
        }

        private String cell(int column) {
            return Objects.requireNonNullElse(cells.get(column), "");
        }

        @Override
        public String json(int column, ValueField field) {
            String name = header.names().get(column);
            String text = field.isText() ? text(column) : cell(column).strip();
            if (cells.get(column) == null) {
                // Most programs write an empty string like a missing value.
                boolean isEmptyString = field.type.hasRawClass(String.class)
                        && !field.mayBeMissing()
                        && options.nullMarker == null
                        && options.format != ColumnOptions.Format.TEXT;
                return field.fromText(isEmptyString ? "" : null, name);
            } else if (!field.isText()
                    && options.format == null
                    && header.separator() == ';'
                    && CellText.mayHaveThousands(text)) {
                // Spreadsheets choose this separator where a comma marks the decimals.
                throw new BadField(
                        name,
                        "\"" + text
                                + "\" has a point that may be a thousands separator. Remove it,"
                                + " or if it marks the decimals,"
                                + " pass " + options.advice("--format", "csv") + ".");
            }
            return field.fromText(
                    text.isEmpty() && !(field.mayBeEmpty() && cell(column).isEmpty()) ? null : text, name);
        }
    }
}
