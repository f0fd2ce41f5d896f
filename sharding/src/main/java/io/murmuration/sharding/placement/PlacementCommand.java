package io.murmuration.sharding.placement;

import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of the placement group. Any of them may arrive late or twice. */
public sealed interface PlacementCommand {
    /**
     * A node's report about itself. It is accepted, with the reply true, only if no other was accepted since the node
     * read {@code version}.
     *
     * @param replicas the holdings that differ from the map
     */
    record ReportNode(ServiceIdentity identity, String node, long version, Profile profile, List<Held> replicas)
            implements PlacementCommand, Command<Boolean> {}

    /**
     * The tables and kinds that a node is ready to drop. It is ignored unless {@code version} is the node's, and it
     * replaces that. The next {@link ReportNode}, which every new process sends, withdraws it.
     */
    record ReportDrops(String node, long version, List<String> names) implements PlacementCommand, Command<Void> {}

    /** What the reporting node has of one group. */
    record Held(int shard, Holding holding) {}

    /** A node's report about groups that it leads. */
    record ReportLeaders(ServiceIdentity identity, List<Led> groups) implements PlacementCommand, Command<Void> {}

    /** The configuration of one group. */
    record Led(int shard, ReportedConfiguration configuration) {}

    /**
     * A leader's report that its group has another history than the map knows, and replaces that one.
     *
     * @param revision that of the entry from which the node has decided. The command is void if it has changed
     * @param predecessors the ids of all groups that must never serve the shard again
     */
    record Adopt(
            ServiceIdentity identity,
            int shard,
            long revision,
            ReportedConfiguration configuration,
            List<String> predecessors)
            implements PlacementCommand, Command<Void> {}

    /** A node has stopped running the service. Its next report undoes this. */
    record Leave(String node) implements PlacementCommand, Command<Void> {}

    /** The placement leader's settings, the nodes whose reachability has changed, and dead ones to remove. */
    record Observe(Rules rules, List<String> reachable, List<String> unreachable, List<String> forget)
            implements PlacementCommand, Command<Void> {}

    /** Begins or cancels the drain of a node. */
    record Drain(String node, boolean drain) implements PlacementCommand, Command<Void> {}

    /** Timer: a node's report lease has ended, or it has been unreachable for too long. */
    record NodeTimeout(String node) implements PlacementCommand, Command<Void> {}

    /** Timer: a move has not been reported in time, or the backoff after a failure has ended. */
    record MoveTimeout(int shard) implements PlacementCommand, Command<Void> {}

    /** Timer: the next plan is due. */
    record PlanDue() implements PlacementCommand, Command<Void> {}

    /**
     * The result of a {@link PlacementEffect.ComputePlan}.
     *
     * @param firstShard the shard to which {@code initial} begins to apply
     * @param initial the initial members of consecutive shards
     */
    record Planned(
            long inputsRevision,
            int firstShard,
            List<List<String>> initial,
            List<Proposal> moves,
            @Nullable String why) implements PlacementCommand, Command<Void> {}

    /** A planned move, which is void unless the group still has these {@code voters}. */
    record Proposal(
            int shard,
            List<String> voters,
            Placement.MoveKind kind,
            @Nullable String from,
            @Nullable String to) {}

    /** Starts a move that adds several voters at once. It is void unless the group's only one is {@code voter}. */
    record Grow(int shard, String voter, List<String> added) implements PlacementCommand, Command<Void> {}

    /** Asks whether a move is still in progress. Unlike a query, a command notices that the group was restored. */
    record ConfirmMove(int shard, long id) implements PlacementCommand, Command<Boolean> {}

    /** The result of a {@link PlacementEffect.RequestMove}. */
    record MoveRequested(int shard, long id, Outcome outcome, String message)
            implements PlacementCommand, Command<Void> {}

    /** How a membership request or leadership transfer has ended. */
    enum Outcome {
        /** It has taken effect. */
        DONE,
        /** It has timed out, and may continue. */
        UNKNOWN,
        /** It was declined or never sent. */
        FAILED
    }
}
