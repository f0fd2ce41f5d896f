package io.murmuration.testkit.sim.load;

import static io.murmuration.testkit.sim.load.BusyCluster.MILLI;
import static io.murmuration.testkit.sim.load.BusyCluster.SECOND;
import static io.murmuration.testkit.sim.load.OpenCallers.endings;
import static io.murmuration.testkit.sim.load.OpenCallers.slowestMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Replica;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.testkit.sim.load.CostlyMachine.Kind;
import io.murmuration.testkit.sim.load.OpenCallers.Attempt;
import io.murmuration.testkit.sim.load.OpenCallers.Ending;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Offers a simulated group more than its capacity. */
@Tag("extended")
@Tag("cpu")
final class OverloadTest {
    /** What a request costs at the bottleneck. */
    private static final long COST = Long.getLong("overload.micros", 5_000) * 1_000;

    private static final double CAPACITY = (double) SECOND / COST;
    private static final Duration TIMEOUT = Duration.ofMillis(Long.getLong("overload.timeout", 2_000));
    private static final long SEED = Long.getLong("overload.seed", 1);

    enum Bottleneck {
        FOLDS,
        QUERIES,
        FOLDS_AND_QUERIES,
        DISKS,
        FOLLOWERS
    }

    enum Via {
        LEADER,
        FOLLOWER,
        MEMBERS,
        CLIENT,
        EIGHT_CLIENTS
    }

    enum Habit {
        EQUAL_TIMEOUTS,
        MIXED_TIMEOUTS,
        RETRYING
    }

    private static OpenCallers callers(Kind kind, Bottleneck bottleneck, Via via) {
        BusyCluster cluster = new BusyCluster(kind, SEED);
        List<SimNode> gateways = switch (via) {
            case LEADER -> List.of(cluster.leader());
            case FOLLOWER -> cluster.followers().subList(0, 1);
            case MEMBERS -> cluster.members();
            case CLIENT -> cluster.startClients(1);
            case EIGHT_CLIENTS -> cluster.startClients(8);
        };
        boolean disks = bottleneck == Bottleneck.DISKS || bottleneck == Bottleneck.FOLLOWERS;
        // The leader of a plain state folds a command again after its dry run.
        cluster.foldNanos = disks ? 0 : kind == Kind.PLAIN_WITH_DRY_RUNS ? COST / 2 : COST;
        cluster.queryNanos = COST;
        cluster.followerEntryNanos = disks ? COST : 0;
        cluster.leaderEntryNanos = bottleneck == Bottleneck.DISKS ? COST : 0;
        OpenCallers callers = new OpenCallers(cluster, gateways, TIMEOUT);
        callers.queryShare =
                bottleneck == Bottleneck.QUERIES ? 1 : bottleneck == Bottleneck.FOLDS_AND_QUERIES ? 0.5 : 0;
        return callers;
    }

    @Test
    void aPeakOfPlainCommandsIsServed() {
        peakIsServedNearTheCapacityAndLeavesNoBacklog(
                2, Kind.PLAIN, Bottleneck.FOLDS, Via.LEADER, Habit.EQUAL_TIMEOUTS);
    }

    @Test
    void aPeakOfEntityCommandsIsServed() {
        peakIsServedNearTheCapacityAndLeavesNoBacklog(
                2, Kind.ENTITIES, Bottleneck.FOLDS, Via.CLIENT, Habit.EQUAL_TIMEOUTS);
    }

    @Test
    void aPeakOnSlowDisksIsServed() {
        peakIsServedNearTheCapacityAndLeavesNoBacklog(
                2, Kind.PLAIN, Bottleneck.DISKS, Via.MEMBERS, Habit.EQUAL_TIMEOUTS);
    }

    @Test
    void aPeakOfQueriesIsServed() {
        peakIsServedNearTheCapacityAndLeavesNoBacklog(
                2, Kind.PLAIN, Bottleneck.QUERIES, Via.FOLLOWER, Habit.EQUAL_TIMEOUTS);
    }

    @ParameterizedTest
    @CsvSource({
        "5, PLAIN, FOLDS, EIGHT_CLIENTS, EQUAL_TIMEOUTS",
        "2, PLAIN, FOLDS, MEMBERS, MIXED_TIMEOUTS",
        "2, PLAIN_WITH_DRY_RUNS, FOLDS, FOLLOWER, EQUAL_TIMEOUTS",
        "5, ENTITIES, FOLDS, MEMBERS, EQUAL_TIMEOUTS",
        "2, ENTITIES, FOLDS, EIGHT_CLIENTS, RETRYING",
        "5, ENTITIES, FOLLOWERS, LEADER, EQUAL_TIMEOUTS",
        "2, ENTITIES, FOLDS_AND_QUERIES, LEADER, EQUAL_TIMEOUTS",
        "5, ENTITIES, QUERIES, EIGHT_CLIENTS, EQUAL_TIMEOUTS"
    })
    void peakIsServedNearTheCapacityAndLeavesNoBacklog(
            int times, Kind kind, Bottleneck bottleneck, Via via, Habit habit) {
        OpenCallers callers = callers(kind, bottleneck, via);
        BusyCluster cluster = callers.cluster;
        callers.retries = habit == Habit.RETRYING ? 2 : 0;
        if (habit == Habit.MIXED_TIMEOUTS) {
            callers.timeouts = List.of(TIMEOUT.dividedBy(4), TIMEOUT, TIMEOUT.multipliedBy(2));
        }
        long timeout = callers.longestTimeout();
        int elections = cluster.elections;

        List<Attempt> before = callers.offer(CAPACITY / 2, SECOND);
        List<Attempt> peak = callers.offer(times * CAPACITY, 4 * timeout);
        long end = cluster.now();
        // The peak lasts until its callers have used up their retries.
        callers.offer(CAPACITY / 2, timeout + callers.retries * SECOND / 2);
        List<Attempt> after = callers.offer(CAPACITY / 2, SECOND);
        callers.finish();

        // Even a group that refuses nothing answers during the first timeouts of a peak.
        double answered = peak.stream()
                        .filter(each ->
                                each.ending == Ending.ANSWERED && each.ended > end - 2 * timeout && each.ended <= end)
                        .count()
                * COST
                / (2.0 * timeout);
        double timedOut = peak.stream()
                        .filter(each -> each.ending == Ending.UNKNOWN || each.ending == Ending.NOT_APPLIED)
                        .count()
                / (double) peak.size();
        System.out.printf(
                Locale.ROOT,
                "%dx %s %s %s %s: %.2f of the capacity, %.1f%% timed out %s;"
                        + " then %s in %d ms (%d before); %d elections%n",
                times,
                kind,
                bottleneck,
                via,
                habit,
                answered,
                100 * timedOut,
                endings(peak),
                endings(after),
                slowestMillis(after),
                slowestMillis(before),
                cluster.elections - elections);
        assertThat(endings(before)).as("before the peak").containsOnlyKeys(Ending.ANSWERED);
        assertThat(answered).as("the answered share of the capacity").isGreaterThanOrEqualTo(times == 2 ? 0.8 : 0.5);
        assertThat(timedOut).as("the share that timed out").isLessThan(0.01);
        assertThat(endings(after)).as("after the peak").containsOnlyKeys(Ending.ANSWERED);
        assertThat(slowestMillis(after)).as("the latency after the peak").isLessThan(2 * slowestMillis(before) + 20);
        assertThat(cluster.elections).as("elections").isEqualTo(elections);
    }

    @ParameterizedTest
    @CsvSource({
        "false, PLAIN, FOLDS, LEADER",
        "true, PLAIN, FOLDS, EIGHT_CLIENTS",
        "false, ENTITIES, FOLDS, EIGHT_CLIENTS",
        "true, ENTITIES, FOLDS, FOLLOWER",
        "true, PLAIN, DISKS, MEMBERS",
        "false, PLAIN, QUERIES, CLIENT",
        "true, ENTITIES, QUERIES, LEADER"
    })
    void burstThatCanFinishInTimeIsAnswered(boolean warm, Kind kind, Bottleneck bottleneck, Via via) {
        OpenCallers callers = callers(kind, bottleneck, via);
        if (warm) {
            callers.offer(CAPACITY / 10, 2 * SECOND);
        }

        List<Attempt> burst = callers.arrive((int) (0.7 * TIMEOUT.toNanos() / COST), COST / 50);
        callers.finish();

        assertThat(endings(burst)).containsOnlyKeys(Ending.ANSWERED);
    }

    @ParameterizedTest
    @CsvSource({"ENTITIES, FOLDS, FOLLOWER", "PLAIN, QUERIES, LEADER"})
    void tooLargeABurstCostsOnlyItsExcess(Kind kind, Bottleneck bottleneck, Via via) {
        OpenCallers callers = callers(kind, bottleneck, via);
        int fitting = (int) (0.85 * TIMEOUT.toNanos() / COST);
        for (int size : List.of(fitting + 40, 2 * fitting)) {
            List<Attempt> burst = callers.arrive(size, COST / 500);
            callers.cluster.run(TIMEOUT.toNanos() / 4);
            List<Attempt> others = callers.offer(CAPACITY / 4, 4 * SECOND);
            assertThat(endings(burst)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
            assertThat(endings(burst).get(Ending.ANSWERED)).isGreaterThan(fitting * 95 / 100);
            callers.cluster.run(SECOND);
            assertThat(endings(others)).containsOnlyKeys(Ending.ANSWERED);
        }
    }

    @Test
    void overloadOfCommandsEndsWithItsQueue() {
        overloadEndsWithItsQueue(Kind.ENTITIES, Bottleneck.FOLDS, Via.MEMBERS);
    }

    @Test
    void overloadOfQueriesEndsWithItsQueue() {
        overloadEndsWithItsQueue(Kind.PLAIN, Bottleneck.QUERIES, Via.FOLLOWER);
    }

    private static void overloadEndsWithItsQueue(Kind kind, Bottleneck bottleneck, Via via) {
        OpenCallers callers = callers(kind, bottleneck, via);
        callers.offer(3 * CAPACITY, 4 * TIMEOUT.toNanos());
        callers.cluster.run(TIMEOUT.toNanos() / 4);
        List<Attempt> burst = callers.offer(2 * CAPACITY, TIMEOUT.toNanos() * 7 / 10);
        callers.finish();

        assertThat(endings(burst)).containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void aShortSlowdownOfALongQueueRefusesNothing() {
        for (Via via : List.of(Via.CLIENT, Via.MEMBERS)) {
            OpenCallers callers = callers(Kind.ENTITIES, Bottleneck.FOLDS, via);
            callers.timeouts = List.of(Duration.ofSeconds(10));
            callers.arrive((int) (6 * CAPACITY), COST / 50);
            callers.offer(CAPACITY, 7 * SECOND);

            callers.cluster.foldNanos = 4 * COST;
            callers.offer(CAPACITY, SECOND);
            callers.cluster.foldNanos = COST;
            callers.offer(CAPACITY / 2, 2 * SECOND);
            callers.finish();

            assertThat(endings(callers.attempts)).as("via %s", via).containsOnlyKeys(Ending.ANSWERED);
        }
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, FOLDS, FOLLOWER", "ENTITIES, FOLDS, EIGHT_CLIENTS", "ENTITIES, FOLDS_AND_QUERIES, FOLLOWER"})
    void failoverRefusesNothing(Kind kind, Bottleneck bottleneck, Via via) {
        OpenCallers callers = callers(kind, bottleneck, via);
        callers.timeouts = List.of(Duration.ofSeconds(5));
        callers.offer(CAPACITY / 2, SECOND);

        callers.cluster.leader().host().crash(0);
        callers.offer(CAPACITY / 2, 4 * SECOND);
        callers.finish();

        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, MEMBERS", "ENTITIES, EIGHT_CLIENTS"})
    void refusedCommandIsNeverApplied(Kind kind, Via via) {
        OpenCallers callers = callers(kind, Bottleneck.FOLDS, via);
        BusyCluster cluster = callers.cluster;
        callers.timeouts = List.of(TIMEOUT.dividedBy(2), TIMEOUT, TIMEOUT.multipliedBy(2));
        SimNode first = cluster.leader();
        cluster.unreliability = 0.05;

        callers.offer(3 * CAPACITY, 3 * SECOND);
        cluster.cutOff = first;
        callers.offer(3 * CAPACITY, 2 * SECOND);
        cluster.cutOff = null;
        callers.offer(3 * CAPACITY, 2 * SECOND);
        SimNode second =
                cluster.members().stream().filter(SimNode::leads).findFirst().orElse(first);
        second.host().crash(0);
        callers.offer(3 * CAPACITY, 3 * SECOND);
        cluster.start(second);
        cluster.unreliability = 0;
        callers.finish();

        System.out.println(kind + " " + via + " with faults: " + endings(callers.attempts));
        assertThat(endings(callers.attempts)).containsKeys(Ending.ANSWERED, Ending.OVERLOADED);
    }

    @ParameterizedTest
    @CsvSource({"PLAIN", "ENTITIES"})
    void timersSentCommandsAndAdminRequestsProgress(Kind kind) {
        OpenCallers callers = callers(kind, Bottleneck.FOLDS, Via.CLIENT);
        BusyCluster cluster = callers.cluster;
        Replica<?> leader = (Replica<?>) cluster.client(cluster.leader());
        List<SimNode> followers = cluster.followers();
        long timeout = TIMEOUT.toNanos();
        cluster.await(leader.ask(new CostlyMachine.Tick(0, 0), TIMEOUT));

        callers.offer(3 * CAPACITY, 2 * timeout);
        var removal = leader.admin().members().remove(followers.get(0).name());
        callers.offer(3 * CAPACITY, 2 * timeout);

        assertThat(removal).as("the removal of a member").isCompleted();
        long gapMax = (timeout + CostlyMachine.TIMER.toNanos()) / MILLI;
        assertThat(longestGapMillis(cluster.application.ticks, cluster.now()))
                .as("between timers")
                .isLessThan(gapMax);
        if (kind == Kind.ENTITIES) {
            assertThat(longestGapMillis(cluster.application.sent, cluster.now()))
                    .as("between sent commands, each of which follows its timer through the queue")
                    .isLessThan(gapMax + timeout / MILLI);
        }

        var transfer = leader.admin().transferLeadership(followers.get(1).name(), TIMEOUT);
        callers.offer(3 * CAPACITY, timeout);

        assertThat(transfer).as("the leadership transfer").isCompleted();
        callers.finish();
    }

    @Test
    void aWaveOfTimersTakesTurnsWithTheCallers() {
        OpenCallers callers = callers(Kind.ENTITIES, Bottleneck.FOLDS, Via.FOLLOWER);
        BusyCluster cluster = callers.cluster;
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Wave(0, 800), TIMEOUT));

        callers.offer(CAPACITY / 4, 1_200 * COST);

        assertThat(cluster.leader().machine().managed().timers()).isEmpty();
        callers.finish();
        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
    }

    @Test
    void aFollowerThatTheQuorumNeedsCatchesUpUnderOverload() {
        OpenCallers callers = callers(Kind.PLAIN, Bottleneck.FOLDS, Via.LEADER);
        BusyCluster cluster = callers.cluster;
        SimNode follower = cluster.followers().get(0);
        cluster.cutOff = follower;
        callers.offer(2 * CAPACITY, 3 * SECOND);
        cluster.cutOff = null;
        callers.offer(2 * CAPACITY, SECOND / 2);
        cluster.cutOff = cluster.followers().get(1);

        List<Attempt> meanwhile = callers.offer(2 * CAPACITY, 14 * SECOND);

        assertThat(cluster.leader().machine().applied().index()
                        - follower.machine().applied().index())
                .as("the follower's lag")
                .isLessThan((long) (1.2 * CAPACITY));
        List<Attempt> after = callers.offer(2 * CAPACITY, 3 * SECOND);
        callers.finish();
        assertThat(endings(meanwhile)).containsOnlyKeys(Ending.ANSWERED, Ending.OVERLOADED);
        assertThat(endings(meanwhile).get(Ending.ANSWERED)).isGreaterThan((int) (0.7 * 14 * CAPACITY));
        assertThat(endings(after).get(Ending.ANSWERED)).isGreaterThan((int) (0.9 * 3 * CAPACITY));
    }

    @Test
    void patientCallersOfAnotherNodeLetOtherShardsIn() {
        patientCallersLetOtherShardsIn(Via.FOLLOWER, 150);
    }

    @Test
    void patientCallersBehindTheSendWindowLetOtherShardsIn() {
        patientCallersLetOtherShardsIn(Via.LEADER, 5_000);
    }

    /** A batch job keeps 15 s of work waiting, which its own timeout allows. */
    private static void patientCallersLetOtherShardsIn(Via via, int waiting) {
        OpenCallers callers = callers(Kind.PLAIN, Bottleneck.FOLDS, via);
        BusyCluster cluster = callers.cluster;
        cluster.await(cluster.client(cluster.leader()).ask(new CostlyMachine.Sent(0), TIMEOUT));
        cluster.foldNanos = 15 * SECOND / waiting;
        callers.timeouts = List.of(Duration.ofMinutes(1));
        callers.offer(5, SECOND);
        callers.arrive(waiting, 0);
        callers.offer(waiting / 15.0, SECOND);

        // A short timeout overtakes the job anyway, so the first attempts have the job's.
        for (int round = 0; round < 6; round++) {
            Duration timeout = Duration.ofSeconds(round < 3 ? 60 : 10);
            CompletionStage<?> attempt = cluster.client(cluster.leader())
                    .ask(new FromEntry<>(new UUID(1, 1), 1, new CostlyMachine.Sent(0)), timeout);
            callers.offer(waiting / 15.0, 600 * MILLI);
            assertThat(attempt).isCompleted();
            callers.offer(waiting / 15.0, 1_400 * MILLI);
        }
        callers.finish();
        assertThat(endings(callers.attempts)).containsOnlyKeys(Ending.ANSWERED);
    }

    private static long longestGapMillis(Map<Integer, Long> rounds, long now) {
        return rounds.keySet().stream()
                        .mapToLong(round -> rounds.getOrDefault(round + 1, now) - rounds.get(round))
                        .max()
                        .orElseThrow()
                / MILLI;
    }
}
