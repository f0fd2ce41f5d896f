package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * JVMs of a release are upgraded under load, and one is rolled back on the way. They run a group and a sharded service
 * whose commands have idempotency keys, set timers, emit effects and send commands between shards.
 */
@Tag("extended")
@Tag("parallel")
final class ServicesUpgradeIT {
    private static final Duration LONG = FixtureNode.TIMEOUT;
    private static final List<String> TARGETS = List.of(Jobs.GROUP, Jobs.SERVICE);

    /** The plain group, the shards and the placement group. */
    private static final int GROUPS = Jobs.SHARDS + 2;

    private static final int IN_FLIGHT_MAX = 64;

    private final AtomicInteger lastJob = new AtomicInteger();

    /** The reply to each acknowledged request. */
    private final Map<String, String> replies = new ConcurrentHashMap<>();

    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final List<JvmNode> serving = new CopyOnWriteArrayList<>();

    /** Bounds the requests in flight, so that a slow machine gets less load. */
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX);

    @OnNewestRelease
    void appliesEverythingExactlyOnce(Release release) throws Exception {
        String old = release.classPath();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (JvmCluster cluster = JvmCluster.create()) {
            List<JvmNode> nodes = nodes(cluster, old);
            JvmNode n1 = nodes.get(0);
            JvmNode n2 = nodes.get(1);
            JvmNode n3 = nodes.get(2);
            cluster.run(() -> {
                cluster.startAll(LONG);
                nodes.forEach(this::serve);
                var unused = load.scheduleWithFixedDelay(this::startJob, 0, 40, TimeUnit.MILLISECONDS);

                // Commands that the release sent are certain to be in flight when this build takes over.
                succeed(n2, "pause 1");
                restart(n1, null);
                succeed(n1, "lead n1");
                assertThat(succeed(n1, "resume 1"))
                        .as("why the pause was broken")
                        .isEqualTo("Optional.empty");
                requireEqualReplicas(n1);

                // And the other way around.
                succeed(n1, "pause 2");
                restart(n1, old);
                succeed(n1, "lead n1");
                assertThat(succeed(n1, "resume 2"))
                        .as("why the pause was broken")
                        .isEqualTo("Optional.empty");

                for (JvmNode node : List.of(n2, n3, n1)) {
                    restart(node, null);
                }
                awaitWorkOn(n1);
                load.shutdown();
                assertThat(load.awaitTermination(LONG.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                requireEachStepOnce(nodes);
                requireEqualReplicas(n2);
                for (JvmNode node : nodes) {
                    awaitAllReplicas(node, "featureLevel=" + FeatureLevel.LATEST + ",");
                }
            });
        } finally {
            load.shutdownNow();
        }
    }

    @ParameterizedTest
    @MethodSource(ReleasedData.EARLIER_WITH_SERVICES)
    @Tag("slow")
    void upgradesEarlierReleases(Release release) throws Exception {
        appliesEverythingExactlyOnce(release);
    }

    private static List<JvmNode> nodes(JvmCluster cluster, String classPath) throws IOException {
        Path data = Files.createDirectory(cluster.folder("data"));
        String addresses = FixtureNode.freeAddresses();
        List<JvmNode> nodes = new ArrayList<>();
        for (String name : NAMES) {
            List<String> options = new ArrayList<>(FixtureNode.options(name, NAMES, addresses, data));
            // Leaders stay where the test puts them.
            options.add("-Dmurmuration.sharding.concurrent-transfers=0");
            options.add("-Dmurmuration.journal.segment-bytes=256KiB");
            nodes.add(cluster.node(name, JobsNode.class, options.toArray(String[]::new))
                    .classPath(classPath));
        }
        return nodes;
    }

    private void startJob() {
        if (!room.tryAcquire(TARGETS.size())) {
            return;
        }
        int job = lastJob.incrementAndGet();
        List<JvmNode> nodes = List.copyOf(serving);
        for (String target : TARGETS) {
            String request = "start " + target + " " + job;
            var unused = nodes.get(job % nodes.size()).ask(request).whenComplete((answer, exited) -> {
                if (exited == null && answer.startsWith("!")) {
                    failures.add(answer);
                } else if (exited == null) {
                    replies.put(request, answer);
                }
                room.release();
            });
        }
    }

    /** Restarts a node on a snapshot and a later log that both hold unfinished work. Null stands for this build. */
    private void restart(JvmNode node, String classPath) {
        awaitWorkOn(node);
        succeed(node, "snapshot");
        awaitWorkOn(node);
        serving.remove(node);
        node.terminate();
        node.awaitExit(LONG);
        requireNothingUnreadable(node);
        node.classPath(classPath).start();
        serve(node);
    }

    private void serve(JvmNode node) {
        succeed(node, "ready");
        awaitAllReplicas(node, "why=null");
        requireNothingUnreadable(node);
        serving.add(node);
    }

    /** Waits for more acknowledgements, and until the group and all shards have timers, effects and keys. */
    private void awaitWorkOn(JvmNode node) {
        int before = replies.size();
        eventually().until(() -> replies.size() >= before + 30);
        awaitJobReplicas(node, "timers=[1-9]\\d*, effects=[1-9]\\d*, idempotencyKeys=[1-9]");
    }

    /** Leaves out the placement group, which has timers and effects of its own. */
    private static void awaitJobReplicas(JvmNode node, String statusPattern) {
        Pattern expected = Pattern.compile(statusPattern);
        eventually()
                .untilAsserted(() -> assertThat(onEachReplica(node, "status"))
                        .filteredOn(status -> !status.contains("-placement"))
                        .hasSize(GROUPS - 1)
                        .allMatch(expected.asPredicate(), statusPattern));
    }

    /** Repeats every request with its key, which also settles those whose outcome was unknown. */
    private void requireEachStepOnce(List<JvmNode> nodes) {
        eventually().until(() -> room.availablePermits() == IN_FLIGHT_MAX);
        assertThat(failures).noneMatch(failure -> failure.matches(".*(Unsupported|Rejected|KeyReused|ReplyLost).*"));
        List<Integer> jobs = IntStream.rangeClosed(1, lastJob.get()).boxed().toList();
        for (String target : TARGETS) {
            List<String> requests =
                    jobs.stream().map(job -> "start " + target + " " + job).toList();
            List<CompletableFuture<String>> answers =
                    requests.stream().map(nodes.get(0)::ask).toList();
            for (int at = 0; at < requests.size(); at++) {
                String answer = answers.get(at).join();
                assertThat(answer)
                        .as(requests.get(at))
                        .doesNotStartWith("!")
                        .isEqualTo(replies.getOrDefault(requests.get(at), answer));
            }
        }
        for (JvmNode node : nodes) {
            awaitJobReplicas(node, "timers=0, effects=0,");
            requireNothingUnreadable(node);
        }
        for (String target : TARGETS) {
            for (Jobs.Step step : Jobs.Step.values()) {
                String done = succeed(nodes.get(1), "done " + target + " " + step);
                assertThat(Pattern.compile("\\d+").matcher(done).results().map(job -> Integer.valueOf(job.group())))
                        .as("the jobs of %s with the step %s", target, step)
                        .containsExactlyInAnyOrderElementsOf(
                                step == Jobs.Step.SENT && target.equals(Jobs.GROUP) ? List.of() : jobs);
            }
        }
    }

    private static void requireEqualReplicas(JvmNode node) {
        assertThat(onEachReplica(node, "verify"))
                .as("the differing and the silent replicas")
                .hasSize(GROUPS)
                .containsOnly("[] {}");
    }

    /** A node could otherwise hide what it cannot read, by fetching a snapshot from its peers. */
    private static void requireNothingUnreadable(JvmNode node) {
        assertThat(node.printed())
                .doesNotContain("cannot be used", "has no state", "cannot read", "was dropped", "diverge");
    }

    private static void awaitAllReplicas(JvmNode node, String inStatus) {
        eventually()
                .untilAsserted(() -> assertThat(onEachReplica(node, "status"))
                        .hasSize(GROUPS)
                        .allMatch(status -> status.contains(inStatus), inStatus));
    }

    private static List<String> onEachReplica(JvmNode node, String request) {
        return List.of(node.ask(request).join().split(Pattern.quote(JobsNode.SEPARATOR), -1));
    }

    /** Repeats a request until it does not fail. */
    private static String succeed(JvmNode node, String request) {
        return eventually().until(() -> node.ask(request).join(), answer -> !answer.startsWith("!"));
    }

    private static ConditionFactory eventually() {
        return await().atMost(LONG).pollDelay(Duration.ZERO);
    }
}
