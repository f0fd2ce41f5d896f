package io.murmuration.data.archive;

import io.murmuration.data.archive.ArchiveSource.Download;
import io.murmuration.data.archive.ArchiveSource.Mark;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Appends segments to one timeline. Only the archiver's thread may call it. */
final class TimelineWriter implements Closeable {
    /** Between rounds, a log is copied until a batch is smaller than this. */
    private static final long TRICKLE_BYTES = 64 << 10;

    private final Timeline timeline;
    private final StoredTimeline files;
    private final Archiver.Host host;
    private final long segmentBytes;
    private final List<LogCopier> logs = new ArrayList<>();
    private @Nullable SegmentWriter open;
    private long writtenBytes;

    /** Continues after these entries, one for each log. */
    TimelineWriter(Timeline timeline, StoredTimeline files, List<Mark> ends, Archiver.Host host, long segmentBytes) {
        this.timeline = timeline;
        this.files = files;
        this.host = host;
        this.segmentBytes = segmentBytes;
        Object largeEntry = new Object();
        for (int at = 0; at < ends.size(); at++) {
            logs.add(new LogCopier(timeline.logs().get(at), ends.get(at), host.source(), largeEntry));
        }
    }

    Timeline timeline() {
        return timeline;
    }

    StoredTimeline files() {
        return files;
    }

    /** The size of the entries that this writer has made durable. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** Asks each log for a linearizable index. */
    void locate(Replicas replicas, AtomicBoolean stopping) throws IOException {
        var _ = new Lanes(host.requests()).run(logs, stopping::get, log -> {
            log.locate(replicas);
            return false;
        });
    }

    /** The logs that lack entries up to their linearizable index, or have none. */
    List<LogCopier> incomplete() {
        return logs.stream().filter(log -> !log.isComplete()).toList();
    }

    List<LogCopier> busy() {
        return logs.stream().filter(LogCopier::isBusy).toList();
    }

    /**
     * Copies entries until the open segment should be completed, and returns the logs that have more.
     *
     * @param ahead whether to go beyond their linearizable indices
     */
    Collection<LogCopier> copy(Collection<LogCopier> some, boolean ahead, Replicas replicas, AtomicBoolean stopping)
            throws IOException {
        SegmentWriter writer = segment();
        AtomicBoolean pauses = new AtomicBoolean();
        return new Lanes(host.requests()).run(some, () -> pauses.get() || stopping.get(), log -> {
            long bytes = log.copy(replicas, writer, host.nanos().getAsLong());
            if (log.ended() != null || log.strainsPin() || writer.bytes() >= segmentBytes) {
                pauses.set(true);
            }
            // A log without an index is copied as far as it goes, but must not keep the round from ending.
            return (ahead || log.targetIndex() == 0)
                    ? bytes >= TRICKLE_BYTES && !pauses.get()
                    : bytes > 0 && !log.isComplete();
        });
    }

    boolean isSegmentDue() throws IOException {
        return open != null && (open.bytes() >= segmentBytes || logs.stream().anyMatch(LogCopier::strainsPin));
    }

    boolean hasUnstoredEntries() throws IOException {
        return open != null && open.bytes() > 0;
    }

    private SegmentWriter segment() throws IOException {
        if (open == null) {
            open = new SegmentWriter(files.path());
        }
        return open;
    }

    List<Long> indices() {
        return logs.stream().map(LogCopier::targetIndex).toList();
    }

    /** Whether the backups are of this timeline's history. A rollback to an entry that it lacks is otherwise unseen. */
    boolean contains(BaseDownload base) {
        return logs.stream().allMatch(log -> {
            Download download = base.of(log.log().group());
            return download.info().groupId().equals(log.log().groupId().toString()) && log.contains(download.reached());
        });
    }

    /** Makes all copied entries durable. */
    void complete(Segment.@Nullable Checkpoint checkpoint, Segment.@Nullable Base base) throws IOException {
        List<Segment.Part> parts = logs.stream().map(LogCopier::part).toList();
        Segment segment = new Segment(timeline, files.nextSequence(), files.lastHash(), parts, checkpoint, base);
        SegmentWriter writer = segment();
        writtenBytes += writer.bytes();
        files.added(segment, writer.complete(segment));
        open = null;
        logs.forEach(LogCopier::stored);
    }

    /** By group, the index up to which the entries are durable. */
    Map<String, Long> storedIndices() {
        Map<String, Long> indices = new LinkedHashMap<>();
        logs.forEach(log -> indices.put(log.log().group(), log.storedIndex()));
        return indices;
    }

    /** Why the timeline cannot continue, or null. */
    @Nullable
    String ended() {
        return first(LogCopier::ended);
    }

    /** Why this round has no checkpoint, or null. */
    @Nullable
    String problem() {
        return first(LogCopier::problem);
    }

    private @Nullable String first(Function<LogCopier, @Nullable String> sentence) {
        return logs.stream().map(sentence).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Discards the entries that are not durable. */
    @Override
    public void close() throws IOException {
        if (open != null) {
            open.close();
        }
    }
}
