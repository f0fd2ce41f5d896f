package io.murmuration.sharding.plan;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What can be wrong with a shard's voters, the most urgent first. */
enum Problem {
    NO_QUORUM,
    UNKNOWN_VOTERS,
    LOST_DISK,
    DEAD_VOTER,
    TOO_FEW_VOTERS,
    DRAINING_VOTER,
    UNREACHABLE_VOTER,
    TOO_MANY_VOTERS,
    CROWDED_ZONE;

    private static final int LISTED_MAX = 50;

    /** Returns the shard's most urgent problem, or null if it has none. */
    static @Nullable Problem of(Shard shard, Layout layout) {
        int voters = shard.voters.size();
        int live = shard.liveVoters();
        if (voters == 0) {
            return UNKNOWN_VOTERS;
        } else if (live <= voters / 2) {
            return NO_QUORUM;
        } else if (live < voters && shard.voter(shard::lostDisk) != null) {
            return LOST_DISK;
        } else if (live < voters && shard.voter(Node::isDead) != null) {
            return DEAD_VOTER;
        } else if (voters < layout.replicationFactor) {
            return TOO_FEW_VOTERS;
        } else if (shard.voter(Node::isDraining) != null) {
            return DRAINING_VOTER;
        } else if (live < voters) {
            return UNREACHABLE_VOTER;
        } else if (voters > layout.replicationFactor) {
            return TOO_MANY_VOTERS;
        }
        return layout.isSpread(shard) ? null : CROWDED_ZONE;
    }

    /** Describes this problem of some shards to an operator, with the first as the example. */
    String describe(List<Shard> affected, Layout layout) {
        Shard example = affected.get(0);
        String shards = subject(affected.size(), example);
        String noTarget = layout.up.size() < layout.replicationFactor
                ? " Add a node: the replication factor is " + layout.replicationFactor + ", but only "
                        + layout.up.size() + " can take replicas."
                : "";
        return switch (this) {
            case UNKNOWN_VOTERS -> shards + " not been reported by any node.";
            case NO_QUORUM ->
                shards + " no quorum without " + names(example, layout, voter -> !example.isLive(voter))
                        + ". Start the missing nodes with their disks, or recover from a surviving replica."
                        + others(affected);
            case LOST_DISK -> shards + " a replica to refill on " + names(example, layout, example::lostDisk) + ".";
            case DEAD_VOTER ->
                shards + " a replica to replace on the dead node " + names(example, layout, Node::isDead) + "."
                        + noTarget;
            case TOO_FEW_VOTERS -> shards + " fewer replicas than the replication factor." + noTarget;
            case DRAINING_VOTER ->
                shards + " a replica to move off the draining node " + names(example, layout, Node::isDraining) + "."
                        + noTarget;
            case UNREACHABLE_VOTER ->
                shards + " a replica on the unreachable node " + names(example, layout, Node::isUnreachable)
                        + ". Start that node, or wait for murmuration.sharding.replace-after.";
            case TOO_MANY_VOTERS -> shards + " more replicas than the replication factor.";
            case CROWDED_ZONE -> shards + " replicas to spread more evenly over the zones.";
        };
    }

    /** Returns the start of a sentence about {@code count} shards, up to its verb "has". */
    static String subject(int count, Shard example) {
        return count == 1
                ? "Shard " + example.info.number() + " has"
                : String.format(Locale.ROOT, "Shard %d (and %,d more) has", example.info.number(), count - 1);
    }

    /** An operator must recover each shard by its name. */
    private static String others(List<Shard> affected) {
        return affected.size() == 1
                ? ""
                : affected.stream()
                        .skip(1)
                        .limit(LISTED_MAX)
                        .map(shard -> String.valueOf(shard.info.number()))
                        .collect(Collectors.joining(
                                ", ", " Also without a quorum: ", affected.size() > LISTED_MAX + 1 ? ", ..." : "."));
    }

    private static String names(Shard shard, Layout layout, Predicate<Node> condition) {
        return String.join(
                ", ",
                shard.info.voters().stream()
                        .filter(name -> condition.test(layout.node(name)))
                        .toList());
    }
}
