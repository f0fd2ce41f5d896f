package io.murmuration.examples.wallets.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The demo's command line.
 *
 * @param entities the number of wallets
 * @param parent the directory in which the demo creates its own
 * @param shuffled whether the wallets are opened in a scattered order of keys
 * @param plantBug whether to send one command that the model does not know
 * @param settings {@code -Dkey=value} for the nodes
 */
public record Options(int entities, Path parent, boolean shuffled, boolean plantBug, List<String> settings) {
    private static final int ENTITIES_MIN = 1_000;
    private static final int ENTITIES_MAX = 100_000_000;

    /**
     * Reads the arguments that follow {@code demo}.
     *
     * @throws IllegalArgumentException if one is unknown or has no valid value
     */
    public static Options parse(List<String> arguments) {
        int entities = 10_000_000;
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        boolean shuffled = false;
        boolean plantBug = false;
        List<String> settings = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String option = rest.next();
            switch (option) {
                case "--entities" -> entities = entities(value(option, rest));
                case "--dir" -> parent = Path.of(value(option, rest));
                case "--shuffled" -> shuffled = true;
                case "--plant-bug" -> plantBug = true;
                default -> {
                    if (!option.matches("-D[^=]+=.*")) {
                        throw new IllegalArgumentException("The option \"" + option + "\" is unknown.");
                    }
                    settings.add(option);
                }
            }
        }
        return new Options(entities, parent, shuffled, plantBug, List.copyOf(settings));
    }

    private static String value(String option, Iterator<String> rest) {
        if (!rest.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value.");
        }
        return rest.next();
    }

    private static int entities(String text) {
        int count = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        if (count < ENTITIES_MIN || count > ENTITIES_MAX) {
            throw new IllegalArgumentException("--entities is \"" + text + "\"; it must be a number from "
                    + ENTITIES_MIN + " to " + ENTITIES_MAX + ".");
        }
        return count;
    }
}
