package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.OfflineCli;
import io.murmuration.tool.Remedies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Runs nodes n1 to n3 with a counter group in the test's JVM, and performs operator actions on their directories. */
final class Installation implements AutoCloseable {

    static final Duration LONG = Duration.ofSeconds(60);
    static final List<String> ALL = List.of("n1", "n2", "n3");
    static final String GROUP = "sum";
    private static final String TOKEN = "test-token";

    record Add(long amount) implements Command<Long> {}

    private final Path root;
    private final List<Integer> ports = FreePorts.take(ALL.size());
    private final Map<String, ActorSystem<?>> systems = new HashMap<>();
    private final Map<String, Replica<Long>> replicas = new HashMap<>();

    private final Map<String, Integer> adminPorts = new HashMap<>();

    /** These would end the JVM if their ActorSystem were terminated directly. */
    private final Map<String, MurmurationNode> withAdminApi = new HashMap<>();

    Installation(Path root) {
        this.root = root;
    }

    static Group<Long> counter() {
        return Group.of(
                GROUP,
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + add.amount())
                        .covering(Add.class));
    }

    /** Starts a node without a group. Without seed nodes it joins no Pekko cluster, and so stops at once. */
    Murmuration boot(String node, String... options) {
        return boot(node, ConfigFactory.empty(), options);
    }

    Murmuration boot(String node, Config application, String... options) {
        NodeOptions all = new NodeOptions(node, "n1,n2,n3", directory(node))
                .addresses(ports)
                .withoutManagement()
                .with("-Dmurmuration.election-timeout=300ms", "-Dpekko.cluster.seed-nodes=[]")
                .with("-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms")
                .with(options);
        if (adminPorts.containsKey(node)) {
            all.with(
                    "-Dmurmuration.bootstrap.management=on",
                    "-Dmurmuration.admin.token=" + TOKEN,
                    "-Dpekko.management.http.hostname=127.0.0.1",
                    "-Dpekko.management.http.port=" + adminPorts.get(node));
            withAdminApi.put(node, MurmurationNode.start(application.withFallback(all.load())));
            systems.put(node, withAdminApi.get(node).system());
            return on(node);
        }
        systems.put(
                node,
                ActorSystem.create(Behaviors.empty(), MurmurationNode.SYSTEM, application.withFallback(all.load())));
        return on(node);
    }

    Replica<Long> start(String node, String... options) {
        boot(node, options);
        return startGroup(node);
    }

    /** Lets these nodes serve the admin API from their next start on. */
    void enableAdminApi(String... nodes) {
        Stream.of(nodes).forEach(node -> adminPorts.put(node, FreePorts.take(1).get(0)));
    }

    /** Runs a command that a message names against such a node, and requires its success. */
    void follow(String node, String message, String beginning) throws IOException {
        List<Object> all =
                new ArrayList<>(List.of(Remedies.commandIn(message, beginning).split(" ")));
        all.addAll(List.of(
                "--url",
                "http://127.0.0.1:" + adminPorts.get(node),
                "--token-file",
                Files.writeString(root.resolve("token"), TOKEN)));
        OfflineCli.run(all.toArray()).succeeded();
    }

    Replica<Long> startGroup(String node) {
        return started(node, on(node).start(counter()));
    }

    Replica<Long> createGroup(String node) {
        return started(node, on(node).create(counter()));
    }

    private Replica<Long> started(String node, Replica<Long> replica) {
        replicas.put(node, replica);
        return replica;
    }

    /** Starts all three, and returns when they have applied one command at the latest feature level. */
    void startAll() {
        ALL.forEach(this::start);
        awaitHealthy("n1", "n2", "n3");
        add("n1", 1);
        ALL.forEach(this::sum);
    }

    void stop(String... nodes) {
        Stream.of(nodes)
                .map(withAdminApi::remove)
                .filter(Objects::nonNull)
                .map(MurmurationNode::stop)
                .toList()
                .forEach(Installation::result);
        Stream.of(nodes).map(systems::get).forEach(ActorSystem::terminate);
        Stream.of(nodes).forEach(node -> result(systems.remove(node).getWhenTerminated()));
    }

    Murmuration on(String node) {
        return Murmuration.get(systems.get(node));
    }

    ActorSystem<?> system(String node) {
        return systems.get(node);
    }

    Replica<Long> replica(String node) {
        return replicas.get(node);
    }

    long add(String node, long amount) {
        return result(replica(node).ask(new Add(amount), LONG));
    }

    long sum(String node) {
        return result(replica(node).readIndexed(sum -> sum, LONG)).value();
    }

    Status status(String node) {
        return result(replica(node).status());
    }

    void awaitHealthy(String... nodes) {
        for (String node : nodes) {
            await(() -> assertThat(status(node))
                    .matches(status -> status.leader() != null && status.problem() == null)
                    .matches(status -> status.featureLevel() == FeatureLevel.LATEST));
        }
    }

    /** Waits for a finding of this kind that contains all these words, and returns its message. */
    String awaitFinding(String node, Finding.Kind kind, String... words) {
        AtomicReference<String> sentence = new AtomicReference<>();
        await(() -> assertThat(result(replica(node).explain()).findings()).anySatisfy(finding -> {
            assertThat(finding.kind()).isEqualTo(kind);
            assertThat(finding.message()).contains(words);
            sentence.set(finding.message());
        }));
        return sentence.get();
    }

    static void await(ThrowingRunnable holds) {
        Awaitility.await().atMost(LONG).untilAsserted(holds);
    }

    static <T> T result(CompletionStage<T> stage) {
        assertThat(stage).succeedsWithin(LONG.multipliedBy(2));
        return stage.toCompletableFuture().join();
    }

    static Throwable failure(CompletionStage<?> stage) {
        return result(stage.handle(
                (value, failure) -> failure instanceof CompletionException ? failure.getCause() : failure));
    }

    Path directory(String name) {
        return root.resolve(name);
    }

    /** Replaces one directory with a copy of another. */
    void copy(String from, String to) throws IOException {
        wipe(to);
        try (Stream<Path> files = Files.walk(directory(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory(to).resolve(directory(from).relativize(file)));
            }
        }
    }

    void wipe(String name) throws IOException {
        if (Files.exists(directory(name))) {
            try (Stream<Path> files = Files.walk(directory(name))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() {
        stop(systems.keySet().toArray(String[]::new));
    }
}
