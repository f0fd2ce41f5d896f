package io.murmuration.testkit.sim.load;

import static io.murmuration.testkit.sim.load.BusyCluster.MILLI;
import static io.murmuration.testkit.sim.load.BusyCluster.SECOND;
import static io.murmuration.testkit.sim.load.OpenCallers.endings;
import static io.murmuration.testkit.sim.load.OpenCallers.slowestMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.load.CostlyMachine.Kind;
import io.murmuration.testkit.sim.load.OpenCallers.Attempt;
import io.murmuration.testkit.sim.load.OpenCallers.Ending;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A batch job keeps far more work waiting than the other callers of a simulated group could wait for. */
@Tag("extended")
@Tag("cpu")
final class BatchJobTest {
    private static final long COST = 10 * MILLI;
    private static final int CAPACITY = (int) (SECOND / COST);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofMinutes(1);

    private BusyCluster cluster;
    private OpenCallers callers;

    private void start(Kind kind, int gateways) {
        cluster = new BusyCluster(kind, 1);
        cluster.foldNanos = kind == Kind.PLAIN_WITH_DRY_RUNS ? COST / 2 : COST;
        cluster.queryNanos = COST;
        List<SimNode> nodes = gateways == 1 ? cluster.followers().subList(0, 1) : cluster.startClients(gateways);
        callers = new OpenCallers(cluster, nodes, SHORT);
        callers.offer(CAPACITY / 5, SECOND);
    }

    private List<Attempt> submit(int seconds, Duration timeout) {
        callers.timeouts = List.of(timeout);
        return callers.arrive(seconds * CAPACITY, 0);
    }

    private List<Attempt> offer(double share, int seconds, Duration timeout) {
        callers.timeouts = List.of(timeout);
        return callers.offer(share * CAPACITY, seconds * SECOND);
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, 1, 0, 60",
        "PLAIN_WITH_DRY_RUNS, 1, 0, 60",
        "ENTITIES, 1, 0, 60",
        "ENTITIES, 8, 0, 60",
        "ENTITIES, 1, 0, 8",
        "ENTITIES, 1, 1, 60",
        "PLAIN, 8, 0.5, 60"
    })
    void callersWithShortTimeoutsAreServedBesideIt(Kind kind, int gateways, double queries, int timeoutSeconds) {
        start(kind, gateways);
        callers.queryShare = queries;
        submit(timeoutSeconds / 4, Duration.ofSeconds(timeoutSeconds));
        // Beside a backlog of reads, commands get only half of the time, so each batch takes twice as long.
        offer(0.5, 8, queries == 0.5 ? SHORT.multipliedBy(2) : SHORT);
        callers.timeouts = List.of(LONG);
        callers.finish();

        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void itFinishesAlthoughTheOtherCallersOverloadTheGroup() {
        finishesUnderOverload(0);
        finishesUnderOverload(1);
    }

    private void finishesUnderOverload(double queries) {
        start(Kind.ENTITIES, 1);
        callers.queryShare = queries;
        List<Attempt> batch = submit(3, Duration.ofSeconds(20));
        List<Attempt> others = offer(2, 20, SHORT);
        callers.finish();

        assertThat(endings(batch)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(endings(others).get(Ending.ANSWERED)).isGreaterThan(15 * CAPACITY);
    }

    @Test
    void aJobThatOverloadsTheGroupIsRefusedAlone() {
        start(Kind.ENTITIES, 1);
        callers.timeouts = List.of(SHORT, Duration.ofSeconds(6), Duration.ofSeconds(6), Duration.ofSeconds(6));
        List<Attempt> all = callers.offer(2 * CAPACITY, 9 * SECOND);
        callers.finish();

        assertThat(endings(all)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
        assertThat(endings(
                        all.stream().filter(each -> each.timeout.equals(SHORT)).toList()))
                .containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void itDoesNotDelayOtherCallersAfterAFailover() {
        start(Kind.ENTITIES, 1);
        List<Attempt> batch = submit(10, LONG);
        cluster.run(SECOND);
        cluster.leader().host().crash(0);
        cluster.run(3 * SECOND);
        List<Attempt> others = offer(0.3, 4, SHORT);
        callers.timeouts = List.of(LONG);
        callers.finish();

        assertThat(endings(batch)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(endings(others)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(slowestMillis(others)).isLessThan(500);
    }

    @Test
    void commandsWithEqualTimeoutsKeepTheirOrder() {
        start(Kind.ENTITIES, 1);
        // The first of the shorter ones join the session of the long ones, before that has a backlog.
        cluster.foldNanos = 10 * COST;
        callers.timeouts = List.of(LONG);
        callers.arrive(12, 0);
        callers.timeouts = List.of(Duration.ofSeconds(8));
        callers.arrive(12, 0);
        cluster.run(3 * SECOND);
        cluster.foldNanos = COST;
        callers.timeouts = List.of(Duration.ofSeconds(8), Duration.ofSeconds(20), LONG);
        callers.arrive(5 * CAPACITY, 0);
        callers.offer(CAPACITY, 3 * SECOND);
        callers.finish();

        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
        for (Duration timeout : callers.timeouts) {
            assertThat(callers.attempts.stream()
                            .filter(each -> each.timeout.equals(timeout))
                            .map(each -> each.ended))
                    .isSorted();
        }
    }

    @Test
    void distantCallersWithMixedTimeoutsAreNotDelayedForLong() {
        start(Kind.ENTITIES, 1);
        cluster.foldNanos = COST / 100;
        cluster.distance = (from, to) -> 60 * MILLI;
        callers.timeouts = List.of(SHORT, SHORT, SHORT, Duration.ofSeconds(5), Duration.ofSeconds(30));
        callers.offer(CAPACITY, 10 * SECOND);
        int first = callers.attempts.size();
        for (int round = 0; round < 8; round++) {
            cluster.run(SECOND);
            callers.offer(CAPACITY, 2 * SECOND);
        }
        callers.finish();

        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(slowestMillis(callers.attempts.subList(first, callers.attempts.size())))
                .isLessThan(400);
    }

    @Test
    void timersWaitForItOnlyBriefly() {
        start(Kind.ENTITIES, 1);
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Tick(0, 0), LONG));
        submit(10, LONG);
        cluster.run(3 * SECOND);
        int before = cluster.application.ticks.size();
        offer(0.2, 5, SHORT);

        assertThat(cluster.application.ticks.size() - before).isGreaterThanOrEqualTo(8);
    }
}
