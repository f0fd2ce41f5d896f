package io.murmuration.codec.cbor;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a decoded value differs from the original.
 *
 * @param severity how much the difference matters
 * @param path the path from the compared value to the part that differs, such as {@code .bids[7].owner}
 * @param fields the path without indices and keys, such as {@code .bids[].owner}
 * @param what how that part changed
 */
public record Difference(Severity severity, String path, String fields, String what) {

    private static final int DESCRIPTION_MAX = 60;

    /** In ascending order. */
    public enum Severity {
        /** A collection has a different class, but the same contents in the same, defined order. */
        CLASS_ONLY,
        /** A wrapper hides a collection that behaves differently once it is modified, as only a plain state may be. */
        WRAPPED_BEHAVIOR,
        /** It reads the same, but may behave differently once it is modified. Acceptable in a command or a reply. */
        READS_ALIKE,
        /** A different value, type, order or comparator. */
        DIFFERENT
    }

    public static Difference of(String what) {
        return new Difference(Severity.DIFFERENT, "", "", what);
    }

    public static Difference ofValues(@Nullable Object before, @Nullable Object after) {
        return of("was " + describe(before) + " and came back as " + describe(after));
    }

    public static Difference ofClasses(Severity severity, Object before, Object after) {
        return new Difference(
                severity,
                "",
                "",
                "was a " + before.getClass().getTypeName() + " and came back as a "
                        + after.getClass().getTypeName());
    }

    /** The more severe one, and the first of two that are equally severe. */
    public static @Nullable Difference worse(@Nullable Difference first, @Nullable Difference second) {
        return first == null || (second != null && second.severity.compareTo(first.severity) > 0) ? second : first;
    }

    public static boolean isFinal(@Nullable Difference difference) {
        return difference != null && difference.severity == Severity.DIFFERENT;
    }

    /** Formats a value for an error message: truncated, and on one line. */
    static String describe(@Nullable Object value) {
        String text = value instanceof String ? "\"" + value + "\"" : String.valueOf(value);
        StringBuilder shown = new StringBuilder();
        text.codePoints().limit(DESCRIPTION_MAX).forEach(point -> {
            boolean unprintable = Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE;
            shown.append(unprintable ? "\\u" + HexFormat.of().toHexDigits((char) point) : Character.toString(point));
        });
        return text.codePointCount(0, text.length()) > DESCRIPTION_MAX ? shown + "..." : shown.toString();
    }

    public Difference under(String step) {
        return new Difference(severity, step + path, (step.startsWith("[") ? "[]" : step) + fields, what);
    }

    /** The path from the root value, and what happened there. */
    public String toString(Object root) {
        return SealedTypes.classOf(root).getSimpleName() + path + " " + what;
    }

    /**
     * The path without indices and keys, which depend on the iteration order of hash collections. It becomes part of a
     * cached reply, which is replicated state.
     */
    public String fields(Object root) {
        return (root instanceof Record ? root.getClass().getSimpleName() : "reply") + fields;
    }
}
