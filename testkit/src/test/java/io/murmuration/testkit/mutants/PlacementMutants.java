package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in groups whose replicas an application moves between nodes. */
final class PlacementMutants {
    private static final String PLACED = "io.murmuration.core.bootstrap.PlacedBootstrapTest#";
    private static final String HISTORY = "sharding/placement/MoveHistory.java";
    private static final String MOVES = "io.murmuration.sharding.placement.MoveHistoryTest#";

    private PlacementMutants() {}

    static List<Mutant> moving() {
        return List.of(
                Mutant.of("client added as a learner", "thesis 4.2.1", "a move waits for a replica that does not exist")
                        .patch(
                                "core/bootstrap/Bootstrap.java",
                                "(rpc instanceof BootstrapProbe && !isClient(from))",
                                "rpc instanceof BootstrapProbe")
                        .caughtByUnitTest(PLACED + "neverTakesAClientForItsNodesReplica"),
                Mutant.of("stale removal of a learner", "placement", "a shard moves back and forth")
                        .patch(
                                "sharding/routing/GroupSlot.java",
                                "members.voters().containsAll(voters)",
                                "!members.voters().isEmpty()")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.StaleRemovalTest#neverAddsAVoter"),
                Mutant.of("node leads during its refill", "placement", "its pauses delay commands")
                        .patch("sharding/plan/LeaderBalancer.java", " || node.refills", "")
                        .caughtByUnitTest("io.murmuration.sharding.plan.PlannerTest"
                                + "#givesNoLeadershipToANodeUntilAllItsReplicasAreRefilled"),
                Mutant.of("balancer ignores a stall", "placement", "a slow node gets its shards back at once")
                        .patch("sharding/node/ServiceNode.java", "!context.groups().isFitToLead() || ", "")
                        .caughtByUnitTest(
                                "io.murmuration.testkit.sim.shards.SlowNodeTest#thePlacementNamesItUntilItRestarts"),
                Mutant.of("repair waits for balancing", "placement", "a shard stays short of a replica")
                        .patch(HISTORY, "first = makeWay(balancing, waiting);", "")
                        .caughtByUnitTest(MOVES + "aRepairEndsATransferOfItsShardAndTheBackoffOfOne"),
                Mutant.of("failed targets forgotten", "placement", "two full nodes keep a third from being tried")
                        .patch(HISTORY, "failed.add(failure.avoid());", "")
                        .caughtByUnitTest(MOVES + "aReplacementTriesEveryNodeBeforeItReturnsToOneThatHasFailed"),
                Mutant.of("failed repair loses its backoff", "placement", "it is repeated without a pause")
                        .patch(HISTORY, "proposed.put(move.shard(), move)", "proposed.clear()")
                        .caughtByUnitTest(MOVES + "aFailedRepairKeepsItsBackoff"),
                Mutant.of("shards try a dead target in turn", "placement", "each of them backs off")
                        .patch(HISTORY, "Planning.plan(withFailedTransfers(barred), ", "Planning.plan(barred, ")
                        .caughtByUnitTest(MOVES + "noOtherShardTriesTheTargetOfAFailedTransfer"),
                Mutant.of("removed replica asks only former peers", "thesis 4.2.3", "its data is never erased")
                        .patch("core/bootstrap/PeerMonitor.java", "nodes.addAll(rotation.next(contacts));", "")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.PeerMonitorTest"
                                + "#aPlacedReplicaWithoutALeaderAsksEveryNodeInTurnAndNewContactsAtOnce"),
                Mutant.of("old configuration replaces a client's members", "§8", "a move stalls the client's requests")
                        .patch(
                                "core/client/ContactLookup.java",
                                "if (!voter && !lookup.members().isEmpty()) {",
                                "if (now < 0) {")
                        .caughtByUnitTest("io.murmuration.core.client.ContactLookupTest"
                                + "#takesOnlyHintsFromAReplicaThatIsNotAVoter"));
    }

    static List<Mutant> growth() {
        String growth = "sharding/placement/Growth.java";
        String test = "io.murmuration.testkit.sim.shards.GrowthTest#";
        return List.of(
                Mutant.of("service grows through two voters", "placement", "a new node that fails stops shards")
                        .patch("sharding/placement/Planning.java", "(grows && shard.voters().size() == 1)", "false")
                        .caughtByUnitTest(test + "keepsEverythingOnTheFirstNodeUntilThereAreThree"),
                Mutant.of("joined nodes leave one replica balanced", "placement", "no wait sees the growth")
                        .patch(growth, "node.hosts() && !first.contains(node.name())", "false")
                        .caughtByUnitTest(test + "keepsEverythingOnTheFirstNodeUntilThereAreThree"),
                Mutant.of("stale removal undoes a growth", "placement", "a shard has one replica again")
                        .patch("sharding/routing/GroupSlot.java", "voter.equals(removed)", "true")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.StaleRemovalTest"
                                + "#neverRemovesAVoterThatItDoesNotName"),
                Mutant.of("sole member does not listen", "placement", "a lost disk creates a second service")
                        .patch("core/bootstrap/RunningNodes.java", "round >= listenRounds && ", "")
                        .caughtByUnitTest(test + "theFirstNodeListensForOtherNodesInTheDefaultMode"),
                Mutant.of("shards grow before the map", "placement", "a new map can create them again")
                        .patch(growth, "mapIsAlone ? List.of(own) : map.shards().values()", "map.shards().values()")
                        .caughtByUnitTest(test + "noShardGrowsBeforeTheMap"));
    }

    static List<Mutant> restarts() {
        String restart = "io.murmuration.testkit.sim.shards.NodeRestartTest#";
        return List.of(
                Mutant.of("all groups campaign in one order", "placement", "one survivor gets a dead node's shards")
                        .patch("core/election/LeaderTracker.java", "state.agreedRotation()", "0")
                        .caughtByUnitTest(restart + "bothSurvivorsTakeShardsOfACrashedNode"),
                Mutant.of("all groups choose one successor", "placement", "one survivor gets a stopped node's shards")
                        .patch("core/election/Leadership.java", "Collections.rotate(heard, state.rotation);", "")
                        .caughtByUnitTest(restart + "bothSurvivorsTakeShardsOfANodeThatShutsDown"),
                Mutant.of("whole share returned at once", "placement", "a cold node refuses commands in all its shards")
                        .patch("sharding/plan/Layout.java", "to.arriving++;", "")
                        .caughtByUnitTest(restart + "aNodeThatReturnsGetsItsShardsOneAtATime"),
                Mutant.of("catch-up under another leader ignored", "placement", "a busy node refuses commands")
                        .patch("core/election/RoleTransitions.java", "firstCatchUp.leaderHeard(now);", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.ReturningNodeTest"
                                + "#leadsNoShardWhileItCatchesUpUnderOnlyOneOfTheLeaders"));
    }

    static List<Mutant> secondProcess() {
        return List.of(
                Mutant.of("second process keeps its empty replica", "placement", "it is added in place of the first")
                        .patch(
                                "sharding/node/ServiceNode.java",
                                "replicas.stopIfEmpty(PlacementMap.PLACEMENT)",
                                "CompletableFuture.completedFuture(false)")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.SecondProcessTest"
                                + "#isNotAddedToThePlacementGroupWhileTheFirstIsBrieflyDown"),
                Mutant.of(
                                "second process restarts its empty replica",
                                "placement",
                                "each round offers it to the group again")
                        .patch("sharding/node/ServiceNode.java", "resumed || nameGuard.problem() != null", "resumed")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.SecondProcessTest"
                                + "#doesNotStartItsPlacementReplicaAgainInEachRound"));
    }
}
