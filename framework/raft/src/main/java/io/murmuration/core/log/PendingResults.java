package io.murmuration.core.log;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the Machine's results until the next write of the commit index. Adjacent ranges are added up, so there is one
 * for each snapshot since that write. Not thread-safe.
 */
final class PendingResults {
    private static final long NONE = 0;

    private final List<StoreRecord> closed = new ArrayList<>();
    private final Map<Long, Long> values = new HashMap<>();
    private final Map<Long, List<Long>> parts = new HashMap<>();
    private long first = NONE;
    private long last;
    private long decisions;
    private @Nullable StateNoted state;

    void add(ResultsNoted range, boolean followsSnapshot) {
        if (followsSnapshot || range.first() != last + 1) {
            close();
        }
        first = first == NONE ? range.first() : first;
        last = range.last();
        decisions += range.decisions();
        range.values().forEach((shape, digest) -> values.merge(shape, digest, Long::sum));
        parts.putAll(range.parts());
    }

    void add(StateNoted hash) {
        state = hash;
    }

    boolean isEmpty() {
        return first == NONE && state == null;
    }

    void drainTo(List<StoreRecord> records) {
        close();
        records.addAll(closed);
        closed.clear();
        if (state != null) {
            records.add(state);
            state = null;
        }
    }

    private void close() {
        if (first != NONE) {
            closed.add(new ResultsNoted(first, last, decisions, values, parts));
            first = NONE;
            decisions = 0;
            values.clear();
            parts.clear();
        }
    }
}
