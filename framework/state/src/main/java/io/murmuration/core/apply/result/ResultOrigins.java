package io.murmuration.core.apply.result;

import io.murmuration.core.model.Codec;

/**
 * Follows which releases have written the values that a replica stores. From feature level 8, a result has the mark of
 * the leader's release. A replica's own mark may not be known before its replay has ended, so it compares them only
 * when it is asked. Not replicated, and not thread-safe; on the hot path.
 */
public final class ResultOrigins {
    /** The mark of values that any release may have written. */
    public static final int UNKNOWN = 0;

    private final Codec codec;
    private int latest = UNKNOWN;
    private long latestAt;

    /** The last entry with another mark than the latest. */
    private long previousAt;

    public ResultOrigins(Codec codec) {
        this.codec = codec;
    }

    /** The 32 bits that stand for a {@link Codec#decodingDigest}, or {@link #UNKNOWN} if that is empty. */
    public static int markOf(Codec codec) {
        return codec.decodingDigest().hashCode();
    }

    /** The entry at an index has stored values of a release. */
    public void stored(long index, int mark) {
        if (mark != latest) {
            previousAt = latestAt;
            latest = mark;
        }
        latestAt = index;
    }

    /** The index of the last applied entry whose values may be of another release than this one, or 0. */
    public long lastForeign() {
        return latest != UNKNOWN && latest == markOf(codec) ? previousAt : latestAt;
    }
}
