package io.murmuration.core.apply.leader;

import io.murmuration.core.model.time.Deadline;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the attempts of {@link io.murmuration.machine.spi.Relayed} effects start. Each receiver has the whole
 * concurrency to itself, and the sending partitions take turns. One that is unavailable gets one probe at a time,
 * however many effects wait for it. Bounded by the backlog's keys. Not thread-safe.
 */
final class Receivers<E> {
    /** A probe is cheap, and its delay is the time that a receiver waits for its effects after it has returned. */
    private static final long PROBE_NANOS_MAX = 1_000_000_000;

    private static final long REPORT_EVERY_NANOS = 300_000_000_000L;

    private final DeliveryLimits limits;
    private final Predicate<E> fits;
    private final Function<E, String> partitionOf;
    private final Map<String, Receiver> byName = new HashMap<>();
    /** Includes every receiver for which an attempt may start. */
    private final Set<Receiver> changed = new LinkedHashSet<>();

    private final PriorityQueue<Wait<E>> waits =
            new PriorityQueue<>(1, (one, other) -> Long.signum(one.until() - other.until()));
    private int running;

    private final class Receiver {
        final String name;
        final PartitionTurns<E> waiting = new PartitionTurns<>(partitionOf);
        int running;
        /** The number of pauses since it was last available. */
        int pauses;

        boolean pausing;
        long reportAt = Deadline.NEVER;

        Receiver(String name) {
            this.name = name;
        }
    }

    /** The backoff of one effect, or of the whole receiver if there is no effect. */
    private record Wait<E>(
            long until, String receiver, @Nullable E effect) {}

    /** An effect must fit if its receiver has no attempt running, because only the end of one repeats that test. */
    Receivers(DeliveryLimits limits, Predicate<E> fits, Function<E, String> partitionOf) {
        this.partitionOf = partitionOf;
        this.fits = fits;
        this.limits = limits;
    }

    void add(String name, E effect) {
        Receiver receiver = byName.computeIfAbsent(name, _ -> new Receiver(name));
        receiver.waiting.add(effect);
        changed.add(receiver);
    }

    void addAt(long time, String name, E effect) {
        waits.add(new Wait<>(time, name, effect));
    }

    /** Removes an effect that waits. Takes linear time. */
    void remove(String name, E effect) {
        waits.removeIf(wait -> effect.equals(wait.effect()));
        Receiver receiver = byName.get(name);
        if (receiver != null) {
            receiver.waiting.remove(effect);
            changed.add(receiver);
        }
    }

    /** Takes an effect whose attempt starts now, or null. Its end must be reported. */
    @Nullable
    E next(long now) {
        while (!waits.isEmpty() && Deadline.due(waits.element().until(), now)) {
            Wait<E> over = waits.remove();
            E effect = over.effect();
            if (effect != null) {
                add(over.receiver(), effect);
            } else {
                receiver(over.receiver()).pausing = false;
                changed.add(receiver(over.receiver()));
            }
        }
        for (Iterator<Receiver> each = changed.iterator(); each.hasNext(); each.remove()) {
            Receiver receiver = each.next();
            int allowed = receiver.pauses > 0 ? 1 : limits.concurrency();
            E next = receiver.waiting.next(any -> true);
            if (!receiver.pausing && next != null && receiver.running < allowed && fits.test(next)) {
                receiver.running++;
                running++;
                return receiver.waiting.take(next);
            }
            if (!receiver.pausing && receiver.waiting.isEmpty() && receiver.running == 0) {
                byName.remove(receiver.name);
            }
        }
        return null;
    }

    /** An attempt has succeeded, or has failed for a reason of its own. */
    void answered(String name) {
        ended(name).pauses = 0;
    }

    /** An attempt has found its receiver unavailable. The effect waits behind the others. */
    void unavailable(String name, E effect, long now) {
        Receiver receiver = ended(name);
        receiver.waiting.add(effect);
        if (!receiver.pausing) {
            receiver.pausing = true;
            receiver.pauses = Math.min(receiver.pauses, Long.SIZE) + 1;
            long pause = Math.min(PROBE_NANOS_MAX, limits.backoffNanos(receiver.pauses, name.hashCode()));
            waits.add(new Wait<>(Deadline.after(now, pause), name, null));
        }
    }

    /** Whether to log that a receiver is unavailable: at first, and then every five minutes. */
    boolean mayReport(String name, long now) {
        Receiver receiver = receiver(name);
        if (receiver.reportAt != Deadline.NEVER && !Deadline.due(receiver.reportAt, now)) {
            return false;
        }
        receiver.reportAt = Deadline.after(now, REPORT_EVERY_NANOS);
        return true;
    }

    private Receiver ended(String name) {
        Receiver receiver = receiver(name);
        receiver.running--;
        running--;
        changed.add(receiver);
        return receiver;
    }

    private Receiver receiver(String name) {
        return Objects.requireNonNull(byName.get(name));
    }

    /** The receivers that are only being probed. */
    Set<String> unavailable() {
        return byName.values().stream()
                .filter(each -> each.pauses > 0)
                .map(each -> each.name)
                .collect(Collectors.toSet());
    }

    int running() {
        return running;
    }

    long wakeAt() {
        return waits.isEmpty() ? Deadline.NEVER : waits.element().until();
    }
}
