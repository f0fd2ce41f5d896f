package io.murmuration.core.client;

import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Tracks the sent copies of one command that were not definitely refused. While one remains, the command may take
 * effect (thesis 6.3). Not thread-safe.
 */
final class SentCopies {
    /** The maximum number of tracked copies. Beyond it, no refusal can prove that the command was not applied. */
    private static final int NAMED_MAX = 32;

    private static final long[] NONE = {};

    /** The numbers of the messages with those copies. Sized exactly, because most commands are sent once. */
    private long[] open = NONE;

    private boolean countLost;
    private int sent;

    /** Records that a copy is sent in the given message. */
    void leaves(long batch) {
        sent++;
        int others = open.length;
        if (others == NAMED_MAX) {
            countLost = true;
        } else {
            open = Arrays.copyOf(open, others + 1);
            open[others] = batch;
        }
    }

    /** Records that the copy in that message was never appended, or can no longer commit. */
    void surelyRefused(long batch) {
        open = LongStream.of(open).filter(other -> other != batch).toArray();
    }

    /** The only copy that may have been appended (see {@link #oneAtMost}) was committed, and refused by the Machine. */
    void onlyOneRefused() {
        open = NONE;
    }

    /** Whether a copy may have been appended, or may still be. */
    boolean mayTakeEffect() {
        return countLost || open.length > 0;
    }

    /** Whether at most one copy may have been appended, so that a committed refusal refers to that copy. */
    boolean oneAtMost() {
        return !countLost && open.length <= 1;
    }

    /** Whether no more than this many copies may take effect. */
    boolean atMost(int count) {
        return !countLost && open.length <= count;
    }

    int sent() {
        return sent;
    }
}
