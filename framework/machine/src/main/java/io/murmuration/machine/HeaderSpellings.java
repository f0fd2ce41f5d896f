package io.murmuration.machine;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes a key as a structured-field string (RFC 9651). Stored keys depend on it: never change it. */
final class HeaderSpellings {
    /** Bounds the work. The longest key fits with every character escaped, and leaves as much for parameters. */
    private static final int HEADER_LENGTH_MAX = 4 * Keys.LENGTH_MAX;

    private static final String CHARACTER = "(?:[^\"\\\\]|\\\\[\"\\\\])";
    private static final String PARAMETER = "; *+[a-z*][a-z0-9_.*-]*+(?:=(?:%?\"" + CHARACTER + "*+\"|[^\";, ]++))?+";
    private static final Pattern STRING = Pattern.compile(" *+\"(" + CHARACTER + "++)\"(?:" + PARAMETER + ")*+ *+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private HeaderSpellings() {}

    /** The header, and its key without and with quotes. */
    static Stream<String> of(String header) {
        String key = unquoted(header);
        if (key == null) {
            return header.isEmpty() ? Stream.empty() : Stream.of(header, quoted(header));
        }
        // A key that is itself in quotes has no bare spelling, because that names another key.
        return unquoted(key) == null ? Stream.of(header, key, quoted(key)) : Stream.of(header, quoted(key));
    }

    private static @Nullable String unquoted(String header) {
        if (header.length() > HEADER_LENGTH_MAX || header.indexOf('"') < 0) {
            return null;
        }
        Matcher string = STRING.matcher(header);
        return string.matches() ? ESCAPE.matcher(string.group(1)).replaceAll("$1") : null;
    }

    private static String quoted(String key) {
        return '"' + key.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
