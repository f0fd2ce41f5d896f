package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimVolume;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service gives a replica to a node whose volume has little room. */
@Tag("extended")
@Tag("cpu")
final class NewReplicaTest {
    private static final int WEIGHT = 8_000;
    private static final int ENTITIES = 20;
    private static final long STORE_BYTES = 2L * WEIGHT * ENTITIES;

    private final FlowCluster cluster = new FlowCluster(
            new FlowProfile(1, FlowProfile.Shape.SHARDED_ENTITIES, 3, 1, false, T / 50, WEIGHT, ENTITIES, 160),
            new Trace(null));

    /** With the reserve gone on two nodes, every shard that they share would refuse its commands. */
    @Test
    void aNewReplicaWaitsForSpaceInsteadOfTakingTheReserve() {
        cluster.begin();
        // Every other round deletes the entities, so that the log is compacted while they stay few.
        for (int round = 0; round < 11; round++) {
            cluster.keys.forEach(key -> {
                var _ = cluster.client(cluster.leader()).ask(new Chores.Work(key, 0), Duration.ofSeconds(5));
            });
            cluster.engine.runFor(T);
        }
        SimNode node = cluster.followers().get(0);
        cluster.kill(node);
        node.host().nodes().forEach(SimNode::lose);
        node.host().wipe();
        SimVolume volume = node.host().volume();
        volume.resize(16 * STORE_BYTES);
        volume.leave(3 * STORE_BYTES);
        cluster.start(node);

        assertThat(levelsDuring(60 * T, volume)).doesNotContain(DiskLevel.FULL, DiskLevel.EXHAUSTED);
        assertThat(volume.space().status().toString()).contains("waits for space");

        volume.leave(16 * STORE_BYTES);
        levelsDuring(T, volume);
        cluster.await(cluster::isIdle, "The replica is not refilled");
    }

    private Set<DiskLevel> levelsDuring(long nanos, SimVolume volume) {
        Set<DiskLevel> levels = EnumSet.noneOf(DiskLevel.class);
        for (long left = nanos; left > 0; left -= T / 5) {
            cluster.engine.runFor(T / 5);
            volume.measure();
            levels.add(volume.space().status().level());
        }
        return levels;
    }
}
