package io.murmuration.sharding;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The placement map of a sharded service. Voters and leaders are those that the nodes last reported, about a second
 * ago.
 *
 * @param service the service's name
 * @param replicationFactor the number of replicas that each shard should have
 * @param balanced whether every shard has its replicas and a leader, no move is in progress or needed, and no node has
 *     data left to erase. A service that {@linkplain ShardedGroup#startingOnOneNode starts on one node} needs only one
 *     replica of each shard until a second node joins
 * @param why why the placement is not balanced, or null
 * @param nodes the nodes that host or may host replicas, by name
 * @param shards the shards, by number
 * @param placementVoters the voters of the placement group, which do not count as a node's replicas
 * @param moves the moves in progress
 * @param replicaMoves the number of replica moves and repairs that have completed since the service was created
 * @param leaderMoves the same for leadership transfers
 */
public record Placement(
        String service,
        int replicationFactor,
        boolean balanced,
        @Nullable String why,
        List<Node> nodes,
        List<Shard> shards,
        List<String> placementVoters,
        List<Move> moves,
        long replicaMoves,
        long leaderMoves) {
    /** Copies the lists. */
    public Placement {
        nodes = List.copyOf(nodes);
        shards = List.copyOf(shards);
        placementVoters = List.copyOf(placementVoters);
        moves = List.copyOf(moves);
    }

    /** Whether a node can host replicas. */
    public enum NodeState {
        /** It hosts its share. */
        UP,
        /** The Pekko cluster cannot reach it. It keeps its replicas for now. */
        UNREACHABLE,
        /** It has been unreachable for too long, so its replicas are replaced. */
        DEAD,
        /** Its replicas are being moved away. */
        DRAINING,
        /** It has no replicas and has erased their data, so it can be stopped for good. */
        DRAINED
    }

    /**
     * A node.
     *
     * @param name its {@code murmuration.node}
     * @param zone its zone; empty if it has none
     * @param state whether it can host replicas
     * @param replicas the number of shards in which it votes
     * @param leaders the number of shards that it leads
     * @param unfitToLead whether it is given no leaderships; {@code Replica#explain} on that node says why.
     */
    public record Node(String name, String zone, NodeState state, int replicas, int leaders, boolean unfitToLead) {}

    /**
     * A shard.
     *
     * @param number its number, from 0
     * @param group the name of its group
     * @param voters the nodes that hold its replicas; empty until they are known
     * @param leader its leader, or null if none is known
     */
    public record Shard(
            int number,
            String group,
            List<String> voters,
            @Nullable String leader) {
        /** Copies the list. */
        public Shard {
            voters = List.copyOf(voters);
        }
    }

    /** What a move changes. */
    public enum MoveKind {
        /** Adds a replica, and then removes another. Either half may be absent. */
        REPLICA,
        /** Refills a replica whose node has lost its disk. */
        REPAIR,
        /** Transfers leadership. */
        LEADER
    }

    /**
     * A move in progress.
     *
     * @param group the name of the shard's group, or of the placement group
     * @param kind what it changes
     * @param from the node that loses the replica or leadership, or null
     * @param to the node that gains it, or null
     * @param started when it began
     * @param failure why the previous move of this group failed, or null
     */
    public record Move(
            String group,
            MoveKind kind,
            @Nullable String from,
            @Nullable String to,
            Instant started,
            @Nullable String failure) {}
}
