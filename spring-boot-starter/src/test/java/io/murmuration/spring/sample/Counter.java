package io.murmuration.spring.sample;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;

// sample machine begins
public record Counter(long value) {
    public sealed interface Change extends Command<Long> {}

    public record Add(long amount) implements Change {}

    public static StateMachine<Counter> machine() {
        return StateMachine.startingFrom(new Counter(0))
                .on(Add.class, (counter, add, meta) -> {
                    long sum = counter.value() + add.amount();
                    return add.amount() < 0 || sum < 0
                            ? Applied.rejected(counter, "The amount is negative or too large.")
                            : Applied.of(new Counter(sum), sum);
                })
                .covering(Change.class);
    }
}
// sample machine ends
