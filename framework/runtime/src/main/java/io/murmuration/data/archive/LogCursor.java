package io.murmuration.data.archive;

import io.murmuration.core.model.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;

/** Reads the entries of one log from a chain of segments, a chunk at a time. Not thread-safe. */
public final class LogCursor {
    private final Interval interval;
    private final List<Link> links;
    private final int log;

    /** Even the cut at the interval's first time may have the entries up to this one. */
    private final long firstIndex;

    private final ArrayDeque<Segment.Chunk> chunks = new ArrayDeque<>();

    /** The position of the segment that the chunks are from. */
    private int at;

    private long after;

    LogCursor(Interval interval, int log, long after) throws IOException {
        this.interval = interval;
        this.links = interval.links;
        this.firstIndex = Cut.indicesAt(interval, interval.firstBase()).get(log);
        this.log = log;
        this.after = after;
        int low = 0;
        int high = links.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (partAt(middle).last().index() > after) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        this.at = low - 1;
    }

    private Segment.Part partAt(int position) throws IOException {
        return links.get(position).file().describe().parts().get(log);
    }

    /** Returns the next entries, or none at the end of the chain. */
    public List<Entry> next() throws IOException {
        while (chunks.isEmpty() && at + 1 < links.size()) {
            partAt(++at).chunks().stream().filter(chunk -> chunk.last() > after).forEach(chunks::add);
        }
        Segment.Chunk chunk = chunks.poll();
        if (chunk == null) {
            return List.of();
        }
        SegmentFile file = links.get(at).file();
        List<Entry> entries = file.entries(chunk).stream()
                .dropWhile(each -> each.index() <= after)
                .toList();
        for (Entry entry : entries) {
            if (entry.index() != ++after) {
                throw new DamagedFile(file.path(), "has the entry " + entry.index() + " in place of " + after);
            }
        }
        if (after != chunk.last()) {
            throw new DamagedFile(file.path(), "lacks the entry " + chunk.last());
        }
        return entries;
    }

    /**
     * The latest time whose {@link Cut} leaves out an entry that {@link #next} has just returned. If there is none, the
     * result is before the interval.
     */
    public Instant timeBefore(Entry entry) {
        return entry.index() <= firstIndex
                ? interval.earliest().minusMillis(1)
                : Instant.ofEpochMilli(
                        Math.min(millisOf(entry) - 1, interval.until().toEpochMilli()));
    }

    /**
     * The timestamp of an entry that {@link #next} has just returned, unless the checkpoints around it show that its
     * leader's clock differed from the archiver's. It is then the nearest time that they allow.
     */
    public long millisOf(Entry entry) {
        int lacking = interval.last(at - 1, Link::isCheckpoint);
        int copied = interval.first(at, Link::isCheckpoint);
        long latest = copied < 0 ? Long.MAX_VALUE : links.get(copied).endedMillis();
        long earliest = lacking < 0 ? Long.MIN_VALUE : links.get(lacking).beganMillis() + 1;
        return Math.max(earliest, Math.min(entry.timeMillis(), latest));
    }
}
