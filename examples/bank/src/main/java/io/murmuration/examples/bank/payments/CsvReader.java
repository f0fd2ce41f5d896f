package io.murmuration.examples.bank.payments;

import io.murmuration.examples.bank.payments.LineReader.Line;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads the non-empty records of a CSV file. Commons CSV receives one record at a time, because on a whole file it
 * buffers an unclosed quote without limit and cannot continue after an error. Here a malformed record costs one line.
 */
final class CsvReader implements Closeable {
    private static final int LINE_MAX = 4096;

    private final LineReader lines;
    private final CSVFormat format;
    private final Pattern separator;
    private final Predicate<String> literal;

    /** Lines read in search of a closing quote; about {@link LineReader#LENGTH_MAX} characters at most. */
    private final Deque<Line> lookahead = new ArrayDeque<>();

    /** Opens a file. In a line that {@code literal} accepts, quotes are ordinary characters. */
    CsvReader(Path path, char separator, Predicate<String> literal) throws IOException {
        this.format = CSVFormat.RFC4180
                .builder()
                .setDelimiter(separator)
                .setIgnoreSurroundingSpaces(true)
                .get();
        this.separator = Pattern.compile(String.valueOf(separator), Pattern.LITERAL);
        this.literal = literal;
        this.lines = LineReader.open(path);
    }

    /** Returns the next record that has a value or an error, or null at the end of the file. */
    @Nullable
    CsvRow next() throws IOException {
        for (Line line = nextLine(); line != null; line = nextLine()) {
            CsvRow row = read(line);
            if (row.error() != null || !row.isEmptyFrom(0)) {
                return row;
            }
        }
        return null;
    }

    /** Returns each line of a multi-line record as if it were a record without quotes; nothing for a single line. */
    List<CsvRow> linesIgnoringQuotes(CsvRow record) {
        List<CsvRow> rows = new ArrayList<>();
        if (record.text().contains("\n")) {
            for (String text : record.text().split("\n", -1)) {
                rows.add(row(record.line() + rows.size(), text, split(text.replace("\"", "")), null));
            }
        }
        return rows;
    }

    private CsvRow read(Line first) throws IOException {
        String text = first.text();
        if (literal.test(text)) {
            return row(first.number(), text, split(text), null);
        }
        String tooLong = text.length() > LINE_MAX ? "the line is longer than " + LINE_MAX + " characters" : null;
        List<String> fields = parse(text);
        if (fields != null) {
            return row(first.number(), text, fields, tooLong);
        }
        CsvRow multiline = endsInsideQuotes(text) ? readToClosingQuote(first, tooLong) : null;
        if (multiline != null) {
            return multiline;
        }
        String unpaired = "a quote is not closed, or text follows a closing quote; enclose the whole field in quotes"
                + " and double each quote inside it";
        return row(first.number(), text, split(text.replace("\"", "")), tooLong == null ? unpaired : tooLong);
    }

    /** Returns the record that starts at a line, or null, with the following lines unread, if it has no valid end. */
    private @Nullable CsvRow readToClosingQuote(Line first, @Nullable String error) throws IOException {
        List<Line> taken = new ArrayList<>();
        StringBuilder text = new StringBuilder(first.text());
        for (Line line = nextLine(); line != null; line = nextLine()) {
            taken.add(line);
            text.append('\n').append(line.text());
            if (text.length() > LineReader.LENGTH_MAX) {
                break;
            }
            if (line.text().contains("\"")) {
                List<String> fields = parse(text.toString());
                if (fields != null) {
                    return row(first.number(), text.toString(), fields, error);
                }
                if (!endsInsideQuotes(text.toString())) {
                    break;
                }
            }
        }
        for (int i = taken.size() - 1; i >= 0; i--) {
            lookahead.addFirst(taken.get(i));
        }
        return null;
    }

    private boolean endsInsideQuotes(String malformed) throws IOException {
        return parse(malformed + '"') != null;
    }

    /** Returns the fields of one record, or null if it is malformed. */
    private @Nullable List<String> parse(String text) throws IOException {
        try (CSVParser parser = CSVParser.parse(text, format)) {
            List<CSVRecord> records = parser.getRecords();
            return records.isEmpty() ? List.of() : records.get(0).toList();
        } catch (UncheckedIOException malformed) {
            return null;
        }
    }

    private List<String> split(String text) {
        return Arrays.asList(separator.split(text, -1));
    }

    private static CsvRow row(long line, String text, List<String> fields, @Nullable String error) {
        return new CsvRow(line, text, fields.stream().map(CsvReader::trim).toList(), error);
    }

    /** Also removes no-break spaces, which {@link String#strip} keeps. */
    private static String trim(String field) {
        String spaced = field.replace('\u00A0', ' ');
        int start = spaced.length() - spaced.stripLeading().length();
        return field.substring(start, start + spaced.strip().length());
    }

    private @Nullable Line nextLine() throws IOException {
        return lookahead.isEmpty() ? lines.next() : lookahead.removeFirst();
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
