package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that keep a group quiescent when it should wake, or that infer too much from a node's liveness. */
final class QuiescenceMutants {
    private static final String VIGIL = "core/election/Vigil.java";
    private static final String LEADER_TRACKER = "core/election/LeaderTracker.java";
    private static final String LEADERSHIP = "core/election/Leadership.java";
    private static final String QUIESCENCE = "quiescence";
    private static final int GROUPS = 3;

    private QuiescenceMutants() {}

    static List<Mutant> quiescent() {
        return List.of(
                Mutant.of("quiescence keeps a removed node", "quiescence", "it never erases its replica")
                        .patch("core/log/Progress.java", "leaving() ? heardAt : now", "now")
                        .caughtByUnitTest(
                                "io.murmuration.core.log.LogChangeTest#quiescentPeriodsDoNotKeepASilentRemovedNode"),
                Mutant.of(
                                "quiescent follower trusts its leader forever",
                                QUIESCENCE,
                                "no follower campaigns when the leader is lost")
                        .patch(LEADER_TRACKER, "if (last == null || !last", "if (node != null || last == null || !last")
                        .patch(LEADER_TRACKER, "= StallDetector.STALL_TIMEOUTS;", "= 1_000_000;")
                        .amongGroups(GROUPS)
                        .caughtBy("LIVENESS", "WAKES"),
                Mutant.of(
                                "quiescence never times out",
                                QUIESCENCE,
                                "a follower waits for a leader that resigned unnoticed")
                        .patch(LEADER_TRACKER, "= StallDetector.STALL_TIMEOUTS;", "= 1_000_000;")
                        .caughtByUnitTest("io.murmuration.core.election.QuiescenceTest"
                                + "#quiescentFollowerNeitherCampaignsNorGrantsPreVotesForFiveTimeouts"),
                Mutant.of("restarted follower quiesces at once", QUIESCENCE, "it never reports that it has caught up")
                        .patch(LEADER_TRACKER, "&& !state.logIsStarting", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.IdleRestartScenariosTest"
                                + "#itCatchesUpHoweverSoonItRestartsAgain"),
                Mutant.of("quiescent follower ignores a silent node", QUIESCENCE, "a dead leader is detected late")
                        .patch(LEADER_TRACKER, "if (last == null || !last", "if (node != null || last == null || !last")
                        .amongGroups(GROUPS)
                        .caughtBy("WAKES")
                        .from(40),
                Mutant.of("quiescent leader ignores a silent node", QUIESCENCE, "the loss of a quorum is detected late")
                        .patch(LEADERSHIP, "leaveQuiescence(node, since, now); startRound(now);", "")
                        .amongGroups(GROUPS)
                        .from(377)
                        .caughtBy("WAKES"),
                Mutant.of(
                                "replica stop not announced",
                                QUIESCENCE,
                                "the node looks alive although its replica has stopped")
                        .patch(VIGIL, "return List.copyOf(nodes);", "return List.of();")
                        .caughtByUnitTest("io.murmuration.core.election.VigilTest#"
                                + "stoppedGroupNotifiesTheNodesThatMayBeMonitoringIt"),
                Mutant.of(
                                "replica stop announced only to nodes it relied on",
                                QUIESCENCE,
                                "a node that became quiescent first is not notified")
                        .patch(VIGIL, "new TreeSet<>(instances.keySet())", "new TreeSet<>()")
                        .caughtByUnitTest("io.murmuration.core.election.VigilTest#"
                                + "stoppedGroupNotifiesTheNodesThatMayBeMonitoringIt"),
                Mutant.of("silent node not detected", QUIESCENCE, "a dead node counts as alive")
                        .patch(VIGIL, "now - those.heardAt >= 3 * interval()", "now - those.heardAt < 0")
                        .amongGroups(GROUPS)
                        .caughtBy("WAKES")
                        .from(33),
                Mutant.of(
                                "process restart not detected",
                                QUIESCENCE,
                                "replicas keep relying on a node that has restarted")
                        .patch(VIGIL, "return before == null || before.equals", "return node != null || before.equals")
                        .caughtByUnitTest("io.murmuration.core.election.VigilTest"
                                + "#nodeInContactIsReportedSilentOnlyAfterARestart"),
                Mutant.of(
                                "removed member stays quiescent",
                                QUIESCENCE,
                                "it relies on a leader that no longer tracks it")
                        .patch(
                                LEADERSHIP,
                                "quiesced.stream().filter(peer -> !followers.containsKey(peer)).forEach(this::wake);",
                                "quiesced.size();")
                        .caughtByUnitTest(
                                "io.murmuration.core.election.QuiescenceTest#leaderWakesAQuiescentMemberThatIsRemoved"),
                Mutant.of(
                                "quiescent group serves reads",
                                "thesis 6.4",
                                "node liveness replaces the confirmation of leadership")
                        .patch(
                                LEADERSHIP,
                                "leaveQuiescence(now); quiet = false; if (lease.holds(now)) {",
                                "if (quiescent || lease.holds(now)) {")
                        .caughtByUnitTest("io.murmuration.core.election.QuiescenceTest#"
                                + "readWakesTheGroupAndWaitsForANewHeartbeatRound"),
                Mutant.of(
                                "quiescent follower not woken",
                                QUIESCENCE,
                                "it keeps waiting for a leader that never became quiescent")
                        .patch(LEADERSHIP, "if (offers) { followers", "if (quiescent) { followers")
                        .caughtByUnitTest("io.murmuration.core.election.QuiescenceTest"
                                + "#leaderThatStepsDownBeforeItQuiescesWakesItsQuiescentFollowers"),
                Mutant.of(
                                "late heartbeat makes a follower quiescent",
                                QUIESCENCE,
                                "a stale heartbeat cancels a wake-up")
                        .patch(
                                LEADER_TRACKER,
                                "heartbeat.round() < since || (heartbeat.round() == since && heartbeat.doze())",
                                "heartbeat.round() < 0")
                        .caughtByUnitTest("io.murmuration.core.election.QuiescenceTest#"
                                + "reorderedQuiesceHeartbeatDoesNotQuiesceAFollower"));
    }
}
