package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.Status;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** This node's replicas of one service, by shard number. The placement group is {@link PlacementMap#PLACEMENT}. */
interface Replicas {
    /** The groups that have a running replica. */
    Set<Integer> running();

    /** The leader and members as a replica last saw them, or null. It costs no message. */
    @Nullable
    GroupChange view(int shard);

    /** Asks replicas for their status, and omits those that do not answer. */
    Map<Integer, Status> statuses(Collection<Integer> shards);

    CompletionStage<Void> join(int shard);

    CompletionStage<Void> create(int shard, List<String> members);

    /** Without force, fails unless the replica itself knows that it is no member. */
    CompletionStage<Void> erase(int shard, boolean force);
}
