package io.murmuration.testkit.sim.shards;

import io.murmuration.core.model.Entry;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.data.archive.LogCursor;
import io.murmuration.data.archive.Segment;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import io.murmuration.testkit.sim.shards.ArchiverProcess.Window;
import io.murmuration.testkit.sim.shards.CommittedLogs.Committed;
import io.murmuration.testkit.sim.shards.Restorer.Restored;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads an archive as it is now, restores from it, and compares with what the replicas have committed. */
final class ArchiveChecker {
    /**
     * A restore that has passed.
     *
     * @param shards one for each log
     * @param whole whether no group had been rewritten without the others
     */
    record Checked(Cut cut, List<Restored> shards, boolean whole) {}

    private final ServiceSimulation simulation;
    private final ArchiverProcess archiver;
    private final CommittedLogs logs;
    private final Restorer restorer;
    private final List<Integer> shards;
    private final ArchiveCounts counts;
    private final Archive archive;
    private final List<Interval> intervals;
    private final List<Segment> segments = new ArrayList<>();

    /** What each interval has of each log, after its oldest base. */
    private final Map<String, List<NavigableMap<Long, Committed>>> archived = new HashMap<>();

    /**
     * Checks every interval.
     *
     * @param shards the shard of each log
     * @param harm if given, it chooses files that count as damaged
     */
    ArchiveChecker(
            ServiceSimulation simulation,
            ArchiverProcess archiver,
            CommittedLogs logs,
            Restorer restorer,
            List<Integer> shards,
            ArchiveCounts counts,
            @Nullable SimRandom harm)
            throws IOException {
        this.simulation = simulation;
        this.archiver = archiver;
        this.logs = logs;
        this.restorer = restorer;
        this.shards = shards;
        this.counts = counts;
        this.archive = Archive.read(archiver.directory(), line -> {});
        if (!archive.problems().isEmpty()) {
            throw Invariant.RESTORABLE.violatedBy("No file was harmed, but: " + archive.problems());
        }
        if (harm != null) {
            damage(harm);
        }
        this.intervals = archive.intervals();
        for (SegmentFile file : archive.files()) {
            segments.add(file.describe());
        }
        for (Interval interval : intervals) {
            List<NavigableMap<Long, Committed>> entries = new ArrayList<>();
            for (int log = 0; log < shards.size(); log++) {
                entries.add(requireOneHistory(interval, log));
            }
            archived.put(interval.toString(), entries);
        }
        if (harm == null) {
            archiver.retained().forEach(this::requireKept);
        }
    }

    private void damage(SimRandom random) {
        List<Path> files = new ArrayList<>();
        archive.files().forEach(file -> files.add(file.path()));
        archive.bases().forEach(base -> files.add(base.file(random.nextInt(shards.size()))));
        for (int left = files.isEmpty() ? 0 : 1 + random.nextInt(2); left > 0; left--) {
            counts.addIf(archive.exclude(new DamagedFile(random.pick(files), "is corrupt")), Counted.DAMAGED);
        }
    }

    private NavigableMap<Long, Committed> requireOneHistory(Interval interval, int log) throws IOException {
        NavigableMap<Long, Committed> found = new TreeMap<>();
        long index = interval.baseAt(Instant.EPOCH).groups().get(log).index();
        LogCursor cursor = interval.read(log, index);
        Committed previous = null;
        for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
            for (Entry entry : entries) {
                Committed known = logs.find(groupOf(interval, log), entry);
                if (known == null
                        || entry.index() != ++index
                        || (previous != null && known.previous != null && !known.previous.equals(previous))) {
                    throw Invariant.RESTORABLE.violatedBy("The interval " + interval + " has " + entry.id()
                            + " of shard " + shards.get(log) + ", which was not committed after its predecessor.");
                }
                found.put(index, known);
                previous = known;
            }
        }
        return found;
    }

    private void requireKept(ArchiverProcess.Promise promise) {
        if (intervals.stream().noneMatch(each -> each.covers(promise.restorable()))) {
            throw Invariant.RESTORABLE.violatedBy(promise.restorable()
                    + " was reported within the retention, but the archive has " + intervals + ".");
        }
    }

    boolean isEmpty() {
        return intervals.isEmpty();
    }

    boolean isPruned() {
        return !segments.isEmpty() && segments.get(0).sequence() > 1;
    }

    /** Restores the end of the timeline that is being written. */
    Checked restoreLatest() throws IOException {
        Interval interval = new Intervals(
                        archive, segments.get(segments.size() - 1).timeline().id())
                .latest();
        List<Segment.Checkpoint> checkpoints = checkpointsOf(interval);
        Segment.Checkpoint last = checkpoints.get(checkpoints.size() - 1);
        return check(Cut.latest(interval), last, last);
    }

    /** Restores a listed time. Those at the ends, and next to the timestamp of an entry, are the most telling. */
    Checked restoreAny(SimRandom random) throws IOException {
        Interval listed = random.pick(intervals);
        long from = listed.from().toEpochMilli();
        long until = listed.until().toEpochMilli();
        List<Long> stamps = Objects.requireNonNull(archived.get(listed.toString())).stream()
                .flatMap(log -> log.values().stream())
                .map(each -> each.entry.timeMillis())
                .filter(millis -> millis > from && millis <= until)
                .toList();
        Instant time = Instant.ofEpochMilli(
                random.chance(0.15)
                        ? random.pick(List.of(from, until))
                        : stamps.isEmpty() || random.chance(0.3)
                                ? random.between(from, until)
                                : random.pick(stamps) - random.nextInt(2));
        boolean ambiguous = intervals.stream().filter(each -> each.covers(time)).count() > 1;
        return restore(time, ambiguous ? listed.name() : null);
    }

    Archive archive() {
        return archive;
    }

    /** As {@code --until end} does. It must stop only where the archive lacks the cause of an entry. */
    Checked restoreEnd(@Nullable String timeline) throws IOException {
        Cut cut = Cut.end(new Intervals(archive, timeline).latestWithoutLoss());
        for (int log = 0; log < shards.size(); log++) {
            Committed next = entriesOf(cut, log).get(cut.indices().get(log) + 1);
            if (next != null && Cut.causeOf(next.entry) == null) {
                throw Invariant.CUT_IN_TIME.violatedBy("The end of " + cut.interval() + " lacks " + next.entry.id()
                        + " of shard " + shards.get(log) + ", which depends on no other shard.");
            }
        }
        Segment.Checkpoint last = checkpointsOf(cut.interval()).stream()
                .filter(each -> each.began().equals(cut.time()))
                .findFirst()
                .orElseThrow();
        counts.add(Counted.ENDS);
        return check(cut, last, null);
    }

    /** As {@code --until} and {@code --timeline} do. */
    Checked restore(Instant time, @Nullable String timeline) throws IOException {
        Interval interval = new Intervals(archive, timeline).covering(time);
        List<Segment.Checkpoint> checkpoints = checkpointsOf(interval);
        Segment.Checkpoint after = checkpoints.stream()
                .filter(each -> !each.began().isBefore(time))
                .findFirst()
                .orElseThrow();
        Segment.Checkpoint before = checkpoints.subList(0, checkpoints.indexOf(after) + 1).stream()
                .filter(each -> !each.ended().isAfter(time))
                .reduce((earlier, later) -> later)
                .orElse(checkpoints.get(0));
        return check(Cut.at(interval, time), before, after);
    }

    /** From the one that has made the oldest base usable. */
    private List<Segment.Checkpoint> checkpointsOf(Interval interval) {
        Path oldest = interval.baseAt(Instant.EPOCH).directory();
        return segments.stream()
                .filter(segment -> segment.timeline().equals(interval.timeline()))
                .dropWhile(segment -> segment.base() == null
                        || !oldest.toString().endsWith(segment.base().id()))
                .map(Segment::checkpoint)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Without a later checkpoint, the cut may have anything that is archived. */
    private Checked check(Cut cut, Segment.Checkpoint before, Segment.@Nullable Checkpoint after) throws IOException {
        Window lower = archiver.windowOf(before.began());
        Window upper = after == null ? new Window(0, Long.MAX_VALUE) : archiver.windowOf(after.began());
        ServiceChecker checker = simulation.checker();
        boolean whole = !checker.wasRewrittenAlone(upper.ended());
        List<Restored> restored = new ArrayList<>();
        List<History> later = new ArrayList<>();
        boolean heldBack = false;
        try {
            for (int log = 0; log < shards.size(); log++) {
                Committed last = entryAt(cut, log, cut.indices().get(log));
                Committed next = entryAt(cut, log, cut.indices().get(log) + 1);
                requireBetween(
                        cut, log, after == null ? new Window(lower.began(), Long.MAX_VALUE) : lower, upper, whole);
                restored.add(restorer.restore(cut, log, shards.get(log), last));
                later.add(entriesOf(cut, log).descendingMap().values().stream()
                        .map(each -> each.contents)
                        .filter(Objects::nonNull)
                        .map(ShardContents::history)
                        .findFirst()
                        .orElse(History.EMPTY));
                heldBack |= next != null
                        && next.at < upper.began()
                        && next.entry.timeMillis() <= cut.time().toEpochMilli();
            }
            new OutcomeListChecker(simulation, logs, restorer, shards, counts).check(cut);
            if (cut.interval().timeline().isSharded()) {
                counts.addIf(
                        SentAtCut.requireClosed(restored, later, shard -> !whole && checker.isInconsistent(shard)),
                        Counted.IN_FLIGHT);
            }
        } catch (Violation violation) {
            throw new Violation(
                    violation.invariant(),
                    violation.getMessage() + " The cut at " + cut.time() + " is " + cut.indices() + ", between "
                            + before + " and " + after + ", in the interval " + cut.interval() + ".",
                    violation);
        }
        counts.add(Counted.RESTORES);
        counts.addIf(heldBack && whole, Counted.HELD_BACK);
        counts.addIf(checker.wasRewritten(lower.began()), Counted.AFTER_REWRITE);
        return new Checked(cut, restored, whole);
    }

    /** Only the archiver's steps and the entries' commits tell the real times. A rollback loses committed entries. */
    private void requireBetween(Cut cut, int log, Window lower, Window upper, boolean whole) {
        long index = cut.indices().get(log);
        String shard = "Shard " + shards.get(log);
        boolean rolledBack = !whole && simulation.profile().has(Fault.RESTORE_FROM_COPY);
        if (!rolledBack
                && logs.at(groupOf(cut.interval(), log), index + 1).stream()
                        .anyMatch(next -> next.at < lower.began())) {
            throw Invariant.CUT_IN_TIME.violatedBy(
                    shard + " lacks index " + (index + 1) + ", which was committed before the earlier checkpoint.");
        }
        for (Committed each :
                entriesOf(cut, log).headMap(index, true).descendingMap().values()) {
            if (each.at > upper.ended()) {
                throw Invariant.CUT_IN_TIME.violatedBy(
                        shard + " has " + each.entry.id() + ", which was committed after the later checkpoint.");
            } else if (each.at > lower.ended()
                    && each.entry.timeMillis() > cut.time().toEpochMilli()) {
                throw Invariant.CUT_IN_TIME.violatedBy(shard + " has " + each.entry.id()
                        + ", which follows the earlier checkpoint and has a later timestamp.");
            }
        }
    }

    private @Nullable Committed entryAt(Cut cut, int log, long index) {
        Committed known = entriesOf(cut, log).get(index);
        List<Committed> all = logs.at(groupOf(cut.interval(), log), index);
        return known == null && all.size() == 1 ? all.get(0) : known;
    }

    private NavigableMap<Long, Committed> entriesOf(Cut cut, int log) {
        return Objects.requireNonNull(archived.get(cut.interval().toString())).get(log);
    }

    private static UUID groupOf(Interval interval, int log) {
        return interval.timeline().logs().get(log).groupId();
    }
}
