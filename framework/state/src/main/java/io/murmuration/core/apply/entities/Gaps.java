package io.murmuration.core.apply.entities;

import io.murmuration.machine.internal.KeyTree;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of a {@link RowTable} in which scans have found only deletions. Those stay in its tree or its write buffer for
 * long, so each read of the head of a queue would pay for all that has left it. It never affects a result. Immutable.
 *
 * @param ends disjoint ranges: the first key after each, by its lowest key
 */
record Gaps(KeyTree<byte[]> ends, int bytes) {
    static final Gaps NONE = new Gaps(KeyTree.empty(), 0);

    /** Fewer deletions are passed faster than a cursor is opened behind them. */
    static final int DELETIONS_MIN = 16;

    private static final int BYTES_MAX = 32 << 10;
    private static final int OVERHEAD_BYTES = 80;

    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    KeyTree.@Nullable Node<byte[]> containing(byte[] key) {
        return bytes == 0 ? null : justBelow(after(key));
    }

    /** The gap that begins before a key, and reaches at least up to it. */
    KeyTree.@Nullable Node<byte[]> justBelow(byte[] key) {
        if (bytes == 0) {
            return null;
        }
        var below = ends.between(new byte[0], key, true);
        KeyTree.Node<byte[]> gap = below.hasNext() ? below.next() : null;
        return gap != null && Arrays.compareUnsigned(key, gap.value()) <= 0 ? gap : null;
    }

    /** Adds a range, and merges it with those that it overlaps. */
    Gaps with(byte[] from, byte[] until) {
        KeyTree.Node<byte[]> first = containing(from);
        byte[] start = first == null ? from : first.key();
        byte[] end = until;
        Gaps rest = this;
        for (var covered = ends.between(start, until, false); covered.hasNext(); ) {
            KeyTree.Node<byte[]> gap = covered.next();
            end = Arrays.compareUnsigned(gap.value(), end) > 0 ? Objects.requireNonNull(gap.value()) : end;
            rest = rest.minus(gap);
        }
        return rest.plus(start, end);
    }

    /** A row has been added. */
    Gaps splitAt(byte[] key) {
        KeyTree.Node<byte[]> gap = containing(key);
        return gap == null
                ? this
                : minus(gap).plus(gap.key(), key).plus(after(key), Objects.requireNonNull(gap.value()));
    }

    private Gaps minus(KeyTree.Node<byte[]> gap) {
        return new Gaps(ends.without(gap.key()), bytes - sizeOf(gap.key(), Objects.requireNonNull(gap.value())));
    }

    private static int sizeOf(byte[] from, byte[] until) {
        return OVERHEAD_BYTES + from.length + until.length;
    }

    private Gaps plus(byte[] from, byte[] until) {
        int size = sizeOf(from, until);
        if (Arrays.compareUnsigned(from, until) >= 0 || size > BYTES_MAX) {
            return this;
        }
        return bytes + size > BYTES_MAX ? NONE.plus(from, until) : new Gaps(ends.with(from, until, 0), bytes + size);
    }
}
