package io.murmuration.data.archive;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.Source;
import io.murmuration.machine.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Follows work after a cut back to its root, through timers and from shard to shard. What follows from work that is
 * pending at the cut happens again after a restore. What follows from a caller's command does not. Not thread-safe.
 */
public final class Origins {
    /** For each of the two maps, which then takes about 30 MB. Beyond it, answers become uncertain. */
    private static final int TRACKED_MAX = 200_000;

    /** By how much a timer may be moved forward. The restored group still expects its effects then. */
    private static final long EARLIER_MILLIS = 300_000;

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

    private record Tracked(Root root, long dueMillis) {}

    /** The part of a log after the cut that was followed. */
    private record Followed(long cut, long end) {}

    private final Map<UUID, Followed> logs = new HashMap<>();

    /** The entries that have sent to another shard, unless they follow from a caller's command. */
    private final Map<Source.Dependency, Root> senders = new HashMap<>();

    /** By the hash of their key, the timers of the current log that may have another root than {@link #initial}. */
    private final Map<UUID, Tracked> timers = new HashMap<>();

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
        Tracked known = timers.get(ListedOutcome.ofTimer(key));
        return known != null ? known.root() : lostTimers ? Root.UNKNOWN : initial;
    }

    /**
     * Notes the timers that a fold has scheduled or cancelled. The restore undoes a caller's change to a timer, so that
     * keeps its root, unless the change has made it fire long before the restored one will.
     *
     * @param fired the key of the fold's own timer, or null
     * @param before returns the timer that was pending before the fold, or null
     */
    void folded(
            Root root,
            @Nullable String fired,
            List<ManagedTables.Prepared> actions,
            Function<String, ManagedState.@Nullable Timer> before,
            LogTime now) {
        long nowMillis = now.elapsedMillis();
        if (fired != null) {
            timers.remove(ListedOutcome.ofTimer(fired));
        }
        for (ManagedTables.Prepared each : actions) {
            if (!(each.action() instanceof Action.Schedule) && !(each.action() instanceof Action.Cancel)) {
                continue;
            }
            String key = each.action().key();
            UUID hash = ListedOutcome.ofTimer(key);
            Tracked known = timers.get(hash);
            ManagedState.Timer pending = known != null || key.equals(fired) ? null : before.apply(key);
            Tracked former = pending == null
                    ? known
                    : new Tracked(ofTimer(key), nowMillis + pending.dueInMillis(nowMillis, now.clockMillis()));
            boolean isCallers = former != null && former.root().equals(Root.CALLER);
            if (root.equals(initial)) {
                timers.remove(hash);
            } else if (each.action() instanceof Action.Schedule schedule) {
                long due = nowMillis + schedule.delay().toMillis();
                if (former == null || isCallers || due < former.dueMillis() - EARLIER_MILLIS) {
                    track(hash, new Tracked(root, due));
                }
            } else if (isCallers) {
                timers.remove(hash);
            } else if (former != null) {
                track(hash, former);
            }
        }
    }

    /** Notes a timer that continues the work of an effect without a fold. */
    void continued(String key, Root root, LogTime now) {
        if (!root.equals(initial)) {
            track(ListedOutcome.ofTimer(key), new Tracked(root, now.elapsedMillis()));
        }
    }

    private void track(UUID timer, Tracked tracked) {
        if (timers.size() < TRACKED_MAX || timers.containsKey(timer)) {
            timers.put(timer, tracked);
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
