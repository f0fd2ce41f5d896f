package io.murmuration.core.apply.tables;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.MachineOptions;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The undelivered effects, in one queue for each key. Its methods take the {@linkplain ManagedState#nameOf name} of a
 * key. Replicated state. Not thread-safe.
 */
public abstract class EffectBacklog {
    /** One key may use this fraction of the limits, so that it cannot block the others. */
    private static final int KEY_SHARE = 10;

    /** The approximate heap use of an effect in bytes, excluding its key and value. */
    private static final int OVERHEAD = 256;

    /** The {@link #fill} at the limits. */
    public static final int FULL = 1_000;

    /** The hard ceiling for relayed commands, in limits. A little more leaves small limits room to break a cycle. */
    private static final int CEILING = 4;

    private static final int CEILING_EXTRA_EFFECTS = 1_000;
    private static final long CEILING_EXTRA_BYTES = 4L << 20;

    private int count;
    private long bytes;
    private @Nullable Consumer<String> listener;

    /** The effects of one key. */
    public record QueueSize(int count, long bytes) {}

    protected EffectBacklog(int count, long bytes) {
        this.count = count;
        this.bytes = bytes;
    }

    /** Reports each key whose first effect changes or is to be retried. Null ends the reports. */
    public void listen(@Nullable Consumer<String> next) {
        listener = next;
    }

    public @Nullable Consumer<String> listener() {
        return listener;
    }

    public abstract void add(ManagedState.Effect effect);

    /** Removes a pending effect, in constant time if it is the first of its key. */
    public abstract void remove(String key, ManagedState.Effect effect);

    /** The effect of this key that is delivered next, or null if there is none. */
    public abstract ManagedState.@Nullable Effect first(String key);

    /** The effect that has waited longest, or null if there is none. May visit every key. */
    public abstract ManagedState.@Nullable Effect oldest();

    /** Finds an effect. Visits all of them. */
    public ManagedState.@Nullable Effect find(String id) {
        UUID wanted;
        try {
            wanted = UUID.fromString(id);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        return withId(wanted);
    }

    protected abstract ManagedState.@Nullable Effect withId(UUID id);

    /**
     * Returns a page of the keys that have effects, which is empty after the last.
     *
     * @param after the last key of the previous page, or empty
     */
    public abstract List<String> keysAfter(String after);

    /** Returns all effects. Those of one key are adjacent and in order. */
    public abstract List<ManagedState.Effect> copy();

    /** Null if the key has no effects. */
    protected abstract @Nullable QueueSize sizeOf(String key);

    /** Includes every key that has reached its own limit. */
    protected abstract Collection<String> possiblyFull(MachineOptions.Backlog limit);

    public void report(String key) {
        if (listener != null) {
            listener.accept(key);
        }
    }

    /** Adds an effect to the totals, or with -1 subtracts it. Returns the change in bytes. */
    protected long account(ManagedState.Effect effect, int sign) {
        long size = sign * bytesOf(effect);
        count += sign;
        bytes += size;
        return size;
    }

    public static long bytesOf(ManagedState.Effect effect) {
        return bytesOf(effect.key(), effect.value());
    }

    public static long bytesOf(String key, Encoded value) {
        return (long) OVERHEAD + key.length() + value.size();
    }

    /** How many more effects the backlog admits, if they are small. */
    public int room(MachineOptions.Backlog limit) {
        return bytes >= limit.bytes() ? 0 : Math.max(0, limit.effects() - count);
    }

    /** Whether no more than one key's share is left. */
    public boolean isNearlyFull(MachineOptions.Backlog limit) {
        return room(limit) <= limit.effects() / KEY_SHARE || limit.bytes() - bytes <= limit.bytes() / KEY_SHARE;
    }

    /** Like {@link #room}, for the limit of one key. */
    public int roomOf(String key, MachineOptions.Backlog limit) {
        return roomIn(sizeOf(key), limit);
    }

    protected static int roomIn(@Nullable QueueSize queue, MachineOptions.Backlog limit) {
        int share = limit.effects() / KEY_SHARE;
        if (queue == null) {
            return Math.max(1, share);
        }
        return queue.bytes() >= limit.bytes() / KEY_SHARE ? 0 : Math.max(0, share - queue.count());
    }

    /** Says why this key can take no more effects, as a sentence; null if it can. */
    @Nullable
    public String whyFull(String key, MachineOptions.Backlog limit) {
        if (room(limit) == 0) {
            return String.format(
                    Locale.ROOT, "%,d effects (%,d bytes) await delivery, which is the limit.", count, bytes);
        }
        QueueSize queue = sizeOf(key);
        if (queue != null && roomIn(queue, limit) == 0) {
            return String.format(
                    Locale.ROOT,
                    "%,d effects (%,d bytes) with the key \"%s\" await delivery, which is the limit for one key.",
                    queue.count(),
                    queue.bytes(),
                    key);
        }
        return null;
    }

    /**
     * Like {@link #whyFull}, for the fold of a relayed command. It may use twice the limits, and more if its sender is
     * at least as full. So the fullest queue of all groups can always deliver, and no cycle of groups waits for ever.
     * Callers never get in that way, so their work reaches at most twice the limits, plus one effect for each hop. The
     * hard ceiling follows the {@code declared} limits, so a shortage of memory does not lower it.
     */
    @Nullable
    public String whyFullForRelayed(
            String key, MachineOptions.Backlog limit, MachineOptions.Backlog declared, long senderFill) {
        String why = whyFull(
                key,
                new MachineOptions.Backlog(
                        2 * Math.min(limit.effects(), Integer.MAX_VALUE / 2),
                        2 * Math.min(limit.bytes(), Long.MAX_VALUE / 2)));
        if (why == null || fill(key, limit) > senderFill) {
            return why;
        }
        if ((count - CEILING_EXTRA_EFFECTS) / CEILING < declared.effects()
                && (bytes - CEILING_EXTRA_BYTES) / CEILING < declared.bytes()) {
            return null;
        }
        return String.format(
                Locale.ROOT,
                "%,d effects (%,d bytes) await delivery, which is the hard ceiling. Folds send more commands than they"
                        + " receive; make them send fewer, or raise limitingEffects.",
                count,
                bytes);
    }

    /** The share of the limits that this key or the whole backlog uses, whichever is higher. */
    public long fill(String key, MachineOptions.Backlog limit) {
        QueueSize queue = sizeOf(key);
        double effects = Math.max(count, queue == null ? 0 : (double) KEY_SHARE * queue.count());
        double size = Math.max((double) bytes, queue == null ? 0 : (double) KEY_SHARE * queue.bytes());
        return (long) (FULL * Math.max(effects / limit.effects(), size / limit.bytes()));
    }

    /** Like {@link #whyFull}, for the first key that can take no more effects. May visit every key. */
    @Nullable
    public String whyAnyFull(MachineOptions.Backlog limit) {
        if (room(limit) == 0) {
            return whyFull("", limit);
        }
        return possiblyFull(limit).stream()
                .map(key -> whyFull(key, limit))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    public int count() {
        return count;
    }

    public long bytes() {
        return bytes;
    }
}
