package io.murmuration.data.archive;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.model.request.Source;
import io.murmuration.machine.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows work after a cut back to its root, through timers and from shard to shard. What follows from work that is
 * pending at the cut happens again after a restore. What follows from a caller's command does not. Not thread-safe.
 */
public final class Origins {
    /** For each of the two maps, which then takes about 25 MB. Beyond it, answers become uncertain. */
    private static final int TRACKED_MAX = 200_000;

    /** Whether a restored service does something again. */
    public enum Repeats {
        YES,
        NO,
        MAYBE
    }

    /**
     * Where some work comes from.
     *
     * @param sender the entry of another group that decides it, or null
     */
    public record Root(Repeats repeats, Source.@Nullable Dependency sender) {
        static final Root PENDING = new Root(Repeats.YES, null);
        static final Root CALLER = new Root(Repeats.NO, null);
        static final Root UNKNOWN = new Root(Repeats.MAYBE, null);
    }

    /** The part of a log after the cut that was followed. */
    private record Followed(long cut, long end) {}

    private final Map<UUID, Followed> logs = new HashMap<>();

    /** The entries that have sent to another shard, unless they follow from a caller's command. */
    private final Map<Source.Dependency, Root> senders = new HashMap<>();

    /** By the hash of their key, the timers of the current log that may have another root than {@link #initial}. */
    private final Map<UUID, Root> timers = new HashMap<>();

    private Root initial = Root.PENDING;
    private boolean lostTimers;
    private boolean lostSenders;

    /** Turns to a log, whose pending work has this root. */
    void begin(Root pending) {
        initial = pending;
        timers.clear();
        lostTimers = false;
    }

    void followed(UUID group, long cut, long end) {
        logs.put(group, new Followed(cut, end));
    }

    Root ofTimer(String key) {
        return timers.getOrDefault(ListedOutcome.ofTimer(key), lostTimers ? Root.UNKNOWN : initial);
    }

    /**
     * Notes the timers that a fold has scheduled or cancelled. The restore undoes a caller's change to a timer, so that
     * keeps its root.
     *
     * @param fired the key of the fold's own timer, or null
     * @param existed whether a timer was pending before the fold
     */
    void folded(Root root, @Nullable String fired, List<ManagedTables.Prepared> actions, Predicate<String> existed) {
        if (fired != null) {
            timers.remove(ListedOutcome.ofTimer(fired));
        }
        for (ManagedTables.Prepared each : actions) {
            boolean schedules = each.action() instanceof Action.Schedule;
            if (!schedules && !(each.action() instanceof Action.Cancel)) {
                continue;
            }
            String key = each.action().key();
            UUID hash = ListedOutcome.ofTimer(key);
            Root known = timers.get(hash);
            boolean isInitial = known == null && !key.equals(fired) && existed.test(key);
            if (root.equals(initial) || (!schedules && Root.CALLER.equals(known))) {
                timers.remove(hash);
            } else if (schedules && !isInitial && (known == null || known.equals(Root.CALLER))) {
                track(hash, root);
            } else if (!schedules && isInitial) {
                track(hash, ofTimer(key));
            }
        }
    }

    private void track(UUID timer, Root root) {
        if (timers.size() < TRACKED_MAX || timers.containsKey(timer)) {
            timers.put(timer, root);
        } else {
            lostTimers = true;
        }
    }

    void sent(Source.Dependency entry, Root root) {
        if (root.equals(Root.CALLER)) {
            return;
        }
        if (senders.size() < TRACKED_MAX) {
            senders.put(entry, root);
        } else {
            lostSenders = true;
        }
    }

    /** Answers for a sent command, once all logs of the cut have been followed. */
    public Repeats resolve(Source.Dependency first) {
        Root root = new Root(Repeats.MAYBE, first);
        for (Source.Dependency sender = first; sender != null; sender = root.sender()) {
            Followed log = logs.get(sender.group());
            if (log == null) {
                root = Root.CALLER; // A group that is not restored sends nothing again.
            } else if (sender.index() <= log.cut()) {
                root = Root.PENDING;
            } else {
                root = senders.getOrDefault(
                        sender, lostSenders || sender.index() > log.end() ? Root.UNKNOWN : Root.CALLER);
            }
        }
        senders.replace(first, root);
        return root.repeats();
    }
}
