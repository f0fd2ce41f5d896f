package io.murmuration.testkit.sim.load;

import static io.murmuration.testkit.sim.load.BusyCluster.MILLI;
import static io.murmuration.testkit.sim.load.BusyCluster.SECOND;
import static io.murmuration.testkit.sim.load.OpenCallers.endings;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.internal.FromEntry;
import io.murmuration.testkit.sim.load.CostlyMachine.Kind;
import io.murmuration.testkit.sim.load.OpenCallers.Attempt;
import io.murmuration.testkit.sim.load.OpenCallers.Ending;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kinds of work share a simulated group, and none keeps another out. */
@Tag("extended")
@Tag("cpu")
final class TurnsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private BusyCluster cluster;

    private OpenCallers callersOfTheLeader(Kind kind, long foldNanos) {
        cluster = new BusyCluster(kind, 1);
        cluster.foldNanos = foldNanos;
        return new OpenCallers(cluster, List.of(cluster.leader()), TIMEOUT);
    }

    /** Repeats a call whenever it has been answered, and counts the answers. */
    private void keepCalling(Supplier<CompletionStage<?>> call, AtomicInteger answers) {
        call.get().thenRun(() -> {
            answers.incrementAndGet();
            cluster.later(0, () -> keepCalling(call, answers));
        });
    }

    private AtomicInteger keepQuerying(int callers, long queryNanos) {
        cluster.queryNanos = queryNanos;
        AtomicInteger answers = new AtomicInteger();
        SimNode leader = cluster.leader();
        for (int caller = 0; caller < callers; caller++) {
            keepCalling(() -> cluster.client(leader).query(new CostlyMachine.Show("k0"), MINUTE), answers);
        }
        return answers;
    }

    private void assertServedBesideSlowQueries(Kind kind, long foldNanos, long queryNanos, int seconds) {
        OpenCallers callers = callersOfTheLeader(kind, foldNanos);
        AtomicInteger queries = keepQuerying(2, queryNanos);
        List<Attempt> commands = callers.offer(0.4 * SECOND / foldNanos, seconds * SECOND);
        assertThat(queries.get() * queryNanos).as("the time of the queries").isGreaterThan(seconds * SECOND * 4 / 10);
        cluster.run(TIMEOUT.toNanos());
        assertThat(endings(commands)).as("%s", kind).containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void commandsGetAsMuchTimeAsSlowQueries() {
        assertServedBesideSlowQueries(Kind.ENTITIES, 2 * MILLI, 300 * MILLI, 12);
        assertServedBesideSlowQueries(Kind.PLAIN, 2 * MILLI, SECOND, 12);
    }

    @Test
    void fewCommandsLeaveTheirTimeToSlowQueries() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 2 * MILLI);
        AtomicInteger queries = keepQuerying(2, 300 * MILLI);
        callers.offer(25, 6 * SECOND);

        assertThat(queries).hasValueGreaterThanOrEqualTo(16);
    }

    @Test
    void slowFoldsLengthenTheTurnsOfQueries() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 200 * MILLI);
        AtomicInteger queries = keepQuerying(100, 5 * MILLI);
        callers.offer(10, 12 * SECOND);

        assertThat(queries.get() * 5L * MILLI).isBetween(4 * SECOND, 8 * SECOND);
    }

    @Test
    void sentCommandsTakeTurnsWithTheCallersOfTheirNode() {
        OpenCallers callers = callersOfTheLeader(Kind.PLAIN, 5 * MILLI);
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int id = 0; id < 2_000; id++) {
            sent.add(cluster.client(cluster.leader())
                    .ask(new FromEntry<>(new UUID(1, 1), 1, new CostlyMachine.Sent(0)), MINUTE)
                    .toCompletableFuture());
        }
        List<Attempt> commands = callers.offer(50, 15 * SECOND);
        cluster.run(SECOND);

        assertThat(sent).allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
        assertThat(endings(commands)).containsOnlyKeys(Ending.ANSWERED);
        assertThat(OpenCallers.slowestMillis(commands)).isLessThan(500);
    }

    @Test
    void cheapCommandsGetAsMuchTimeAsCostlyTimers() {
        for (Kind kind : Kind.values()) {
            for (long millis : List.of(20L, kind == Kind.ENTITIES ? 400L : 100L)) {
                OpenCallers callers = callersOfTheLeader(kind, MILLI);
                cluster.timerNanos = millis * MILLI;
                cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Wave(0, 1_000), TIMEOUT));
                callers.offer(100, 7 * SECOND);
                List<Attempt> commands = callers.offer(100, 6 * SECOND);
                cluster.run(SECOND);

                assertThat(endings(commands)).as("%s, %d ms", kind, millis).containsOnlyKeys(Ending.ANSWERED);
                assertThat(OpenCallers.slowestMillis(commands)).isLessThan(1_500);
            }
        }
    }

    @Test
    void aSlowFollowerGetsFewQueries() {
        cluster = new BusyCluster(Kind.ENTITIES, 1);
        cluster.queryNanos = MILLI;
        cluster.slow = cluster.followers().get(0);
        SimNode client = cluster.startClients(1).get(0);
        AtomicInteger answers = new AtomicInteger();
        for (int caller = 0; caller < 4; caller++) {
            keepCalling(() -> cluster.client(client).query(new CostlyMachine.Show("k0"), MINUTE), answers);
        }
        cluster.run(3 * SECOND);
        int besideIt = answers.get();
        cluster.slow.host().crash(0);
        cluster.run(3 * SECOND);

        assertThat(besideIt).isGreaterThan((answers.get() - besideIt) * 9 / 10);
    }

    @Test
    void queriesAreAnsweredWhileTheirCallersKeepLeaving() {
        cluster = new BusyCluster(Kind.PLAIN, 1);
        cluster.queryNanos = 20 * MILLI;
        AtomicInteger answers = new AtomicInteger();
        for (int call = 0; call < 1_000; call++) {
            CompletableFuture<?> query = cluster.client(cluster.leader())
                    .query(new CostlyMachine.Show("k0"), MINUTE)
                    .toCompletableFuture();
            long asked = cluster.now();
            var _ = query.thenRun(() -> answers.addAndGet(cluster.now() - asked < 600 * MILLI ? 1 : 0));
            cluster.later(SECOND, () -> query.cancel(false));
            cluster.run(SECOND / 75);
        }

        assertThat(answers).as("answers in time, of about 660 that fit").hasValueGreaterThan(500);
    }

    @Test
    void oneImpatientCallerDoesNotReorderTheQueriesOfOthers() {
        OpenCallers callers = callersOfTheLeader(Kind.PLAIN, MILLI);
        cluster.queryNanos = 20 * MILLI;
        callers.queryShare = 1;
        callers.arrive(150, 0);
        for (int call = 0; call < 20; call++) {
            var query = cluster.client(cluster.leader()).query(new CostlyMachine.Show("k0"), TIMEOUT);
            cluster.later(100 * MILLI, () -> query.toCompletableFuture().cancel(false));
            callers.offer(40, SECOND / 4);
        }
        cluster.run(TIMEOUT.toNanos());

        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void timersTakeTurnsWithABatchJob() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 5 * MILLI);
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Wave(0, 200), TIMEOUT));
        cluster.run(CostlyMachine.TIMER.toNanos() + 50 * MILLI);
        callers.timeouts = List.of(MINUTE);
        callers.arrive(1_000, 0);
        cluster.run(3 * SECOND);

        assertThat(cluster.leader().machine().managed().timers()).isEmpty();
    }

    @Test
    void aTimerDoesNotOvertakeAnEarlierCommand() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 5 * MILLI);
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Wave(0, 1), TIMEOUT));
        callers.arrive(400, 0);
        cluster.run(19 * SECOND / 10);
        assertThat(cluster.leader().machine().managed().timers()).hasSize(1);

        cluster.run(SECOND / 5);
        assertThat(cluster.leader().machine().managed().timers()).isEmpty();
    }

    @Test
    void aWaitInTheQueueDoesNotUseUpTheDelayOfATimer() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 50 * MILLI);
        callers.timeouts = List.of(MINUTE);
        callers.arrive(160, 0);
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Lease(0, Duration.ofSeconds(5)), MINUTE));

        cluster.run(3_500 * MILLI);
        assertThat(cluster.leader().machine().managed().timers()).hasSize(1);
        cluster.run(2 * SECOND);
        assertThat(cluster.leader().machine().managed().timers()).isEmpty();
    }

    @Test
    void slowQueriesDoNotWaitForCommandsThatNeverCome() {
        callersOfTheLeader(Kind.ENTITIES, MILLI);
        AtomicInteger queries = keepQuerying(2, 105 * MILLI);
        cluster.run(10 * SECOND);

        assertThat(queries).hasValueGreaterThanOrEqualTo(94);
    }

    @Test
    void aRefusalBehindOneSlowFoldDoesNotBlameTheLoad() {
        OpenCallers callers = callersOfTheLeader(Kind.ENTITIES, 1_400 * MILLI);
        callers.arrive(1, 10 * MILLI);
        callers.timeouts = List.of(Duration.ofMillis(1_300));
        Attempt refused = callers.arrive(1, 2 * SECOND).get(0);

        assertThat(refused.failure).hasMessageContaining("[QUEUE_HELD]").hasMessageContaining("still folding");
    }

    @Test
    void busyGroupsThatShareAThreadTakeShorterTurns() {
        OpenCallers callers = callersOfTheLeader(Kind.PLAIN, MILLI / 4);
        cluster.busyNeighbours = 31;
        int elections = cluster.elections;
        callers.timeouts = List.of(Duration.ofSeconds(2));
        callers.offer(400, 4 * SECOND);
        List<Attempt> commands = callers.offer(400, 10 * SECOND);
        cluster.run(TIMEOUT.toNanos());

        assertThat(endings(commands)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
        assertThat(endings(commands).get(Ending.ANSWERED)).isGreaterThan(1_100);
        assertThat(cluster.elections).isEqualTo(elections);
    }
}
