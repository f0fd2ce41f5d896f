package io.murmuration.examples.bank.payments;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The separator and the columns of a payment file, as detected from its first rows.
 *
 * @param separator the character between fields
 * @param columns where the fields of a payment are
 * @param header the header row, or null if there is none
 * @param preambleEnd the line of the header, else that of a {@code sep=} line, else 0; payments start after it
 */
record Layout(char separator, Columns columns, @Nullable CsvRow header, long preambleEnd) {
    /** In order of preference. */
    private static final String SEPARATORS = ",;\t|";

    private static final int SAMPLE_ROWS = 1000;

    /** Excel's first line that declares the separator. */
    private static final Pattern SEP_LINE = Pattern.compile("(?i)\"?sep=([^\"])\"?(?:\\1|\\s)*+");

    static Layout detect(Path path) throws IOException {
        Matcher declared = SEP_LINE.matcher(firstLine(path));
        String separators = declared.matches() ? declared.group(1) : SEPARATORS;
        long preambleEnd = declared.matches() ? 1 : 0;
        Layout withHeader = null;
        Layout headerless = null;
        for (int i = 0; i < separators.length(); i++) {
            Layout found = sample(path, separators.charAt(i), preambleEnd);
            if (found == null) {
                continue;
            }
            if (found.header == null) {
                headerless = headerless == null ? found : headerless;
            } else if (withHeader == null || found.preambleEnd < withHeader.preambleEnd) {
                withHeader = found;
            }
        }
        if (withHeader != null) {
            return withHeader;
        }
        return headerless != null ? headerless : new Layout(separators.charAt(0), Columns.DEFAULT, null, preambleEnd);
    }

    private static String firstLine(Path path) throws IOException {
        try (LineReader lines = LineReader.open(path)) {
            LineReader.Line first = lines.next();
            return first == null ? "" : first.text();
        }
    }

    /** Returns the layout under one separator, or null if it yields neither a header nor a payment. */
    private static @Nullable Layout sample(Path path, char separator, long preambleEnd) throws IOException {
        boolean payments = false;
        try (CsvReader rows = new CsvReader(path, separator, line -> false)) {
            CsvRow row = rows.next();
            for (int count = 0; row != null && count < SAMPLE_ROWS; count++) {
                Columns columns = Columns.ofHeader(row);
                if (columns != null) {
                    return new Layout(separator, columns, row, row.line());
                }
                payments |= Columns.DEFAULT.resemblesPayment(row);
                row = rows.next();
            }
        }
        return payments ? new Layout(separator, Columns.DEFAULT, null, preambleEnd) : null;
    }

    /**
     * Opens the file's rows. In the default layout, a line that {@link Row#parse} accepts is taken literally, so quotes
     * in its id are part of the id. A bank may already hold that exact idempotency key, and would execute the payment a
     * second time under the unquoted one.
     */
    CsvReader open(Path path) throws IOException {
        boolean plain = separator == ',' && columns.equals(Columns.DEFAULT);
        return new CsvReader(path, separator, line -> plain && Row.parse(0, line) instanceof Row.Good);
    }

    /** Whether a row repeats the header, as in concatenated or paginated exports. */
    boolean repeatsHeader(CsvRow row) {
        return header != null && columns.equals(Columns.ofHeader(row));
    }
}
