package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every shard of a simulated service gets more commands than it can answer. */
@Tag("slow")
@Tag("cpu")
final class OverloadedShardsTest {
    private static final int NODES = 3;
    private static final int SHARDS = 9;
    private static final int CALLS_PER_TIMEOUT = 30;

    @Test
    void theLeadershipsStaySpread() {
        FlowProfile profile =
                new FlowProfile(1, FlowProfile.Shape.SHARDED_ENTITIES, NODES, SHARDS, false, T / 2, 600, 20, 3_200);
        FlowCluster cluster = new FlowCluster(profile, new Trace(null));
        cluster.begin();
        cluster.engine.runFor(40 * T);

        for (int call = 0; call < 60 * CALLS_PER_TIMEOUT; call++) {
            var _ = cluster.client(cluster.nodes().get(call % NODES))
                    .ask(new Chores.Work("k" + call % 300, profile.foldNanos()), Duration.ofNanos(10 * T));
            cluster.engine.runFor(T / CALLS_PER_TIMEOUT);
            for (SimNode node : cluster.nodes()) {
                // Each other node may have given away one shard on trial.
                assertThat(node.host().nodes().stream()
                                .skip(1)
                                .filter(SimNode::leads)
                                .count())
                        .isLessThanOrEqualTo(SHARDS / NODES + NODES - 1);
            }
        }
    }
}
