package io.murmuration.benchmarks.compare;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.machine.Applied;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An immutable table of counters. An update copies one of its 64 parts. With 1,000 counters, that takes a quarter of
 * the time of a balanced tree, and three times that of the HashMap in the other systems' state machines.
 */
final class Counters {
    private static final int PARTS_BITS = 6;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    /** Each part holds alternating keys and values. */
    private final long[][] parts;

    private final long sum;

    private Counters(long[][] parts, long sum) {
        this.parts = parts;
        this.sum = sum;
    }

    static Counters none() {
        return new Counters(new long[1 << PARTS_BITS][0], 0);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Counters of(Map<Long, Long> values) {
        Counters counters = none();
        for (Map.Entry<Long, Long> each : values.entrySet()) {
            counters = counters.add(each.getKey(), each.getValue()).state();
        }
        return counters;
    }

    @JsonValue
    Map<Long, Long> values() {
        Map<Long, Long> values = new LinkedHashMap<>();
        for (long[] part : parts) {
            for (int i = 0; i < part.length; i += 2) {
                values.put(part[i], part[i + 1]);
            }
        }
        return values;
    }

    Applied<Counters, Long> add(long key, long delta) {
        int changed = partOf(key);
        long[] before = parts[changed];
        int at = find(before, key);
        long[] after = Arrays.copyOf(before, Math.max(before.length, at + 2));
        after[at] = key;
        after[at + 1] += delta;
        long[][] all = parts.clone();
        all[changed] = after;
        return Applied.of(new Counters(all, sum + delta), after[at + 1]);
    }

    long value(long key) {
        long[] part = parts[partOf(key)];
        int at = find(part, key);
        return at < part.length ? part[at + 1] : 0;
    }

    long sum() {
        return sum;
    }

    private static int partOf(long key) {
        return (int) ((key * GOLDEN) >>> (Long.SIZE - PARTS_BITS));
    }

    /** Returns the key's position, or the part's length if it is absent. */
    private static int find(long[] part, long key) {
        int at = 0;
        while (at < part.length && part[at] != key) {
            at += 2;
        }
        return at;
    }
}
