package io.murmuration.testkit.sim.load;

import static io.murmuration.testkit.sim.load.BusyCluster.MILLI;
import static io.murmuration.testkit.sim.load.BusyCluster.SECOND;
import static io.murmuration.testkit.sim.load.OpenCallers.endings;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupAdmin;
import io.murmuration.Replica;
import io.murmuration.testkit.sim.load.CostlyMachine.Kind;
import io.murmuration.testkit.sim.load.OpenCallers.Attempt;
import io.murmuration.testkit.sim.load.OpenCallers.Ending;
import io.murmuration.testkit.sim.node.SimGroupHost;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The folds of a simulated group become slow, on its leader or on all members. */
@Tag("slow")
@Tag("cpu")
final class SlowLeaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int RATE = 30;

    private BusyCluster cluster;
    private OpenCallers callers;

    /** Returns the leader, after it has folded commands of 2 ms for a while. */
    private SimNode start(Kind kind) {
        cluster = new BusyCluster(kind, 1);
        cluster.foldNanos = 2 * MILLI;
        callers = new OpenCallers(cluster, cluster.followers(), TIMEOUT);
        callers.offer(RATE, 4 * SECOND);
        cluster.elections = 0;
        return cluster.leader();
    }

    private void transferTo(SimNode node) {
        GroupAdmin admin = ((Replica<?>) cluster.client(node)).admin();
        cluster.await(admin.transferLeadership(node.name(), Duration.ofMinutes(1)));
    }

    @Test
    void aLeaderThatHasBecomeSlowGivesWay() {
        for (Kind kind : Kind.values()) {
            SimNode first = start(kind);
            cluster.slow = first;
            callers.offer(RATE, 18 * SECOND);
            List<Attempt> after = callers.offer(RATE, 3 * SECOND);
            callers.finish();
            assertThat(endings(after)).as("%s", kind).containsOnlyKeys(Ending.ANSWERED);
            assertThat(cluster.elections).isOne();
        }
    }

    @Test
    void aLeaderThatHasAlwaysBeenSlowGivesWay() {
        for (Kind kind : Kind.values()) {
            startWithSlowLeader(kind);
            callers.offer(RATE, 18 * SECOND);
            List<Attempt> after = callers.offer(RATE, 3 * SECOND);
            callers.finish();
            assertThat(endings(after)).as("%s", kind).containsOnlyKeys(Ending.ANSWERED);
            assertThat(cluster.elections).isOne();
        }
    }

    @Test
    void aSlowLeaderThatRefusesNothingGivesWayLater() {
        startWithSlowLeader(Kind.ENTITIES);
        callers.offer(3, 70 * SECOND);
        List<Attempt> after = callers.offer(3, 100 * SECOND);
        callers.finish();
        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(OpenCallers.slowestMillis(after)).isLessThan(50);
        assertThat(cluster.elections).isOne();
    }

    @Test
    void aLeaderThatBecomesSlowUnderALastingOverloadGivesWay() {
        start(Kind.ENTITIES);
        cluster.foldNanos = 40 * MILLI;
        callers.offer(50, 60 * SECOND);
        cluster.foldNanos = 2 * MILLI;
        cluster.slow = cluster.leader();
        callers.offer(50, 25 * SECOND);
        assertThat(cluster.leader()).isNotSameAs(cluster.slow);
    }

    private void startWithSlowLeader(Kind kind) {
        cluster = new BusyCluster(kind, 1);
        cluster.foldNanos = 2 * MILLI;
        cluster.slow = cluster.leader();
        cluster.elections = 0;
        callers = new OpenCallers(cluster, cluster.followers(), TIMEOUT);
    }

    @Test
    void aNodeThatIsStillSlowGivesWayAgain() {
        SimNode first = start(Kind.ENTITIES);
        cluster.slow = first;
        callers.offer(RATE, 30 * SECOND);
        transferTo(first);
        callers.offer(RATE, 20 * SECOND);
        assertThat(cluster.leader()).isNotSameAs(first);
    }

    @Test
    void workThatIsSlowEverywhereMakesEachNodeGiveWayAtMostOnce() {
        SimNode first = start(Kind.ENTITIES);
        for (SimNode node : cluster.followers()) {
            transferTo(node);
            callers.offer(RATE, 3 * SECOND);
        }
        cluster.foldNanos = 200 * MILLI;
        cluster.elections = 0;
        callers.offer(10, 90 * SECOND);
        assertThat(cluster.elections).isBetween(1, 3);
        transferTo(first);
        cluster.elections = 0;
        callers.offer(10, 400 * SECOND);
        assertThat(cluster.elections).isZero();
    }

    @Test
    void aLeaderThatCommitsLessThanBeforeGivesWaySoon() {
        SimNode first = start(Kind.ENTITIES);
        cluster.foldNanos = MILLI / 10;
        callers.offer(200, 6 * SECOND);
        cluster.slow = first;
        callers.offer(200, 20 * SECOND);
        assertThat(cluster.leader()).isNotSameAs(first);
    }

    @Test
    void anOverloadMovesNoLeadership() {
        start(Kind.ENTITIES);
        cluster.foldNanos = 20 * MILLI;
        List<Attempt> peak = callers.offer(150, 50 * SECOND);
        assertThat(endings(peak)).containsKey(Ending.OVERLOADED);
        assertThat(cluster.elections).isZero();
    }

    @Test
    void aLastingOverloadTriesEachLeaderAtMostOnceAndLosesNoAnswers() {
        start(Kind.ENTITIES);
        cluster.foldNanos = 20 * MILLI;
        List<Attempt> peak = callers.offer(75, 200 * SECOND);
        assertThat(cluster.elections).isLessThanOrEqualTo(3);
        cluster.elections = 0;
        callers.offer(75, 70 * SECOND);
        assertThat(cluster.elections).isZero();
        assertThat(endings(peak)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
        assertThat(endings(peak).get(Ending.ANSWERED)).isGreaterThan(50 * 200 * 95 / 100);
    }

    @Test
    void theSuccessorOfAnOverloadedPlainStateLeavesNoOutcomeUnknown() {
        cluster = new BusyCluster(Kind.PLAIN, 1);
        cluster.foldNanos = 250 * MILLI;
        cluster.elections = 0;
        callers = new OpenCallers(cluster, cluster.members(), TIMEOUT);
        callers.offer(2, 5 * SECOND);
        callers.offer(8, 50 * SECOND);
        callers.finish();
        assertThat(cluster.elections).isPositive();
        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
    }

    @Test
    void aDistantLeaderGivesWayUnlessItIsPreferred() {
        SimNode first = startFarApart(false, 60, 1);
        callers.offer(2, 80 * SECOND);
        assertThat(isFit(first)).isFalse();

        startFarApart(true, 60, 1);
        callers.offer(2, 80 * SECOND);
        assertThat(cluster.elections).isZero();
    }

    @Test
    void aLeaderIsNotBlamedForASlightlyLongerLatency() {
        SimNode first = startFarApart(false, 55, 40);
        callers.offer(2, 80 * SECOND);
        assertThat(cluster.elections).isOne();
        assertThat(isFit(first)).isTrue();
    }

    @Test
    void aLeaderIsNotBlamedBecauseAFewMoreCallersReachItsSuccessor() {
        SimNode first = startFarApart(false, 60, 60);
        while (cluster.elections == 0) {
            callers.offer(2, SECOND);
        }
        callers.offer(3, 15 * SECOND);
        assertThat(isFit(first)).isTrue();
    }

    /** Returns the leader. The times are those of a message to or from it, and between the others. */
    private SimNode startFarApart(boolean preferred, long leaderMillis, long othersMillis) {
        cluster = new BusyCluster(Kind.ENTITIES, 1, 3, preferred);
        cluster.run(5 * SECOND);
        SimNode first = cluster.leader();
        cluster.distance = (from, to) -> (from == first || to == first ? leaderMillis : othersMillis) * MILLI;
        cluster.elections = 0;
        callers = new OpenCallers(cluster, cluster.followers(), TIMEOUT);
        return first;
    }

    private static boolean isFit(SimNode node) {
        return new SimGroupHost(node.host()).isFitToLead();
    }

    @Test
    void shortSlowdownsMoveNoLeadership() {
        start(Kind.ENTITIES);
        for (int round = 0; round < 3; round++) {
            cluster.foldNanos = 200 * MILLI;
            assertThat(endings(callers.offer(RATE, 9 * SECOND))).containsKey(Ending.OVERLOADED);
            cluster.foldNanos = 2 * MILLI;
            callers.offer(RATE, 3 * SECOND);
        }
        assertThat(cluster.elections).isZero();
    }

    @Test
    void costlyCommandsThatAreAllAnsweredMoveNoLeadership() {
        start(Kind.ENTITIES);
        cluster.foldNanos = 200 * MILLI;
        callers.timeouts = List.of(Duration.ofMinutes(1));
        callers.arrive(150, 0);
        callers.finish();
        assertThat(cluster.elections).isZero();
    }
}
