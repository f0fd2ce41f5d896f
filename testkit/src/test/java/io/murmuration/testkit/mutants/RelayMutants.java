package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the relaying of requests around a link that is down. */
final class RelayMutants {
    private static final String FINDER = "core/client/RouteFinder.java";
    private static final String SENDER = "actor/driver/ReplySender.java";
    private static final String REQUESTS = "io.murmuration.actor.driver.RelayedRequestsTest#";
    private static final String ANY_LINKS =
            REQUESTS + "everyCallerWithinTwoRelaysOfTheLeaderIsServedWithinThreeTimeoutsWhileLinksAndLeadersChange";
    private static final String REPLIES =
            "io.murmuration.testkit.sim.scenario.RelayedRepliesTest#leaderRepliesOnThePathOfTheLatestRequest";

    private RelayMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("only one relay", "relaying", "a caller whose only member is cut off is not served")
                        .patch(FINDER, "int RELAYS_MAX = 2;", "int RELAYS_MAX = 1;")
                        .caughtByUnitTest(ANY_LINKS),
                Mutant.of("queries ignore the probes", "relaying", "a query waits for each unreachable member in turn")
                        .patch(FINDER, "out.addAll(client.onlyReaches(found.last(), members, now));", "")
                        .caughtByUnitTest(ANY_LINKS),
                Mutant.of("late confirmation ignored", "§8", "a client with slow replies never finds the leader")
                        .patch("core/client/ReadTracker.java", "search.confirmedBy(from);", "search.answeredBy(from);")
                        .caughtByUnitTest("io.murmuration.core.client.LeaderSearchTest"
                                + "#findsALeaderThatConfirmsAfterTheSearchHasMovedOn"),
                Mutant.of("route flaps", "relaying", "requests keep returning to a link that is too slow for them")
                        .patch(FINDER, "directAt = route == null ? directAt : now;", "")
                        .caughtByUnitTest(REQUESTS + "aRelayIsKeptForAWhileIfTheDirectLinkSoonFailsAgain"),
                Mutant.of("new voters relay nothing", "relaying", "a member that missed a change finds no path")
                        .patch("core/client/Client.java", "reported = List.copyOf(voters);", "")
                        .caughtByUnitTest(REQUESTS + "aMemberThatReachesOnlyAVoterThatItsLogLacksRelaysThroughIt"),
                Mutant.of("probed leader counts as silent", "relaying", "a client avoids a leader that has restarted")
                        .patch("core/client/LeaderSearch.java", "probed = true;", "")
                        .caughtByUnitTest(REQUESTS + "aLostRequestIsResentToALeaderThatAnswersProbes"),
                Mutant.of("new leader asks others", "relaying", "its callers wait for a node that has stopped")
                        .patch("core/client/LeaderSearch.java", "|| elected.equals(self)", "")
                        .caughtByUnitTest("io.murmuration.core.client.LeaderSearchTest"
                                + "#aNodeThatHasWonAsksItselfAgainIfItsLogDoesNotKnowYet"),
                Mutant.of("one copy on two paths", "relaying", "a command that was refused takes effect")
                        .patch(FINDER, "request)); return true;", "request)); return false;")
                        .caughtByUnitTest(REQUESTS + "onlyTheFirstRequestIsDelayedAndEachCopyTakesOnePath"),
                Mutant.of("outcomes not relayed", "relaying", "a relayed command is applied but never answered")
                        .patch(SENDER, "host.toMachine(change);", "")
                        .caughtByUnitTest(REPLIES),
                Mutant.of("reply path kept", "relaying", "replies go to a dead relay although the link is back")
                        .patch(SENDER, "paths.remove(change.node());", "")
                        .caughtByUnitTest(REPLIES),
                Mutant.of("lag not noticed", "relaying", "queries time out on a follower that is catching up")
                        .patch("actor/gateway/ReplicaLag.java", "overdue = neededAtCheck;", "")
                        .caughtByUnitTest("io.murmuration.actor.gateway.ReplicaLagTest"
                                + "#followerIsBehindFromTheSecondCheckUntilItHasApplied"));
    }
}
