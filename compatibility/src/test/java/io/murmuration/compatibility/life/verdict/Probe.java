package io.murmuration.compatibility.life.verdict;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * What the test can ask of any release of a generated application, which is compiled from the template {@code Edited}.
 * The application stores amounts. Each release has its own way to hold an amount in a value, so the model needs only
 * numbers, and a value that is misread gives another one.
 */
public interface Probe {
    /**
     * An amount above this asks for what only one of two releases has, such as a constant or a wider number. A release
     * without it stores the remainder.
     */
    long EXTRA = 10_000_000_000L;

    /** The amount in the initial entity. */
    long INITIAL = 7;

    record Show(String key) implements Query<Long> {}

    /** Lists the keys that the index has for an amount. */
    record Find(long amount) implements Query<String> {}

    /** The outside world, as the handler of effects sees it. */
    interface Receiver {
        CompletionStage<?> take(String key, long amount);
    }

    static String keysOf(RowPage<?> page, Find query) {
        return page.entries().stream().map(RowPage.Entry::entity).collect(Collectors.joining(","));
    }

    /** A Group or a ShardedGroup. */
    Object definition(Receiver receiver);

    Command<?> put(String key, long amount);

    /** The amount that the fold of {@link #put} has stored, according to its reply. */
    long replied(Object reply);

    /** Reads a value and writes it back with a higher amount. Raising by 0 clears what a timer has noted. */
    Command<Long> raise(String key, int by);

    /** The command that only one release has. It replies with the number of its calls for the key. */
    Command<Long> count(String key);

    Class<?> stored();

    long amountOf(Object value);
}
