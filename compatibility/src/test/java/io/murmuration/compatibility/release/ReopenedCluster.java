package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Murmuration;
import io.murmuration.StateComparison;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Three nodes on existing data directories with entities. Each must manage with its own files. */
final class ReopenedCluster implements AutoCloseable {
    /** Converts the tables of two nodes, compared with {@link EntitiesWriter#STORAGE}. */
    static final Map<String, String> OTHER_STORAGE = Map.of("n1", "heap", "n2", "disk", "n3", "disk");

    static final String FETCHED = "the snapshots that replicas fetched instead of reading their own";

    final FixtureCluster nodes;
    private final MeterRegistry meters = new SimpleMeterRegistry();

    ReopenedCluster(Path data, Map<String, String> storage) {
        nodes = new FixtureCluster(data, NAMES, name -> options(storage.get(name)));
        NAMES.forEach(
                name -> Murmuration.get(nodes.node(name).system()).metrics().bindTo(meters));
    }

    /** Creates the directories of the nodes with {@code murmuration restore}. */
    static void restore(Path data, Object... arguments) {
        for (String node : NAMES) {
            List<Object> all = new ArrayList<>(List.of(
                    "restore",
                    "--data-dir=" + data.resolve(node),
                    "--node=" + node,
                    "--members=" + String.join(",", NAMES)));
            all.addAll(List.of(arguments));
            murmuration(all.toArray());
        }
    }

    /** No group may start anew in place of one that cannot be read, and no follower may fall behind a snapshot. */
    private static List<String> options(String storage) {
        List<String> options = new ArrayList<>(EntitiesWriter.options(storage));
        options.addAll(List.of("-Dmurmuration.bootstrap-mode=never", "-Dmurmuration.tail-bytes-max=1MiB"));
        return options;
    }

    /** Requires equal replicas and correct indices, and that no node has fetched a snapshot to get them. */
    void requireIntact() {
        List<CompletionStage<StateComparison>> comparisons =
                Murmuration.get(nodes.node("n1").system()).replicas().stream()
                        .map(replica -> replica.admin().verify(Duration.ofMinutes(1)))
                        .toList();
        assertThat(comparisons).map(FixtureNode::join).isNotEmpty().allMatch(StateComparison::consistent);
        assertThat(meters.get("murmuration.snapshots").tag("result", "received").meters())
                .as(FETCHED)
                .map(meter -> meter.measure().iterator().next().getValue())
                .containsExactly(0.0, 0.0, 0.0);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
