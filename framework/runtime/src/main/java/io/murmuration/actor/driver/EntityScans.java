package io.murmuration.actor.driver;

import io.murmuration.core.model.time.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the scans of all tables on a node share. They take turns, so that together they use about a fifth of one core,
 * however many there are. Thread-safe.
 */
public final class EntityScans {
    static final long SLICE_NANOS = 5_000_000;

    /** The time from one slice to the next, in multiples of its duration. */
    private static final int PERIOD_FACTOR = 5;

    /** Neither class loading nor one GC pause may delay the scans for long. */
    private static final long OVERRUN_NANOS_MAX = 100_000_000;

    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final long REPEATED_NANOS_MAX = 120_000_000_000L;

    /** The keys that a replica could not read when a fold stopped it. */
    record Suspects(UUID group, List<String> keys) {}

    /** How many entities and other values of a group a release cannot read. Members compare that in a rollout. */
    public record Unreadable(long entities, long values) {
        private static final Unreadable NONE = new Unreadable(0, 0);
    }

    /** The number of scans, by group. */
    private final Map<String, Integer> running = new HashMap<>();

    /** By the group's name, until its replica has restarted. */
    private final Map<String, Suspects> suspects = new HashMap<>();

    /** By group, what the last scans that ended could not read. */
    private final Map<String, Unreadable> unreadable = new HashMap<>();

    private long freeAt = Deadline.NEVER;
    private volatile long pausedUntil = Deadline.NEVER;

    /** A replica is catching up. Under load, a fifth of a core may be all that the node has to spare for that. */
    void pause(long now) {
        pausedUntil = Deadline.after(now, PAUSE_NANOS);
    }

    /** Whether a scan skips its turn, unless that is its first. A small table thus never waits. */
    boolean isPaused(long now) {
        long until = pausedUntil;
        return until != Deadline.NEVER && !Deadline.due(until, now);
    }

    /**
     * Whether a paused scan closes its cursors until it continues. A cursor keeps the files and write buffers that the
     * catch-up replaces. Some scans must then begin again, so an older one keeps them, and a series of catch-ups cannot
     * prevent its end.
     */
    static boolean closesInPause(long ageNanos) {
        return ageNanos < REPEATED_NANOS_MAX;
    }

    /** Reserves the next turn, and returns when it begins. */
    synchronized long nextTurn(long now) {
        long at = freeAt == Deadline.NEVER || Deadline.due(freeAt, now) ? now : freeAt;
        freeAt = Deadline.after(at, SLICE_NANOS * PERIOD_FACTOR);
        return Deadline.after(at, 0);
    }

    /** Delays later turns if a slice has taken longer than its own, as it does for a large entity. */
    synchronized void took(long nanos) {
        freeAt = Deadline.after(freeAt, Math.min(Math.max(0, nanos - SLICE_NANOS), OVERRUN_NANOS_MAX) * PERIOD_FACTOR);
    }

    synchronized void began(String group) {
        running.merge(group, 1, Integer::sum);
    }

    synchronized void ended(String group) {
        running.computeIfPresent(group, (name, scans) -> scans == 1 ? null : scans - 1);
    }

    /** The groups whose scan has not ended, or whose suspects wait for one. */
    public synchronized List<String> running() {
        Set<String> groups = new TreeSet<>(running.keySet());
        groups.addAll(suspects.keySet());
        return List.copyOf(groups);
    }

    synchronized void unreadableEntities(String group, long count) {
        note(group, new Unreadable(count, unreadableIn(group).values()));
    }

    synchronized void unreadableValues(String group, long count) {
        note(group, new Unreadable(unreadableIn(group).entities(), count));
    }

    private Unreadable unreadableIn(String group) {
        return unreadable.getOrDefault(group, Unreadable.NONE);
    }

    private void note(String group, Unreadable counts) {
        unreadable.put(group, counts);
        unreadable.remove(group, Unreadable.NONE);
    }

    /** The groups whose last scans have found anything. */
    public synchronized Map<String, Unreadable> unreadable() {
        return new TreeMap<>(unreadable);
    }

    synchronized void leaveSuspects(String group, Suspects left) {
        suspects.put(group, left);
    }

    synchronized @Nullable Suspects takeSuspects(String group) {
        return suspects.remove(group);
    }
}
