package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that only a whole sharded service shows. */
final class ShardMutants {
    private static final String NODE = "sharding/node/";
    private static final String FENCING = "fencing of shards";
    private static final String SENT = "sent commands";
    private static final String AGENT = "the agent's guards";

    private ShardMutants() {}

    static List<Mutant> histories() {
        return List.of(
                Mutant.of("map adopts any other group", FENCING, "the map alternates between two histories")
                        .patch(
                                NODE + "Succession.java",
                                "if (incumbent == null) {",
                                "if (own != null) { return ADOPT; } if (incumbent == null) {")
                        .withShards("LOST_MAJORITY")
                        .caughtBy("ONE_HISTORY", "PLACEMENT_SETTLES", "LIVENESS")
                        .from(293),
                Mutant.of("agent never halts a replica", FENCING, "a history that the map has replaced keeps serving")
                        .patch(NODE + "Fence.java", "if (halts && incumbent != null) {", "if (halts && now == 0) {")
                        .withShards("LOST_MAJORITY")
                        .caughtBy("ONE_HISTORY", "PLACEMENT_SETTLES", "LIVENESS")
                        .from(293),
                Mutant.of(
                                "only the survivor fences",
                                FENCING,
                                "the old map's majority serves once the survivor has left")
                        .patch(
                                "core/bootstrap/PeerMonitor.java",
                                "if (probes && predecessors.superseded() && Deadline.due(fenceAt, now)) {",
                                "if (fenceAt == now + 1) {")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.PeerMonitorTest#"
                                + "aRecoveredGroupWithALeaderKeepsLookingForItsPredecessor"),
                Mutant.of("learner of a superseded group never halts", FENCING, "its node cannot reach the shard")
                        .patch(NODE + "Fence.java", "(replica.participates() && status.leader() == null)", "false")
                        .caughtByUnitTest(
                                "io.murmuration.sharding.node.FenceTest#haltsALearnerThatStaysWithoutALeader"),
                Mutant.of("joining node follows a halted group", "routing", "its requests and its move never end")
                        .patch("core/bootstrap/Bootstrap.java", "elsewhere = serving;", "serving = elsewhere;")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.PlacedBootstrapTest#"
                                + "aHaltedGroupPreventsABootstrapButGetsNoRequests"),
                Mutant.of("rolled-back shard never adopted", FENCING, "the map keeps the members of a lost history")
                        .patch(
                                NODE + "LeaderReports.java",
                                "if (replica.confirmed() && isRewound(",
                                "if (seen == null && isRewound(")
                        .withShards("RESTORE_FROM_COPY", "CHANGE_MEMBERS")
                        .caughtBy("PLACEMENT_SETTLES")
                        .from(6),
                Mutant.of("halted replica closes its gateway", "routing", "its node cannot reach the shard")
                        .patch("actor/driver/PeerDriver.java", "if (contacts == null) {", "if (core != null) {")
                        .withShards("LOST_MAJORITY")
                        .caughtBy("LIVENESS"),
                Mutant.of("initial member has no contacts", "routing", "it cannot read the map past its own replica")
                        .patch(
                                "actor/driver/ReplicaLifecycle.java",
                                "contacts() { return mode.contacts();",
                                "contacts() { return mode.placed() ? mode.contacts() : null;")
                        .withShards("LOST_MAJORITY")
                        .caughtBy("LIVENESS"),
                Mutant.of("only a placed replica forwards", "routing", "a diverged copy of the map cuts its node off")
                        .patch(
                                "actor/driver/ReplicaLifecycle.java",
                                "mode.contacts(); if (contacts != null) {",
                                "mode.contacts(); if (contacts != null && mode.placed()) {")
                        .caughtByUnitTest("io.murmuration.actor.driver.ReplicaLifecycleTest#"
                                + "aReplicaWithContactsThatStaysDownLooksForTheOtherMembers"),
                Mutant.of("halted replica taken for a member", "routing", "a client asks only the halted group")
                        .patch(
                                "actor/driver/PeerDriver.java",
                                "if (halted != null && rpc instanceof FoundingRpc.GroupExists) {",
                                "if (node.isEmpty()) {")
                        .withShards("LOST_MAJORITY", "RESTORE_FROM_COPY")
                        .caughtBy("LIVENESS", "PLACEMENT_SETTLES")
                        .from(122),
                Mutant.of("session named by its index alone", "rollback", "a client gets another one's replies")
                        .patch("core/apply/EntryApplier.java", "state.rules().hashesSessions()", "next.index() < 0")
                        .caughtByUnitTest("io.murmuration.core.apply.MachineTest"
                                + "#aGatewayThatOutlivesARollbackCannotUseTheSessionThatAnotherOpensAtTheSameIndex"),
                Mutant.of("lower session number ignored", "rollback", "a client never renews its session")
                        .patch(
                                "core/client/CommandTracker.java",
                                "or the group was rolled back. lose(now, out);",
                                "or the group was rolled back.\n")
                        .withShards("RESTORE_FROM_COPY")
                        .caughtBy("LIVENESS", "PLACEMENT_SETTLES")
                        .from(56));
    }

    static List<Mutant> sentCommands() {
        return List.of(
                Mutant.of("one numbering for all terms", SENT, "a new command is taken for a duplicate of a lost one")
                        .patch(
                                "sharding/shard/Sent.java",
                                "meta.stamp() == 0 ? meta.group() : numbering(meta);",
                                "meta.group();")
                        .withShards("LOST_MAJORITY")
                        .caughtBy("SENT_ONCE")
                        .from(116),
                Mutant.of("numbering named by its term alone", SENT, "a term that is used twice repeats its numbers")
                        .patch("sharding/shard/Sent.java", "mix(mix(meta.index()) ^ meta.stamp())", "0")
                        .withShards("RESTORE_FROM_COPY")
                        .caughtBy("SENT_ONCE")
                        .from(10),
                Mutant.of("full sender refused like any other", SENT, "full shards wait for each other for ever")
                        .patch(
                                "core/apply/tables/EffectBacklog.java",
                                "if (why == null || fill(key, limit) > senderFill) {",
                                "if (senderFill >= 0) {")
                        .withShards("CUT", "CRASH")
                        .caughtBy("LIVENESS")
                        .from(21));
    }

    static List<Mutant> guards() {
        return List.of(
                Mutant.of("second process of a name acts", AGENT, "an empty process evicts the node with the data")
                        .patch(NODE + "ServiceNode.java", "if (nameGuard.standsBy(began)) {", "if (began == 0) {")
                        .withShards("SECOND_PROCESS", "CRASH")
                        .caughtBy("NAMESAKE_KEEPS_REPLICAS")
                        .from(5),
                Mutant.of("replace-lost = manual ignored", AGENT, "a lost disk is refilled without an operator")
                        .patch(NODE + "PlacementGroup.java", "settings.repairs()", "true")
                        .withShards("WIPE")
                        .caughtBy("NAMESAKE_KEEPS_REPLICAS")
                        .from(20));
    }
}
