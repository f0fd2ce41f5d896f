package io.murmuration.core.apply.entities;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.IndexCheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the entities of a snapshot in slices, to find those that this release cannot read, and indices that differ
 * from them. It must be closed.
 */
public final class EntityScan implements AutoCloseable {
    private static final int SLICE_ROWS_MAX = 4_096;
    private static final int ERROR_CHARS_MAX = 1_000;

    // Encoding costs several times as much as decoding, so only a sample of the values is encoded again.
    private static final int SAMPLE_FIRST = 32;
    private static final int SAMPLE_INTERVAL = 61;
    private static final int SAMPLE_BYTES_MAX = 64 << 10;

    private final RowCodec codec;
    private final IndexCheck indices;
    private final Predicate<byte[]> declared;
    private RowCursor rows;
    private byte @Nullable [] lastKey;
    private long decoded;
    private @Nullable String altered;

    /**
     * The result of one slice.
     *
     * @param unreadable the keys of the entities that could not be decoded
     * @param error why the first of them could not, or empty
     * @param failure why the scan has ended early, or null
     */
    public record Slice(
            List<String> unreadable,
            String error,
            boolean ended,
            @Nullable TableFailed failure) {}

    EntityScan(RowCodec codec, IndexCheck indices, Predicate<byte[]> declared, RowCursor rows) {
        this.indices = indices;
        this.declared = declared;
        this.codec = codec;
        this.rows = rows;
    }

    /** Decodes at least one entity, if any is left. It may block, and run on any one thread at a time. */
    public Slice next(BooleanSupplier timeIsUp) {
        List<String> unreadable = new ArrayList<>(0);
        String first = "";
        int count = 0;
        try {
            for (Row row = rows.next();
                    row != null && (CellKeys.holdsValue(row.key()) || indices.needs(row.key()));
                    row = rows.next()) {
                lastKey = row.key();
                String error = whyUnreadable(row);
                if (error != null) {
                    indices.skip(row.key());
                    first = unreadable.isEmpty() ? error : first;
                    unreadable.add(CellKeys.describe(row.key()));
                }
                if (++count == SLICE_ROWS_MAX || timeIsUp.getAsBoolean()) {
                    return new Slice(unreadable, first, false, null);
                }
            }
            return new Slice(unreadable, first, true, null);
        } catch (TableFailed failure) {
            return new Slice(unreadable, first, true, failure);
        }
    }

    /**
     * Continues after {@link #close} in a later version of the table. Returns false if it compares indices, which match
     * their rows only within one version.
     */
    public boolean resumeIn(RowTable later) {
        if (indices.isEmpty()) {
            rows = later.unwatchedCursor(lastKey == null ? new byte[0] : Arrays.copyOf(lastKey, lastKey.length + 1));
        }
        return indices.isEmpty();
    }

    /** The indices that differ from their rows, once the scan has ended without a failure. */
    public List<String> mismatched() {
        return indices.mismatched();
    }

    /** The key of a sampled value that this release reads as another one, or null. Call it between slices. */
    public @Nullable String altered() {
        return altered;
    }

    private void sample(byte[] key, Encoded stored, Object value) {
        boolean due = ++decoded <= SAMPLE_FIRST || decoded % SAMPLE_INTERVAL == 0;
        if (due
                && altered == null
                && stored.bytes().length <= SAMPLE_BYTES_MAX
                && codec.codec().isAltered(stored, value)) {
            altered = CellKeys.describe(key);
        }
    }

    private @Nullable String whyUnreadable(Row row) {
        try {
            if (!CellKeys.holdsValue(row.key())) {
                indices.add(row.key(), "");
            } else if (declared.test(row.key())) {
                Encoded stored = Row.entityOf(row.value());
                Object value = codec.codec().decodeCell(row.key(), stored);
                indices.add(row.key(), value);
                sample(row.key(), stored, value);
            }
            return null;
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            String text =
                    thrown instanceof Codec.CodecException ? String.valueOf(thrown.getMessage()) : thrown.toString();
            return Printable.error(text.replaceAll("\\s+", " "), ERROR_CHARS_MAX);
        }
    }

    @Override
    public void close() {
        rows.close();
    }

    @Override
    public String toString() {
        return "a scan of entities";
    }
}
