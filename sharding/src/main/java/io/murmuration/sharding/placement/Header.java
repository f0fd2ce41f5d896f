package io.murmuration.sharding.placement;

import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of the map that concerns the whole service. Revisions are log indices of the placement group.
 *
 * @param lineage the id of the group that wrote the map; it changes with a restore or recovery
 * @param revision the last change of any kind
 * @param nodesRevision the last change of a node
 * @param inputsRevision the last change that can affect the plan
 * @param identity null until a host has reported
 * @param assigned the shards below this number have initial members or exist, and never get initial members again
 * @param planning whether a plan is scheduled or being computed
 * @param why why the last plan found the service unbalanced, or null
 * @param nextMove the {@code Meta#elapsed} from which the next replica move may start
 */
public record Header(
        UUID lineage,
        long revision,
        long nodesRevision,
        long inputsRevision,
        @Nullable ServiceIdentity identity,
        Rules rules,
        int assigned,
        boolean planning,
        @Nullable String why,
        Duration nextMove,
        long replicaMoves,
        long leaderMoves) {
    static final Header EMPTY =
            new Header(new UUID(0, 0), 0, 0, 0, null, Rules.NONE, 0, false, null, Duration.ZERO, 0, 0);

    /** The header of a copy whose later pages were read after further changes, so that it must be read again. */
    Header outdated() {
        return new Header(
                lineage,
                revision,
                nodesRevision,
                inputsRevision,
                identity,
                rules,
                assigned,
                true,
                why,
                nextMove,
                replicaMoves,
                leaderMoves);
    }
}
