package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks {@link Invariant#FEATURE_LEVEL} for one group. Not thread-safe. */
final class ActivationChecker {

    /** A confirmation is valid for one election timeout on the leader's clock, which may run slow. */
    private static final double CONFIRMATION_TIMEOUTS = 1.2;

    private final SimGroup group;
    private final ConfigurationTracker configurations;
    /** By node: when it last took a step while it allowed the latest level. */
    private final Map<String, Long> allowedAt = new HashMap<>();

    private long committed;
    private int committedLevel = FeatureLevel.BASE;

    ActivationChecker(SimGroup group, ConfigurationTracker configurations) {
        this.group = group;
        this.configurations = configurations;
    }

    void stepped(SimNode node) {
        if (node.up() && node.environment().featureLevel(node) > FeatureLevel.BASE) {
            allowedAt.put(node.name(), node.environment().now());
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
            }
        }
    }

    private void requireAllowed(SimNode leader, Entry entry, Peer member) {
        Long at = allowedAt.get(member.node());
        require(
                at != null
                        && leader.environment().now() - at
                                <= CONFIRMATION_TIMEOUTS
                                        * group.electionTimeout().toNanos(),
                leader.name() + " activated a feature level at " + entry.id() + ", which " + member.node()
                        + " did not allow within the last election timeout.");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Invariant.FEATURE_LEVEL.violatedBy(otherwise);
        }
    }
}
