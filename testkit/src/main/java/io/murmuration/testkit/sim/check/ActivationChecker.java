package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Checks the activation of feature levels and machine versions in one group. Not thread-safe. */
final class ActivationChecker {

    /** A confirmation is valid for one election timeout on the leader's clock, which may run slow. */
    private static final double CONFIRMATION_TIMEOUTS = 1.2;

    private final SimGroup group;
    private final ConfigurationTracker configurations;
    private final Support levels = new Support(Invariant.FEATURE_LEVEL, "feature level");
    private final Support versions = new Support(Invariant.MACHINE_VERSION, "machine version");
    private long committed;
    private int committedLevel = FeatureLevel.BASE;

    /** Remembers when each node last took a step while it supported a level or a version. */
    private final class Support {
        private final Invariant invariant;
        private final String what;
        private final Map<String, NavigableMap<Integer, Long>> supportedAt = new HashMap<>();

        Support(Invariant invariant, String what) {
            this.invariant = invariant;
            this.what = what;
        }

        void note(SimNode node, int number) {
            supportedAt
                    .computeIfAbsent(node.name(), _ -> new TreeMap<>())
                    .put(number, node.environment().now());
        }

        void requireOfAll(SimNode leader, int number, Members members) {
            double earliest = leader.environment().now()
                    - CONFIRMATION_TIMEOUTS * group.electionTimeout().toNanos();
            for (Peer member : members.everyone().toList()) {
                if (supportedAt.getOrDefault(member.node(), new TreeMap<>()).tailMap(number).values().stream()
                        .noneMatch(at -> at >= earliest)) {
                    throw invariant.violatedBy(leader.name() + " activated " + what + " " + number + ", which "
                            + member.node() + " did not support within the last election timeout.");
                }
            }
        }
    }

    ActivationChecker(SimGroup group, ConfigurationTracker configurations) {
        this.group = group;
        this.configurations = configurations;
    }

    void stepped(SimNode node) {
        int version = node.up() ? node.environment().machine(node).options().version() : 0;
        if (version > 0) {
            versions.note(node, version);
        }
        int level = node.up() ? node.environment().featureLevel(node) : FeatureLevel.FLOOR;
        if (level > FeatureLevel.FLOOR) {
            levels.note(node, level);
        }
    }

    /** A follower may crash after it confirms but before its step ends. */
    void says(SimNode node, LogRpc message) {
        if (message instanceof LogRpc.LevelConfirmed) {
            stepped(node);
        }
    }

    void writes(SimNode node, StoreRecord record) {
        if (!node.leads() || !(record instanceof StoreRecord.EntriesAppended appended)) {
            return;
        }
        for (Entry entry : appended.entries()) {
            if (entry.payload() instanceof Payload.MembersSet(Members members)) {
                configures(node, members);
            } else if (!(entry.payload() instanceof Payload.NoOp)) {
                requireFloor(node, () -> "appends " + EventFormatter.of(entry));
            }
        }
    }

    private void configures(SimNode leader, Members members) {
        stepped(leader);
        for (Members before : configurations.countedBy(leader)) {
            if (members.featureLevel() > Math.max(FeatureLevel.FLOOR, before.featureLevel())) {
                levels.requireOfAll(leader, members.featureLevel(), members);
            }
            if (members.machineVersion() > before.machineVersion()) {
                versions.requireOfAll(leader, members.machineVersion(), members);
            }
        }
    }

    /** A leader without a state applies nothing, so only its log counts. */
    void requireFloor(SimNode leader, Supplier<String> work) {
        Machine<?> machine = leader.machine();
        int level = machine != null && machine.hasState()
                ? machine.members().featureLevel()
                : configurations.of(leader).featureLevel();
        if (level < FeatureLevel.FLOOR) {
            throw Invariant.FLOOR_FIRST.violatedBy(
                    leader.name() + " " + work.get() + " at feature level " + level + ".");
        }
    }

    void committed(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() > committed && entry.payload() instanceof Payload.MembersSet(Members members)) {
                if (members.featureLevel() < committedLevel) {
                    throw Invariant.FEATURE_LEVEL.violatedBy("The feature level decreased at " + entry.id() + ".");
                }
                committedLevel = members.featureLevel();
            }
            committed = Math.max(committed, entry.index());
        }
    }

    int committedLevel() {
        return committedLevel;
    }
}
