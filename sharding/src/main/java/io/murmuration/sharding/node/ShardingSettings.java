package io.murmuration.sharding.node;

import com.typesafe.config.Config;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.sharding.placement.Rules;
import io.murmuration.sharding.placement.Sizes;
import java.time.Duration;

/**
 * The validated settings under {@code murmuration.sharding}.
 *
 * @param rules what this node logs when it leads the placement group
 * @param bytes the budget of one command or page, which leaves room for an entry that exceeds it
 * @param repairs whether this node, as placement leader, refills the replicas of a lost disk by itself
 * @param holdsProjections whether this node must not run projections
 */
public record ShardingSettings(
        String node,
        String zone,
        Rules rules,
        Duration forgetAfter,
        Duration refresh,
        int bytes,
        Duration electionTimeout,
        Duration askTimeout,
        boolean repairs,
        boolean holdsProjections) {
    private static final String PREFIX = "murmuration.sharding.";
    private static final int ZONE_LENGTH_MAX = 128;
    private static final int CONCURRENT_MAX = 1_000;
    private static final Duration LEASE_MIN = Duration.ofSeconds(10);

    static ShardingSettings from(Config config) {
        String node = config.getString("murmuration.node");
        if (node.isBlank()) {
            throw new IllegalArgumentException("murmuration.node is not set; give each node a unique, stable name.");
        }
        String zone = config.getString(PREFIX + "zone").strip();
        if (zone.length() > ZONE_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    PREFIX + "zone has " + zone.length() + " characters; use at most " + ZONE_LENGTH_MAX + ".");
        }
        Duration refresh = duration(config, "refresh-interval", 10, 10_000);
        Duration lease = refresh.multipliedBy(10);
        long year = Duration.ofDays(365).toMillis();
        Rules rules = new Rules(
                config.getStringList("murmuration.members"),
                duration(config, "replace-after", 1_000, year),
                lease.compareTo(LEASE_MIN) < 0 ? LEASE_MIN : lease,
                count(config, "concurrent-moves", 0),
                count(config, "concurrent-moves-per-node", 1),
                count(config, "concurrent-transfers", 0),
                duration(config, "move-interval", 0, Duration.ofHours(1).toMillis()));
        long limit = Math.min(
                config.getBytes("murmuration.command-bytes-max"),
                config.getBytes("pekko.remote.artery.advanced.maximum-frame-size") / 2);
        int bytes = (int) Math.max(Sizes.PAGE_MIN, limit / 2);
        return new ShardingSettings(
                node,
                zone,
                rules,
                duration(config, "forget-after", 0, year),
                refresh,
                bytes,
                config.getDuration("murmuration.election-timeout"),
                config.getDuration("murmuration.ask-timeout"),
                !config.getString("murmuration.replace-lost").equals("manual"),
                HeldWork.parse(config.getAnyRef(HeldWork.KEY)).contains(HeldWork.PROJECTIONS));
    }

    /** How long a new process waits before it reports a replica as lost: as long as a group waits, 10 T. */
    Duration probation() {
        return electionTimeout.multipliedBy(10);
    }

    /** The time after which the map shows what a node has lost, or that the node is away. */
    Duration settle() {
        return probation().plus(rules.reportLease());
    }

    private static Duration duration(Config config, String key, long minMillis, long maxMillis) {
        Duration value = config.getDuration(PREFIX + key);
        if (value.toMillis() < minMillis || value.toMillis() > maxMillis) {
            throw new IllegalArgumentException(PREFIX + key + " is " + config.getString(PREFIX + key) + "; set it to "
                    + minMillis + "ms or more, and at most " + maxMillis / 1_000 + "s.");
        }
        return value;
    }

    private static int count(Config config, String key, int min) {
        int value = config.getInt(PREFIX + key);
        if (value < min || value > CONCURRENT_MAX) {
            throw new IllegalArgumentException(
                    PREFIX + key + " is " + value + "; it must be " + min + " to " + CONCURRENT_MAX + ".");
        }
        return value;
    }
}
