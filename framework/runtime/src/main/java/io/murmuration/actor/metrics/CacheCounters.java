package io.murmuration.actor.metrics;

import io.micrometer.core.instrument.Tags;
import io.murmuration.actor.table.TableEngine.CacheUse;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * The hits and misses of the cache of entities, as replicas have reported them. A registry gets the counters only once
 * the node has had a table. Used by the sampling thread only.
 */
final class CacheCounters {

    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final Set<BoundRegistry> registries = new HashSet<>();
    private boolean used;

    /** A replica's report may be older than another's, so the counters only rise. */
    void advanceTo(CacheUse reported) {
        used = true;
        hits.add(Math.max(0, reported.hits() - hits.sum()));
        misses.add(Math.max(0, reported.misses() - misses.sum()));
    }

    void registerWith(BoundRegistry registry) {
        if (used && registries.add(registry)) {
            registry.counter(Metric.ENTITY_CACHE_HITS, Tags.empty(), hits);
            registry.counter(Metric.ENTITY_CACHE_MISSES, Tags.empty(), misses);
        }
    }
}
