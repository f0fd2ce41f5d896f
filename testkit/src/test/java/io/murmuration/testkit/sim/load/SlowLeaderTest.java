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
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The folds of a simulated group become slow, on its leader or on all members. */
@Tag("extended")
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
    void anOverloadTriesEachLeaderAtMostOnceAndLosesNoAnswers() {
        start(Kind.ENTITIES);
        cluster.foldNanos = 20 * MILLI;
        List<Attempt> peak = callers.offer(150, 50 * SECOND);
        assertThat(cluster.elections).isLessThanOrEqualTo(3);
        cluster.elections = 0;
        callers.offer(75, 60 * SECOND);
        assertThat(cluster.elections).isZero();
        assertThat(endings(peak)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
        assertThat(endings(peak).get(Ending.ANSWERED)).isGreaterThan(50 * 50 * 95 / 100);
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
