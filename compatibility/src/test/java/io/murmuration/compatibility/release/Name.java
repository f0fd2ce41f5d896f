package io.murmuration.compatibility.release;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Something that a manual offers by name.
 *
 * @param kind such as "setting", or the package of a type
 * @param words what identifies it for a reader, such as a command and its option
 */
record Name(String kind, List<String> words) {
    Name(String kind, String... words) {
        this(kind, List.of(words));
    }

    /** Whether each word is in one of the code spans, other than as part of a longer name. */
    boolean isIn(List<String> spans) {
        return words.stream().allMatch(word -> {
            // A route may have its prefix, and a type its member.
            String before = word.startsWith("/") ? "" : "(?<![\\w-])";
            String after = Character.isUpperCase(word.charAt(0)) ? "(?!\\w)" : "(?![\\w/-]|\\.\\w)";
            return spans.stream()
                    .anyMatch(Pattern.compile(before + Pattern.quote(word) + after)
                            .asPredicate());
        });
    }

    @Override
    public String toString() {
        return String.join(" ", words) + " (" + kind + ")";
    }
}
