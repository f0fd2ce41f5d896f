package io.murmuration.data.archive;

import io.murmuration.core.model.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;

/** Reads the entries of one log from a chain of segments, a chunk at a time. Not thread-safe. */
public final class LogCursor {
    private final List<Link> links;
    private final long untilMillis;
    private final int log;
    private final ArrayDeque<Segment.Chunk> chunks = new ArrayDeque<>();

    /** The position of the segment that the chunks are from. */
    private int at;

    private long after;

    LogCursor(List<Link> links, long untilMillis, int log, long after) throws IOException {
        this.untilMillis = untilMillis;
        this.links = links;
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
     * The latest restorable time whose {@link Cut} leaves out an entry that {@link #next} has just returned. If the
     * leader's clock was ahead of the archiver's, the entry's own timestamp would be too late.
     */
    public Instant timeBefore(Entry entry) {
        long copied = links.subList(at, links.size()).stream()
                .filter(Link::isCheckpoint)
                .mapToLong(Link::endedMillis)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return Instant.ofEpochMilli(Math.min(Math.min(entry.timeMillis(), copied) - 1, untilMillis));
    }
}
