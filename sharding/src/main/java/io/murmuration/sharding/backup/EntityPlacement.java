package io.murmuration.sharding.backup;

import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.util.OptionalInt;

/**
 * Decides which shard gets an entity that is imported or resharded. It must be the shard to which the entity's commands
 * are routed, or they would find no entity. Not thread-safe.
 */
public final class EntityPlacement {
    private final ShardedGroup<?> target;
    private final ShardedGroup<?> source;
    private final boolean assumed;
    private final boolean partitioned;
    private final boolean wasPartitioned;
    private final RoutingProbe probe;

    /**
     * Creates the rule for one move.
     *
     * @param assumed whether only the machine is known, so that routing by the entity's key is a guess
     */
    public EntityPlacement(ShardedGroup<?> target, int sourceShards, Partitions sourceRule, boolean assumed) {
        this.target = target;
        this.source = target.withSettings(ShardSettings.ofShards(sourceShards));
        this.assumed = assumed;
        this.wasPartitioned = sourceRule.isDeclared();
        this.partitioned = Partitions.of(target.machine()).isDeclared();
        this.probe = new RoutingProbe(target);
    }

    /**
     * Returns the shard for an entity or anything that belongs to it, or nothing if that cannot be known.
     *
     * @param from its shard in the source, or a negative number if it had none
     * @param resides false for pending work, which may be in another shard than the entity that it is for
     */
    public OptionalInt shardOf(String key, int from, boolean resides) {
        OptionalInt byKey = OptionalInt.of(target.shardOf(key));
        if (target.shards() == 1 || partitioned) {
            return byKey;
        }
        if (wasPartitioned) {
            // The former shard says nothing about the target's routing.
            return target.routesByEntityKey() || probe.of(key) == RoutingProbe.Verdict.ENTITY_KEY
                    ? byKey
                    : OptionalInt.empty();
        }
        boolean routedOtherwise = resides && from >= 0 && from != source.shardOf(key);
        if (target.routesByEntityKey()) {
            // At an equal count, each shard keeps its feed and its clock, so no entity may leave it.
            return routedOtherwise && (assumed || source.shards() == target.shards()) ? OptionalInt.empty() : byKey;
        } else if (from >= 0 && source.shards() == target.shards()) {
            return OptionalInt.of(from);
        }
        boolean followsKey = switch (probe.of(key)) {
            case ENTITY_KEY -> true;
            case OTHER_KEY -> false;
            // The source is the evidence, because a single entity in another shard ends the move.
            case UNKNOWN -> from >= 0 && source.shards() > 1;
        };
        return followsKey && !routedOtherwise ? byKey : OptionalInt.empty();
    }

    /** Why {@link #shardOf} has returned nothing, and the remedy. */
    public String refusal(String key) {
        if (wasPartitioned) {
            return "The data is partitioned, and the service has a key function of its own, which does not tell an"
                    + " entity's shard. Define it with ShardedGroup.of(name, machine, settings).";
        }
        if (!assumed && target.routesByEntityKey()) {
            return "It was placed by a key function that this release does not have. Keep that function, declare"
                    + " partitions, or choose another number of shards.";
        }
        if (!assumed && probe.of(key) == RoutingProbe.Verdict.UNKNOWN) {
            return "The service has a key function of its own, which cannot be tried out, because the commands reject"
                    + " all sample values. If it returns the entity's key, define the service with"
                    + " ShardedGroup.of(name, machine, settings), or name its StateMachine in --definition and pass"
                    + " --shards. Otherwise, keep the number of shards, and create other entities with commands.";
        }
        return assumed
                ? "It is not in the shard of its key, so the service has a key function of its own. Name the"
                        + " ShardedGroup in --definition. If you have added or changed this line of an export instead,"
                        + " remove its field \"shard\"."
                : "The service routes commands by a key function of its own, so an entity can only stay in the"
                        + " shard that it had. Keep the number of shards, and create other entities with commands."
                        + " Or route by the entity's key, with ShardedGroup.of(name, machine, settings), and keep"
                        + " related entities together with partitionedAt.";
    }
}
