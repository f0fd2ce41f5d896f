package io.murmuration.data.archive;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Predecessors;
import io.murmuration.data.archive.ArchiveSource.Mark;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of an interval that the archive's newest timeline lacks, because a restore, a recovery or a rollback has
 * discarded them. It goes by group ids, indices and epochs, so no clock affects it.
 */
public final class Discarded {
    /** What has become of a command, or of the worst one in a cut. */
    public enum Fate {
        KEPT,
        /** A later group has replaced this one at a point that the archive does not record. */
        POSSIBLY_DISCARDED,
        DISCARDED
    }

    /** The entries of a log up to {@code kept} remain, and those after {@code lostAfter} do not. */
    private record Bounds(long kept, long lostAfter) {
        static final Bounds ALL_KEPT = new Bounds(Long.MAX_VALUE, Long.MAX_VALUE);
        static final Bounds UNKNOWN = new Bounds(-1, Long.MAX_VALUE);

        Bounds and(Bounds other) {
            return new Bounds(Math.min(kept, other.kept), Math.min(lostAfter, other.lostAfter));
        }

        Bounds inDoubt() {
            return new Bounds(kept, Long.MAX_VALUE);
        }
    }

    private final Archive archive;
    private final Interval interval;
    private final List<Timeline> later = new ArrayList<>();
    private final List<Bounds> logs = new ArrayList<>();

    Discarded(Archive archive, Interval interval) throws IOException {
        this.archive = archive;
        this.interval = interval;
        for (Timeline timeline : archive.timelines()) {
            if (timeline.id().compareTo(interval.timeline().id()) > 0 && !startedEmpty(timeline)) {
                later.add(timeline);
            }
        }
        Ancestors present = later.isEmpty() ? null : Ancestors.of(groupsOf(newest()), archive.predecessors());
        for (int log = 0; log < interval.timeline().logs().size(); log++) {
            logs.add(present == null ? Bounds.ALL_KEPT : boundsOf(log, present));
        }
    }

    /** Such a cluster is no verdict on what came before it. */
    private boolean startedEmpty(Timeline timeline) {
        return Collections.disjoint(timeline.logs(), interval.timeline().logs())
                && groupsOf(timeline).stream().map(archive.predecessors()::get).allMatch(Predecessors.NONE::equals);
    }

    private Timeline newest() {
        return later.get(later.size() - 1);
    }

    private static List<UUID> groupsOf(Timeline timeline) {
        return timeline.logs().stream().map(Timeline.Log::groupId).toList();
    }

    private Bounds boundsOf(int log, Ancestors present) throws IOException {
        Timeline.Log own = interval.timeline().logs().get(log);
        if (!present.groups().contains(own.groupId())) {
            // If the present state forks from an ancestor of this group, it has bypassed the group.
            Ancestors ancestors = Ancestors.of(List.of(own.groupId()), archive.predecessors());
            return Collections.disjoint(ancestors.groups(), present.forks().keySet())
                    ? Bounds.UNKNOWN
                    : keptUntil(log, EntryId.NONE);
        }
        EntryId fork = present.forks().get(own.groupId());
        Bounds bounds =
                fork != null ? keptUntil(log, fork) : newest().logs().contains(own) ? Bounds.ALL_KEPT : Bounds.UNKNOWN;
        boolean isNewest = true;
        for (Timeline timeline : later.reversed()) {
            int same = timeline.logs().indexOf(own);
            // A fork in an earlier term is from before this timeline, and has undone any rollback.
            if (same >= 0
                    && (fork == null
                            || fork.term() >= archive.startOf(timeline, same).term())) {
                Bounds exact = afterCommonEpoch(log, timeline, same);
                Bounds found = exact != null ? exact : withoutCommonEpoch(log, timeline, same);
                // An operator may have undone the rollback of an earlier timeline.
                bounds = bounds.and(isNewest ? found : found.inDoubt());
                if (exact != null) {
                    return bounds;
                }
                isNewest = false;
            }
        }
        return bounds;
    }

    /** The later log of the same group leaves this one at the end of their last common epoch. Null without one. */
    private @Nullable Bounds afterCommonEpoch(int log, Timeline timeline, int same) throws IOException {
        NavigableMap<Long, Mark> own = archive.epochsOf(interval.timeline(), log);
        EntryId end = null;
        for (Epoch epoch : EpochFile.read(archive.directoryOf(timeline), same)) {
            if (has(own, new Mark(0, epoch.term(), epoch.nonce()))) {
                return end == null ? Bounds.ALL_KEPT : keptUntil(log, end);
            }
            end = epoch.previous();
        }
        return null;
    }

    private Bounds withoutCommonEpoch(int log, Timeline timeline, int same) throws IOException {
        NavigableMap<Long, Mark> own = archive.epochsOf(interval.timeline(), log);
        List<Epoch> epochs = EpochFile.read(archive.directoryOf(timeline), same);
        EntryId end = epochs.isEmpty() ? null : epochs.getLast().previous();
        Mark start = archive.startOf(timeline, same);
        Mark last = own.lastEntry().getValue();
        if (has(own, start)) {
            return Bounds.ALL_KEPT;
        }
        // A group that has run on after a rollback looks like one after a gap.
        boolean rolledBack = start.index() <= last.index() || start.term() <= last.term();
        return rolledBack ? new Bounds(-1, end == null ? start.index() : end.index()) : Bounds.UNKNOWN;
    }

    private static boolean has(Map<Long, Mark> epochs, Mark mark) {
        Mark known = epochs.get(mark.term());
        return known != null && known.hasEpochOf(mark);
    }

    /** Only commands count. A recovery may have kept other entries than the archive has, in an earlier term. */
    private Bounds keptUntil(int log, EntryId last) throws IOException {
        Map.Entry<Long, Mark> epoch = archive.epochsOf(interval.timeline(), log).floorEntry(last.term());
        long base = baseIndex(log);
        if (last.index() < base) {
            return new Bounds(last.index(), last.index());
        }
        long shared =
                Math.min(last.index(), epoch == null ? 0 : epoch.getValue().index());
        LogCursor cursor = interval.read(log, Math.max(base, shared));
        for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
            for (Entry entry : entries) {
                if ((entry.index() > last.index() || entry.id().term() > last.term()) && Commands.isCommand(entry)) {
                    return new Bounds(entry.index() - 1, entry.index() - 1);
                }
            }
        }
        return Bounds.ALL_KEPT;
    }

    private long baseIndex(int log) {
        return interval.baseAt(interval.from()).groups().get(log).index();
    }

    public Fate of(int log, long index) {
        Bounds bounds = logs.get(log);
        return index > bounds.lostAfter()
                ? Fate.DISCARDED
                : index > bounds.kept() ? Fate.POSSIBLY_DISCARDED : Fate.KEPT;
    }

    /** The cut must be in this interval. */
    public Fate of(Cut cut) {
        return IntStream.range(0, logs.size())
                .mapToObj(log -> of(log, cut.indices().get(log)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Whether no time of the interval is affected. */
    public boolean isNothing() {
        return logs.stream().allMatch(Bounds.ALL_KEPT::equals);
    }

    /** The latest time of the interval that is known to bring nothing back, or null. */
    public @Nullable Instant keptUntil() throws IOException {
        Instant until = interval.until();
        for (int log = 0; log < logs.size(); log++) {
            long kept = logs.get(log).kept();
            if (kept < baseIndex(log)) {
                return null;
            } else if (kept < Long.MAX_VALUE) {
                LogCursor cursor = interval.read(log, kept);
                until = Collections.min(
                        List.of(until, cursor.timeBefore(cursor.next().get(0))));
            }
        }
        return interval.covers(until) ? until : null;
    }

    /** A predicate that says what a restore with a fate other than {@link Fate#KEPT} does. */
    String effectOf(Fate fate) {
        return fate == Fate.DISCARDED
                ? "brings back commands that an earlier restore, recovery or rollback has discarded, and that timeline "
                        + newest().id() + " no longer has"
                : "may bring back commands that an earlier restore, recovery or rollback has discarded, because the"
                        + " archive does not record where timeline " + newest().id() + " has left this one";
    }
}
