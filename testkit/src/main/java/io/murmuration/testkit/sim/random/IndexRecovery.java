package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.IndexChecks;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Requires that healthy members complete their indices. An operator rebuilds an invalid one, but only once, and only if
 * the group need not do so itself.
 */
final class IndexRecovery {
    /** The leader waits for silent members, and pauses a build that has lacked memory. */
    private static final long PAUSES = 20 * FaultProfile.SECOND;

    /** In election timeouts. Each index takes many entries, one after another. */
    private static final int BUILDS = 5 * Simulation.RECOVERY;

    private IndexRecovery() {}

    static void demand(SimEngine engine, RunningGroup group, Supplier<List<SimNode>> members) {
        if (!group.group().hasEntities()) {
            return;
        }
        long timeout = group.group().electionTimeout().toNanos();
        long end = engine.now() + PAUSES + BUILDS * timeout;
        Set<String> rebuildable = group.group().optionalIndices();
        for (String why = whyNot(members.get()); why != null; why = whyNot(members.get())) {
            if (engine.now() >= end) {
                throw Invariant.LIVENESS.violatedBy("Long after the last fault, " + why + ".");
            }
            for (SimNode node : members.get()) {
                for (String id : invalidOn(node, members.get())) {
                    if (rebuildable.remove(id)) {
                        // The checkers cannot follow an operator's command in a session that has ended.
                        group.clients().lastCommands(List.of(node));
                        awaitCalls(engine, group, end);
                        group.clients().rebuild(node, id);
                        awaitCalls(engine, group, end);
                    }
                }
            }
            engine.runFor(timeout);
        }
    }

    private static void awaitCalls(SimEngine engine, RunningGroup group, long end) {
        while (group.clients().open() > 0 && engine.now() < end) {
            engine.runFor(FaultProfile.MILLI);
        }
    }

    private static List<String> invalidOn(SimNode node, List<SimNode> members) {
        if (!node.leads() || !members.stream().allMatch(IndexRecovery::hasState)) {
            return List.of();
        }
        IndexStates indices = schemaOf(node).indices();
        String digest = digestOf(node);
        boolean automatic = members.stream().allMatch(member -> digestOf(member).equals(digest))
                // The release of a member that is down for good may be unknown.
                && Objects.requireNonNull(node.machine())
                        .members()
                        .everyone()
                        .allMatch(peer -> members.stream()
                                .anyMatch(member -> Objects.requireNonNull(member.machine())
                                        .blueprint()
                                        .self()
                                        .equals(peer)));
        return Stream.concat(
                        indices.problems().keySet().stream()
                                .filter(id -> !indices.building().contains(id)),
                        members.stream()
                                .flatMap(member -> schemaOf(member).stale(IndexStates.Stale.MISMATCHED).stream()))
                .filter(id -> !automatic || schemaOf(node).digests().wasRebuilt(id, digest))
                .toList();
    }

    private static boolean hasState(SimNode node) {
        return node.machine() != null && node.machine().hasState();
    }

    private static ReplicaSchema schemaOf(SimNode node) {
        return Objects.requireNonNull(
                Objects.requireNonNull(node.machine()).appliedState().schema());
    }

    private static String digestOf(SimNode node) {
        return Objects.requireNonNull(node.machine()).blueprint().codec().releaseDigest();
    }

    private static @Nullable String whyNot(List<SimNode> members) {
        return members.stream()
                .flatMap(node -> Stream.ofNullable(IndexChecks.whyUnsettled(node)))
                .findFirst()
                .orElse(null);
    }
}
