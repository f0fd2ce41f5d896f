package io.murmuration.chaos;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** The built-in workload: a few counters that never fall below zero. Each reply depends on all earlier commands. */
final class Counters implements ChaosWorkload {
    private static final int COUNTERS = 8;

    record State(List<Long> sums) {}

    /** The id makes each command distinct, so that a counter-example names exactly one call. */
    record Add(int counter, int amount, long id) implements Command<Long> {}

    private long sent;

    @Override
    public Group<State> group() {
        StateMachine<State> machine = StateMachine.startingFrom(
                        new State(List.copyOf(Collections.nCopies(COUNTERS, 0L))))
                .on(Add.class, (state, add, meta) -> add(state, add))
                .covering(Add.class);
        return Group.of("counters", machine);
    }

    private static Applied<State, Long> add(State state, Add add) {
        long sum = state.sums().get(add.counter()) + add.amount();
        if (sum < 0) {
            return Applied.rejected(state, "The counter would be negative.");
        }
        List<Long> sums = new ArrayList<>(state.sums());
        sums.set(add.counter(), sum);
        return Applied.of(new State(List.copyOf(sums)), sum);
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        int amount = random.nextInt(1, 100);
        return new Add(random.nextInt(COUNTERS), random.nextBoolean() ? amount : -amount, ++sent);
    }
}
