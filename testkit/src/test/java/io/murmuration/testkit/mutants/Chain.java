package io.murmuration.testkit.mutants;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * A state machine whose state is an order-sensitive hash of all added values, so that different histories give
 * different states. Its fold also checks that log time never decreases or jumps.
 */
final class Chain {
    private static final Duration STEP_MAX = Duration.ofSeconds(10);

    /** Adds a value and replies with the new hash. */
    record Add(long value) implements Command<Long> {}

    /** The hash, with the index and log time of the last command. */
    record State(long sum, long index, Instant time, Duration elapsed) {}

    private Chain() {}

    static StateMachine<State> machine() {
        State empty = new State(1, 0, Instant.EPOCH, Duration.ZERO);
        return StateMachine.startingFrom(empty)
                .<Long, Add>on(Add.class, (state, add, meta) -> {
                    requireTrueTime(state, meta);
                    long sum = state.sum() * 31 + add.value();
                    return Applied.of(new State(sum, meta.index(), meta.time(), meta.elapsed()), sum);
                })
                .covering(Add.class);
    }

    static Add next(RandomGenerator random, int caller) {
        return new Add(random.nextInt(1_000_000) * 10L + caller);
    }

    private static void requireTrueTime(State state, Meta meta) {
        if (meta.time().isBefore(state.time()) || meta.elapsed().compareTo(state.elapsed()) < 0) {
            throw new IllegalArgumentException("The log's time runs backwards: " + meta + " after " + state + ".");
        }
        Duration elapsed = meta.elapsed().minus(state.elapsed());
        if (elapsed.compareTo(STEP_MAX.multipliedBy(meta.index() - state.index())) > 0) {
            throw new IllegalArgumentException("The log's time leaps: " + meta + " after " + state + ".");
        }
    }
}
