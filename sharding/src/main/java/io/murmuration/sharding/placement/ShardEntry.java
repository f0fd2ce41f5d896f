package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A shard, or the placement group, in the map.
 *
 * @param revision the index of its last change
 * @param initial its initial members, until it is known to exist; the first one bootstraps it
 * @param configuration null until a leader has reported
 * @param holders the nodes that have reported a replica, and not yet its erasure; sorted
 * @param lost those of the holders that have lost their data; sorted
 * @param failure the last failure, unless a move has succeeded since
 * @param superseded the ids of the groups that must never serve it again, oldest first. Absent until there is one
 */
public record ShardEntry(
        int number,
        long revision,
        List<String> initial,
        @Nullable ReportedConfiguration configuration,
        List<String> holders,
        List<String> lost,
        @Nullable Move move,
        @Nullable Failure failure,
        Optional<List<String>> superseded) {
    private static final int PREDECESSORS_MAX = 32;
    /**
     * A failed move.
     *
     * @param backingOff whether the next move must still wait
     * @param avoid its target, while others are tried instead; that node's disk may be full
     */
    public record Failure(
            String message,
            int count,
            boolean backingOff,
            @Nullable String avoid) {}

    /** Copies the lists. */
    public ShardEntry {
        initial = List.copyOf(initial);
        holders = holders.stream().sorted().toList();
        lost = lost.stream().sorted().toList();
    }

    static ShardEntry unknown(int number) {
        return new ShardEntry(number, 0, List.of(), null, List.of(), List.of(), null, null, Optional.empty());
    }

    /** {@return the reported voters; empty until the group is known to exist} */
    public List<String> voters() {
        return configuration == null ? List.of() : configuration.voters();
    }

    /** {@return the ids of the groups that must never serve this shard again} */
    public List<String> predecessors() {
        return superseded.orElse(List.of());
    }

    /**
     * {@return whether a leader's report replaces the known one} Once there are predecessors, only an adoption changes
     * the group.
     */
    public boolean accepts(ReportedConfiguration next) {
        boolean sameGroup = configuration == null
                ? !predecessors().contains(next.groupId())
                : configuration.groupId().equals(next.groupId());
        return next.supersedes(configuration) && (sameGroup || predecessors().isEmpty());
    }

    ShardEntry withPredecessors(List<String> ids) {
        List<String> newest = List.copyOf(ids.subList(Math.max(0, ids.size() - PREDECESSORS_MAX), ids.size()));
        Optional<List<String>> stored = newest.isEmpty() ? Optional.empty() : Optional.of(newest);
        return new ShardEntry(number, revision, initial, configuration, holders, lost, move, failure, stored);
    }

    List<String> learners() {
        return configuration == null ? List.of() : configuration.learners();
    }

    boolean backingOff() {
        return failure != null && failure.backingOff();
    }

    /** {@return what a node has last reported} */
    public Holding holding(String node) {
        return lost.contains(node) ? Holding.LOST : holders.contains(node) ? Holding.HELD : Holding.NONE;
    }

    /** {@return whether a node must run a replica} */
    public boolean needs(String node) {
        return voters().contains(node) || initial.contains(node) || (move != null && move.needs(node));
    }

    /** {@return whether a node holds a replica that the group does not use} */
    public boolean isSurplus(String node) {
        return configuration != null && holders.contains(node) && !uses(node);
    }

    /**
     * {@return whether a node should erase its replica} The request of a failed move may outlive the move, so the
     * backoff delays the erasure too.
     */
    public boolean releases(String node) {
        return isSurplus(node) && !backingOff();
    }

    /**
     * Returns whether a node's replica is arriving or leaving, so that the quorum does not rely on it. That excludes a
     * voter whose lost disk is being refilled.
     *
     * @param nonVoter whether the replica itself, which may be ahead of the map, knows that it has no vote
     */
    public boolean isMoving(String node, boolean nonVoter) {
        if (move != null && move.changesReplicaOn(node)) {
            return move.kind() != Placement.MoveKind.REPAIR;
        }
        return nonVoter || (configuration != null && !voters().contains(node));
    }

    boolean uses(String node) {
        return needs(node) || learners().contains(node);
    }

    ShardEntry at(long index) {
        return new ShardEntry(number, index, initial, configuration, holders, lost, move, failure, superseded);
    }

    ShardEntry withInitial(List<String> members) {
        return new ShardEntry(number, revision, members, configuration, holders, lost, move, failure, superseded);
    }

    ShardEntry with(ReportedConfiguration reported) {
        return new ShardEntry(number, revision, List.of(), reported, holders, lost, move, failure, superseded);
    }

    ShardEntry with(String node, Holding holding) {
        List<String> all = including(holders, node, holding != Holding.NONE);
        List<String> empty = including(lost, node, holding == Holding.LOST);
        return new ShardEntry(number, revision, initial, configuration, all, empty, move, failure, superseded);
    }

    ShardEntry withMove(@Nullable Move next, @Nullable Failure last) {
        return new ShardEntry(number, revision, initial, configuration, holders, lost, next, last, superseded);
    }

    private static List<String> including(List<String> nodes, String node, boolean included) {
        List<String> result = new ArrayList<>(nodes);
        result.remove(node);
        if (included) {
            result.add(node);
        }
        return result;
    }
}
