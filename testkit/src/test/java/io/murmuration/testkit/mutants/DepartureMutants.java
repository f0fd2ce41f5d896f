package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that ignore the hint that a process is down, or trust it too much. */
final class DepartureMutants {
    private static final String ROLES = "core/election/RoleTransitions.java";
    private static final String LEADER_TRACKER = "core/election/LeaderTracker.java";
    private static final String LIVENESS = "core/election/Liveness.java";
    private static final String HINT = "process-down hints";
    private static final String TESTS = "io.murmuration.core.election.";

    private DepartureMutants() {}

    static List<Mutant> gone() {
        return List.of(
                Mutant.of("hint obeyed with leases enabled", "thesis 6.4.1", "a lease outlives its leader")
                        .patch(
                                ROLES,
                                "if (leadership != null || state.settings.leases()) {",
                                "if (leadership != null) {")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#hintIsIgnoredWhenLeasesAreEnabled"),
                Mutant.of(
                                "hint does not lift leader stickiness",
                                HINT,
                                "an immediate vote request is refused until T has passed")
                        .patch(LEADER_TRACKER, "everHeard && !leaderDown.known()", "everHeard")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#followerGrantsVotesAtOnceAfterALeaderDownHint"),
                Mutant.of("hint kept after a heartbeat", HINT, "false hints depose a live leader")
                        .patch(LEADER_TRACKER, "leaderDown.forget(); leads(node);", "leads(node);")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#heartbeatFromTheLeaderCancelsTheHint"),
                Mutant.of("any process exit is a hint", HINT, "a follower's exit makes another follower campaign")
                        .patch(LEADER_TRACKER, "if (!node.equals(heardFrom)) {", "if (heardFrom == null) {")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#followerIgnoresAHintAboutAnotherFollower"),
                Mutant.of("all followers campaign at once", HINT, "the remaining nodes split the vote")
                        .patch(
                                "core/election/LeaderDownHint.java",
                                "turnAt = now + rank * (timeout / TURNS);",
                                "turnAt = now;")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#secondRankedVoterStartsPreVoteOneTurnLater"),
                Mutant.of("closed connection treated as a process exit", HINT, "a restarted process counts as down")
                        .patch(
                                LIVENESS,
                                "attempt(node, connection, actions); } } return actions; }",
                                ""
                                        + "attempt(node, connection, actions); } connection.groups.forEach("
                                        + "group -> actions.add(new Gone(group, node))); } return actions; }")
                        .caughtByUnitTest(
                                TESTS + "LivenessTest#peerIsReportedDownWhenItsConnectionClosesAndAReconnectIsRefused"),
                Mutant.of(
                                "connection timeout treated as a refusal",
                                HINT,
                                "a partitioned node's process counts as down")
                        .patch(
                                LIVENESS,
                                "connection.lost = false; tryLater(connection, now); } } /**",
                                "" + "tryLater(connection, now); } } /**")
                        .caughtByUnitTest(
                                TESTS + "LivenessTest#unansweredReconnectGivesNoDownHintEvenIfLaterOnesAreRefused"));
    }
}
