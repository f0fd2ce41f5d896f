package io.murmuration.core.apply;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the most frequent items of a stream in bounded memory, with the Space-Saving algorithm (Metwally, Agrawal and
 * El Abbadi, 2005). It misses no item with more than one in {@link #COUNTERS} of all occurrences. Not thread-safe.
 */
public final class FrequentItems<T> {
    static final int COUNTERS = 256;

    /** An item has occurred at least {@code count - error} times, and at most {@code count} times. */
    public record Counted<T>(T item, long count, long error) {}

    private final Map<T, Counted<T>> counters = new LinkedHashMap<>();

    void add(T item) {
        Counted<T> known = counters.get(item);
        if (known == null && counters.size() == COUNTERS) {
            Counted<T> least = Collections.min(counters.values(), Comparator.comparingLong(Counted::count));
            counters.remove(least.item());
            known = new Counted<>(item, least.count(), least.count());
        }
        counters.put(
                item,
                known == null ? new Counted<>(item, 1, 0) : new Counted<>(item, known.count() + 1, known.error()));
    }

    /** The items that have certainly occurred most often. */
    public List<Counted<T>> top(int limit) {
        return counters.values().stream()
                .sorted(Comparator.comparingLong(each -> each.error() - each.count()))
                .limit(limit)
                .toList();
    }
}
