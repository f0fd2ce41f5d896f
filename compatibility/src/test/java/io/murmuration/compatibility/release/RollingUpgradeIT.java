package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JVMs of 0.1.0 are upgraded under load, rolled back before the activation, and refused after it. */
@Tag("slow")
final class RollingUpgradeIT {

    private static final Duration LONG = FixtureNode.TIMEOUT;
    private static final String HOLD = "-Dmurmuration.feature-level-max=0";
    private static final String LATEST = "featureLevel=" + FeatureLevel.LATEST + ",";
    private static final Pattern REFUSAL = Pattern.compile("replica stops .*version of Murmuration wrote it");

    private final AtomicLong lastId = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final Set<JvmNode> serving = ConcurrentHashMap.newKeySet();

    @Test
    void losesNoAcknowledgedCommand() throws Exception {
        String release = Release.V0_1_0.classPath();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (JvmCluster cluster = JvmCluster.create()) {
            List<JvmNode> nodes = nodes(cluster, release);
            JvmNode n1 = nodes.get(0);
            JvmNode n2 = nodes.get(1);
            JvmNode n3 = nodes.get(2);
            cluster.run(() -> {
                cluster.startAll(LONG);
                serving.addAll(nodes);
                var _ = load.scheduleWithFixedDelay(() -> serving.forEach(this::add), 0, 30, TimeUnit.MILLISECONDS);
                awaitSnapshotOf(n1);

                restart(n1, null);
                for (JvmNode leader : List.of(n2, n1)) {
                    lead(leader);
                    assertThat(ask(n1, "add-ordered")).contains("Unsupported", "feature level 1");
                    assertThat(ask(n1, "add-sorted")).isEqualTo("done [b, c]");
                    assertThat(ask(n3, "add")).startsWith("done");
                }
                assertThat(n1.ask("verify").join()).matches("\\[] \\{n2=.* Upgrade it., n3=.* Upgrade it.}");
                assertThat(n2.printed() + n3.printed()).doesNotContain("cannot read", "murmuration.verify");
                restart(n2, null);
                restart(n3, null, HOLD);
                nodes.forEach(this::awaitSnapshotOf);
                assertThat(status(n1)).contains("featureLevel=0");
                assertThat(n2.ask("verify").join()).isEqualTo("[] {}");

                restart(n1, release);
                assertThat(n1.printed()).doesNotContain("cannot be used", "has no state", "cannot read", "was dropped");
                lead(n1);
                restart(n1, null);
                restart(n3, null);
                nodes.forEach(
                        node -> await().atMost(LONG).until(() -> status(node).contains(LATEST)));
                assertThat(ask(n2, "add-ordered")).isEqualTo("done [c, b, a]");
                awaitSnapshotOf(n2);

                stop(n2);
                n2.classPath(release).begin();
                // Which of the new records the release meets first depends on where the journal was compacted.
                await().atMost(LONG).until(() -> REFUSAL.matcher(n2.output()).find());
                n2.kill();
                n2.classPath(null).start();
                serving.clear();
                requireAllAcknowledgedCommands(nodes);
                assertThat(n2.ask("verify").join()).isEqualTo("[] {}");
            });
        } finally {
            load.shutdownNow();
        }
    }

    private static List<JvmNode> nodes(JvmCluster cluster, String classPath) {
        String addresses = FixtureNode.freeAddresses();
        return FixtureNode.NAMES.stream()
                .map(name -> cluster.node(
                                name,
                                UpgradeNode.class,
                                "--node",
                                name,
                                "--members",
                                String.join(",", FixtureNode.NAMES),
                                "--addresses",
                                addresses,
                                "--data-dir",
                                cluster.folder(name).toString(),
                                "-Dmurmuration.bootstrap.management=off",
                                "-Dmurmuration.snapshot-every-bytes=16KiB",
                                "-Dmurmuration.tail-bytes-max=0")
                        .classPath(classPath))
                .toList();
    }

    private void requireAllAcknowledgedCommands(List<JvmNode> nodes) {
        Set<Long> required = Set.copyOf(acknowledged);
        String state = await().atMost(LONG)
                .until(
                        () -> nodes.stream()
                                .map(node -> node.ask("read").join())
                                .distinct()
                                .toList(),
                        states -> states.size() == 1 && !states.get(0).startsWith("!"))
                .get(0);
        Set<Long> ids = Stream.of(state.substring(state.indexOf('[') + 1, state.length() - 1)
                        .split(", ", -1))
                .map(Long::valueOf)
                .collect(Collectors.toSet());

        assertThat(required).hasSizeGreaterThan(500).allMatch(ids::contains);
        assertThat(failures).noneMatch(failure -> failure.matches(".*(Unsupported|Rejected|ReplyLost).*"));
    }

    private CompletableFuture<String> send(JvmNode node, String request) {
        long id = lastId.incrementAndGet();
        return node.ask(request + " " + id).thenApply(answer -> {
            if (answer.startsWith("done")) {
                acknowledged.add(id);
            }
            return answer;
        });
    }

    private void add(JvmNode node) {
        var _ = send(node, "add").thenAccept(answer -> {
            if (!answer.startsWith("done")) {
                failures.add(answer);
            }
        });
    }

    private String ask(JvmNode node, String request) {
        return send(node, request).join();
    }

    private static String status(JvmNode node) {
        return node.ask("status").join();
    }

    private static void lead(JvmNode node) {
        await().atMost(LONG).until(() -> !node.ask("lead " + node.name()).join().startsWith("!"));
    }

    private void stop(JvmNode node) {
        serving.remove(node);
        node.terminate();
        node.awaitExit(LONG);
    }

    /** A null class path is that of this build. */
    private void restart(JvmNode node, String classPath, String... options) {
        stop(node);
        node.classPath(classPath).options(options).start();
        await().atMost(LONG).until(() -> !node.ask("read").join().startsWith("!"));
        serving.add(node);
    }

    /** Waits until the running process has written a snapshot of its own. */
    private void awaitSnapshotOf(JvmNode node) {
        long before = snapshotIndex(node);
        await().atMost(LONG).until(() -> snapshotIndex(node) > before);
    }

    private static long snapshotIndex(JvmNode node) {
        return Long.parseLong(status(node).replaceFirst(".* snapshot=(\\d+).*", "$1"));
    }
}
