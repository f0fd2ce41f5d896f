package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the effect keys that a leader tracks in the heap while its effects are on disk, and finds the others again by
 * scanning all keys in a circle. Each receiver or type that has effects is a destination, with its own part of the
 * window, and another for its effects that fail. So none can keep the others out. Not thread-safe.
 */
final class DeliveryWindow {
    /** The approximate heap that a tracked key takes. */
    private static final int KEY_BYTES = 512;

    private static final int KEYS_MIN = 4;
    private static final long PAGE_EVERY_NANOS = 2_000_000;

    /** The scan pauses for each key that it cannot use, so it neither takes the CPU nor floods a failing receiver. */
    private static final long WASTED_KEY_NANOS = 400_000;

    private static final int WASTED_MAX = 256;

    private final AppliedState<?> state;
    private final Map<String, Destination> destinations = new HashMap<>();

    private Position position = new Position(0, "");

    /** Where a scan for all destinations ends, or null. */
    private @Nullable Position scanAllUntil;

    private long scanAllAt = Deadline.NEVER;
    private long nextPageAt;
    private long wasted;

    /** The scan is after this key. */
    private record Position(long lap, String key) {
        Position nextLap() {
            return new Position(lap + 1, key);
        }

        boolean isBefore(@Nullable Position other) {
            return other != null && (lap == other.lap ? KeyRange.compare(key, other.key) < 0 : lap < other.lap);
        }
    }

    private static final class Destination {
        int keys;
        int failing;

        /** Where the scan has passed all keys that were left out, or null. */
        @Nullable
        Position missingUntil;
    }

    DeliveryWindow(AppliedState<?> state) {
        this.state = state;
    }

    /** How many keys may await their first attempt, and how many more may await a retry. */
    private int keysMax() {
        RowTable table = state.managed().areRows() ? state.table() : null;
        long keys = TableMemory.ofTable(table).equalShareBytes() / 2 / KEY_BYTES;
        return (int) Math.max(KEYS_MIN, Math.min(Integer.MAX_VALUE, keys));
    }

    private int share() {
        return Math.max(KEYS_MIN, keysMax() / Math.max(1, destinations.size()));
    }

    /** Whether a partition with this many tracked keys has few, so that the next goes to a destination for such. */
    boolean areFew(int keys) {
        return keys <= share() / 16;
    }

    void begin(long now, Consumer<String> found) {
        destinations.clear();
        position = new Position(0, "");
        scanAllAt = Deadline.NEVER;
        scanAll(now, found);
    }

    /** Passes on all keys now, or lets the scan find them. */
    void scanAll(long now, Consumer<String> found) {
        nextPageAt = now;
        scanAllUntil = state.managed().areRows() ? position.nextLap() : null;
        if (scanAllUntil == null) {
            state.managed().effects.keysAfter("").forEach(found);
        }
    }

    /**
     * Takes a place for a key if there is one. Half of them are for the scan, so that new keys cannot starve old ones.
     */
    boolean admits(String name, boolean scanned) {
        Destination destination = destinations.computeIfAbsent(name, _ -> new Destination());
        if (destination.keys < (scanned ? share() : share() / 2)) {
            destination.keys++;
            return true;
        }
        wasted += scanned ? 1 : 0;
        leftOut(name);
        return false;
    }

    /** Exchanges a key's place for one among those that fail, if there is one. */
    boolean admitsFailure(String name) {
        Destination destination = Objects.requireNonNull(destinations.get(name));
        if (destination.failing >= share()) {
            wasted++;
            return false;
        }
        destination.keys--;
        destination.failing++;
        return true;
    }

    void release(String name, boolean failing) {
        Destination destination = Objects.requireNonNull(destinations.get(name));
        destination.keys -= failing ? 0 : 1;
        destination.failing -= failing ? 1 : 0;
    }

    /** A key is not tracked, and must be found when its destination has room. */
    void leftOut(String name) {
        Objects.requireNonNull(destinations.get(name)).missingUntil = position.nextLap();
    }

    /** A key is not tracked, and must be found at this time. */
    void leftOutUntil(long time) {
        scanAllAt = Deadline.earlier(scanAllAt, time);
    }

    private boolean mustScan() {
        for (Destination each : destinations.values()) {
            if (position.isBefore(each.missingUntil) && each.keys < share()) {
                return true;
            }
        }
        return position.isBefore(scanAllUntil);
    }

    /** Passes on at most one page of keys, whether or not they are tracked. */
    void scan(long now, Consumer<String> found) {
        // A destination without effects leaves its part of the window to the others.
        destinations.values().removeIf(each -> each.keys + each.failing == 0 && !position.isBefore(each.missingUntil));
        if (Deadline.due(scanAllAt, now)) {
            scanAllAt = Deadline.NEVER;
            scanAllUntil = position.nextLap();
        }
        if (!Deadline.due(nextPageAt, now) || !mustScan()) {
            return;
        }
        List<String> page = state.managed().effects.keysAfter(position.key());
        if (page.isEmpty()) {
            position = new Position(position.lap() + 1, "");
        }
        for (int at = 0; at < page.size() && mustScan(); at++) {
            position = new Position(position.lap(), page.get(at));
            found.accept(page.get(at));
        }
        nextPageAt = Deadline.after(now, PAGE_EVERY_NANOS + WASTED_KEY_NANOS * Math.min(wasted, WASTED_MAX));
        wasted = 0;
    }

    long wakeAt() {
        return mustScan() ? nextPageAt : scanAllAt;
    }
}
