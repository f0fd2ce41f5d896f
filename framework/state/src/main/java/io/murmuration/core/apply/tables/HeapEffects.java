package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.machine.MachineOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Keeps effects in the heap. */
public final class HeapEffects extends EffectBacklog {
    private final Map<String, KeyQueue> byKey = new LinkedHashMap<>();

    private static final class KeyQueue {
        final ArrayDeque<Effect> effects = new ArrayDeque<>(2);
        long bytes;
    }

    public HeapEffects(List<Effect> restored) {
        super(0, 0);
        restored.forEach(this::add);
    }

    @Override
    public void add(Effect effect) {
        String name = ManagedState.nameOf(effect.key());
        KeyQueue queue = byKey.computeIfAbsent(name, key -> new KeyQueue());
        queue.effects.add(effect);
        queue.bytes += account(effect, 1);
        if (queue.effects.size() == 1) {
            report(name);
        }
    }

    @Override
    public void remove(String key, Effect effect) {
        KeyQueue queue = Objects.requireNonNull(byKey.get(key));
        boolean first = queue.effects.element().id().equals(effect.id());
        queue.effects.remove(effect);
        queue.bytes += account(effect, -1);
        if (queue.effects.isEmpty()) {
            byKey.remove(key);
        }
        if (first) {
            report(key);
        }
    }

    @Override
    public @Nullable Effect first(String key) {
        KeyQueue queue = byKey.get(key);
        return queue == null ? null : queue.effects.peek();
    }

    @Override
    public @Nullable Effect oldest() {
        return byKey.values().stream()
                .map(queue -> queue.effects.element())
                .min(Comparator.comparingLong(Effect::index))
                .orElse(null);
    }

    @Override
    protected @Nullable Effect withId(UUID id) {
        return byKey.values().stream()
                .flatMap(queue -> queue.effects.stream())
                .filter(effect -> effect.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** The first page has all of them. */
    @Override
    public List<String> keysAfter(String after) {
        return after.isEmpty() ? List.copyOf(byKey.keySet()) : List.of();
    }

    /** Restoring the result gives the same order. */
    @Override
    public List<Effect> copy() {
        List<Effect> all = new ArrayList<>(count());
        byKey.values().forEach(queue -> all.addAll(queue.effects));
        return all;
    }

    @Override
    protected @Nullable QueueSize sizeOf(String key) {
        KeyQueue queue = byKey.get(key);
        return queue == null ? null : new QueueSize(queue.effects.size(), queue.bytes);
    }

    @Override
    protected Collection<String> possiblyFull(MachineOptions.Backlog limit) {
        return byKey.keySet();
    }
}
