package io.murmuration.tool.data;

import io.murmuration.core.apply.feed.FeedOffset;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Passes on the items of an export so that no feed rewinds. One whose events were removed begins at its former end, as
 * if the retention had dropped them. Not thread-safe.
 */
final class ExportedFeeds {
    private final Item.Sink sink;

    /** By shard, until its first event. */
    private final Map<Integer, Item.FeedStart> starts = new HashMap<>();

    private final Map<Integer, FeedOffset> lastEvents = new HashMap<>();

    ExportedFeeds(Item.Sink sink) {
        this.sink = sink;
    }

    void accept(int shard, Item item, long origin) throws IOException {
        if (item instanceof Item.FeedStart start) {
            starts.put(shard, start);
            return;
        } else if (item instanceof Item.Event event) {
            release(shard, origin);
            lastEvents.put(shard, event.offset());
        }
        sink.accept(shard, item, origin);
    }

    /** Takes the last line, which has the end of each feed unless the export has the fields of 0.4.0. */
    void finish(ExportLine line, int shards, long origin) throws IOException {
        for (int shard = 0; shard < shards; shard++) {
            String field = "meta.feedEnds." + shard;
            if (line.has(field)) {
                FeedOffset end = line.offset(field);
                FeedOffset last = lastEvents.get(shard);
                if (last == null) {
                    starts.put(shard, new Item.FeedStart(end));
                } else if (last.count() < end.count()) {
                    throw new BadField(
                            "",
                            "The last events of shard " + shard + " are missing. Keep all events of a shard, or none.");
                }
            }
            release(shard, origin);
        }
    }

    private void release(int shard, long origin) throws IOException {
        Item.FeedStart start = starts.remove(shard);
        if (start != null) {
            sink.accept(shard, start, origin);
        }
    }
}
