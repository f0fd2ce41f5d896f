package io.murmuration.testkit.mutants;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A text replacement in a source file. Any run of whitespace matches any other, so reformatting does not break a patch.
 *
 * @param file the path below {@code io/murmuration} in a module's sources
 * @param from the text to replace, which must occur exactly once
 * @param to the replacement
 */
record Patch(String file, String from, String to) {
    String applyTo(String source) {
        String spaced =
                Arrays.stream(from.strip().split("\\s+")).map(Pattern::quote).collect(Collectors.joining("\\s+"));
        Matcher matcher = Pattern.compile(spaced).matcher(source);
        long found = matcher.results().count();
        if (found != 1) {
            throw new IllegalStateException(
                    "The code that this mutant changes has moved: " + file + " contains \"" + from + "\" " + found
                            + " times instead of once. Update the patch to plant the same bug in the current code.");
        }
        return matcher.reset().replaceFirst(Matcher.quoteReplacement(to));
    }
}
