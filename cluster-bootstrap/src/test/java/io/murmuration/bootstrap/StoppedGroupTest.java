package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped group leaves nothing behind, and its name can be used again. */
final class StoppedGroupTest {
    private static final int ROUNDS = 3;
    private static final String INDEX = "io.murmuration.persistence.journal.StreamIndex";

    /** The rows of a class histogram for this project's classes, meters, Jackson's mappers and actors. */
    private static final Pattern COUNTED =
            Pattern.compile("(\\d+) +\\d+ +(io\\.murmuration\\.\\S+|\\S+\\.(Meter\\$Id|\\w+Mapper|ActorCell)\\b)");

    private LocalNodes nodes;

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void leavesNoActorsOrStateAndIsReachedThroughArteryAfterEachRestart() {
        MurmurationNode n1 = nodes.start("n1", "n1,n2", "-Dmurmuration.links.enabled=off");
        MurmurationNode n2 = nodes.start("n2", "n1,n2", "-Dmurmuration.links.enabled=off");
        List<WeakReference<Object>> machines = new ArrayList<>();
        Replica<Long> staying = n2.start(nodes.counter("churn"));

        for (int run = 1; run <= 3; run++) {
            machines.add(runOnce(n1, staying, run));
            await().atMost(LONG).until(() -> !n1.system().printTree().contains("churn"));
        }
        GroupClient client = n1.client("unknown", LocalNodes.Change.class, LocalNodes.Question.class);
        result(Murmuration.get(n1.system()).stop(client.group()));

        await().atMost(LONG).until(() -> !n1.system().printTree().contains("unknown"));
        await().atMost(LONG).until(() -> {
            System.gc();
            return machines.stream().allMatch(machine -> machine.refersTo(null));
        });
    }

    /** Counts objects, because the used heap includes garbage that even a full collection may leave in place. */
    @Test
    void leavesOnlyItsJournalIndexWhetherItWasStoppedDeletedOrSharded() throws JMException {
        MurmurationNode node = nodes.start("n1", "n1", "-Dmurmuration.election-timeout=200ms");
        nodes.start("n2", "n1"); // Artery would keep the messages for a configured node that is down.
        churn(node, "first");
        await().atMost(LONG).until(() -> !node.system().printTree().contains("first"));
        Map<String, Long> before = instances();
        assertThat(before).containsKey(INDEX);
        // A gauge shares its key with the sample that registered it. Any later sample has a second one.
        before.computeIfPresent("io.murmuration.actor.metrics.GaugeValues$Series", (type, count) -> 2 * count);

        for (int round = 0; round < ROUNDS; round++) {
            churn(node, "churn" + round);
        }

        await().atMost(LONG).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            scrape();
            Map<String, Long> grown = instances();
            grown.entrySet().removeIf(type -> type.getValue() - before.getOrDefault(type.getKey(), 0L) < ROUNDS);
            // The pools add threads under load, whatever the number of groups.
            assertThat(grown.keySet()).allMatch(type -> type.equals(INDEX) || type.contains(".actor.dispatch."));
        });
    }

    private void churn(MurmurationNode node, String name) {
        Replica<Long> stopped = node.start(nodes.counter(name + "-stopped"));
        Replica<Long> deleted = node.start(nodes.counter(name + "-deleted"));
        ShardedService service = node.start(ShardedGroup.of(
                name,
                nodes.counter(name).machine(),
                LocalNodes.Change.class,
                change -> "key",
                ShardSettings.ofShards(1).withReplicationFactor(1)));
        Stream.of(stopped, deleted, service).forEach(LocalNodes::add);
        result(deleted.admin().snapshot(LONG));
        scrape();
        result(Murmuration.get(node.system()).stop(stopped.group()));
        result(deleted.admin().deleteGroup(LONG));
        result(Sharding.get(node.system()).stop(name));
    }

    private void scrape() {
        assertThat(MetricsNodes.get(nodes.managementPort(), "/metrics").statusCode())
                .isEqualTo(200);
    }

    /** Counts the instances that survive a full collection, by class. */
    private static Map<String, Long> instances() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {null},
                        new String[] {String[].class.getName()});
        Map<String, Long> counts = new TreeMap<>();
        COUNTED.matcher(histogram)
                .results()
                .forEach(row -> counts.merge(row.group(2), Long.valueOf(row.group(1)), Long::sum));
        return counts;
    }

    /** Both members are needed for a quorum, so the command proves that messages reach the restarted one. */
    private WeakReference<Object> runOnce(MurmurationNode node, Replica<Long> other, long sum) {
        Group<Long> group = nodes.counter("churn");
        Replica<Long> replica = node.start(group);
        assertThat(add(other)).isEqualTo(sum);
        assertThat(result(replica.readIndexed(state -> state, LONG)).value()).isEqualTo(sum);
        assertThat(node.system().printTree()).contains("churn");
        result(Murmuration.get(node.system()).stop("churn"));
        return new WeakReference<>(group.machine());
    }
}
