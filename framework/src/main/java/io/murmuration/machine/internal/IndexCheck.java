package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares complete indices with their rows in one pass and constant memory. For each index, it adds up hashes of the
 * entries that the rows call for, and subtracts those of the stored ones. Not thread-safe.
 */
public final class IndexCheck {
    private final List<Relation> relations;
    private final Map<String, Long> balances = new HashMap<>();
    private final Set<String> complete = new HashSet<>();

    /** A check of a machine's indices. */
    public IndexCheck(Kinds kinds) {
        this.relations = kinds.indexed();
    }

    /** Takes each cell once, in any order. */
    public void add(byte[] key, Object value) {
        if (Space.SHARED_INDEX.includes(key) || Space.OWN_INDEX.includes(key)) {
            balances.merge(CellKeys.parts(key).get(0), -hash(key), Long::sum);
        } else if (Space.CATALOG.includes(key)) {
            Catalog.parse((String) value).indices().stream()
                    .filter(each -> each.phase() == Catalog.Phase.COMPLETE)
                    .forEach(each -> complete.add(each.id()));
        }
        for (Relation relation : relations) {
            if (relation.includes(key)) {
                for (IndexSpec<?, ?> index : relation.indices().values()) {
                    index.entries(key, index.storedSortKey(key, value))
                            .forEach(entry -> balances.merge(index.id, hash(entry), Long::sum));
                }
            }
        }
    }

    /** Says which index does not match its rows, and what to do; null if all match. */
    public @Nullable String mismatch() {
        return relations.stream()
                .flatMap(relation -> relation.indices().values().stream())
                .filter(index -> complete.contains(index.id) && balances.getOrDefault(index.id, 0L) != 0)
                .map(IndexSpec::mismatch)
                .findFirst()
                .orElse(null);
    }

    private static long hash(byte[] key) {
        long hash = key.length;
        for (byte each : key) {
            hash = (hash ^ (each & 0xFF)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }
}
