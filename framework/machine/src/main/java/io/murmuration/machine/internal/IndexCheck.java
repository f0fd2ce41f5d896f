package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares indices with their rows in one pass and constant memory. For each index, it adds up hashes of the entries
 * that the rows call for, and subtracts those of the stored ones. Not thread-safe.
 */
public final class IndexCheck {
    private final List<Subject> subjects;
    private final boolean described;
    private final Map<String, Long> balances = new HashMap<>();

    /** An index that has exactly the entries of the rows from a key on. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Subject(Relation relation, IndexSpec<?, ?> index, byte[] from) {
        boolean covers(byte[] key) {
            return relation.includes(key) && Arrays.compareUnsigned(from, key) <= 0;
        }

        /** Null if the index refuses the row, which it once has taken. */
        @Nullable
        List<byte[]> entries(byte[] key, Object value) {
            try {
                return index.entries(key, index.sortKey(key, value));
            } catch (EntityRefused refused) {
                return null;
            }
        }
    }

    /** A check of a machine's indices. Of the cells, it reads only the catalogs, marks and description, and at once. */
    public IndexCheck(Kinds kinds, Cells cells) {
        this.subjects = subjects(kinds, cells);
        this.described = !subjects.isEmpty() && StoredSchema.existsIn(cells);
    }

    /** Leaves out what is known to be stale, and builds without a description, which have further entries. */
    static List<Subject> subjects(Kinds kinds, Cells cells) {
        List<Subject> all = new ArrayList<>();
        for (Relation relation : kinds.indexed()) {
            for (Catalog.Stored stored : Catalog.read(cells, relation).indices()) {
                IndexSpec<?, ?> index = relation.indices().get(stored.id());
                boolean complete = stored.phase() == Catalog.Phase.COMPLETE;
                if (index != null
                        && (complete || StoredSchema.existsIn(cells))
                        && !cells.cell(Space.STALE.key(index.id)).exists()) {
                    all.add(new Subject(relation, index, complete ? relation.from() : stored.position()));
                }
            }
        }
        return all;
    }

    /** Takes each cell once, in any order. */
    public void add(byte[] key, Object value) {
        if (Space.SHARED_INDEX.includes(key) || Space.OWN_INDEX.includes(key)) {
            balances.merge(CellKeys.parts(key).get(0), -hash(key), Long::sum);
        }
        for (Subject subject : subjects) {
            if (subject.covers(key)) {
                Objects.requireNonNullElse(subject.entries(key, value), List.of(key))
                        .forEach(entry -> balances.merge(subject.index().id, hash(entry), Long::sum));
            }
        }
    }

    /** Takes a value that cannot be decoded. Nothing is then known about its indices. */
    public void skip(byte[] key) {
        subjects.removeIf(subject -> subject.covers(key));
    }

    /** Whether there is no index to compare. */
    public boolean isEmpty() {
        return subjects.isEmpty();
    }

    /** Whether it needs a cell, or any after it. */
    public boolean needs(byte[] key) {
        return !subjects.isEmpty() && Arrays.compareUnsigned(key, Space.PENDING.key()) < 0;
    }

    /** The ids of the indices that do not match their rows. */
    public List<String> mismatched() {
        return subjects.stream()
                .map(subject -> subject.index().id)
                .filter(id -> balances.getOrDefault(id, 0L) != 0)
                .toList();
    }

    /** Says which index does not match its rows, and what to do; null if all match. */
    public @Nullable String mismatch() {
        return mismatched().stream()
                .map(id -> IndexSpec.mismatch(id, described))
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
