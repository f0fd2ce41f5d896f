package io.murmuration.http;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A path whose segments are literal, or a variable such as {@code {account}}, which matches any but the empty one. */
record PathTemplate(String text, List<String> segments) {
    static PathTemplate of(String text) {
        return new PathTemplate(text, split(text));
    }

    /** Splits before decoding, so that an encoded slash stays in its segment. The first segment is empty. */
    static List<String> split(String path) {
        return List.of(path.split("/", -1));
    }

    List<String> variables() {
        return segments.stream()
                .filter(PathTemplate::isVariable)
                .map(PathTemplate::nameOf)
                .toList();
    }

    boolean matches(List<String> path) {
        boolean matches = path.size() == segments.size();
        for (int at = 0; matches && at < path.size(); at++) {
            matches = accepts(segments.get(at), path.get(at));
        }
        return matches;
    }

    /** Whether some path matches both templates. */
    boolean overlaps(PathTemplate other) {
        boolean overlaps = other.segments.size() == segments.size();
        for (int at = 0; overlaps && at < segments.size(); at++) {
            overlaps = accepts(segments.get(at), other.segments.get(at))
                    || accepts(other.segments.get(at), segments.get(at));
        }
        return overlaps;
    }

    /** Each variable's segment of a matching path, still percent-encoded. */
    Map<String, String> valuesIn(String path) {
        if (text.indexOf('{') < 0) {
            return Map.of();
        }
        List<String> given = split(path);
        Map<String, String> values = new LinkedHashMap<>();
        for (int at = 0; at < segments.size(); at++) {
            if (isVariable(segments.get(at))) {
                values.put(nameOf(segments.get(at)), given.get(at));
            }
        }
        return Collections.unmodifiableMap(values);
    }

    private static boolean accepts(String segment, String given) {
        return isVariable(segment) ? !given.isEmpty() : segment.equals(given);
    }

    private static boolean isVariable(String segment) {
        return segment.startsWith("{");
    }

    private static String nameOf(String variable) {
        return variable.substring(1, variable.length() - 1);
    }
}
