package io.murmuration.testkit.history;

import java.util.ArrayList;
import java.util.List;

/** Counts violations, and keeps the descriptions of the first ten. */
final class Violations {
    private static final int SHOWN = 10;
    private static final int CHARACTERS_MAX = 500;

    private final List<String> first = new ArrayList<>();
    private long count;

    void add(String sentence) {
        count++;
        if (first.size() < SHOWN) {
            first.add(sentence);
        }
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** One sentence per line. */
    String text() {
        String more = count > SHOWN ? "\nThere are " + (count - SHOWN) + " more violations." : "";
        return String.join("\n", first) + more;
    }

    /** Formats the first names in sorted order, and counts the rest. */
    static String some(List<String> names) {
        List<String> sorted = names.stream().sorted().toList();
        return sorted.size() <= SHOWN
                ? String.join(", ", sorted)
                : String.join(", ", sorted.subList(0, SHOWN)) + " and " + (sorted.size() - SHOWN) + " more";
    }

    /** Formats a state, truncated for reports. */
    static String shortened(Object state) {
        String text = state.toString();
        return text.length() <= CHARACTERS_MAX ? text : text.substring(0, CHARACTERS_MAX) + "...";
    }
}
