package io.murmuration.core.model;

import java.util.List;
import java.util.UUID;

/**
 * The start of a group that continues another one's state. The state is in a {@code SuccessorSnapshot}. The group's id
 * and its members' incarnations are chosen randomly when it bootstraps, so two restores of one backup never mix.
 *
 * @param origin identifies the state and the parameters of the restore, and becomes the first half of the group's id
 * @param last the index and term at which the new log begins
 */
public record RestorePoint(long origin, EntryId last, List<String> nodes, int featureLevel, Predecessors predecessors) {
    /** Sorts the nodes, and raises the level to the first one that stores predecessors. */
    public RestorePoint {
        nodes = nodes.stream().sorted().toList();
        featureLevel = Math.max(featureLevel, FeatureLevel.LINEAGE);
    }

    /** {@return an id for a group that starts here} */
    public UUID groupId(UUID random) {
        return new UUID(origin, random.getLeastSignificantBits());
    }

    /** {@return what stands for the id of a group that has not started from its backup yet; no random id ends in 0} */
    public static UUID unstartedId(long origin) {
        return new UUID(origin, 0);
    }

    /** {@return whether this is an {@link #unstartedId}} */
    public static boolean isUnstarted(UUID group) {
        return group.getLeastSignificantBits() == 0;
    }

    /** {@return whether a group has started here} */
    public boolean isStartOf(UUID group) {
        return group.getMostSignificantBits() == origin;
    }

    /** {@return the configuration at {@link #last}} */
    public Members members(Members founded) {
        return founded.withFeatureLevel(featureLevel).withPredecessors(predecessors);
    }
}
