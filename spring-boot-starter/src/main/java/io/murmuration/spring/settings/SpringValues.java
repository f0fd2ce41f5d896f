package io.murmuration.spring.settings;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the values that mean something else in Spring than in HOCON. The libraries validate all values. */
final class SpringValues {
    private static final Pattern SIZE = Pattern.compile("(\\d+) ?([KMGT])B");

    private SpringValues() {}

    static Object toHocon(Object value, ValueKind kind) {
        if (value instanceof Boolean on) {
            // YAML reads off as false. HOCON takes off for false too, and some keys accept either off or a value.
            return on ? "on" : "off";
        }
        if (value instanceof Number) {
            return value;
        }
        String text = value.toString();
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (kind == ValueKind.SIZE && size.matches()) {
            return size.group(1) + " " + size.group(2) + "iB"; // Spring's megabyte has 1,024 kilobytes.
        }
        return kind == ValueKind.DURATION ? fromIso(text) : text;
    }

    private static String fromIso(String text) {
        try {
            return Duration.parse(text).toNanos() + " ns";
        } catch (DateTimeParseException | ArithmeticException notIso) {
            return text;
        }
    }
}
