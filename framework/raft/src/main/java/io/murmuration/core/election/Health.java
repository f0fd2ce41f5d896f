package io.murmuration.core.election;

/**
 * How long each component of this replica has kept work waiting, in nanoseconds; 0 if nothing is waiting. Periods
 * without health probes are not counted.
 *
 * @param log how long Log has left a health probe unanswered
 * @param disk how long entries have waited for the disk without a write completing
 * @param machine how long Machine has left a health probe unanswered
 * @param fold how long committed entries have waited without one being applied
 * @param commit how long entries have waited without one being committed
 */
public record Health(long log, long disk, long machine, long fold, long commit) {
    /** Nothing is waiting. */
    public static final Health WELL = new Health(0, 0, 0, 0, 0);
}
