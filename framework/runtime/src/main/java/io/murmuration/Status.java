package io.murmuration;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One replica's view of its group at one moment. Each node has a partial view, so nodes may disagree.
 *
 * @param group the group's name
 * @param groupId the group's random id, or empty if this node does not know it yet
 * @param node this node's name
 * @param role the label of {@link #replicaRole}, such as {@code leader}
 * @param term the current term
 * @param leader the leader known to this node, or null
 * @param last the index of the last entry in this node's log
 * @param durable the last index that is durable on this node
 * @param commit the commit index known to this node
 * @param applied the last index that this node has applied
 * @param snapshot the last index that this node's newest snapshot includes; 0 if it has none
 * @param logBytes the size of this node's log in memory, in bytes
 * @param members the names of the voters; during a change, including those of the old configuration
 * @param outgoing during a change of voters, the names of all voters of the old configuration; otherwise empty
 * @param learners the names of the members that receive the log but do not vote
 * @param change on the leader, a sentence that describes the membership change in progress and what it is waiting for;
 *     null if there is none, and on other nodes
 * @param matched on the leader, the highest index known to be replicated on each other member; empty on other nodes
 * @param problem a sentence that explains why there is no leader, or why this replica is not participating or does not
 *     count toward the quorum; null if it is healthy
 * @param featureLevel the feature level that is active in this node's log; 0 while the replica is not running
 * @param machineVersion the machine version that is active at {@code applied}
 * @param timers the number of pending timers at {@code applied}
 * @param effects the number of undelivered effects at {@code applied}
 * @param idempotencyKeys the number of retained idempotency keys at {@code applied}
 */
public record Status(
        String group,
        String groupId,
        String node,
        String role,
        long term,
        @Nullable String leader,
        long last,
        long durable,
        long commit,
        long applied,
        long snapshot,
        long logBytes,
        List<String> members,
        List<String> outgoing,
        List<String> learners,
        @Nullable String change,
        Map<String, Long> matched,
        @JsonProperty("why") @Nullable String problem,
        int featureLevel,
        int machineVersion,
        int timers,
        int effects,
        int idempotencyKeys) {
    /** Copies the collections. */
    public Status {
        members = List.copyOf(members);
        outgoing = List.copyOf(outgoing);
        learners = List.copyOf(learners);
        matched = Map.copyOf(matched);
    }

    /**
     * Creates the status of a replica without a feature level, machine version, timers, effects or idempotency keys.
     *
     * @param group see {@link #group()}
     * @param groupId see {@link #groupId()}
     * @param node see {@link #node()}
     * @param role see {@link #role()}
     * @param term see {@link #term()}
     * @param leader see {@link #leader()}
     * @param last see {@link #last()}
     * @param durable see {@link #durable()}
     * @param commit see {@link #commit()}
     * @param applied see {@link #applied()}
     * @param snapshot see {@link #snapshot()}
     * @param logBytes see {@link #logBytes()}
     * @param members see {@link #members()}
     * @param outgoing see {@link #outgoing()}
     * @param learners see {@link #learners()}
     * @param change see {@link #change()}
     * @param matched see {@link #matched()}
     * @param problem see {@link #problem()}
     */
    public Status(
            String group,
            String groupId,
            String node,
            String role,
            long term,
            @Nullable String leader,
            long last,
            long durable,
            long commit,
            long applied,
            long snapshot,
            long logBytes,
            List<String> members,
            List<String> outgoing,
            List<String> learners,
            @Nullable String change,
            Map<String, Long> matched,
            @Nullable String problem) {
        this(
                group, groupId, node, role, term, leader, last, durable, commit, applied, snapshot, logBytes, members,
                outgoing, learners, change, matched, problem, 0, 0, 0, 0, 0);
    }

    /** {@return what this replica is doing} */
    public ReplicaRole replicaRole() {
        return ReplicaRole.of(role);
    }
}
