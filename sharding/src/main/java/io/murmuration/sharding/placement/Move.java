package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A move in progress. It ends when the reports show its result, not when its request succeeds.
 *
 * @param id the index of the entry that started it
 * @param voters the voters that the group should have afterwards, sorted
 * @param requested whether its effect was emitted; a move first waits until its target runs an empty replica
 */
public record Move(
        long id,
        Placement.MoveKind kind,
        @Nullable String from,
        @Nullable String to,
        List<String> voters,
        Instant started,
        boolean requested) {
    /** Sorts the list. */
    public Move {
        voters = voters.stream().sorted().toList();
    }

    /** {@return whether it adds, refills or removes a replica on a node} */
    public boolean changesReplicaOn(String node) {
        return kind != Placement.MoveKind.LEADER && (node.equals(from) || node.equals(to));
    }

    /** A move that removes no voter may add others besides its target. */
    boolean needs(String node) {
        return node.equals(to) || (kind == Placement.MoveKind.REPLICA && from == null && voters.contains(node));
    }

    Move asRequested() {
        return new Move(id, kind, from, to, voters, started, true);
    }
}
