package io.murmuration.tool.data;

import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.Codec;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV or the text format of PostgreSQL's COPY, with a header and one entity or row a record. It finds the
 * separator and the header by the names of the fields.
 */
final class CsvEntities {
    static final String COPY = "In PostgreSQL, use: \\copy (QUERY) to 'FILE' with (format csv, header).";

    private static final Pattern FOOTER = Pattern.compile("\\(\\d+ rows?\\)");
    private static final Set<String> USUAL_NULLS = Set.of("NULL", "null", "(null)", "<null>", "<NULL>", "[NULL]");
    private static final int TITLE_LINES_MAX = 20;
    private static final String SEPARATORS = ",;\t|";

    /** With this quote mode, an empty cell without quotes is null, as in PostgreSQL. */
    private static final CSVFormat FORMAT =
            CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL_NON_NULL).get();

    /** {@code end} is the number of characters up to the end of its line. */
    private record Header(CSVFormat format, List<String> names, int line, int end) {
        char separator() {
            return format.getDelimiterString().charAt(0);
        }
    }

    private CsvEntities() {}

    /** An entity's origin is its first line, added to the file's. */
    static void read(InputText in, EntityColumns columns, Item.Sink sink, long origin) throws IOException {
        Header header = headerOf(in, columns);
        long line = header.line();
        FileOptions options = columns.options;
        boolean isText = options.format == ColumnOptions.Format.TEXT;
        if (options.format == null && header.separator() == '\t') {
            options.warn(
                    "It was read as CSV, with its rules for quotes and empty cells. " + options.whichFormat("csv"));
        }
        in.skipFully(header.end());
        try (CSVParser parser = header.format()
                .builder()
                .setNullString(options.nullMarker)
                .get()
                .parse(in)) {
            columns.check(header.names());
            Iterator<CSVRecord> records = parser.iterator();
            while (true) {
                line = isText ? line + 1 : header.line() + parser.getCurrentLineNumber() + 1;
                in.beginRecord();
                List<@Nullable String> record = isText ? nextOfText(in, header, options) : next(records);
                if (record == null) {
                    return;
                }
                Line cells = new Line(header, record, options);
                if (cells.check(in, line)) {
                    sink.accept(Item.NO_SHARD, columns.entityOf(header.names(), cells), origin + line);
                }
            }
        } catch (BadField | CommandException | Codec.CodecException failure) {
            throw options.explained(BadField.at(in.file, line, failure));
        }
    }

    private static @Nullable List<@Nullable String> nextOfText(InputText in, Header header, FileOptions options)
            throws IOException {
        String line = in.readLine();
        return line == null
                ? null
                : PostgresText.cellsOf(
                        line.endsWith("\r") ? line.substring(0, line.length() - 1) : line,
                        header.separator(),
                        Objects.requireNonNullElse(options.nullMarker, PostgresText.NULL_MARKER));
    }

    private static @Nullable List<@Nullable String> next(Iterator<CSVRecord> records) {
        try {
            return records.hasNext()
                    ? new ArrayList<@Nullable String>(records.next().toList())
                    : null;
        } catch (UncheckedIOException failure) {
            if (failure.getCause() instanceof CSVException) {
                throw new BadField(
                        "",
                        "A quote is not closed, or text follows it. Write a quote inside a quoted value twice. "
                                + COPY);
            }
            throw failure;
        }
    }

    /** The first line with the most known names. */
    private static Header headerOf(InputText in, EntityColumns columns) {
        Header best = null;
        long most = 0;
        Matcher lines = Pattern.compile("([^\\r\\n]*)(\\r\\n?|\\n|\\z)").matcher(in.beginning);
        for (int line = 1, left = TITLE_LINES_MAX; left > 0 && most < 2 && lines.find(); line++) {
            left -= lines.group(1).isBlank() ? 0 : 1;
            for (int at = 0; at < SEPARATORS.length(); at++) {
                CSVFormat format =
                        FORMAT.builder().setDelimiter(SEPARATORS.charAt(at)).get();
                List<String> names = split(format, lines.group(1)).stream()
                        .map(name -> name == null ? "" : name.strip())
                        .toList();
                if (columns.score(names) > most) {
                    most = columns.score(names);
                    best = new Header(format, names, line, lines.end());
                }
            }
        }
        if (best == null) {
            throw CommandException.unusable(
                    in.file + " has no header that names its columns. " + COPY + " " + columns.expected());
        }
        return best;
    }

    /** Returns nothing unless the text is one record. */
    private static List<@Nullable String> split(CSVFormat format, String text) {
        try (CSVParser parser = CSVParser.parse(text, format)) {
            List<CSVRecord> records = parser.getRecords();
            return records.size() == 1
                    ? new ArrayList<@Nullable String>(records.get(0).toList())
                    : new ArrayList<>();
        } catch (IOException | UncheckedIOException malformed) {
            return new ArrayList<>();
        }
    }

    private record Line(Header header, List<@Nullable String> cells, FileOptions options)
            implements EntityColumns.Line {
        /** Returns false for an empty record. */
        boolean check(InputText in, long line) {
            List<String> names = header.names();
            boolean any = false;
            boolean repeatsHeader = true;
            for (int column = 0; column < cells.size(); column++) {
                String name = column < names.size() ? names.get(column) : "";
                String text = text(column);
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
            } else if (cells.size() == 1 && FOOTER.matcher(text(0)).matches()) {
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
            return text(column).isBlank();
        }

        @Override
        public String text(int column) {
            return Objects.requireNonNullElse(cells.get(column), "");
        }

        @Override
        public String json(int column, ValueField field) {
            String name = header.names().get(column);
            String text = field.isText() ? text(column) : text(column).strip();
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
                    text.isEmpty() && !(field.mayBeEmpty() && text(column).isEmpty()) ? null : text, name);
        }
    }
}
