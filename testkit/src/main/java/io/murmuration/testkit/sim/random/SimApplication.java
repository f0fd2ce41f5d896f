package io.murmuration.testkit.sim.random;

import io.murmuration.EffectHandler;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.Workload;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What surrounds the state machine in a run.
 *
 * @param keys chooses a command's idempotency key, or is null if no command has one
 * @param handlers the effect handlers, by the type that each accepts
 * @param managed whether it is known to use timers, effects, keys or another feature of the latest level
 */
public record SimApplication(
        Workload workload,
        @Nullable BiFunction<RandomGenerator, Command<?>, @Nullable String> keys,
        Map<Class<?>, EffectHandler<?>> handlers,
        boolean managed) {

    /** Ends a run that does not activate the latest feature level, because a fold has scheduled a timer. */
    public static final class UsesTimers extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UsesTimers() {
            super(null, null, false, false);
        }
    }
}
