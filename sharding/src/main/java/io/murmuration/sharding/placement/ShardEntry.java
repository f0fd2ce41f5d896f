package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement;
import java.util.ArrayList;
import java.util.List;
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
 */
public record ShardEntry(
        int number,
        long revision,
        List<String> initial,
        @Nullable ReportedConfiguration configuration,
        List<String> holders,
        List<String> lost,
        @Nullable Move move,
        @Nullable Failure failure) {
    /**
     * A failed move.
     *
     * @param count the number of failures in a row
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
        return new ShardEntry(number, 0, List.of(), null, List.of(), List.of(), null, null);
    }

    /** {@return the reported voters; empty until the group is known to exist} */
    public List<String> voters() {
        return configuration == null ? List.of() : configuration.voters();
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
        return voters().contains(node) || initial.contains(node) || (move != null && node.equals(move.to()));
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
        return new ShardEntry(number, index, initial, configuration, holders, lost, move, failure);
    }

    ShardEntry withInitial(List<String> members) {
        return new ShardEntry(number, revision, members, configuration, holders, lost, move, failure);
    }

    ShardEntry with(ReportedConfiguration reported) {
        return new ShardEntry(number, revision, List.of(), reported, holders, lost, move, failure);
    }

    ShardEntry with(String node, Holding holding) {
        List<String> all = including(holders, node, holding != Holding.NONE);
        List<String> empty = including(lost, node, holding == Holding.LOST);
        return new ShardEntry(number, revision, initial, configuration, all, empty, move, failure);
    }

    ShardEntry withMove(@Nullable Move next, @Nullable Failure last) {
        return new ShardEntry(number, revision, initial, configuration, holders, lost, next, last);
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
