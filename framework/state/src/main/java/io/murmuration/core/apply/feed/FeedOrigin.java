package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import java.util.List;

/**
 * What precedes the retained events of a feed.
 *
 * @param first the offset before the oldest
 * @param featureLevel that of the group, which a node with release 0.6.0 reads
 */
public record FeedOrigin(FeedOffset first, int featureLevel, FeedHistory history) {
    /** Asks for an offset that no feed has. The answer has one row with the rest. */
    public static final FeedQuery.ReadEvents QUERY = new FeedQuery.ReadEvents(new FeedOffset(Long.MAX_VALUE, 0), 0);

    public static FeedOrigin of(FeedQuery.Events answer) {
        if (answer.rows().isEmpty()) {
            return new FeedOrigin(answer.after(), 0, FeedHistory.NONE);
        }
        RowInput in = new RowInput(answer.rows().get(0));
        return new FeedOrigin(answer.after(), (int) in.number(), FeedHistory.read(in));
    }

    FeedQuery.Events answer(long end) {
        byte[] row = history.writeTo(new RowOutput().number(featureLevel)).finish();
        return new FeedQuery.Events(FeedQuery.Presence.LOST, first, end, List.of(row));
    }

    /** A resharded feed begins at the count 1, which stands for all events of the old shards. */
    public boolean mayBeginAtResharding() {
        return first.count() == 1
                && history.forks().stream()
                        .limit(1)
                        .anyMatch(fork -> fork.end().equals(first) && fork.tag() != first.tag());
    }

    /** Whether events after an offset are gone. */
    public boolean hasDropped(FeedOffset after) {
        return after.count() >= 0 && after.count() < first.count();
    }
}
