package io.murmuration.core.apply;

import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.MachineOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The undelivered effects, in one queue for each key. Replicated state. Not thread-safe. */
final class EffectBacklog {
    /** One key may use this fraction of the limits, so that it cannot block the others. */
    private static final int KEY_SHARE = 10;

    /** The approximate heap use of an effect in bytes, excluding its key and value. */
    private static final int OVERHEAD = 256;

    private final Map<String, KeyQueue> byKey = new LinkedHashMap<>();
    private int count;
    private long bytes;
    private @Nullable Consumer<String> listener;

    private static final class KeyQueue {
        final ArrayDeque<ManagedState.Effect> effects = new ArrayDeque<>(2);
        long bytes;
    }

    EffectBacklog(List<ManagedState.Effect> restored) {
        restored.forEach(this::add);
    }

    /** Reports every key now, and later each key whose first effect changes. Null ends the reports. */
    void listen(@Nullable Consumer<String> next) {
        listener = next;
        if (next != null) {
            byKey.keySet().forEach(next);
        }
    }

    void add(ManagedState.Effect effect) {
        KeyQueue queue = byKey.computeIfAbsent(effect.key(), key -> new KeyQueue());
        queue.effects.add(effect);
        count(queue, effect, 1);
        if (listener != null && queue.effects.size() == 1) {
            listener.accept(effect.key());
        }
    }

    /** The effect of this key that is delivered next, or null if there is none. */
    ManagedState.@Nullable Effect first(String key) {
        KeyQueue queue = byKey.get(key);
        return queue == null ? null : queue.effects.peek();
    }

    void removeFirst(String key) {
        KeyQueue queue = Objects.requireNonNull(byKey.get(key));
        count(queue, queue.effects.remove(), -1);
        if (queue.effects.isEmpty()) {
            byKey.remove(key);
        }
        if (listener != null) {
            listener.accept(key);
        }
    }

    private void count(KeyQueue queue, ManagedState.Effect effect, int sign) {
        long size =
                (long) sign * (OVERHEAD + effect.key().length() + effect.value().size());
        count += sign;
        bytes += size;
        queue.bytes += size;
    }

    /** Says why this key can take no more effects, as a sentence; null if it can. */
    @Nullable
    String whyFull(String key, MachineOptions.Backlog limit) {
        if (count >= limit.effects() || bytes >= limit.bytes()) {
            return String.format(
                    Locale.ROOT, "%,d effects (%,d bytes) await delivery, which is the limit.", count, bytes);
        }
        KeyQueue queue = byKey.get(key);
        if (queue != null
                && (queue.effects.size() >= limit.effects() / KEY_SHARE || queue.bytes >= limit.bytes() / KEY_SHARE)) {
            return String.format(
                    Locale.ROOT,
                    "%,d effects (%,d bytes) with the key \"%s\" await delivery, which is the limit for one key.",
                    queue.effects.size(),
                    queue.bytes,
                    key);
        }
        return null;
    }

    /** Like {@link #whyFull}, for the first key that can take no more effects. Visits every key. */
    @Nullable
    String whyAnyFull(MachineOptions.Backlog limit) {
        return byKey.keySet().stream()
                .map(key -> whyFull(key, limit))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** The effect that has waited longest, or null if there is none. Visits every key. */
    ManagedState.@Nullable Effect oldest() {
        return byKey.values().stream()
                .map(queue -> queue.effects.element())
                .min(Comparator.comparingLong(ManagedState.Effect::index))
                .orElse(null);
    }

    int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Copies the references. Restoring them gives the same order. */
    List<ManagedState.Effect> copy() {
        List<ManagedState.Effect> all = new ArrayList<>(count);
        byKey.values().forEach(queue -> all.addAll(queue.effects));
        return all;
    }
}
