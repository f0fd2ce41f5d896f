package io.murmuration.tool.data;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects of a plain JSON file, one at a time. They may span lines, be the elements of arrays, and have the
 * quotes or escapes of PostgreSQL's COPY. It throws {@link BadField}. Not thread-safe.
 */
final class JsonObjects {
    private final InputText in;
    private final ColumnOptions.Format format;
    private long line;
    private long start;
    private boolean inArray;

    /** The last character outside an object other than white space, or that which has ended an object. */
    private int last;

    /** {@code line} is the number of the next line. */
    JsonObjects(InputText in, ColumnOptions.Format format, long line) {
        this.in = in;
        this.format = format;
        this.line = line;
    }

    /** The line in which the last object, or the fault, has begun. */
    long line() {
        return start;
    }

    /** Returns null after the last object. */
    @Nullable
    String next() throws IOException {
        in.beginRecord();
        while (true) {
            start = line;
            int next = read();
            if (Character.isWhitespace(next)) {
                continue;
            }
            boolean expected = switch (next) {
                case -1, '[' -> !inArray;
                case ']' -> inArray && last != ',';
                case ',' -> inArray && last == '}';
                case '{' -> !inArray || last != '}';
                default -> false;
            };
            if (!expected) {
                throw new BadField(
                        "",
                        next < 0
                                ? "The file ends inside an array."
                                : "The file must have only JSON objects, or arrays of them.");
            } else if (next == '{' || next < 0) {
                last = '}';
                return next < 0 ? null : restOfObject();
            }
            last = next;
            inArray = next != ']';
        }
    }

    /** A malformed one ends where that shows, and is left to the parser. */
    private String restOfObject() throws IOException {
        StringBuilder object = new StringBuilder("{");
        boolean inString = false;
        boolean escaped = false;
        for (int depth = 1; depth > 0; ) {
            int next = read();
            if (next < 0 || (inString && next == '\n')) {
                break;
            }
            object.append((char) next);
            inString ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
            depth += inString ? 0 : next == '{' ? 1 : next == '}' ? -1 : 0;
        }
        return object.toString();
    }

    private int read() throws IOException {
        int next = in.read();
        if (format == ColumnOptions.Format.TEXT && next == '\\') {
            return PostgresText.unescaped(in.read());
        } else if (format == ColumnOptions.Format.CSV && next == '"') {
            next = in.read();
        }
        line += next == '\n' ? 1 : 0;
        return next;
    }
}
