package io.murmuration.core.model.storage;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.StoreRecord;
import java.util.List;

/**
 * What a journal says about the results of its entries, from {@link FeatureLevel#CHECKED_REPLAY} on.
 *
 * @param ranges in index order, without overlaps
 * @param states the latest hash of each shape, because a replay that repeated all of them would be slow
 * @param divergedAt the index at which the replica has stopped because it differed from its group, or 0
 */
public record NotedResults(
        List<StoreRecord.ResultsNoted> ranges, List<StoreRecord.StateNoted> states, long divergedAt) {
    public static final NotedResults NONE = new NotedResults(List.of(), List.of());

    public NotedResults {
        ranges = List.copyOf(ranges);
        states = List.copyOf(states);
    }

    /** Creates the results of a replica that has not diverged. */
    public NotedResults(List<StoreRecord.ResultsNoted> ranges, List<StoreRecord.StateNoted> states) {
        this(ranges, states, 0);
    }

    /** The index of the last entry that is covered, or 0. */
    public long last() {
        long last = ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).last();
        return states.stream().mapToLong(StoreRecord.StateNoted::index).reduce(last, Math::max);
    }
}
