package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes commands from messages, so that tests run what an operator would copy. */
public final class Remedies {
    private Remedies() {}

    /**
     * Returns the arguments of the first quoted command that begins with these words.
     *
     * @param values for its placeholders, such as NAME, in order
     */
    public static String commandIn(String message, String beginning, Object... values) {
        Matcher quoted = Pattern.compile("\"murmuration (" + Pattern.quote(beginning) + "[^\"]*)\"")
                .matcher(message);
        assertThat(quoted.find())
                .as("murmuration %s in: %s", beginning, message)
                .isTrue();
        ArrayDeque<Object> left = new ArrayDeque<>(List.of(values));
        String command = Pattern.compile("(?<= )[A-Z]+(?= |$)")
                .matcher(quoted.group(1))
                .replaceAll(
                        placeholder -> Matcher.quoteReplacement(left.remove().toString()));
        assertThat(left).as("values without a placeholder in %s", command).isEmpty();
        return command;
    }

    /** Runs such a command if it needs no URL. */
    public static OfflineCli followOffline(String message, String beginning, Object... values) {
        return OfflineCli.run((Object[]) commandIn(message, beginning, values).split(" "));
    }
}
