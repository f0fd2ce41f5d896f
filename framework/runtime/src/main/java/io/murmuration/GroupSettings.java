package io.murmuration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;

/**
 * A group's settings, read from the {@code murmuration} section of the configuration. This library's
 * {@code reference.conf} gives the defaults and explains each key.
 *
 * @param node this node's stable name
 * @param initialMembers the names of the initial members, which this node also contacts while it is not a member; later
 *     membership changes go through the log
 * @param mayBootstrap whether this node may bootstrap the group; false if the group must already exist
 * @param replaceLost whether this node, as leader, automatically replaces a voter that has lost its disk
 * @param electionTimeout T: election timers are chosen randomly from T to 2 T, and heartbeats are sent every T / 10
 *     (§5.2)
 * @param askTimeout the default timeout of commands and reads
 * @param commandBytesMax the maximum size of an encoded command
 * @param logBytesMax the maximum size of the log in memory; older entries are read back from the journal
 * @param tailBytesMax how much of the log before the last snapshot is retained for lagging followers
 * @param snapshotEveryBytes how many bytes of entries are applied between two snapshots
 * @param snapshotBytesMax the maximum size of a snapshot
 * @param gatewayBytesMax the maximum total size of the commands pending in this node's Gateway
 * @param watchBytesMax how many bytes of applied commands and replies are retained for {@link Replica#watch}; 0 for
 *     none
 * @param journalPlugin the id of the Pekko Persistence journal plugin
 * @param snapshotPlugin the id of the Pekko Persistence snapshot-store plugin
 * @param dispatcher the dispatcher of the group's actors, except the one that runs the folds
 * @param priority this node's leadership priority, 0 to 100; the healthy voter with the higher value is preferred, but
 *     votes do not depend on it
 * @param leaseDriftPercent the maximum clock drift between nodes that lease reads assume, in percent; empty if lease
 *     reads are off (thesis 6.4.1)
 * @param featureLevelMax the highest feature level that this node allows its groups to activate
 * @param snapshotOverrides the names of the groups that keep a snapshot although it failed verification
 * @param bootstrapsOnce whether this process was started to bootstrap its groups, and refuses those that it already has
 * @param keptHistories the tokens that allow halted replicas to run again
 */
public record GroupSettings(
        String node,
        List<String> initialMembers,
        boolean mayBootstrap,
        boolean replaceLost,
        Duration electionTimeout,
        Duration askTimeout,
        int commandBytesMax,
        long logBytesMax,
        long tailBytesMax,
        long snapshotEveryBytes,
        long snapshotBytesMax,
        long gatewayBytesMax,
        long watchBytesMax,
        String journalPlugin,
        String snapshotPlugin,
        String dispatcher,
        int priority,
        OptionalInt leaseDriftPercent,
        int featureLevelMax,
        List<String> snapshotOverrides,
        boolean bootstrapsOnce,
        List<String> keptHistories) {
    private static final int COMMAND_BYTES_LIMIT = 128 << 10;
    private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";
    /** Holds the largest messages: 128 KiB of commands or replies, or 1,000 heartbeats of up to 160 bytes each. */
    private static final int FRAME_BYTES_MIN = 160 << 10;

    private static final int PRIORITY_MAX = 100;
    private static final int DRIFT_PERCENT_MAX = 90;
    private static final String WRONG_LEASE = "murmuration.lease-reads must be off, or the maximum clock drift"
            + " between nodes, 1% to " + DRIFT_PERCENT_MAX + "%, for example \"10%\".";
    /** The maximum size of an array. */
    private static final long SNAPSHOT_BYTES_LIMIT = Integer.MAX_VALUE - 64;

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public GroupSettings {
        Objects.requireNonNull(journalPlugin);
        initialMembers = List.copyOf(initialMembers);
        snapshotOverrides = List.copyOf(snapshotOverrides);
        keptHistories = List.copyOf(keptHistories);
        require(
                featureLevelMax >= FeatureLevel.FLOOR && featureLevelMax <= FeatureLevel.LATEST,
                wrongLevel(String.valueOf(featureLevelMax)));
        require(!node.isBlank(), "murmuration.node is empty; give this node a stable name, for example \"n1\".");
        require(!initialMembers.isEmpty(), "murmuration.members is empty; list the group's initial members.");
        require(
                initialMembers.stream().distinct().count() == initialMembers.size(),
                "murmuration.members names a node twice: " + initialMembers + ".");
        require(
                electionTimeout.compareTo(Duration.ofMillis(50)) >= 0,
                "murmuration.election-timeout is " + electionTimeout.toMillis() + " ms; it must be at least 50 ms.");
        require(!askTimeout.isNegative() && !askTimeout.isZero(), "murmuration.ask-timeout must be positive.");
        requireCommandBytes(commandBytesMax);
        require(logBytesMax >= 1 << 20, "murmuration.log-bytes-max must be at least 1 MiB.");
        require(tailBytesMax >= 0, "murmuration.tail-bytes-max must not be negative.");
        require(snapshotEveryBytes >= 1 << 10, "murmuration.snapshot-every-bytes must be at least 1 KiB.");
        require(
                tailBytesMax <= logBytesMax / 2 - snapshotEveryBytes, // their sum could overflow a long
                "murmuration.snapshot-every-bytes (" + snapshotEveryBytes + ") and murmuration.tail-bytes-max ("
                        + tailBytesMax + ") together must not exceed half of murmuration.log-bytes-max (" + logBytesMax
                        + "), because the log grows while a snapshot is taken. Raise log-bytes-max.");
        require(
                snapshotBytesMax > 0 && snapshotBytesMax <= SNAPSHOT_BYTES_LIMIT,
                "murmuration.snapshot-bytes-max is " + snapshotBytesMax + "; it must be 1 byte to "
                        + SNAPSHOT_BYTES_LIMIT + ". Split a larger state into several groups.");
        require(
                gatewayBytesMax >= commandBytesMax,
                "murmuration.gateway-bytes-max must not be below command-bytes-max.");
        require(
                watchBytesMax == 0 || (watchBytesMax >= 1 << 20 && watchBytesMax <= 1 << 30),
                "murmuration.watch-bytes-max is " + watchBytesMax
                        + "; it must be 1 MiB to 1 GiB, or 0 if the application does not watch commands.");
        require(
                priority >= 0 && priority <= PRIORITY_MAX,
                "murmuration.priority is " + priority + "; it must be 0 to " + PRIORITY_MAX + ".");
        require(
                leaseDriftPercent.isEmpty()
                        || (leaseDriftPercent.getAsInt() >= 1 && leaseDriftPercent.getAsInt() <= DRIFT_PERCENT_MAX),
                WRONG_LEASE);
    }

    /**
     * Reads the settings from a configuration.
     *
     * @param config the ActorSystem's whole configuration
     * @return the settings
     * @throws IllegalArgumentException if a value is missing, has the wrong type or is out of range; the message gives
     *     the key and the remedy
     */
    public static GroupSettings from(Config config) {
        try {
            requireFrame(config);
            GroupSettings settings = read(config);
            HeldWork.parse(config.getAnyRef(HeldWork.KEY));
            return settings;
        } catch (ConfigException unusable) {
            // Each key has a default. One that is set to null is reported by a subclass of Missing.
            if (unusable.getClass() == ConfigException.Missing.class) {
                throw new IllegalArgumentException(
                        unusable.getMessage() + ". The reference.conf of murmuration-framework is missing from this"
                                + " configuration. Load it with ConfigFactory.load(), and in a shaded jar append all"
                                + " reference.conf files into one.",
                        unusable);
            }
            throw new IllegalArgumentException(
                    unusable.getMessage() + "; use the format shown in this library's reference.conf.", unusable);
        }
    }

    /** Artery drops a message that exceeds its frame, and each retry of it, so the group would stall under load. */
    private static void requireFrame(Config config) {
        long bytes = config.hasPath(FRAME) ? config.getBytes(FRAME) : FRAME_BYTES_MIN;
        require(
                bytes >= FRAME_BYTES_MIN,
                FRAME + " is " + bytes + " bytes, too small for Murmuration's batches, which Artery would drop. Set it"
                        + " to at least " + (FRAME_BYTES_MIN >> 10) + " KiB on all nodes (the default is 256 KiB).");
    }

    private static GroupSettings read(Config config) {
        String mode = config.getString("murmuration.bootstrap-mode");
        require(
                List.of("unset", "when-empty", "once", "never").contains(mode),
                "murmuration.bootstrap-mode is \"" + mode + "\"; it must be when-empty, once or never.");
        String replace = config.getString("murmuration.replace-lost");
        require(
                List.of("sharded", "manual", "automatic").contains(replace),
                "murmuration.replace-lost is \"" + replace + "\"; it must be sharded, manual or automatic.");
        return new GroupSettings(
                config.getString("murmuration.node"),
                config.getStringList("murmuration.members"),
                !mode.equals("never"),
                replace.equals("automatic"),
                config.getDuration("murmuration.election-timeout"),
                config.getDuration("murmuration.ask-timeout"),
                requireCommandBytes(config.getBytes("murmuration.command-bytes-max")),
                config.getBytes("murmuration.log-bytes-max"),
                config.getBytes("murmuration.tail-bytes-max"),
                config.getBytes("murmuration.snapshot-every-bytes"),
                config.getBytes("murmuration.snapshot-bytes-max"),
                config.getBytes("murmuration.gateway-bytes-max"),
                config.getBytes("murmuration.watch-bytes-max"),
                config.getString("murmuration.journal-plugin"),
                config.getString("murmuration.snapshot-plugin"),
                config.getString("murmuration.dispatcher"),
                config.getInt("murmuration.priority"),
                drift(config.getString("murmuration.lease-reads")),
                featureLevel(config.getString("murmuration.feature-level-max")),
                config.getStringList("murmuration.accept-unverified-snapshots"),
                mode.equals("once"),
                List.of(config.getString("murmuration.keep-history").strip().split("\\s*,\\s*", -1)));
    }

    /** A number above what this build supports is accepted, so that one file serves all builds of an upgrade. */
    private static int featureLevel(String setting) {
        if (setting.equals("latest")) {
            return FeatureLevel.LATEST;
        }
        require(setting.matches("[0-9]{1,9}"), wrongLevel(setting));
        return Math.min(Integer.parseInt(setting), FeatureLevel.LATEST);
    }

    private static String wrongLevel(String setting) {
        return "murmuration.feature-level-max is " + setting + "; it must be latest, or a level of at least "
                + FeatureLevel.FLOOR
                + ". Remove the setting. A cluster that runs at a lower level must stop all its nodes for"
                + " this upgrade; see docs/operations/upgrades.md.";
    }

    private static int requireCommandBytes(long bytes) {
        require(
                bytes > 0 && bytes <= COMMAND_BYTES_LIMIT,
                "murmuration.command-bytes-max is " + bytes + "; it must be 1 byte to 128 KiB, since a message"
                        + " between nodes must fit into Artery's frame of 256 KiB.");
        return (int) bytes;
    }

    private static OptionalInt drift(String leaseReads) {
        if (leaseReads.equals("off") || leaseReads.equals("false")) {
            return OptionalInt.empty();
        }
        require(leaseReads.matches("[0-9]{1,2} ?%"), WRONG_LEASE);
        return OptionalInt.of(Integer.parseInt(
                leaseReads.substring(0, leaseReads.length() - 1).trim()));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
