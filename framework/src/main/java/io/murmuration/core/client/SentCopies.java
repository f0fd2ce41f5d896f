package io.murmuration.core.client;

import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * The copies of one command that left this node and were not surely refused. Mutable. While there is one, nobody can
 * say that the command is without effect (thesis 6.3).
 */
final class SentCopies {
    /** So many are kept by name. Who sent more has lost count, and says <em>unknown</em> whatever is refused later. */
    private static final int NAMED_MAX = 32;

    private static final long[] NONE = {};

    /** The messages that hold them. Nearly every command leaves once, so there is no room for more. */
    private long[] open = NONE;

    private boolean countLost;
    private int sent;

    /** A copy leaves, in the message of this number. */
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

    /** The copy in that message was never appended, or can never commit any more. */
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

    /** Whether one copy at most may have been appended: then a refusal that was committed speaks of that one. */
    boolean oneAtMost() {
        return !countLost && open.length <= 1;
    }

    int sent() {
        return sent;
    }
}
