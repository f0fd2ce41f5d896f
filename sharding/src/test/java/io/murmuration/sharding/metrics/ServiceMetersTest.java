package io.murmuration.sharding.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.Placement.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the meters of one service on the node n1. */
final class ServiceMetersTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final List<CompletableFuture<Placement>> reads = new ArrayList<>();
    private final ServiceMeters meters = new ServiceMeters("bank", "n1", timeout -> {
        reads.add(new CompletableFuture<>());
        return reads.get(reads.size() - 1);
    });

    private static Placement placement() {
        List<Placement.Node> nodes = IntStream.range(0, 200)
                .mapToObj(i ->
                        new Placement.Node("n" + i, "", i < 198 ? NodeState.UP : NodeState.DEAD, 10 + i, 3 + i, false))
                .toList();
        Placement.Move move = new Placement.Move("bank-0-of-1", MoveKind.REPAIR, null, "n2", Instant.EPOCH, null);
        return new Placement("bank", 3, false, "Moving.", nodes, List.of(), List.of(), List.of(move), 7, 9);
    }

    private CompletableFuture<Void> refreshAt(long millis) {
        return meters.refresh(List.of(registry), Duration.ofMillis(millis).toNanos());
    }

    private double value(String name, String... tags) {
        return registry.get("murmuration.sharding." + name)
                .tags("node", "n1", "sharded_service", "bank")
                .tags(tags)
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    void exportsTheSameFewSeriesForAnyNumberOfNodes() {
        var _ = refreshAt(0);
        reads.get(0).complete(placement());

        assertThat(registry.getMeters()).hasSize(14);
        assertThat(value("replicas")).isEqualTo(11);
        assertThat(value("leaders")).isEqualTo(4);
        assertThat(value("balanced")).isZero();
        assertThat(value("nodes", "state", "dead")).isEqualTo(2);
        assertThat(value("moves.in.progress", "kind", "repair")).isOne();
        assertThat(value("moves.in.progress", "kind", "leader")).isZero();
        assertThat(value("moves.completed", "kind", "leader")).isEqualTo(9);
    }

    @Test
    void readsOneAtATimeAndAtMostOnceASecond() {
        assertThat(refreshAt(0)).isSameAs(refreshAt(5_000)).isNotDone();
        reads.get(0).complete(placement());
        assertThat(refreshAt(999)).isCompleted();
        assertThat(reads).hasSize(1);

        assertThat(refreshAt(1_000)).isNotDone();
        assertThat(reads).hasSize(2);
    }

    @Test
    void inventsNoValuesAndKeepsTheLastOnesWhileThePlacementIsUnavailable() {
        CompletableFuture<Void> first = refreshAt(0);
        reads.get(0).completeExceptionally(new IllegalStateException());
        assertThat(first).isCompleted();
        assertThat(registry.getMeters()).hasSize(1);

        var unused = refreshAt(1_000);
        reads.get(1).complete(placement());
        assertThat(value("placement.available")).isOne();

        unused = refreshAt(2_000);
        reads.get(2).completeExceptionally(new IllegalStateException());
        assertThat(value("placement.available")).isZero();
        assertThat(value("moves.completed", "kind", "replica")).isEqualTo(7);
    }

    @Test
    void leavesNoMeterBehindEvenIfAReadEndsLater() {
        var unused = refreshAt(0);
        reads.get(0).complete(placement());
        unused = refreshAt(1_000);

        meters.close();
        reads.get(1).complete(placement());

        assertThat(registry.getMeters()).isEmpty();
    }
}
