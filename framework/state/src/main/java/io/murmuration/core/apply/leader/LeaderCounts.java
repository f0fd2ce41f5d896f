package io.murmuration.core.apply.leader;

/**
 * What a Machine has done while its node led. Entries of other leaders and replayed entries do not count, so the sum
 * over all nodes counts no event twice.
 *
 * @param exceptions the commands that were rejected because their fold threw
 * @param attempts the attempts to deliver an effect
 * @param failures the attempts that failed or timed out
 */
public record LeaderCounts(long fired, long exceptions, long attempts, long failures) {
    /** The counts of a new Machine. */
    public static final LeaderCounts NONE = new LeaderCounts(0, 0, 0, 0);
}
