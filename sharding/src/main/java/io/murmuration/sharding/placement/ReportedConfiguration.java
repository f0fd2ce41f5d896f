package io.murmuration.sharding.placement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A committed configuration of a group that is not joint, as reported by its leader.
 *
 * @param groupId the group's id, which changes with a restore or recovery
 * @param index a committed index at which this was the configuration
 */
public record ReportedConfiguration(
        String groupId, long term, long index, String leader, List<String> voters, List<String> learners) {
    /** Sorts the lists. */
    public ReportedConfiguration {
        voters = voters.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
    }

    /** {@return whether this replaces a known report} Terms of different groups cannot be compared. */
    public boolean supersedes(@Nullable ReportedConfiguration known) {
        return known == null
                || !groupId.equals(known.groupId)
                || term > known.term
                || (term == known.term && index > known.index);
    }
}
