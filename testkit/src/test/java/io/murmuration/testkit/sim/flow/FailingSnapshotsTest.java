package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.flow.FlowProfile.Shape;
import io.murmuration.testkit.sim.node.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots fail although the journal works, so a log fills up. The first node has a higher priority. */
@Tag("slow")
@Tag("cpu")
final class FailingSnapshotsTest {
    private final FlowProfile profile = new FlowProfile(1, Shape.PLAIN, 3, 0, true, T / 4, 8_000, 20, 160);
    private final FlowCluster cluster = new FlowCluster(profile, new Trace(null));

    private OpenLoad.Tally offer(long nanos) {
        return OpenLoad.steady(profile, 0.5, nanos, 10 * T, 1)
                .run(cluster, cluster.nodes().subList(1, 3));
    }

    @Test
    void aLeaderWhoseLogStaysFullGivesWay() {
        cluster.begin();
        cluster.leader().disk().refuseSnapshots();

        OpenLoad.Tally calls = offer(300 * T);

        assertThat(calls.refused).isPositive();
        assertThat(calls.answered).as("%s", calls).isGreaterThan(calls.offered * 8 / 10);
        assertThat(offer(20 * T)).matches(OpenLoad.Tally::isServed);
    }

    @Test
    void leadersWhoseLogsAreAllFullGiveWayRarely() {
        cluster.begin();
        cluster.nodes().forEach(node -> node.disk().refuseSnapshots());
        offer(500 * T);
        long leaders = cluster.loaded.checker().leaders();

        offer(240 * T);

        assertThat(cluster.loaded.checker().leaders() - leaders)
                .as("transfers, of which 12 would fit")
                .isLessThan(6);
    }
}
