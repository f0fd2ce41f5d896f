package io.murmuration.core.model.storage;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.StoreRecord;
import java.util.List;

/**
 * What a journal says about the results of its entries, from {@link FeatureLevel#CHECKED_REPLAY} on.
 *
 * @param ranges in index order, without overlaps
 * @param states the latest hash of each shape, because a replay that repeated all of them would be slow
 */
public record NotedResults(List<StoreRecord.ResultsNoted> ranges, List<StoreRecord.StateNoted> states) {
    public static final NotedResults NONE = new NotedResults(List.of(), List.of());

    public NotedResults {
        ranges = List.copyOf(ranges);
        states = List.copyOf(states);
    }

    /** The index of the last entry that is covered, or 0. */
    public long last() {
        long last = ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).last();
        return states.stream().mapToLong(StoreRecord.StateNoted::index).reduce(last, Math::max);
    }
}
