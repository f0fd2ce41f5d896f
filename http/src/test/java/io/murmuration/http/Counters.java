package io.murmuration.http;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Named counters, and commands that fail in each way. */
record Counters(Map<String, Long> values) {
    sealed interface Change {
        String name();
    }

    @JsonClassDescription("Adds to a counter.")
    record Add(@JsonPropertyDescription("The counter.") String name, long amount)
            implements Change, Command<Long>, Rejects<Refused> {
        Add {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("The name is empty.");
            }
        }
    }

    record Clear(String name) implements Change, Command<Void> {}

    record Throw(String name) implements Change, Command<Void> {}

    /** Counts, and replies with a number that JSON does not have. */
    record Divide(String name) implements Change, Command<Double> {}

    record Store(String name, Everything value) implements Change, Command<Everything> {}

    /** Never exposed. */
    record SecretReset(String name) implements Change, Command<Void> {}

    sealed interface Refused {}

    record Negative(long current) implements Refused {}

    sealed interface Question {
        String name();
    }

    record ValueOf(String name) implements Question, Query<Long> {}

    record Reached(String name, long goal) implements Question, Query<Optional<Long>> {}

    record Broken(String name) implements Question, Query<Long> {}

    record Echo(String name, List<Integer> numbers, Optional<Boolean> flag, Optional<Everything.Point> point)
            implements Question, Query<Echo> {}

    static StateMachine<Counters> machine() {
        return StateMachine.startingFrom(new Counters(Map.of()))
                .on(Add.class, (state, add, meta) -> {
                    long sum = state.valueOf(add.name()) + add.amount();
                    return sum < 0
                            ? Applied.rejectedWith(state, new Negative(state.valueOf(add.name())))
                            : Applied.of(state.with(add.name(), sum), sum);
                })
                .on(Clear.class, (state, clear, meta) -> Applied.of(state.with(clear.name(), 0)))
                .on(SecretReset.class, (state, reset, meta) -> Applied.of(state.with(reset.name(), 0)))
                .on(Throw.class, (state, command, meta) -> {
                    throw new IllegalStateException("a secret of the fold");
                })
                .on(Divide.class, (state, divide, meta) -> Applied.of(state.counting(divide.name()), Double.NaN))
                .on(Store.class, (state, store, meta) -> Applied.of(state.counting(store.name()), store.value()))
                .answering(ValueOf.class, (state, asked) -> state.valueOf(asked.name()))
                .answering(
                        Reached.class,
                        (state, asked) ->
                                Optional.of(state.valueOf(asked.name())).filter(value -> value >= asked.goal()))
                .answering(Broken.class, (state, asked) -> {
                    throw new IllegalStateException("a secret of the query");
                })
                .answering(Echo.class, (state, asked) -> asked)
                .rejectingOnException()
                .covering(Change.class, Question.class);
    }

    private long valueOf(String name) {
        return values.getOrDefault(name, 0L);
    }

    private Counters counting(String name) {
        return with(name, valueOf(name) + 1);
    }

    private Counters with(String name, long value) {
        Map<String, Long> next = new TreeMap<>(values);
        next.put(name, value);
        return new Counters(next);
    }
}
