package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.codec.cbor.EscapingGenerator;
import io.murmuration.core.model.table.Row;
import io.murmuration.tool.cli.CommandException;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a text file once, in the encoding that its byte order mark names, and limits the length of a record. Not
 * thread-safe.
 */
final class InputText extends Reader {
    /** Stands for bytes that the encoding does not have, so that the error can name their line and field. */
    private static final char MALFORMED = Character.MIN_LOW_SURROGATE;

    private static final int BEGINNING_CHARS = 64 << 10;

    final Path file;

    /** The first characters, from which the format is detected. */
    final String beginning;

    private final Reader in;
    private final Charset charset;
    private final char[] buffer = new char[BEGINNING_CHARS];
    private int position;
    private int filled;
    private boolean endsLine;
    private long recordChars;
    private long recordCharsMax = Row.VALUE_BYTES_MAX;

    InputText(Path file, Charset assumed) throws IOException {
        this.file = file;
        if (Files.isDirectory(file) || !Files.isReadable(file)) {
            throw CommandException.unusable(file + " is not a file that this user can read.");
        }
        InputStream bytes = new BufferedInputStream(new FileInputStream(file.toFile()));
        bytes.mark(Integer.BYTES);
        String start = HexFormat.of().formatHex(bytes.readNBytes(Integer.BYTES));
        bytes.reset();
        if (start.startsWith("1f8b") || start.equals("504b0304")) {
            bytes.close();
            throw CommandException.unusable(file + " is compressed, or a workbook. Unpack it, or save it as CSV.");
        }
        charset = start.startsWith("fffe")
                ? StandardCharsets.UTF_16LE
                : start.startsWith("feff") ? StandardCharsets.UTF_16BE : start.startsWith("efbbbf") ? UTF_8 : assumed;
        in = new InputStreamReader(
                bytes,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(MALFORMED)));
        for (int read = 0; read >= 0 && filled < buffer.length; filled += Math.max(0, read)) {
            read = in.read(buffer, filled, buffer.length - filled);
        }
        endsLine = filled == 0 || buffer[filled - 1] == '\n';
        position = filled > 0 && buffer[0] == '\uFEFF' ? 1 : 0;
        beginning = new String(buffer, position, filled - position);
    }

    void requireWellFormed(String field, String text) {
        if (EscapingGenerator.needsEscaping(text)) {
            throw new BadField(
                    field,
                    "It is not valid " + charset
                            + ". Save the file as UTF-8, or pass --encoding, such as windows-1252.");
        }
    }

    /** Once all is read, whether it is empty or has ended with a line break. */
    boolean endsLine() {
        return endsLine;
    }

    /** An export has lines as long as its values. */
    void allowLongRecords() {
        recordCharsMax = Long.MAX_VALUE;
    }

    void beginRecord() {
        recordChars = 0;
    }

    private boolean hasMore() throws IOException {
        if (position == filled) {
            position = 0;
            filled = Math.max(0, in.read(buffer));
            recordChars += filled;
            endsLine = filled > 0 ? buffer[filled - 1] == '\n' : endsLine;
        }
        if (recordChars > recordCharsMax) {
            throw new BadField(
                    "", "It has more than " + recordCharsMax + " characters. Check for a missing quote or line break.");
        }
        return position < filled;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (!hasMore()) {
            return -1;
        }
        int some = Math.min(length, filled - position);
        System.arraycopy(buffer, position, target, offset, some);
        position += some;
        return some;
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? buffer[position++] : -1;
    }

    /** Skips a part of the {@link #beginning}. */
    void skipFully(int chars) {
        position += chars;
    }

    /** Returns null after the last line. */
    @Nullable
    String readLine() throws IOException {
        beginRecord();
        List<String> parts = new ArrayList<>(1);
        while (hasMore()) {
            int start = position;
            while (position < filled && buffer[position] != '\n') {
                position++;
            }
            parts.add(new String(buffer, start, position - start));
            if (position < filled) {
                position++;
                break;
            }
        }
        return parts.isEmpty() ? null : String.join("", parts);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
