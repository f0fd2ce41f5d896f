package io.murmuration.core.log;

import io.murmuration.core.model.StoreRecord.PinNoted;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the entries that an archiver has not stored yet. A pin gives way before it could fill the disk or the heap, and
 * the archiver then finds a gap. Only its own archiver moves or releases a pin, also after a restart. Not thread-safe.
 */
final class ArchivePins {
    /** How long a pin lasts without being renewed. */
    static final long LEASE_NANOS = 3_600_000_000_000L;

    /** What a purge waits for an archiver, in addition to two of its intervals. */
    static final long GRACE_NANOS = 10_000_000_000L;

    /** A further pin replaces the one that was renewed longest ago. */
    static final int PINS_MAX = 8;

    /** The key of a recovered sum of pins. It may stand for any archivers, so none of them can release it. */
    private static final String UNNAMED = "";

    private record Pin(long index, long renewedAt, long graceNanos) {}

    private final LogState state;

    /** By archiver, in the order of their renewal. */
    private final Map<String, Pin> pins = new LinkedHashMap<>();

    private long equalDiskShare = Long.MAX_VALUE;

    /** The entries up to this index must go soon. */
    private long unwanted;

    private long unwantedSince;

    /** The journal's pin, until the clock is known. */
    private PinNoted recovered;

    ArchivePins(LogState state, PinNoted recovered) {
        this.state = state;
        this.recovered = recovered;
    }

    /** Starts the leases of the recovered pins, unless that has happened. */
    void start(long now) {
        if (!recovered.equals(PinNoted.NONE)) {
            List<PinNoted.Pin> stored = recovered.each().isEmpty()
                    ? List.of(new PinNoted.Pin(UNNAMED, recovered.index(), recovered.graceNanos()))
                    : recovered.each();
            for (PinNoted.Pin pin : stored) {
                long index = Math.max(pin.index(), state.tail().base().index());
                pins.put(pin.archiver(), new Pin(index, now, pin.graceNanos()));
            }
            recovered = PinNoted.NONE;
        }
    }

    /** The record for the journal. */
    PinNoted combined() {
        if (pins.isEmpty()) {
            return recovered;
        }
        List<PinNoted.Pin> each = new ArrayList<>();
        pins.forEach((archiver, pin) -> each.add(new PinNoted.Pin(archiver, pin.index(), pin.graceNanos())));
        long grace = pins.values().stream().mapToLong(Pin::graceNanos).max().orElseThrow();
        return new PinNoted(lowest(), grace, List.copyOf(each));
    }

    /** Sets what this log may hold without taking from the share of another. */
    void shareDisk(long equalShare) {
        equalDiskShare = equalShare;
    }

    /** Keeps the entries after an index. {@link Long#MAX_VALUE} releases the pin. */
    void renew(String archiver, long index, long intervalNanos, long now) {
        start(now);
        // A restarted replica learns only later that it has entities.
        boolean known = pins.remove(archiver) != null;
        if (index != Long.MAX_VALUE
                && index >= state.tail().base().index()
                && (known || state.folded().logsResults())) {
            if (pins.size() == PINS_MAX) {
                pins.remove(pins.keySet().iterator().next());
            }
            pins.put(archiver, new Pin(index, now, GRACE_NANOS + 2 * intervalNanos));
        }
    }

    /** Gives the archivers a short time to store the entries up to an index. */
    void hurry(long index, long now) {
        start(now);
        if (index > unwanted) {
            boolean waiting = pins.values().stream().anyMatch(pin -> pin.index() < unwanted);
            unwantedSince = waiting ? unwantedSince : now;
            unwanted = index;
        }
    }

    /** Lowers the index up to which the log is about to be dropped. What only a pin keeps leaves the heap. */
    long limit(long target, long now) {
        start(now);
        if (pins.isEmpty()) {
            return target;
        }
        LogTail tail = state.tail();
        expire(now);
        if (lowest() < target) {
            tail.evictTo(Math.min(target, state.durability().durable()));
            // A part of what an archiver lacks would be of no use to it.
            pins.values().removeIf(pin -> pin.index() < target && !isAffordable(pin, now));
        }
        return Math.min(target, lowest());
    }

    private long lowest() {
        return pins.values().stream().mapToLong(Pin::index).min().orElse(CompactedPrefix.NO_PIN);
    }

    /**
     * One entry or a burst can exceed an equal share. So while its archiver is heard, a pin may also borrow the room
     * that a lagging follower gets, which shrinks as the other logs grow.
     */
    private boolean isAffordable(Pin pin, long now) {
        boolean heard = now - pin.renewedAt() < pin.graceNanos();
        long disk = heard ? Math.max(equalDiskShare, state.limits().affordableBytes() / 2) : equalDiskShare;
        return pin.index() >= state.limits().floor()
                && state.tail().bytesAfter(pin.index()) <= Math.min(disk, bytesMax(pin.index()));
    }

    /** The size that the entries after an index can reach without borrowing. */
    long retainableBytes(long index) {
        return Math.min(equalDiskShare, bytesMax(index));
    }

    private long bytesMax(long index) {
        LogTail tail = state.tail();
        long indexBytes = tail.indexBytesAfter(index);
        // A larger index would lower the log's other limits.
        double indexable = indexBytes == 0
                ? Double.MAX_VALUE
                : state.limits().heapBytes() / 4.0 / indexBytes * tail.bytesAfter(index);
        return Math.min(state.limits().retainableBytes(index), (long) indexable);
    }

    /** Removes the pins that have ended, and returns whether there were any. */
    boolean expire(long now) {
        return !pins.isEmpty() && pins.values().removeIf(pin -> Deadline.due(endOf(pin), now));
    }

    private long endOf(Pin pin) {
        if (pin.index() >= unwanted) {
            return Deadline.after(pin.renewedAt(), LEASE_NANOS);
        }
        // A purge visits one shard after another, and must not wait for a dead archiver in each.
        return Deadline.earlier(
                Deadline.after(pin.renewedAt(), pin.graceNanos()), Deadline.after(unwantedSince, pin.graceNanos()));
    }

    /** On the hot path. */
    long wakeAt() {
        long at = Deadline.NEVER;
        if (!pins.isEmpty()) {
            for (Pin pin : pins.values()) {
                at = Deadline.earlier(at, endOf(pin));
            }
        }
        return at;
    }
}
