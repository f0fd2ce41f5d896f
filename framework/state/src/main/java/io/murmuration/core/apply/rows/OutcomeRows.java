package io.murmuration.core.apply.rows;

import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.KeyPrefixes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of {@link ListedOutcomes} and {@link WorkRoots}, which expire together. Not thread-safe. */
final class OutcomeRows {
    /** What applies to the whole list. It is never deleted. */
    static final int SUMMARY = 0;
    /** Identity, index and id, to an outcome that is not used up. */
    static final int BY_IDENTITY = 1;
    /** Similarity, index and id, to the key of that row. */
    static final int BY_SIMILARITY = 2;
    /** The id of each outcome that was stored or replaced, to the same. */
    static final int STORED = 3;
    /** The id of a pending effect, to an operator's decision. */
    static final int DECIDED = 4;
    /** The index of an entry, to its root and the number of its pending effects. */
    static final int ENTRY_ROOT = 5;
    /** Emitter, index and id, to the key of the outcome's row. */
    static final int BY_EMITTER = 6;
    /** The hash of a timer's key, to its root. */
    static final int TIMER_ROOT = 7;

    /** A number from the id of an outcome that is not used up, to that id and its index. */
    static final int UNREPEATED = 8;

    private static final int SWEEP_ROWS = 256;
    private static final byte[] PREFIX = {KeyPrefixes.NO_ENTITY, KeyPrefixes.QUEUED, KeyPrefixes.OUTCOMES};

    private final ManagedRows rows;

    /** No row is left before this key, so a sweep does not step over those that it has deleted. */
    private byte[] swept = key(SUMMARY);

    OutcomeRows(ManagedRows rows) {
        this.rows = rows;
    }

    static byte[] key(int kind, UUID id) {
        return key(kind, id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    static byte[] key(int kind, long... numbers) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX.length + 1 + Long.BYTES * numbers.length);
        key.put(PREFIX).put((byte) kind);
        for (long number : numbers) {
            key.putLong(number);
        }
        return key.array();
    }

    static boolean owns(byte[] key) {
        return key.length > PREFIX.length && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    static boolean isSummary(byte[] key) {
        return Arrays.equals(key, key(SUMMARY));
    }

    static boolean hasKind(byte[] key, int kind) {
        byte[] prefix = key(kind);
        return key.length > prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    byte @Nullable [] get(byte[] key) {
        Row row = rows.get(key);
        return row.isDeleted() ? null : row.value();
    }

    /** The first value with a prefix that is not skipped. */
    byte @Nullable [] first(byte[] prefix, Predicate<byte[]> skips) {
        Row row = rows.scan(prefix, prefix, each -> skips.test(each.value()));
        return row == null ? null : row.value();
    }

    void put(byte[] key, byte[] value) {
        swept = isSummary(key) ? swept : key(SUMMARY);
        rows.replace(rows.get(key), value);
    }

    void delete(byte[] key) {
        Row row = rows.get(key);
        if (!row.isDeleted()) {
            rows.delete(row);
        }
    }

    /** Deletes some rows, after showing each to a visitor. Returns whether only the summary is left. */
    boolean sweep(Consumer<Row> visitor) {
        List<Row> expired = new ArrayList<>();
        Row last = rows.scan(PREFIX, swept, row -> expired.add(row) && expired.size() < SWEEP_ROWS);
        expired.forEach(visitor.andThen(rows::delete));
        swept = last == null ? key(SUMMARY) : last.key();
        return last == null;
    }
}
