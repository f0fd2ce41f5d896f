package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A response of {@code /metrics}. Its samples leave out those of the JVM. A selector is a name without its prefix,
 * followed by labels as {@code name=value}, separated by spaces.
 */
final class Scrape {
    private static final Pattern SAMPLE = Pattern.compile("murmuration_(\\w+)\\{(.*)} (\\S+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

    record Sample(String name, Map<String, String> labels, double value) {}

    private final String text;
    private final List<Sample> samples;

    Scrape(String text) {
        this.text = text;
        this.samples = text.lines()
                .filter(line -> line.startsWith("murmuration"))
                .map(Scrape::parse)
                .toList();
    }

    /** The lines of Murmuration's own metrics, with their comments. */
    String ownText() {
        return text.replaceAll("(?m)^(?!(# \\w+ )?murmuration).*\\n", "");
    }

    private static Sample parse(String line) {
        Matcher sample = SAMPLE.matcher(line);
        assertThat(sample.matches()).as(line).isTrue();
        return new Sample(sample.group(1), labelsIn(sample.group(2)), Double.parseDouble(sample.group(3)));
    }

    static Map<String, String> labelsIn(String series) {
        Map<String, String> labels = new TreeMap<>();
        LABEL.matcher(series).results().forEach(label -> labels.put(label.group(1), label.group(2)));
        return labels;
    }

    String text() {
        return text;
    }

    List<Sample> samples() {
        return samples;
    }

    /** The matching samples. The name {@code *} matches all. */
    List<Sample> select(String selector) {
        List<String> words = List.of(selector.split(" ", -1));
        return samples.stream()
                .filter(sample -> words.get(0).equals("*") || words.get(0).equals(sample.name()))
                .filter(sample -> sample.labels().entrySet().stream()
                        .map(Object::toString)
                        .toList()
                        .containsAll(words.subList(1, words.size())))
                .toList();
    }

    /** The value of the only matching series. */
    double value(String selector) {
        assertThat(select(selector)).as(selector).hasSize(1);
        return select(selector).get(0).value();
    }

    /** Like {@link #value}, for a series of whole numbers. */
    long whole(String selector) {
        return (long) value(selector);
    }

    double sum(String selector) {
        return select(selector).stream().mapToDouble(Sample::value).sum();
    }

    /** The values of one label in the matching series. */
    List<String> labels(String selector, String label) {
        return select(selector).stream()
                .map(sample -> sample.labels().get(label))
                .toList();
    }
}
