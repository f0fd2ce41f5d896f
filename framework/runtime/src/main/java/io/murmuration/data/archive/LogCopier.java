package io.murmuration.data.archive;

import io.murmuration.core.model.EntryId;
import io.murmuration.data.archive.ArchiveSource.Batch;
import io.murmuration.data.archive.ArchiveSource.Mark;
import io.murmuration.data.archive.ArchiveSource.Position;
import io.murmuration.data.archive.ArchiveSource.Replica;
import io.murmuration.data.archive.ArchiveSource.Unavailable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies one log into a timeline, and finds out when that can no longer continue. It takes entries only from a replica
 * that has the last copied one, so the timeline has one history without a gap. One thread uses it at a time.
 */
final class LogCopier {
    /** How long a gap is doubted while a replica that may have the entries does not answer. */
    static final long GAP_WAIT_NANOS = 60_000_000_000L;

    /** A log that grows by this much in a round is also copied in between, while the entries are still in the heap. */
    private static final long BUSY_BYTES = 4 << 20;

    private static final int EPOCHS_MAX = 1_024;

    private final Timeline.Log log;
    private final ArchiveSource source;

    /** Held while a large entry is in the heap. All logs share it. */
    private final Object largeEntry;

    /** The last copied entry of each recent term. */
    private final NavigableMap<Long, Mark> epochs = new TreeMap<>();

    private final List<Segment.Chunk> chunks = new ArrayList<>();
    private Mark last;
    private long storedIndex;
    private long unstoredBytes;
    private long roundBytes;
    private long previousRoundBytes;
    private long retainableBytes = Long.MAX_VALUE;
    private @Nullable String preferred;
    private Replicas.@Nullable Located target;
    private @Nullable Long lackingSince;
    private @Nullable String problem;
    private @Nullable String ended;

    LogCopier(Timeline.Log log, Mark last, ArchiveSource source, Object largeEntry) {
        this.log = log;
        this.last = last;
        this.storedIndex = last.index();
        this.source = source;
        this.largeEntry = largeEntry;
        epochs.put(last.term(), last);
    }

    /** Begins a round by asking for a linearizable index. */
    void locate(Replicas replicas) {
        previousRoundBytes = roundBytes;
        roundBytes = 0;
        target = null;
        problem = null;
        try {
            Replicas.Located found = replicas.locate(source, log.group(), preferred);
            Position position = found.position();
            if (!position.groupId().equals(log.groupId())) {
                ended = "Group " + log.group() + " was restored, recovered or created again: its id has changed from "
                        + log.groupId() + " to " + position.groupId() + ".";
            } else if (position.mark().index() < last.index()) {
                ended = String.format(
                        Locale.ROOT,
                        "Group %s was rolled back: its log ends at index %,d, but the archive has it up to %,d.",
                        log.group(),
                        position.mark().index(),
                        last.index());
            } else {
                target = found;
                preferred = found.replica().node();
                compareWithTarget();
            }
        } catch (Unavailable failure) {
            problem = failure.getMessage();
        }
    }

    private void compareWithTarget() {
        Mark mark = target == null ? null : target.position().mark();
        if (mark != null && mark.index() <= last.index() && !contains(mark)) {
            forked(mark.index());
        }
    }

    private void forked(long index) {
        ended = String.format(
                Locale.ROOT,
                "Group %s was rolled back: its entry at index %,d is not the one in the archive.",
                log.group(),
                index);
    }

    /** Whether the timeline has this entry, which must not be older than this copier. */
    boolean contains(Mark mark) {
        Mark end = epochs.get(mark.term());
        return end != null && end.hasEpochOf(mark) && end.index() >= mark.index();
    }

    /** Whether the timeline has all entries up to this round's linearizable index. */
    boolean isComplete() {
        return target != null && ended == null && last.index() >= targetIndex();
    }

    long targetIndex() {
        return target == null ? 0 : target.position().mark().index();
    }

    /** Copies one batch from the first replica that has it, and returns its size, or 0 if none has. */
    long copy(Replicas replicas, SegmentWriter writer, long now) throws IOException {
        List<Replica> candidates = replicas.of(log.group(), preferred);
        List<String> failures = new ArrayList<>();
        int dropped = 0;
        for (Replica replica : candidates) {
            try {
                long before = roundBytes;
                Batch batch = fetch(replica, writer);
                if (roundBytes > before || (follows(batch) && last.index() >= targetIndex())) {
                    lackingSince = null;
                    return roundBytes - before;
                } else if (batch.base() > last.index() && batch.groupId().equals(log.groupId())) {
                    dropped++;
                } else if (batch.previous() != null && !follows(batch) && isWitness(replica)) {
                    forked(last.index());
                    return 0;
                }
            } catch (Unavailable failure) {
                failures.add(String.valueOf(failure.getMessage()));
            }
        }
        if (dropped > 0) {
            lacks(dropped == candidates.size() && replicas.survey().failures().isEmpty(), now);
        } else if (problem == null && !isComplete()) {
            problem = replicas.unavailable(log.group(), failures).getMessage();
        }
        return 0;
    }

    /** Any other replica that differs may be a leftover of an abandoned history. */
    private boolean isWitness(Replica replica) {
        return target != null && target.replica().equals(replica);
    }

    private void lacks(boolean certain, long now) {
        long since = lackingSince == null ? now : lackingSince;
        lackingSince = since;
        String entries = String.format(Locale.ROOT, "the entries of %s after index %,d", log.group(), last.index());
        if (certain || now - since >= GAP_WAIT_NANOS) {
            ended = "There is a gap: the replicas had dropped " + entries + " before they were copied.";
        } else {
            problem = "The replicas that answer have dropped " + entries + ". Another may still have them.";
        }
    }

    /** Returns the batch without its entries, so that a large one does not outlast the lock. */
    private Batch fetch(Replica replica, SegmentWriter writer) throws Unavailable, IOException {
        Batch batch = source.read(replica, last.index(), false);
        if (!batch.oversized() || !follows(batch)) {
            return append(batch, writer);
        }
        synchronized (largeEntry) {
            return append(source.read(replica, last.index(), true), writer);
        }
    }

    private boolean follows(Batch batch) {
        return batch.groupId().equals(log.groupId())
                && batch.previous() != null
                && batch.previous().index() == last.index()
                && batch.previous().hasEpochOf(last);
    }

    private Batch append(Batch batch, SegmentWriter writer) throws IOException {
        Mark end = batch.last();
        if (end != null && follows(batch)) {
            chunks.add(writer.append(last.index() + 1, end.index(), batch.entries()));
            unstoredBytes += batch.entries().size();
            roundBytes += batch.entries().size();
            retainableBytes = batch.retainableBytes();
            last = end;
            epochs.put(end.term(), end);
            if (epochs.size() > EPOCHS_MAX) {
                epochs.pollFirstEntry();
            }
            compareWithTarget();
        }
        return batch.withoutEntries();
    }

    /** Whether the log grows so fast that it should not wait for the next round. */
    boolean isBusy() {
        return Math.max(roundBytes, previousRoundBytes) > Math.min(BUSY_BYTES, retainableBytes / 8);
    }

    /** Whether the pin must move soon, which needs a durable segment. */
    boolean strainsPin() {
        return unstoredBytes > retainableBytes / 4;
    }

    /** Describes what has been copied since the last segment. */
    Segment.Part part() {
        return new Segment.Part(List.copyOf(chunks), new EntryId(last.index(), last.term()), last.nonce());
    }

    /** The segment with that part is durable. */
    void stored() {
        chunks.clear();
        unstoredBytes = 0;
        storedIndex = last.index();
    }

    long storedIndex() {
        return storedIndex;
    }

    Timeline.Log log() {
        return log;
    }

    /** Why this round is incomplete, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Why the timeline cannot continue, or null. */
    @Nullable
    String ended() {
        return ended;
    }
}
