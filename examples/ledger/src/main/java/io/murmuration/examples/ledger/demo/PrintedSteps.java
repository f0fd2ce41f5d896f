package io.murmuration.examples.ledger.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads what {@code murmuration undo} has printed, as an operator does. */
record PrintedSteps(String text) {
    private static final Pattern STOP = Pattern.compile("(?m)^(ledger-\\S+) +(\\d+) ");
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ +(\\w+): (--data-dir .*)$");
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\\\.|[^\\s'\\\\])+");
    private static final Pattern QUOTING = Pattern.compile("'([^']*)'|\\\\(.)");

    /** The last index that the backup has of each shard. */
    Map<String, Long> stops() {
        Map<String, Long> stops = new LinkedHashMap<>();
        STOP.matcher(text).results().forEach(row -> stops.put(row.group(1), Long.parseLong(row.group(2))));
        return stops;
    }

    /** The arguments of the commands in each numbered step that has any. */
    List<List<List<String>>> commands() {
        List<List<List<String>>> steps = new ArrayList<>();
        text.lines()
                .dropWhile(line -> !line.equals("Next steps:"))
                .takeWhile(line -> !line.isEmpty())
                .forEach(line -> {
                    if (!line.startsWith(" ")) {
                        steps.add(new ArrayList<>());
                    } else if (line.strip().startsWith("murmuration ")) {
                        steps.get(steps.size() - 1).add(words(line.strip().substring("murmuration ".length())));
                    }
                });
        steps.removeIf(List::isEmpty);
        return steps;
    }

    /** The options with which each node is to be started. */
    Map<String, List<String>> nodeOptions() {
        Map<String, List<String>> options = new LinkedHashMap<>();
        OPTIONS.matcher(text).results().forEach(line -> options.put(line.group(1), words(line.group(2))));
        return options;
    }

    /** Splits a line as a shell does. */
    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> QUOTING.matcher(word.group()).replaceAll("$1$2"))
                .toList();
    }
}
