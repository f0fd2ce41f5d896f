package io.murmuration.testkit.history;

import java.util.Arrays;

/**
 * Records which operation of a history one replica applied at each log index. Entries may be added in any order, and
 * take twelve bytes each. Not thread-safe.
 *
 * <p>The log must be complete from index 1 to the highest index of any answer, including reads. Take it from a replica
 * that has caught up and has not skipped entries by installing a snapshot. A write after the last acknowledged one may
 * already have been read, and if it is missing, that read is reported as a violation.
 *
 * <p>Omit entries that apply no command: a leader's first entry, the opening of a session, and a retry that was
 * answered from the session's reply cache.
 */
public final class AppliedLog {
    private long[] indices = new long[16];
    private int[] positions = new int[16];
    private int size;

    /** Creates an empty log. */
    public AppliedLog() {}

    /**
     * Adds an entry. Contradictory entries are accepted here and reported by the checker.
     *
     * @param index the log index, starting at 1
     * @param position the operation's position in {@link History#operations()}, starting at 0. Add a command that no
     *     recorded client sent to the history as unknown, called at {@code Long.MIN_VALUE}
     * @throws IllegalArgumentException if the index is less than 1 or the position is negative
     */
    public void add(long index, int position) {
        if (index < 1 || position < 0) {
            throw new IllegalArgumentException("Log index " + index + " with the operation at " + position
                    + " is not a valid entry; indices begin at 1, positions at 0.");
        }
        if (size == indices.length) {
            indices = Arrays.copyOf(indices, 2 * size);
            positions = Arrays.copyOf(positions, 2 * size);
        }
        indices[size] = index;
        positions[size] = position;
        size++;
    }

    /**
     * Returns the size of the log.
     *
     * @return the number of entries
     */
    public int size() {
        return size;
    }

    /** Returns the entry numbers for {@link #index} and {@link #position}, sorted by log index. */
    int[] inOrder() {
        return PositionSort.all(Arrays.copyOf(indices, size));
    }

    long index(int entry) {
        return indices[entry];
    }

    int position(int entry) {
        return positions[entry];
    }
}
