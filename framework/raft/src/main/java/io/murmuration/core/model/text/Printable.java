package io.murmuration.core.model.text;

import java.util.HexFormat;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Escapes the application's text, so that it can neither forge a line of a log nor drive a terminal. */
public final class Printable {
    private static final int MESSAGE_CHARS_MAX = 4_096;
    private static final int CAUSES_MAX = 8;

    private Printable() {}

    /** Replaces control characters, line separators and invisible formatting with the escapes of Java and JSON. */
    public static String of(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        text.codePoints().forEach(point -> {
            if (isSafe(point)) {
                safe.appendCodePoint(point);
            } else {
                for (char unit : Character.toChars(point)) {
                    safe.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        });
        return safe.toString();
    }

    /** Like {@link #of(String)}, but cuts the result after {@code charsMax} characters, and marks the cut. */
    public static String of(String text, int charsMax) {
        String safe = of(text.substring(0, Math.min(text.length(), charsMax + 2)));
        if (safe.length() <= charsMax) {
            return safe;
        }
        return safe.substring(0, charsMax - (Character.isLowSurrogate(safe.charAt(charsMax)) ? 1 : 0)) + "...";
    }

    /** Like {@link #of(String, int)}, but cuts out the middle, because an error ends with its remedy. */
    public static String error(String text, int charsMax) {
        String safe = of(text);
        if (safe.length() <= charsMax) {
            return safe;
        }
        int end = safe.length() - charsMax / 2;
        return of(safe, charsMax / 2) + safe.substring(end + (Character.isLowSurrogate(safe.charAt(end)) ? 1 : 0));
    }

    /** Puts a key in quotation marks, as a string literal of Java or JSON. */
    public static String quoted(String key) {
        return '"' + of(key.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /** Returns the exception if all its messages are printable, and otherwise a copy with the same stack traces. */
    public static @Nullable Throwable failure(@Nullable Throwable thrown) {
        return thrown == null || isSafe(thrown, CAUSES_MAX) ? thrown : escaped(thrown, CAUSES_MAX);
    }

    private static boolean isSafe(Throwable thrown, int depth) {
        String text = thrown.toString();
        return depth > 0
                && of(text, MESSAGE_CHARS_MAX).equals(text)
                && Stream.concat(Stream.ofNullable(thrown.getCause()), Stream.of(thrown.getSuppressed()))
                        .allMatch(inner -> isSafe(inner, depth - 1));
    }

    private static Throwable escaped(Throwable thrown, int depth) {
        Throwable cause = thrown.getCause();
        Throwable copy = new Throwable(
                of(thrown.toString(), MESSAGE_CHARS_MAX),
                cause == null || depth == 0 ? null : escaped(cause, depth - 1));
        copy.setStackTrace(thrown.getStackTrace());
        return copy;
    }

    private static boolean isSafe(int point) {
        int type = Character.getType(point);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR
                && type != Character.SURROGATE;
    }
}
