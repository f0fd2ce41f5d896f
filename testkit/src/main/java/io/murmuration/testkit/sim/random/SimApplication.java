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
 */
public record SimApplication(
        Workload workload,
        @Nullable BiFunction<RandomGenerator, Command<?>, @Nullable String> keys,
        Map<Class<?>, EffectHandler<?>> handlers) {}
