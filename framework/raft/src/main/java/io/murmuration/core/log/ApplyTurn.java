package io.murmuration.core.log;

/**
 * Makes the groups of a node take turns with large entries, which their Machines would otherwise all hold at once after
 * a start. An entry that waits here can be evicted. Not thread-safe.
 */
final class ApplyTurn {
    private final LogState state;
    private final Turn turn = new Turn();
    /** The entry that has the turn or waits for it; 0 for none. */
    private long index;

    private long bytes;
    private boolean admitted;

    ApplyTurn(LogState state) {
        this.state = state;
    }

    /** Whether this committed entry may be read and passed to the Machine. If not, it waits for {@link #take}. */
    boolean admits(long next) {
        long size = state.tail().estimatedSize(next);
        if (size <= ApplyWindow.SLICE_BYTES
                || (next > state.tail().evictedTo() && !state.limits().isScarce())) {
            return true;
        }
        if (index == 0) {
            index = next;
            bytes = size;
        }
        return admitted && index == next;
    }

    /** Whether an entry that was waiting has just got its turn. */
    boolean take(long now) {
        if (index == 0 || admitted) {
            return false;
        }
        admitted = turn.take(state.links().applying(), bytes, state.settings().timeoutNanos(), now);
        return admitted;
    }

    /** The Machine no longer needs the entries up to this index. */
    void releaseTo(long last) {
        if (index != 0 && index <= last) {
            turn.release();
            index = 0;
            admitted = false;
        }
    }

    long wakeAt() {
        return turn.wakeAt();
    }
}
