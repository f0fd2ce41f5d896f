package io.murmuration.examples.bank.payments;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A CSV file of payments. Columns are mapped by the names in the header, or are {@code id,from,to,amount} if there is
 * none. The file is read as a stream; only the accounts that it names are held in memory.
 *
 * @param path the file's path
 * @param sha256 the hash of its contents
 * @param rows the number of valid payments
 * @param bad the number of invalid rows
 * @param accounts the accounts that its payments name
 */
public record PaymentFile(Path path, String sha256, long rows, long bad, SortedSet<String> accounts) {
    /**
     * Scans a file.
     *
     * @param path the file's path
     * @return a summary of its contents
     * @throws PaymentFileException if its header is ambiguous
     * @throws IOException if it cannot be read
     */
    public static PaymentFile scan(Path path) throws IOException {
        SortedSet<String> accounts = new TreeSet<>();
        long rows = 0;
        long bad = 0;
        try (Reader reader = new Reader(path)) {
            for (Row.Parsed parsed = reader.next(); parsed != null; parsed = reader.next()) {
                if (parsed instanceof Row.Good good) {
                    rows++;
                    add(accounts, good.row().from());
                    add(accounts, good.row().to());
                } else {
                    bad++;
                }
            }
        }
        return new PaymentFile(path, hash(path), rows, bad, accounts);
    }

    private static void add(SortedSet<String> accounts, @Nullable String account) {
        if (account != null) {
            accounts.add(account);
        }
    }

    private static String hash(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            DigestInputStream digest = new DigestInputStream(in, MessageDigest.getInstance("SHA-256"));
            digest.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(digest.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it.", e);
        }
    }

    /**
     * Opens the payments for reading.
     *
     * @return a reader, which must be closed
     * @throws PaymentFileException if the header is ambiguous
     * @throws IOException if the file cannot be read
     */
    public Reader read() throws IOException {
        return new Reader(path);
    }

    /** Reads a file row by row. */
    public static final class Reader implements AutoCloseable {
        private final Layout layout;
        private final RowParser parser;
        private final CsvReader rows;

        /** The results for one CSV row; at most one for each of its lines. */
        private final Queue<Row.Parsed> pending = new ArrayDeque<>();

        private Reader(Path path) throws IOException {
            layout = Layout.detect(path);
            parser = LayoutCheck.check(path, layout);
            rows = layout.open(path);
        }

        /**
         * The next row that is not empty, not a header and not above the header.
         *
         * @return the payment, or what is wrong with the row, or null at the end
         * @throws IOException if the file cannot be read
         */
        public Row.@Nullable Parsed next() throws IOException {
            while (pending.isEmpty()) {
                CsvRow row = rows.next();
                if (row == null) {
                    return null;
                }
                if (row.line() > layout.preambleEnd() && !layout.repeatsHeader(row)) {
                    pending.addAll(parser.parse(row, rows.linesIgnoringQuotes(row)));
                }
            }
            return pending.remove();
        }

        @Override
        public void close() throws IOException {
            rows.close();
        }
    }
}
