package io.murmuration.core.model.flow;

/**
 * Ranks requests by their timeouts, and decides which rank a queue serves next. Requests that cannot wait go first, but
 * all ranks advance even if the first alone is an overload. The highest has every fourth turn to itself. It is usually
 * that of the default timeout, whose share must not depend on how many shorter ones other callers choose. Not
 * thread-safe.
 */
public final class Patience {
    /** Ranks run from 0 to one less than this. */
    public static final int RANKS = 16;

    /** Rank 0 ends at about 67 ms. Round timeouts are then not just above a boundary, where a delay would move them. */
    private static final int FIRST_RANK_BITS = 26;

    private static final int PASSED_OVER_MAX = 3;

    /** Of the turns in which the highest rank is passed over, this one rotates among the others. */
    private static final int ROTATING_TURN = 2;

    private int passedOver;
    private int lastFavored;

    /** The rank of a timeout. It grows by one whenever the timeout doubles. */
    public static int of(long timeoutNanos) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, timeoutNanos));
        return Math.clamp(bits - FIRST_RANK_BITS, 0, RANKS - 1);
    }

    /** The highest rank in a set, which has one bit for each; -1 if it is empty. */
    public static int highest(int ranks) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(ranks);
    }

    /** Which of these waiting ranks begins the next turn. The others follow it in ascending order. */
    public int next(int ranks) {
        if (Integer.bitCount(ranks) < 2) {
            return Integer.numberOfTrailingZeros(ranks);
        }
        if (passedOver++ < PASSED_OVER_MAX) {
            return passedOver == ROTATING_TURN
                    ? rotate(ranks - Integer.highestOneBit(ranks))
                    : Integer.numberOfTrailingZeros(ranks);
        }
        passedOver = 0;
        return highest(ranks);
    }

    private int rotate(int others) {
        int later = others & (-2 << lastFavored);
        lastFavored = Integer.numberOfTrailingZeros(later == 0 ? others : later);
        return lastFavored;
    }
}
