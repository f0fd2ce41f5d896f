package io.murmuration.data.release;

import static io.murmuration.codec.RewrittenValues.simple;

import io.murmuration.core.model.Codec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives stored shapes the names that a release writes, where it still reads theirs through an alias.
 *
 * @param written the result of {@link Codec#otherNames}
 */
record StoredNames(Map<String, String> written, ReleaseReport report) {
    private static final Pattern WORD = Pattern.compile("\\p{javaJavaIdentifierPart}+");

    /** Reports each name that changes. */
    Map<String, String> applyTo(Map<String, String> shapes) {
        Map<String, String> simpleNames = new HashMap<>();
        shapes.keySet().stream()
                .filter(written::containsKey)
                .forEach(type -> simpleNames.put(simple(type), simple(written.getOrDefault(type, type))));
        Map<String, String> renamed = new TreeMap<>();
        shapes.forEach((former, shape) -> {
            String type = nameOf(former, former);
            String[] words = shape.split(" ", -1);
            Stream<String> parts = Stream.of(words).skip(1).map(part -> {
                String name = words[0].equals("sealed") ? "" : part.split(":", 2)[0];
                return nameOf(type + Codec.PART_SEPARATOR + name, name)
                        + WORD.matcher(part.substring(name.length()))
                                .replaceAll(word ->
                                        Matcher.quoteReplacement(simpleNames.getOrDefault(word.group(), word.group())));
            });
            List<String> sorted = parts.sorted().toList();
            reportMerged(type, sorted);
            renamed.put(
                    type, Stream.concat(Stream.of(words[0]), sorted.stream()).collect(Collectors.joining(" ")));
        });
        return renamed;
    }

    /** The backup has no commands, so it does not show whether callers still send both names in one set or map. */
    private void reportMerged(String type, List<String> parts) {
        parts.stream()
                .filter(part -> parts.indexOf(part) != parts.lastIndexOf(part))
                .distinct()
                .forEach(part -> report.add(
                        Verdict.STEP,
                        "In " + type + ", an alias merges another name into " + part + ". A value that has both may"
                                + " be refused, also in a command, so first stop using it."));
    }

    private String nameOf(String former, String unchanged) {
        String name = written.get(former);
        if (name == null) {
            return unchanged;
        }
        report.add(Verdict.SAFE, "The stored name " + former + " changes to " + name + ", and both are read.");
        report.hidesRollback("The backup does not show whether the previous release reads the name " + name + ".");
        return name;
    }
}
