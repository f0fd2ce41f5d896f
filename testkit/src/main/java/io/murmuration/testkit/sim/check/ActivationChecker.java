package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks the activation of feature levels and machine versions in one group. Not thread-safe. */
final class ActivationChecker {

    /** A confirmation is valid for one election timeout on the leader's clock, which may run slow. */
    private static final double CONFIRMATION_TIMEOUTS = 1.2;

    private final SimGroup group;
    private final ConfigurationTracker configurations;
    /** By node: when it last took a step while it allowed the latest level, or -1. */
    private final long[] allowedAt;

    /** By node and machine version: when it last took a step while its release had that version. */
    private final Map<String, NavigableMap<Integer, Long>> supportedAt = new HashMap<>();

    private long committed;
    private int committedLevel = FeatureLevel.BASE;

    ActivationChecker(SimGroup group, ConfigurationTracker configurations) {
        this.group = group;
        this.allowedAt = new long[group.names().size()];
        Arrays.fill(allowedAt, -1);
        this.configurations = configurations;
    }

    void stepped(SimNode node) {
        int version = node.up() ? node.environment().machine(node).options().version() : 0;
        if (version > 0) {
            supportedAt
                    .computeIfAbsent(node.name(), name -> new TreeMap<>())
                    .put(version, node.environment().now());
        }
        if (node.up() && node.environment().featureLevel(node) > FeatureLevel.BASE) {
            allowedAt[node.number()] = node.environment().now();
        }
    }

    /** A follower may crash after it confirms but before its step ends. */
    void says(SimNode node, LogRpc message) {
        if (message instanceof LogRpc.LevelConfirmed) {
            stepped(node);
        }
    }

    void writes(SimNode node, StoreRecord record) {
        ReplicatedLog log = node.log();
        if (log == null || !log.leading() || !(record instanceof StoreRecord.EntriesAppended appended)) {
            return;
        }
        for (Entry entry : appended.entries()) {
            if (entry.payload() instanceof Payload.MembersSet set
                    && configurations.countedBy(node).stream()
                            .anyMatch(before ->
                                    before.featureLevel() < set.members().featureLevel())) {
                stepped(node);
                set.members().everyone().forEach(member -> requireAllowed(node, entry, member));
            }
            if (entry.payload() instanceof Payload.MembersSet set
                    && configurations.countedBy(node).stream()
                            .anyMatch(before ->
                                    before.machineVersion() < set.members().machineVersion())) {
                stepped(node);
                set.members()
                        .everyone()
                        .forEach(member -> requireSupported(node, set.members().machineVersion(), member));
            }
        }
    }

    void committed(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() <= committed) {
                continue;
            }
            committed = entry.index();
            if (entry.payload() instanceof Payload.MembersSet set) {
                require(
                        set.members().featureLevel() >= committedLevel,
                        "The feature level decreased at " + entry.id() + ".");
                committedLevel = set.members().featureLevel();
            } else if (entry.payload() instanceof Payload.Proposed proposed) {
                require(
                        group.codec().featureLevel(proposed.command()) <= committedLevel,
                        "The command at " + entry.id() + " needs a feature level that is not active.");
            } else if (!(entry.payload() instanceof Payload.NoOp || entry.payload() instanceof Payload.OpenSession)) {
                require(
                        committedLevel
                                >= (entry.payload() instanceof Payload.SchemaChanged
                                                || entry.payload() instanceof Payload.Evaluated
                                                || (entry.payload() instanceof Payload.EffectCompleted done
                                                        && done.receiver() != null)
                                        ? FeatureLevel.LOGGED_RESULTS
                                        : FeatureLevel.MANAGED_STATE),
                        EventFormatter.of(entry) + " needs a feature level that is not active.");
            }
        }
    }

    private void requireAllowed(SimNode leader, Entry entry, Peer member) {
        long at = allowedAt[group.names().indexOf(member.node())];
        require(
                at >= 0
                        && leader.environment().now() - at
                                <= CONFIRMATION_TIMEOUTS
                                        * group.electionTimeout().toNanos(),
                leader.name() + " activated a feature level at " + entry.id() + ", which " + member.node()
                        + " did not allow within the last election timeout.");
    }

    private void requireSupported(SimNode leader, int version, Peer member) {
        double earliest = leader.environment().now()
                - CONFIRMATION_TIMEOUTS * group.electionTimeout().toNanos();
        if (supportedAt.getOrDefault(member.node(), new TreeMap<>()).tailMap(version).values().stream()
                .noneMatch(at -> at >= earliest)) {
            throw Invariant.MACHINE_VERSION.violatedBy(leader.name() + " activated machine version " + version
                    + ", which " + member.node() + " did not support within the last election timeout.");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Invariant.FEATURE_LEVEL.violatedBy(otherwise);
        }
    }
}
