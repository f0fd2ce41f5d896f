package io.murmuration.core.apply.rows;

/**
 * The time that a restore has undone in a shard, and what the archive lacks of it. Durations count from the cut.
 *
 * @param cut the last index that the backup has
 * @param spanMillis until the longest log ends, because one shard may cause the effect of another whose time stalls
 * @param uncoveredMillis until when the old service may have done work that the archive lacks, or -1
 * @param unheldMillis from when it may do such work for as long as it runs, or {@link Long#MAX_VALUE} if it is held
 * @param clockMillis the wall clock at the cut
 */
public record UndoneTime(long cut, long spanMillis, long uncoveredMillis, long unheldMillis, long clockMillis) {
    /** Covers both, for a shard that gets the entities of two. */
    public UndoneTime and(UndoneTime other) {
        return new UndoneTime(
                Math.min(cut, other.cut),
                Math.max(spanMillis, other.spanMillis),
                Math.max(uncoveredMillis, other.uncoveredMillis),
                Math.min(unheldMillis, other.unheldMillis),
                Math.min(clockMillis, other.clockMillis));
    }
}
