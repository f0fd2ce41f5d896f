package io.murmuration.examples.bank.payments;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Decodes a text file and splits it at LF, CRLF and CR, in bounded memory. */
final class LineReader implements Closeable {
    /** A longer line is truncated to one character more than this. */
    static final int LENGTH_MAX = 64 * 1024;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Reader in;
    private final char[] buffer = new char[8192];
    private int position;
    private int limit;
    private long number;
    private long lineFeeds;

    /**
     * A line without its terminator.
     *
     * @param number counts every terminator, as an editor does; the first line is 1
     * @param lfNumber counts only LF and CRLF
     * @param text the characters, without a byte order mark
     */
    record Line(long number, long lfNumber, String text) {}

    private LineReader(Reader in) {
        this.in = in;
    }

    static LineReader open(Path path) throws IOException {
        InputStream bytes = new BufferedInputStream(Files.newInputStream(path));
        try {
            bytes.mark(4);
            String start = HexFormat.of().formatHex(bytes.readNBytes(4));
            bytes.reset();
            if (start.equals("504b0304") || start.equals("d0cf11e0")) {
                throw new PaymentFileException(path, "it is a workbook or an archive, not text. Save it as CSV.");
            }
            return new LineReader(new InputStreamReader(bytes, charset(start)));
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /**
     * Detects the encoding from a byte order mark or from the zero bytes of UTF-16. UTF-8 also serves for Windows-1252
     * and its relatives: every value of a payment is ASCII, and other bytes become U+FFFD, which no value may contain.
     */
    private static Charset charset(String startHex) {
        if (startHex.equals("fffe0000") || startHex.equals("0000feff")) {
            return Charset.forName("UTF-32");
        }
        if (startHex.matches("fffe.*|((?!00)..00){2}")) {
            return StandardCharsets.UTF_16LE;
        }
        return startHex.matches("feff.*|(00(?!00)..){2}") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    /** Returns the next line, or null at the end of the file. */
    @Nullable
    Line next() throws IOException {
        if (!fill()) {
            return null;
        }
        long lfNumber = lineFeeds + 1;
        StringBuilder text = new StringBuilder();
        while (fill()) {
            char c = buffer[position++];
            if (c == '\r' && fill() && buffer[position] == '\n') {
                c = buffer[position++];
            }
            if (c == '\n') {
                lineFeeds++;
            }
            if (c == '\n' || c == '\r') {
                break;
            }
            if (text.length() <= LENGTH_MAX) {
                text.append(c);
            }
        }
        // Concatenated files have a byte order mark at the start of each part.
        String line = text.toString();
        return new Line(++number, lfNumber, line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line);
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
        }
        return position < limit;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
