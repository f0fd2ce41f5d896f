package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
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
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * JVMs of a release are upgraded under load. One is rolled back and upgraded again, and after the activation one is
 * killed. They run groups and sharded services whose commands have idempotency keys, set timers, emit effects, send
 * commands, write indexed rows, await answers and publish events. If the release has this build's feature level, there
 * is nothing to activate, and the other steps are the same.
 */
@Tag("extended")
@Tag("parallel")
final class ServicesUpgradeIT {
    private static final Duration LONG = FixtureNode.TIMEOUT;
    private static final int IN_FLIGHT_MAX = 64;
    private static final Pattern REFUSAL =
            Pattern.compile("^\\d.*n[12] runs this group below feature level 8\\. Stop all nodes, and start ");
    private static final Pattern EVENT = Pattern.compile("(\\d+) (\\S+) ([A-Z]+) (\\d+)");

    /** The full load would starve a starting JVM, and each job that is added meanwhile must be checked. */
    private static final int TICKS_PER_JOB_IN_RESTART = 8;

    private final AtomicInteger ticks = new AtomicInteger();
    private final AtomicInteger lastJob = new AtomicInteger();

    /** The reply to each acknowledged request. */
    private final Map<String, String> replies = new ConcurrentHashMap<>();

    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final List<JvmNode> serving = new CopyOnWriteArrayList<>();

    /** Bounds the requests in flight, so that a slow machine gets less load. */
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX);

    private final List<String> targets = new ArrayList<>(List.of(Jobs.GROUP, Jobs.SERVICE, TableJobs.SERVICE));

    /** The plain groups and the shards. */
    private int jobGroups = 1 + Jobs.SHARDS + TableJobs.SHARDS;

    private int placementGroups = 2;

    /** Of the last node only, because it slows the start. */
    private final int managementPort = FreePorts.take(1).getFirst();

    private final List<String> jvmOptions = new ArrayList<>();

    /** Where a consumer of {@link TableJobs} continues in each shard, on nodes of either build. */
    private final List<String> offsets = new ArrayList<>(Collections.nCopies(TableJobs.SHARDS, Feed.START));

    /** The jobs in the events that it has read. */
    private final Map<Jobs.Step, List<Integer>> consumed = new EnumMap<>(Jobs.Step.class);

    @Test
    void appliesEverythingExactlyOnce() throws Exception {
        run(false);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void alsoWithEntitiesOverHttp() throws Exception {
        run(true);
    }

    /** The test takes no snapshot, so each node restarts on a log with results of the other fold. */
    @Test
    @Tag("slow")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aChangedFoldIsRolledOutAndBackWithoutAVersion() throws Exception {
        underLoad(Release.NEWEST, false, nodes -> {
            nodes.forEach(node -> replace(node, JvmNode::terminate, null));
            nodes.forEach(node -> awaitAllReplicas(node, "featureLevel=" + FeatureLevel.LATEST + ","));
            JvmNode n1 = nodes.get(0);
            List<JvmNode> others = nodes.subList(1, nodes.size());
            String changed = "-D" + TableJobs.CHANGED + "=true";

            replace(withOptions(n1, changed), JvmNode::terminate, null);
            leadWithFold(n1, true);
            others.forEach(node -> replace(withOptions(node, changed), JvmNode::terminate, null));

            succeed(n1, "lead " + n1.name());
            replace(withOptions(n1), JvmNode::kill, null);
            leadWithFold(n1, false);
            others.forEach(node -> replace(withOptions(node), JvmNode::terminate, null));
        });
    }

    /** 0.5.0 cannot read the activation of level 8, so a rolling upgrade would end without a quorum. */
    @Test
    @Tag("slow")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aNodeRefusesToRunBesideAnOlderReleaseUntilAllHaveStopped() throws Exception {
        underLoad(Release.V0_5_0, false, nodes -> {
            JvmNode n3 = nodes.get(2);
            awaitWorkOn(n3);
            stop(n3, JvmNode::terminate);
            n3.classPath(null).start();
            requireRefusals(n3);
            awaitAcknowledgements();
            for (JvmNode old : nodes.subList(0, 2)) {
                awaitAllReplicas(old, "featureLevel=" + Release.V0_5_0.featureLevel() + ",");
                assertThat(onEachReplica(old, "verify"))
                        .as("the differing and the silent replicas")
                        .hasSize(jobGroups + placementGroups)
                        .allMatch(result -> result.startsWith("[] ") && !result.matches(".*\\bn[12]=.*"));
            }
            requireRefusals(n3);

            nodes.forEach(node -> stop(node, JvmNode::terminate));
            nodes.forEach(node -> node.classPath(null).begin());
            nodes.forEach(node -> node.awaitReady(LONG));
            nodes.forEach(this::serve);
            nodes.forEach(node -> awaitAllReplicas(node, "featureLevel=" + FeatureLevel.LATEST + ","));
            awaitWorkOn(n3);
        });
    }

    /** Waits for a further refusal, which shows that the node retries. It must not ask for traffic meanwhile. */
    private void requireRefusals(JvmNode node) {
        List<String> before = node.printed().lines().toList();
        eventually()
                .until(() ->
                        node.printed().lines().filter(REFUSAL.asPredicate()).anyMatch(line -> !before.contains(line)));
        URI management = URI.create("http://127.0.0.1:" + managementPort);
        assertThat(Requests.send(Requests.get(management, "/ready")).join().statusCode())
                .isGreaterThanOrEqualTo(500);
    }

    /** Callers get the results of this node's fold, and the followers store them although theirs is the other one. */
    private void leadWithFold(JvmNode node, boolean changed) {
        succeed(node, "lead " + node.name());
        int before = lastJob.get();
        eventually()
                .until(() -> IntStream.rangeClosed(before + 1, lastJob.get())
                                .mapToObj(job -> replies.get("start " + TableJobs.SERVICE + " " + job))
                                .filter(reply -> reply != null && reply.startsWith(TableJobs.CHANGED_REPLY) == changed)
                                .count()
                        >= 10);
        requireEqualReplicas(node);
    }

    private void run(boolean withEntities) throws Exception {
        Release release = Release.NEWEST;
        underLoad(release, withEntities, nodes -> {
            upgrade(nodes, release);
            rollBack(nodes.get(0), release);
            activate(nodes);
        });
    }

    private void underLoad(Release release, boolean withEntities, ThrowingConsumer<List<JvmNode>> deployments)
            throws Exception {
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (JvmCluster cluster = JvmCluster.create()) {
            // A killed JVM leaves RocksDB's native library in its temporary directory.
            jvmOptions.add("-Djava.io.tmpdir=" + Files.createDirectory(cluster.folder("temporary")));
            if (withEntities) {
                jvmOptions.add("-D" + JobsNode.ENTITIES + "=true");
                targets.addAll(List.of(EntityJobs.GROUP, EntityJobs.SERVICE));
                jobGroups += 1 + EntityJobs.SHARDS;
                placementGroups++;
            }
            List<JvmNode> nodes = nodes(cluster, release);
            nodes.forEach(this::withOptions);
            cluster.run(() -> {
                cluster.startAll(LONG);
                nodes.forEach(this::serve);
                // A new group refuses calls until it has activated the level.
                awaitAllReplicas(nodes.get(0), "featureLevel=" + release.featureLevel() + ",");
                var _ = load.scheduleWithFixedDelay(this::startJob, 0, 25L * targets.size(), TimeUnit.MILLISECONDS);
                deployments.accept(nodes);
                load.shutdown();
                assertThat(load.awaitTermination(LONG.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                requireEachStepOnce(nodes);
                requireEqualReplicas(nodes.get(1));
                for (JvmNode node : nodes) {
                    eventually()
                            .untilAsserted(() ->
                                    assertThat(onEachReplica(node, "findings")).containsOnly("[]"));
                }
            });
        } finally {
            load.shutdownNow();
        }
    }

    /** The first node holds the groups at the release's feature level. */
    private void upgrade(List<JvmNode> nodes, Release release) {
        JvmNode n1 = nodes.get(0);
        // Commands that the release sent are certain to be in flight when this build takes over.
        succeed(nodes.get(1), "pause 1");
        restart(withOptions(n1, "-Dmurmuration.feature-level-max=" + release.featureLevel()), null);
        takeOver(n1, "resume 1");
        restart(nodes.get(1), null);
        restart(nodes.get(2), null);
    }

    private void rollBack(JvmNode node, Release release) throws Exception {
        // Commands that this build sent are certain to be in flight when the release takes over.
        succeed(node, "pause 2");
        restart(node, release.classPath());
        takeOver(node, "resume 2");
        awaitAllReplicas(node, "featureLevel=" + release.featureLevel() + ",");
    }

    /** The first node meets the files of its first upgrade again, and then replays a log that spans the activation. */
    private void activate(List<JvmNode> nodes) {
        JvmNode n1 = nodes.get(0);
        restart(withOptions(n1), null);
        nodes.forEach(node -> awaitAllReplicas(node, "featureLevel=" + FeatureLevel.LATEST + ","));
        replace(n1, JvmNode::kill, null);
        awaitWorkOn(n1);
    }

    /** Makes a node lead a mixed cluster, and retries there some requests that the other build has answered. */
    private void takeOver(JvmNode node, String resume) {
        List<String> answered = replies.keySet().stream().limit(IN_FLIGHT_MAX).toList();
        succeed(node, "lead " + node.name());
        assertThat(succeed(node, resume)).as("why the pause was broken").isEqualTo("Optional.empty");
        requireSameReplies(node, answered);
        requireEqualReplicas(node);
    }

    private List<JvmNode> nodes(JvmCluster cluster, Release release) throws Exception {
        Path data = Files.createDirectory(cluster.folder("data"));
        String addresses = FixtureNode.freeAddresses();
        List<JvmNode> nodes = new ArrayList<>();
        for (String name : NAMES) {
            List<String> options = new ArrayList<>(FixtureNode.options(name, NAMES, addresses, data));
            // Leaders stay where the test puts them.
            options.add("-Dmurmuration.sharding.concurrent-transfers=0");
            options.add("-Dmurmuration.journal.segment-bytes=64KiB");
            if (name.equals(NAMES.getLast())) {
                options.add("-Dmurmuration.bootstrap.management=on");
                options.add("-Dpekko.management.http.port=" + managementPort);
            }
            options.addAll(EntitiesWriter.options(EntitiesWriter.STORAGE.get(name)));
            nodes.add(cluster.node(name, JobsNode.class, options.toArray(String[]::new))
                    .classPath(release.classPath()));
        }
        return nodes;
    }

    private JvmNode withOptions(JvmNode node, String... more) {
        return node.options(Stream.concat(jvmOptions.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private void startJob() {
        List<JvmNode> nodes = List.copyOf(serving);
        boolean skips = nodes.size() < NAMES.size() && ticks.incrementAndGet() % TICKS_PER_JOB_IN_RESTART != 0;
        if (nodes.isEmpty() || skips || !room.tryAcquire(targets.size())) {
            return;
        }
        int job = lastJob.incrementAndGet();
        for (String target : targets) {
            String request = "start " + target + " " + job;
            var _ = nodes.get(job % nodes.size()).ask(request).whenComplete((answer, exited) -> {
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
        replace(node, JvmNode::terminate, classPath);
    }

    private void replace(JvmNode node, Consumer<JvmNode> stop, String classPath) {
        awaitWorkOn(node);
        consumeOn(node);
        stop(node, stop);
        requireNothingUnreadable(node);
        node.classPath(classPath).start();
        serve(node);
    }

    private void stop(JvmNode node, Consumer<JvmNode> signal) {
        serving.remove(node);
        signal.accept(node);
        node.awaitExit(LONG);
    }

    private void consumeOn(JvmNode node) {
        EVENT.matcher(succeed(node, "events " + String.join(" ", offsets)))
                .results()
                .forEach(event -> {
                    offsets.set(Integer.parseInt(event.group(1)), event.group(2));
                    consumed.computeIfAbsent(Jobs.Step.valueOf(event.group(3)), step -> new ArrayList<>())
                            .add(Integer.valueOf(event.group(4)));
                });
    }

    private void serve(JvmNode node) {
        succeed(node, "ready");
        // Releases up to 0.6.0 print the problem as "why".
        awaitAllReplicas(node, "(why|problem)=null");
        requireNothingUnreadable(node);
        serving.add(node);
    }

    /** Waits for more acknowledgements, and until the group and all shards have timers, effects and keys. */
    private void awaitWorkOn(JvmNode node) {
        awaitAcknowledgements();
        awaitJobReplicas(node, "timers=[1-9]\\d*, effects=[1-9]\\d*, idempotencyKeys=[1-9]");
    }

    private void awaitAcknowledgements() {
        int before = replies.size();
        eventually().until(() -> replies.size() >= before + 30);
    }

    /** Leaves out the placement group, which has timers and effects of its own. */
    private void awaitJobReplicas(JvmNode node, String statusPattern) {
        Pattern expected = Pattern.compile(statusPattern);
        eventually()
                .untilAsserted(() -> assertThat(onEachReplica(node, "status"))
                        .filteredOn(status -> !status.contains("-placement"))
                        .hasSize(jobGroups)
                        .allMatch(expected.asPredicate(), statusPattern));
    }

    /** Repeats every request with its key, which also settles those whose outcome was unknown. */
    private void requireEachStepOnce(List<JvmNode> nodes) {
        eventually().until(() -> room.availablePermits() == IN_FLIGHT_MAX);
        assertThat(failures)
                .noneMatch(failure -> failure.matches(".*(Unsupported|Rejected|KeyReused|ReplyLost|HTTP (4..|500)).*"));
        List<Integer> jobs = IntStream.rangeClosed(1, lastJob.get()).boxed().toList();
        for (String target : targets) {
            requireSameReplies(
                    nodes.get(0),
                    jobs.stream().map(job -> "start " + target + " " + job).toList());
        }
        for (JvmNode node : nodes) {
            awaitJobReplicas(node, "timers=0, effects=0,");
            requireNothingUnreadable(node);
        }
        for (String target : targets) {
            for (Jobs.Step step : Jobs.Step.values()) {
                String done = succeed(nodes.get(1), "done " + target + " " + step);
                assertThat(Pattern.compile("\\d+").matcher(done).results().map(job -> Integer.valueOf(job.group())))
                        .as("the jobs of %s with the step %s", target, step)
                        .containsExactlyInAnyOrderElementsOf(
                                step == Jobs.Step.SENT && target.equals(Jobs.GROUP) ? List.of() : jobs);
            }
        }
        consumeOn(nodes.get(2));
        assertThat(consumed)
                .as("the jobs in the feed")
                .containsOnlyKeys(Jobs.Step.values())
                .allSatisfy((step, published) -> assertThat(published).containsExactlyInAnyOrderElementsOf(jobs));
    }

    private void requireSameReplies(JvmNode node, List<String> requests) {
        for (int from = 0; from < requests.size(); from += IN_FLIGHT_MAX) {
            List<String> batch = requests.subList(from, Math.min(from + IN_FLIGHT_MAX, requests.size()));
            List<CompletableFuture<String>> answers =
                    batch.stream().map(node::ask).toList();
            for (int at = 0; at < batch.size(); at++) {
                String answer = answers.get(at).join();
                assertThat(answer)
                        .as(batch.get(at))
                        .doesNotStartWith("!")
                        .isEqualTo(replies.getOrDefault(batch.get(at), answer));
            }
        }
    }

    private void requireEqualReplicas(JvmNode node) {
        assertThat(onEachReplica(node, "verify"))
                .as("the differing and the silent replicas")
                .hasSize(jobGroups + placementGroups)
                .containsOnly("[] {}");
    }

    /** A node could otherwise hide what it cannot read, by fetching a snapshot from its peers. */
    private static void requireNothingUnreadable(JvmNode node) {
        assertThat(node.printed())
                .doesNotContain("cannot be used", "has no state", "cannot read", "was dropped", "diverge")
                .doesNotContain("durable.mark", "lost its end", "gives other results", "replay check", "replica stops");
    }

    private void awaitAllReplicas(JvmNode node, String statusPattern) {
        eventually()
                .untilAsserted(() -> assertThat(onEachReplica(node, "status"))
                        .hasSize(jobGroups + placementGroups)
                        .allMatch(Pattern.compile(statusPattern).asPredicate(), statusPattern));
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
