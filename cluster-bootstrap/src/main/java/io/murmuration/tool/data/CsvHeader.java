package io.murmuration.tool.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.Nullable;

/**
 * The header of a CSV file, which also shows its separator.
 *
 * @param end the number of characters up to the end of its line
 */
record CsvHeader(CSVFormat format, List<String> names, int line, int end) {
    private static final int TITLE_LINES_MAX = 20;
    private static final String SEPARATORS = ",;\t|";
    private static final Pattern LINE = Pattern.compile("([^\\r\\n]*)(\\r\\n?|\\n|\\z)");

    /** With this quote mode, an empty cell without quotes is null, as in PostgreSQL. */
    private static final CSVFormat FORMAT =
            CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL_NON_NULL).get();

    /** Finds the first line with the most known names, or returns null. */
    static @Nullable CsvHeader find(InputText in, ToLongFunction<List<String>> known) {
        CsvHeader best = null;
        long most = 0;
        Matcher lines = LINE.matcher(in.beginning);
        for (int line = 1, left = TITLE_LINES_MAX; left > 0 && most < 2 && lines.find(); line++) {
            left -= lines.group(1).isBlank() ? 0 : 1;
            for (int at = 0; at < SEPARATORS.length(); at++) {
                char separator = SEPARATORS.charAt(at);
                CSVFormat format = FORMAT.builder()
                        .setDelimiter(separator)
                        .setIgnoreSurroundingSpaces(isPadded(lines.group(1), separator)
                                && linesAfter(in, lines.end()).stream().anyMatch(each -> isPadded(each, separator)))
                        .get();
                List<String> names = split(format, lines.group(1)).stream()
                        .map(name -> name == null ? "" : name.strip())
                        .toList();
                if (known.applyAsLong(names) > most) {
                    most = known.applyAsLong(names);
                    best = new CsvHeader(format, names, line, lines.end());
                }
            }
        }
        return best;
    }

    /** Whether a line has separators before further text, and a space follows each. */
    private static boolean isPadded(String line, char separator) {
        String[] cells = line.replaceAll("\"[^\"]*\"", "x").split(Pattern.quote(String.valueOf(separator)), 0);
        return cells.length > 1 && Stream.of(cells).skip(1).allMatch(cell -> cell.startsWith(" "));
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

    private static List<String> linesAfter(InputText in, int end) {
        return in.beginning
                .substring(end)
                .lines()
                .filter(line -> !line.isBlank())
                .limit(TITLE_LINES_MAX)
                .toList();
    }

    char separator() {
        return format.getDelimiterString().charAt(0);
    }

    /** Whether only the lines below it have a space after each separator, so that those may belong to the values. */
    boolean hasDoubtfulSpaces(InputText in) {
        List<String> lines = linesAfter(in, end);
        return !format.getIgnoreSurroundingSpaces()
                && !lines.isEmpty()
                && lines.stream().allMatch(line -> isPadded(line, separator()));
    }

    /** Returns null after the last record. The advice ends the error for a malformed one. */
    static @Nullable List<@Nullable String> next(Iterator<CSVRecord> records, String advice) {
        try {
            return records.hasNext()
                    ? new ArrayList<@Nullable String>(records.next().toList())
                    : null;
        } catch (UncheckedIOException failure) {
            if (failure.getCause() instanceof CSVException) {
                throw new BadField(
                        "",
                        "A quote is not closed, or text follows it. Write a quote inside a quoted value twice."
                                + advice);
            }
            throw failure;
        }
    }
}
