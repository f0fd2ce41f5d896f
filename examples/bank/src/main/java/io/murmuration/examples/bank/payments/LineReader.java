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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes a text file and splits it at LF, CRLF and CR, in bounded memory. */
final class LineReader implements Closeable {
    /** A longer line is truncated to one character more than this. */
    static final int LENGTH_MAX = 64 * 1024;

    /** Stands for bytes whose encoding is unknown. No value of a payment may contain it. */
    static final String UNDECODABLE = "\uFFFD";

    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final Pattern NON_ASCII = Pattern.compile("[^\\x00-\\x7F]+");
    private static final Pattern ACCENTED = Pattern.compile("\\p{IsLatin}{1,2}");

    /** Enough for {@link #LENGTH_MAX} characters and one more, even if they are still bytes of UTF-8. */
    private static final int UNDECODED_MAX = 4 * LENGTH_MAX;

    private final Reader in;

    /** Whether {@link #in} returns bytes, because the file does not declare its encoding. */
    private final boolean undeclared;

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

    private LineReader(InputStream bytes, @Nullable Charset charset) {
        this.in = new InputStreamReader(bytes, charset == null ? StandardCharsets.ISO_8859_1 : charset);
        this.undeclared = charset == null;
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
            return new LineReader(bytes, charset(start));
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /** Detects the encoding from a byte order mark or from the zero bytes of UTF-16; null if there is neither. */
    private static @Nullable Charset charset(String startHex) {
        if (startHex.equals("fffe0000") || startHex.equals("0000feff")) {
            return Charset.forName("UTF-32");
        }
        if (startHex.matches("fffe.*|((?!00)..00){2}")) {
            return StandardCharsets.UTF_16LE;
        }
        if (startHex.startsWith("efbbbf")) {
            return StandardCharsets.UTF_8;
        }
        return startHex.matches("feff.*|(00(?!00)..){2}") ? StandardCharsets.UTF_16BE : null;
    }

    /**
     * Decodes UTF-8, and else the accents of Windows-1252: one or two letters next to an ASCII letter. A longer run is
     * more likely another script in its own code page, and guessing would send money to a garbled name.
     */
    private static String decode(String bytes) {
        return NON_ASCII.matcher(bytes).replaceAll(run -> {
            byte[] raw = run.group().getBytes(StandardCharsets.ISO_8859_1);
            String utf8 = new String(raw, StandardCharsets.UTF_8);
            String western = new String(raw, WINDOWS_1252);
            boolean inWord = isLetterAt(bytes, run.start() - 1) || isLetterAt(bytes, run.end());
            return utf8.contains(UNDECODABLE)
                            && inWord
                            && ACCENTED.matcher(western).matches()
                    ? western
                    : utf8;
        });
    }

    private static boolean isLetterAt(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetter(text.charAt(index));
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
            if (text.length() < UNDECODED_MAX) {
                text.append(c);
            }
        }
        String decoded = undeclared ? decode(text.toString()) : text.toString();
        String line = decoded.substring(0, Math.min(decoded.length(), LENGTH_MAX + 1));
        // Concatenated files have a byte order mark at the start of each part.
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
