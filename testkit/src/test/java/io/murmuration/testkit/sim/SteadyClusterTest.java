package io.murmuration.testkit.sim;

import static io.murmuration.testkit.sim.SteadyCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins what requests cost in round trips, messages and fsyncs. Time is virtual, so the results are exact. */
final class SteadyClusterTest {
    private static final long FSYNC = MILLI / 5;

    /** Returns the sorted latencies, in round trips, of requests that arrive at random times. */
    private static List<Double> latencies(SteadyCluster cluster, SimNode node, boolean command, int perSecond) {
        Random random = new Random(1);
        List<Double> trips = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            cluster.call(node, command, call -> trips.add((double) (call.endedAt - call.calledAt) / cluster.roundTrip));
            cluster.run((long) (random.nextExponential() * 1_000 * MILLI / perSecond));
        }
        cluster.run(5 * (cluster.roundTrip + 2 * cluster.perMessage));
        assertThat(trips).hasSize(1_000);
        return trips.stream().sorted().toList();
    }

    private static void keepInFlight(SteadyCluster cluster, boolean command, int[] answered) {
        cluster.call(cluster.leader(), command, call -> {
            answered[0]++;
            keepInFlight(cluster, command, answered);
        });
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aRequestTakesOneRoundTripOnTheLeaderAndTwoOnAFollower(boolean onLeader, boolean command) {
        for (int perSecond : new int[] {100, 1_000, 5_000}) {
            SteadyCluster cluster = new SteadyCluster(20 * MILLI, FSYNC);
            SimNode node = onLeader ? cluster.leader() : cluster.followers().get(0);

            List<Double> trips = latencies(cluster, node, command, perSecond);

            assertThat(trips.get(500)).as("median at %d/s", perSecond).isLessThan(onLeader ? 1.05 : 2.1);
            assertThat(trips.get(900)).as("90%% at %d/s", perSecond).isLessThan(onLeader ? 1.15 : 2.3);
        }
    }

    @Test
    void pipeliningBeginsWhenTheDistanceGrows() {
        SteadyCluster cluster = new SteadyCluster(MILLI / 10, FSYNC);
        cluster.roundTrip = 20 * MILLI;
        latencies(cluster, cluster.leader(), true, 45);

        assertThat(latencies(cluster, cluster.leader(), true, 1_000).get(500)).isLessThan(1.05);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void requestsAreBatchedWhileTheProcessorIsTheLimit(boolean command) {
        SteadyCluster cluster = new SteadyCluster(MILLI / 10, FSYNC);
        cluster.perMessage = MILLI;
        cluster.counts.clear();
        int[] answered = {0};
        for (int caller = 0; caller < 64; caller++) {
            keepInFlight(cluster, command, answered);
            cluster.run(MILLI / 7);
        }

        cluster.run(500 * MILLI);

        assertThat(answered[0] / cluster.counts.get(command ? "AppendEntries" : "Heartbeat"))
                .isGreaterThan(10);
    }

    @Test
    void distantReadsShareRoundsOnceMessagesQueueForTheProcessor() {
        SteadyCluster cluster = new SteadyCluster(2 * MILLI, FSYNC);
        latencies(cluster, cluster.leader(), false, 1_000);
        cluster.perMessage = MILLI;
        cluster.counts.clear();

        latencies(cluster, cluster.leader(), false, 5_000);

        assertThat(cluster.counts.get("Heartbeat")).isLessThan(80);
    }

    @Test
    void aFollowerWithWaitersLearnsOfCommitsAtOnceUnlessTheyAreFrequent() {
        SteadyCluster cluster = new SteadyCluster(MILLI / 10, MILLI / 10);
        SimNode follower = cluster.followers().get(0);
        ReadIndex waiters = new ReadIndex(new UUID(1, 1), ReadIndex.WAITERS);
        Wire announcement = new Wire(follower.groupId(), follower.self(), waiters);
        cluster.transmit(follower, ActorKind.GATEWAY, cluster.leader().name(), ActorKind.LOG, announcement);
        cluster.run(MILLI);

        cluster.call(cluster.leader(), true, call -> {});
        cluster.run(MILLI);
        assertThat(follower.machine().applied())
                .isEqualTo(cluster.leader().machine().applied());

        cluster.counts.clear();
        for (int i = 0; i < 200; i++) {
            cluster.call(cluster.leader(), true, call -> {});
            cluster.run(MILLI / 3);
        }
        assertThat(cluster.counts.get("AppendEntries"))
                .as("of which 400 carry entries")
                .isLessThan(440);
    }

    @Test
    void aFollowerCatchesUpByMegabytesPerRoundTrip() {
        SteadyCluster cluster = new SteadyCluster(20 * MILLI, FSYNC, 50_000);
        SimNode behind = cluster.followers().get(0);
        cluster.cutOff = behind;
        for (int i = 0; i < 300; i++) {
            cluster.call(cluster.leader(), true, call -> {});
        }
        cluster.run(450 * MILLI);
        cluster.cutOff = null;
        for (long before = behind.log().last().index(); behind.log().last().index() == before; ) {
            cluster.run(MILLI);
        }

        cluster.run(7 * cluster.roundTrip);

        assertThat(behind.log().last().index())
                .as("15 MB")
                .isGreaterThan(300)
                .isEqualTo(cluster.leader().log().last().index());
    }

    @Test
    void aFollowerThatCatchesUpKeepsASaturatedLinkBusy() {
        SteadyCluster cluster = new SteadyCluster(20 * MILLI, FSYNC, 50_000);
        SimNode behind = cluster.followers().get(0);
        cluster.cutOff = behind;
        for (int burst = 0; burst < 2; burst++) {
            for (int i = 0; i < 300; i++) {
                cluster.call(cluster.leader(), true, call -> {});
            }
            cluster.run(1_000 * MILLI);
        }
        cluster.cutOff = null;
        cluster.perMessage = 2 * MILLI;
        for (long ramp = behind.log().last().index() + 50; behind.log().last().index() < ramp; ) {
            cluster.run(MILLI);
        }
        long before = behind.log().last().index();

        cluster.run(400 * MILLI);

        assertThat(behind.log().last().index() - before)
                .as("of the 400 entries that the link carries")
                .isGreaterThan(370);
    }

    @Test
    void aBatchCostsFourMessagesAndThreeFsyncs() {
        assertThat(costOfOne(true, true)).isEqualTo(Map.of("AppendEntries", 2, "Matched", 2, "fsync", 3));
        assertThat(costOfOne(false, true))
                .isEqualTo(Map.of("Propose", 1, "AppendEntries", 2, "Matched", 2, "fsync", 3, "Outcomes", 1));
    }

    @Test
    void aReadCostsTwoMessagesAndNoFsync() {
        assertThat(costOfOne(true, false)).isEqualTo(Map.of("Heartbeat", 1, "HeartbeatReply", 1));
        assertThat(costOfOne(false, false))
                .isEqualTo(Map.of("ReadIndex", 1, "Heartbeat", 1, "HeartbeatReply", 1, "ReadReady", 1));
    }

    /** Averages 1,000 requests, one after the other, and omits what fewer than one in fifty cause. */
    private static Map<String, Integer> costOfOne(boolean onLeader, boolean command) {
        SteadyCluster cluster = new SteadyCluster(MILLI / 20, MILLI / 20);
        SimNode node = onLeader ? cluster.leader() : cluster.followers().get(0);
        cluster.counts.clear();
        for (int i = 0; i < 1_000; i++) {
            cluster.call(node, command, call -> {});
            cluster.run(MILLI / 5);
        }
        cluster.counts.values().removeIf(count -> count < 20);
        cluster.counts.replaceAll((type, count) -> (count + 980) / 1_000);
        return cluster.counts;
    }
}
