package io.murmuration.testkit.sim.check;

import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.Response;
import io.murmuration.testkit.sim.check.ManagedModel.Effect;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Models which partitions may emit into a full backlog. It leaves out sizes in bytes, and effects whose fold it has not
 * seen, which can only admit more. Not thread-safe.
 */
final class BacklogShares {
    private final Map<UUID, Object> emitters = new HashMap<>();

    void emitted(Effect effect, Object command) {
        emitters.put(effect.id(), effect.value() instanceof Response<?, ?> ? effect.value() : command);
    }

    /** Whether the command's partition stays within the part of the reserve that its rank gives it. */
    boolean admit(StateMachine<?> release, Object command, ManagedModel model) {
        String own = partitionOf(release, command);
        if (own == null) {
            return false;
        }
        Map<String, Integer> counts = new HashMap<>();
        model.queues().stream()
                .flatMap(Collection::stream)
                .map(effect -> partitionOf(release, emitters.get(effect.id())))
                .filter(Objects::nonNull)
                .forEach(partition -> counts.merge(partition, 1, Integer::sum));
        int level = counts.getOrDefault(own, 0) + 1;
        int levelled = counts.values().stream()
                .mapToInt(count -> Math.min(count, level))
                .sum();
        double rank = Math.max(2, (levelled + 1.0) / level);
        return level <= release.options().backlog().effects() / (4 * rank * Math.sqrt(rank));
    }

    private static @Nullable String partitionOf(StateMachine<?> release, @Nullable Object command) {
        Partitions rule = Partitions.of(release);
        String key = command == null || !rule.isDeclared()
                ? null
                : Objects.requireNonNull(EntityState.in(release.initial()))
                        .schema()
                        .keyOf(command);
        return key == null ? null : rule.ofKey(key);
    }
}
