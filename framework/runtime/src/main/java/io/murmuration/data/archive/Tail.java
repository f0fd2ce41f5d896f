package io.murmuration.data.archive;

import io.murmuration.core.model.Entry;
import java.io.IOException;
import java.util.List;

/**
 * The commands that an interval has after its newest restorable time. There is no checkpoint while a shard is
 * unavailable, but the archiver goes on copying the others.
 *
 * @param restorable how many {@link Cut#end} adds
 * @param dependent how many no cut can have, because they follow an entry of another shard that is not archived
 */
public record Tail(long restorable, long dependent) {
    public static Tail of(Interval interval) throws IOException {
        List<Long> latest = Cut.latest(interval).indices();
        List<Long> end = Cut.end(interval).indices();
        long restorable = 0;
        long dependent = 0;
        for (int log = 0; log < latest.size(); log++) {
            LogCursor cursor = interval.read(log, latest.get(log));
            for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
                for (Entry entry : entries) {
                    if (Commands.isCommand(entry)) {
                        restorable += entry.index() <= end.get(log) ? 1 : 0;
                        dependent += entry.index() > end.get(log) ? 1 : 0;
                    }
                }
            }
        }
        return new Tail(restorable, dependent);
    }
}
