package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that break the isolation between the groups of one node. */
final class GroupMutants {
    private static final String HEARTBEATS = "core/election/Heartbeats.java";
    private static final String REPLICA = "actor/driver/ReplicaId.java";
    private static final String HOST = "testkit/sim/node/SimHost.java";
    private static final String WINDOW = "core/client/SendWindow.java";
    private static final String CROWD_TEST = "io.murmuration.core.client.CrowdTest#";
    private static final String ROUNDS = "core/client/BatchRounds.java";
    private static final String ROUNDS_TEST = "io.murmuration.core.client.BatchRoundsTest#";
    private static final String SCENARIOS = "io.murmuration.testkit.sim.scenario.BatchingScenariosTest#";
    private static final int GROUPS = 3;

    private GroupMutants() {}

    static List<Mutant> among() {
        return List.of(
                Mutant.of("group id of a message ignored", "group isolation", "a group acts on another group's message")
                        .patch(REPLICA, "return id.equals(wire.group());", "return true;")
                        .amongGroups(GROUPS)
                        .caughtBy("OWN_GROUP"),
                Mutant.of(
                                "one incarnation for all batched heartbeats",
                                "incarnations",
                                "heartbeats carry the sender's incarnation from another group")
                        .patch(
                                HEARTBEATS,
                                "for (Beat beat : beats.beats()) {",
                                "UUID same = beats.beats().get(0).incarnation(); for (Beat beat : beats.beats()) {")
                        .patch(HEARTBEATS, "new Peer(node, beat.incarnation())", "new Peer(node, same)")
                        .amongGroups(GROUPS)
                        .caughtBy("OWN_GROUP"),
                Mutant.of(
                                "batched heartbeats routed to the first group",
                                "heartbeat batching",
                                "one group receives all heartbeats and the others none")
                        .patch(
                                HEARTBEATS,
                                "for (Beat beat : beats.beats()) {",
                                "Beat first = beats.beats().get(0); for (Beat beat : beats.beats()) {")
                        .patch(
                                HEARTBEATS,
                                "new Arrived(beat.name(), beat.group(), new Peer(node, beat.incarnation())",
                                "new Arrived(first.name(), first.group(), new Peer(node, first.incarnation())")
                        .amongGroups(GROUPS)
                        .caughtBy("OWN_GROUP"),
                Mutant.of(
                                "batched heartbeats sent to one node",
                                "heartbeat batching",
                                "a node receives heartbeats meant for another node")
                        .patch(
                                HEARTBEATS,
                                "waiting.computeIfAbsent(node, any",
                                "waiting.computeIfAbsent(looking ? waiting.firstKey() : node, any")
                        .amongGroups(GROUPS)
                        .caughtBy("OWN_GROUP"),
                Mutant.of(
                                "stopping a replica stops its neighbors",
                                "group isolation",
                                "all groups of a node stop together")
                        .patch(
                                "testkit/sim/node/SimNode.java",
                                "host.stopAlone(this, () -> { forget();",
                                "host.stopAlone(this, () -> { host.nodes().forEach(SimNode::forget);")
                        .amongGroups(GROUPS)
                        .caughtBy("NEIGHBOURS_LIVE"),
                Mutant.of(
                                "fsync completes for one group only",
                                "durability",
                                "the writes of other groups are never acknowledged")
                        .patch(
                                HOST,
                                "for (SimNode node : nodes) { if (node.disk().syncing()) {",
                                "for (SimNode node : nodes.subList(0, 1)) { if (node.disk().syncing()) {")
                        .amongGroups(GROUPS)
                        .caughtBy("LIVENESS"));
    }

    static List<Mutant> batching() {
        return List.of(
                Mutant.of("retries take turns", "group isolation", "groups without a quorum delay all others")
                        .patch(WINDOW, "oldest != null && oldest.session == 0", "oldest != null")
                        .caughtByUnitTest(CROWD_TEST + "aRetryNeedsNoTurn"),
                Mutant.of("turns ignored", "command batching", "busy groups send small batches")
                        .patch(WINDOW, "isEmpty() ? awaitsTurn(open)", "isEmpty() ? false")
                        .caughtByUnitTest(CROWD_TEST + "commandsGatherUntilTheirGroupHasItsTurn"),
                Mutant.of("rounds ignored", "command batching", "groups share no fsyncs")
                        .patch(ROUNDS, "waiting.add(this); return true;", "return false;")
                        .caughtByUnitTest(SCENARIOS + "busyGroupsShareRounds"),
                Mutant.of("round without a timer", "command batching", "a stalled group holds up the others")
                        .patch(ROUNDS, "waiting.isEmpty() ? Deadline.NEVER", "true ? Deadline.NEVER")
                        .caughtByUnitTest(SCENARIOS + "aGroupThatIsCutOffDelaysNoOther"),
                Mutant.of("rounds await stragglers", "command batching", "a stalled group delays the others")
                        .patch(ROUNDS, "groupsAnswered++;", "")
                        .caughtByUnitTest(SCENARIOS + "aGroupThatIsCutOffDelaysNoOther"),
                Mutant.of("rounds await slow groups", "command batching", "a slow group delays the others")
                        .patch(ROUNDS, "keepsPace(long now) { return", "keepsPace(long now) { return true ||")
                        .caughtByUnitTest(SCENARIOS + "aSlowGroupDelaysNoOther"),
                Mutant.of("busy groups send at once", "command batching", "small batches saturate the processors")
                        .patch("actor/gateway/BusyGroups.java", "return dense;", "return false;")
                        .caughtByUnitTest(SCENARIOS + "manyBusyGroupsHoldNewCommandsBackUntilTheirAnswers"),
                Mutant.of("busy groups take no turns", "command batching", "small batches queue at the members")
                        .patch("actor/gateway/BusyGroups.java", "admittedCommands >= window", "false")
                        .caughtByUnitTest(SCENARIOS + "groupsWithManyCommandsInFlightTakeTurnsWithLargeBatches"),
                Mutant.of("rounds over a distance", "command batching", "commands wait half a round trip")
                        .patch(ROUNDS, "trips.base() < DISTANT_NANOS", "true")
                        .caughtByUnitTest(SCENARIOS + "distantGroupsDoNotWaitForEachOther"),
                Mutant.of("rounds await silent groups", "command batching", "each retry delays the other groups")
                        .patch(ROUNDS, "member.silent = true", "member.silent = false")
                        .caughtByUnitTest(ROUNDS_TEST + "aGroupThatStallsProlongsNoRound"),
                Mutant.of("released group waits again", "command batching", "a group misses every round")
                        .patch(ROUNDS, "member.released = true;", "")
                        .caughtByUnitTest(ROUNDS_TEST + "aCommandWaitsForOneRoundOnly"),
                Mutant.of("retries wait for rounds", "command batching", "a failover takes longer")
                        .patch(WINDOW, "first.session == 0 &&", "")
                        .caughtByUnitTest(CROWD_TEST + "newCommandsWaitForTheNextRoundButRetriesAndFullBatchesDoNot"));
    }
}
