package io.murmuration.compatibility.consumer.programs;

import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.time.Instant;

/** Runs a fold without a node, as a domain module can. */
public final class FoldProgram {
    private FoldProgram() {}

    public static void main(String[] arguments) {
        StateMachine<Long> machine = Sum.machine();
        Meta meta = new Meta(1, 1, Instant.EPOCH, Duration.ZERO);
        long sum = machine.apply(5L, new Sum.Add(7), meta).state();
        System.out.println("sum = " + sum);
    }
}
