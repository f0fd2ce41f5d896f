package io.murmuration.machine.internal;

import io.murmuration.machine.Index;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.internal.CellKeys.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Index}. */
public final class IndexSpec<T, V> implements Index<T, V> {
    private static final byte[] OPEN = {};

    /** Ends the id of an index per partition, until a machine appends its rule. */
    static final String PER_PARTITION = "+";

    /** Empty for an index of entities. */
    final String table;

    final Class<T> type;
    final int added;
    final int removed;

    /**
     * The stored name. It includes the version and the partition rule, so that an index can replace one of the same
     * name.
     */
    final String id;

    private final String name;
    private final Function<? super T, ? extends @Nullable V> function;
    private final byte[] shared;
    private final byte[] own;

    /** Null unless it is per partition. It has a separator only in the copy that a machine holds. */
    private final @Nullable Partitions partitions;

    /** An index that exists from one machine version to before another. */
    public IndexSpec(
            String table,
            String name,
            Class<T> type,
            Function<? super T, ? extends @Nullable V> function,
            int added,
            int removed) {
        this(table, name, type, function, added, removed, null);
    }

    private IndexSpec(
            String table,
            String name,
            Class<T> type,
            Function<? super T, ? extends @Nullable V> function,
            int added,
            int removed,
            @Nullable Partitions partitions) {
        Kinds.requireName("index", name);
        if (added < 0 || removed <= added) {
            throw new IllegalArgumentException(
                    "The index " + name + " must be added in a version from 0 on, and removed in a later one.");
        }
        this.table = table;
        this.name = name;
        this.type = type;
        this.function = Objects.requireNonNull(function);
        this.added = added;
        this.removed = removed;
        this.partitions = partitions;
        this.id = (table.isEmpty() ? "" : table + ".")
                + name
                + (added == 0 ? "" : "@" + added)
                + (partitions == null ? "" : PER_PARTITION + (partitions.isDeclared() ? partitions.code() : ""));
        this.shared = Space.SHARED_INDEX.key(id);
        this.own = Space.OWN_INDEX.key(id);
    }

    @Override
    public Index<T, V> addedIn(int version) {
        return new IndexSpec<>(table, name, type, function, version, removed, partitions);
    }

    @Override
    public Index<T, V> removedIn(int version) {
        return new IndexSpec<>(table, name, type, function, added, version, partitions);
    }

    @Override
    public Index<T, V> perPartition() {
        return new IndexSpec<>(table, name, type, function, added, removed, Partitions.NONE);
    }

    /** This index in a machine with a partition rule. */
    IndexSpec<T, V> under(Partitions rule) {
        if (partitions == null) {
            return this;
        }
        if (!rule.isDeclared()) {
            throw new IllegalArgumentException("The index " + name + " is per partition, but the machine has no"
                    + " partitions. Add .partitionedAt(...) to the builder of the first kind.");
        }
        return new IndexSpec<>(table, name, type, function, added, removed, rule);
    }

    boolean isPerPartition() {
        return partitions != null;
    }

    /** What precedes the value in the entries of a key's partition. No such prefix begins with another. */
    byte[] prefixOf(String key) {
        return partitions == null ? OPEN : CellKeys.escaped(CellKeys.part(partitions.ofKey(key)));
    }

    @Override
    public RowRange<T> all() {
        return RangeSpec.of(table, id, () -> OPEN, () -> OPEN);
    }

    @Override
    public RowRange<T> is(V value) {
        return RangeSpec.of(table, id, () -> bound(value), () -> CellKeys.endOf(bound(value)));
    }

    @Override
    public RowRange<T> between(V from, V until) {
        return RangeSpec.of(table, id, () -> bound(from), () -> CellKeys.after(bound(until)));
    }

    @Override
    public RowRange<T> atLeast(V from) {
        return RangeSpec.of(table, id, () -> bound(from), () -> OPEN);
    }

    @Override
    public RowRange<T> below(V until) {
        return RangeSpec.of(table, id, () -> OPEN, () -> CellKeys.after(bound(until)));
    }

    private byte[] bound(V value) {
        byte[] key;
        try {
            key = SortKeys.of(value);
        } catch (IllegalArgumentException unsupported) {
            throw Refusals.ofRange(String.valueOf(unsupported.getMessage()));
        }
        if (key == null) {
            throw Refusals.ofRange("A bound of the index " + withoutRule(id) + " is null or empty. Pass a value.");
        }
        // No stored key is as long, so the rest cannot affect a comparison.
        return CellKeys.escaped(Arrays.copyOf(key, Math.min(key.length, SortKeys.BYTES_MAX + 1)));
    }

    boolean existsIn(int version) {
        return added <= version && version < removed;
    }

    /** The sort key of the row or entity in a cell, or null if it has none. Refuses one that cannot be indexed. */
    byte @Nullable [] sortKey(byte[] cell, Object row) {
        Object value;
        try {
            value = type.isInstance(row) ? function.apply(type.cast(row)) : null;
        } catch (Throwable thrown) {
            throw threw(cell, thrown);
        }
        try {
            byte[] key = SortKeys.of(value);
            if (key != null && key.length > SortKeys.BYTES_MAX) {
                throw new IllegalArgumentException("Its value takes " + key.length + " bytes, and the limit is "
                        + SortKeys.BYTES_MAX + ". Index a prefix or a hash.");
            }
            return key;
        } catch (IllegalArgumentException thrown) {
            throw Refusals.ofInput(
                    "The index " + id + " cannot take " + CellKeys.describe(cell) + ". " + thrown.getMessage(), thrown);
        } catch (Throwable thrown) {
            throw threw(cell, thrown); // Such as an accessor of the value.
        }
    }

    /** A later release may correct the function, so this must not decide a result. */
    private RuntimeException threw(byte[] cell, Throwable any) {
        Throwable thrown = ApplicationErrors.caught(any);
        return Refusals.of(
                "The function of the index " + id + " threw for " + CellKeys.describe(cell) + ": " + thrown, thrown);
    }

    /** A row that is older than its index may be refused by it. It has no entry, and must remain replaceable. */
    byte @Nullable [] storedSortKey(byte[] cell, Object row) {
        try {
            return sortKey(cell, row);
        } catch (RuntimeException refused) {
            return null;
        }
    }

    boolean takes(byte[] cell, Object row) {
        try {
            var _ = sortKey(cell, row);
            return true;
        } catch (RuntimeException refused) {
            return false;
        }
    }

    /** The keys of the entries of a row or entity. */
    List<byte[]> entries(byte[] cell, byte @Nullable [] sortKey) {
        if (sortKey == null) {
            return List.of();
        }
        byte[] value = CellKeys.part(sortKey);
        byte[] names = CellKeys.ownerParts(cell);
        if (isPerPartition()) {
            value = CellKeys.join(prefixOf(CellKeys.parts(names, 0).get(0)), value);
        }
        byte[] first = CellKeys.join(shared, value, names);
        if (table.isEmpty()) {
            return List.of(first);
        }
        int row = CellKeys.endOfPart(names, CellKeys.endOfPart(names, 0));
        return List.of(
                first,
                CellKeys.join(own, Arrays.copyOf(names, row), value, Arrays.copyOfRange(names, row, names.length)));
    }

    /** Whether a key is that of the first entry of a row or entity, with any sort key. */
    boolean isEntryOf(byte[] key, byte[] cell) {
        if (Arrays.mismatch(key, shared) != shared.length) {
            return false;
        }
        byte[] names = CellKeys.ownerParts(cell);
        return Arrays.equals(key, CellKeys.endOfPart(key, shared.length), key.length, names, 0, names.length);
    }

    /** The second entry of a row, given its first; null for any other key. */
    static byte @Nullable [] ownEntryOf(byte[] shared) {
        List<byte[]> parts = new ArrayList<>();
        for (int start = Space.SHARED_INDEX.key().length, at = start; at < shared.length; at++) {
            if (shared[at] == 0) {
                parts.add(Arrays.copyOfRange(shared, start, at + 1));
                start = at + 1;
            }
        }
        return Space.SHARED_INDEX.includes(shared) && parts.size() == 5
                ? CellKeys.join(
                        Space.OWN_INDEX.key(), parts.get(0), parts.get(2), parts.get(3), parts.get(1), parts.get(4))
                : null;
    }

    /**
     * What to say if the entries are not those of the rows, in a state with or without a description. Code that knows
     * the group fills in its name.
     */
    public static String mismatch(String id, boolean described) {
        return Refusals.INDEX_MISMATCH + " " + id
                + (described
                        ? ". " + rebuildAdvice("\"murmuration rebuild-index " + id + " --group <group>\"")
                        : ". If its function has changed, replace it with removedIn"
                                + " and addedIn under a new machine version.");
    }

    /** The remedy for an index whose function has changed, given the quoted command that rebuilds it. */
    public static String rebuildAdvice(String command) {
        return "Finish the rollout, or roll it back. The group then rebuilds the index if needed."
                + " If it does not, run " + command + ".";
    }

    @Override
    public String toString() {
        return id;
    }

    /** An id as the application has written it. */
    static String withoutRule(String id) {
        int rule = id.indexOf(PER_PARTITION);
        return rule < 0 ? id : id.substring(0, rule);
    }
}
