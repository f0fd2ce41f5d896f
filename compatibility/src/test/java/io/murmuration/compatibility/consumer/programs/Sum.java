package io.murmuration.compatibility.consumer.programs;

import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;

final class Sum {
    record Add(long amount) implements Command<Long> {}

    private Sum() {}

    static StateMachine<Long> machine() {
        return StateMachine.startingFrom(0L)
                .fold(Add.class, (sum, add) -> sum + add.amount())
                .covering(Add.class);
    }
}
