package io.murmuration.testkit.sim.shards;

import io.murmuration.EffectHandler;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.model.StateInvariant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of one run.
 *
 * @param handlers the effect handlers, by the type that each accepts
 * @param codec checks the application's values, or is null
 * @param always must hold for each state of each shard
 * @param atEnd must hold for the list of all shards' last states
 * @param keys chooses a command's idempotency key, or is null if no command has one
 * @param lasting how long the faults last
 */
public record ServiceRun(
        ShardedGroup<?> service,
        Map<Class<?>, EffectHandler<?>> handlers,
        @Nullable Codec codec,
        List<StateInvariant> always,
        List<StateInvariant> atEnd,
        Workload workload,
        @Nullable BiFunction<RandomGenerator, Command<?>, @Nullable String> keys,
        long seed,
        int nodes,
        int callers,
        int waiters,
        Set<Fault> faults,
        Duration electionTimeout,
        Duration lasting) {}
