package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.Codec;
import io.murmuration.tool.cli.CommandException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV with a header and one entity a record. It finds the separator and the header by the names of the fields.
 */
final class CsvEntities {
    private static final int TITLE_LINES_MAX = 20;
    private static final String SEPARATORS = ",;\t|";

    /** With this quote mode, an empty cell without quotes is null, as in PostgreSQL. */
    private static final CSVFormat FORMAT =
            CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL_NON_NULL).get();

    private static final CSVFormat ARRAY = CSVFormat.RFC4180
            .builder()
            .setEscape('\\')
            .setNullString("NULL")
            .setQuoteMode(QuoteMode.ALL_NON_NULL)
            .get();

    /** {@code end} is the number of characters up to the end of its line. */
    private record Header(CSVFormat format, List<String> names, int line, int end) {}

    private CsvEntities() {}

    /** An entity's origin is its first line, added to the file's. */
    static void read(InputText in, EntityColumns columns, Item.Sink sink, long origin) throws IOException {
        Header header = headerOf(in, columns);
        long line = header.line();
        if (in.skip(header.end()) != header.end()) {
            throw new EOFException(in.file + " was truncated.");
        }
        try (CSVParser parser = header.format().parse(in)) {
            columns.check(header.names());
            line++;
            for (Iterator<CSVRecord> records = parser.iterator();
                    hasNext(records);
                    line = header.line() + parser.getCurrentLineNumber() + 1) {
                in.beginRecord();
                Line cells = new Line(header, records.next());
                if (cells.check(in)) {
                    sink.accept(Item.NO_SHARD, columns.entityOf(header.names(), cells), origin + line);
                }
            }
        } catch (BadField | CommandException | Codec.CodecException failure) {
            throw BadField.at(in.file, line, failure);
        }
    }

    private static boolean hasNext(Iterator<CSVRecord> records) {
        try {
            return records.hasNext();
        } catch (UncheckedIOException failure) {
            if (failure.getCause() instanceof CSVException) {
                throw new BadField(
                        "", "A quote is not closed, or text follows it. Write a quote inside a quoted value twice.");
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
            throw CommandException.unusable(in.file
                    + " has no header that names its columns. In PostgreSQL, use \\copy with (FORMAT csv, HEADER). "
                    + columns.expected());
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

    private record Line(Header header, CSVRecord cells) implements EntityColumns.Line {
        /** Returns false for an empty record. */
        boolean check(InputText in) {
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
                            "The header has no name for this column. Quote a value that has the separator.");
                } else if (text.equals("\\N")) {
                    throw new BadField(
                            name, "\\N may stand for NULL. Write the file as CSV, with an empty cell instead.");
                }
            }
            for (int column = cells.size(); any && column < names.size(); column++) {
                if (!names.get(column).isEmpty()) {
                    throw new BadField(names.get(column), "The line ends before this column.");
                }
            }
            if (any && repeatsHeader) {
                throw new BadField("", "It repeats the header. Remove it.");
            }
            return any;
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
        public @Nullable String json(int column, EntityFields.Field field) {
            JavaType type = field.type();
            String text = text(column);
            if (type.hasRawClass(String.class)) {
                return cells.get(column) == null && field.absent() != null ? null : JsonLines.quoted(text);
            }
            text = text.strip();
            if (text.isEmpty()) {
                return null;
            } else if (header.format().getDelimiterString().equals(";") && CellText.mayHaveThousands(text)) {
                // Spreadsheets choose this separator where a comma marks the decimals.
                throw new BadField(
                        header.names().get(column),
                        "\"" + text + "\" has a point that may be a thousands separator. Remove it, or add a"
                                + " zero to the decimals.");
            } else if (text.startsWith("{") && (type.isCollectionLikeType() || type.isArrayType())) {
                return arrayOf(text, header.names().get(column));
            } else if (text.startsWith("{") || text.startsWith("[")) {
                JsonLines.tree(header.names().get(column), text);
                return text;
            }
            return JsonLines.quoted(text);
        }
    }

    /** Converts an array of PostgreSQL with one dimension. */
    private static String arrayOf(String text, String column) {
        if (text.equals("{}")) {
            return "[]";
        }
        List<@Nullable String> elements = split(ARRAY, text.substring(1, Math.max(1, text.length() - 1)));
        if (!text.endsWith("}") || text.startsWith("{{") || elements.isEmpty() || elements.contains(null)) {
            throw new BadField(
                    column, "It must be a JSON array, or an array of PostgreSQL with one dimension and no NULL.");
        }
        return elements.stream().map(String::valueOf).map(JsonLines::quoted).collect(Collectors.joining(",", "[", "]"));
    }
}
