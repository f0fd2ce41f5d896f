package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the rules of {@code /ready} and {@code ok-to-stop}. */
final class ReadinessMutants {
    private static final String SOURCE = "readiness";
    private static final String RULE = "actor/status/ReadyRule.java";
    private static final String TEST = "io.murmuration.testkit.sim.shards.ServiceHealthTest#";

    private ReadinessMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("every fault fails readiness", SOURCE, "one stopped shard takes all nodes out of service")
                        .patch(RULE, "Verdict fault = faultOf(check);", "Verdict fault = Verdict.OWN_FAULT;")
                        .caughtByUnitTest(TEST + "aShardThatStopsEverywhereLeavesAllNodesReady"),
                Mutant.of("every fault counts as shared", SOURCE, "a disruption budget lets a second replica go")
                        .patch(RULE, "Verdict fault = faultOf(check);", "Verdict fault = Verdict.SHARED_FAULT;")
                        .caughtByUnitTest(TEST + "aShardThatStopsEverywhereLeavesAllNodesReady"),
                Mutant.of("an election hides a fault", SOURCE, "an eviction during it costs the quorum")
                        .patch(RULE, "check.hasWorkingMajority(!listens)", "false")
                        .caughtByUnitTest(TEST + "aStoppedReplicaKeepsItsNodeUnreadyWhileTheOtherVotersHaveNoLeader"),
                Mutant.of("relaying node is unready", SOURCE, "one cut link takes both its nodes out of service")
                        .patch(RULE, "check.serves() || relays", "check.serves()")
                        .caughtByUnitTest(TEST + "aCutLinkCostsNoNodeItsReadinessUnlessItWasTheLast"),
                Mutant.of("unheard follower is ready", SOURCE, "it gets traffic that it cannot pass on")
                        .patch("actor/gateway/MemberProbes.java", "Deadline.due(answerDue, host.nanos())", "false")
                        .caughtByUnitTest(TEST + "aNodeThatHearsItsLeadersButReachesNoNodeIsNotReady"),
                Mutant.of("ok to stop without a link", SOURCE, "the remaining voters cannot elect a leader")
                        .patch("actor/status/StopRule.java", "keepsALeader(leading.node(), healthy, needed)", "true")
                        .caughtByUnitTest(TEST + "theLeaderMayNotStopWhileItsFollowersAreCutInOneDirection"));
    }
}
