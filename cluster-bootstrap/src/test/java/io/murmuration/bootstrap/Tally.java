package io.murmuration.bootstrap;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts the additions of each origin.
 *
 * @param counts the count per origin; never modified
 */
record Tally(Map<String, Long> counts) {
    /**
     * Increments the origin's count and replies with the new count.
     *
     * @param origin the caller
     */
    record Add(String origin) implements Command<Long> {
        Add {
            Objects.requireNonNull(origin);
        }
    }

    // sample queries begins
    /** All queries of a tally. */
    sealed interface Question {}

    /** The number of additions from an origin. */
    record CountOf(String origin) implements Question, Query<Long> {}
    // sample queries ends

    /** A query that always fails. */
    record Broken(String why) implements Question, Query<Long> {}

    /** A query whose reply has the given length, up to a million characters. */
    record Sheet(int characters) implements Question, Query<String> {}

    static StateMachine<Tally> machine() {
        StateMachine.Builder<Tally> builder = StateMachine.startingFrom(new Tally(Map.of()))
                .on(Add.class, (tally, add, meta) -> {
                    Map<String, Long> next = new TreeMap<>(tally.counts);
                    long count = next.merge(add.origin(), 1L, Long::sum);
                    return Applied.of(new Tally(next), count);
                })
                .answering(Sheet.class, (tally, asked) -> "x".repeat(Math.min(asked.characters(), 1_000_000)))
                .answering(Broken.class, (tally, asked) -> {
                    throw new IllegalStateException(asked.why());
                });
        return builder.answering(CountOf.class, (tally, asked) -> tally.counts.getOrDefault(asked.origin(), 0L))
                .covering(Add.class, Question.class); // fails if a type has no function
    }

    /** The format in which child JVMs print it. */
    @Override
    public String toString() {
        return new TreeMap<>(counts).entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
