package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;

/** Nodes in the test's own JVM, and a latch on which their application code can block until they are closed. */
final class LocalNodes implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(40);

    /** With Pekko's defaults, joining and leaving the cluster take seconds. */
    static final List<String> QUICK = List.of(
            "-Dpekko.cluster.periodic-tasks-initial-delay=100ms",
            "-Dpekko.cluster.gossip-interval=200ms",
            "-Dpekko.cluster.leader-actions-interval=100ms",
            "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms");

    sealed interface Change extends Command<Long> permits Add, Hang {}

    record Add(long amount) implements Change {}

    /** Its fold blocks. */
    record Hang() implements Change {}

    sealed interface Question extends Query<Long> permits Sum {}

    record Sum() implements Question {}

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(3);
    private final List<Supplier<CompletionStage<?>>> stops = new ArrayList<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger blocked = new AtomicInteger();

    LocalNodes(Path folder) {
        this.folder = folder;
    }

    /** Starts n1 or n2. Only n1 serves Pekko Management. */
    MurmurationNode start(String name, String members, String... options) {
        MurmurationNode node = new NodeOptions(name, members, folder.resolve(name))
                .addresses(ports.subList(0, 2))
                .with("-Dmurmuration.bootstrap.management=" + (name.equals("n1") ? "on" : "off"))
                .with("-Dpekko.management.http.hostname=127.0.0.1", "-Dpekko.management.http.port=" + managementPort())
                .with(QUICK)
                .with(options)
                .start();
        stops.add(node::stop);
        return node;
    }

    /** Starts n1 or n2 as an application does that uses only the framework, with Pekko's own dispatchers. */
    ActorSystem<Void> startPlain(String name, Config more) {
        Config config = ConfigFactory.parseString(
                        """
                murmuration { node = %s, members = [n1, n2], addresses { n1 = "127.0.0.1:%d", n2 = "127.0.0.1:%d" } }
                pekko.actor.provider = cluster
                pekko.actor.default-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 2 }
                pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                pekko.cluster.jmx.enabled = off
                """.formatted(name, ports.get(0), ports.get(1), ports.get(name.equals("n1") ? 0 : 1)))
                .withValue(
                        "murmuration.data-dir",
                        ConfigValueFactory.fromAnyRef(folder.resolve(name).toString()))
                .withFallback(more)
                .withFallback(ConfigFactory.defaultReference());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "plain", config);
        stops.add(() -> {
            system.terminate();
            return system.getWhenTerminated();
        });
        return system;
    }

    int remotingPort(String name) {
        return ports.get(name.equals("n1") ? 0 : 1);
    }

    int managementPort() {
        return ports.get(2);
    }

    Group<Long> counter(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + add.amount())
                        .fold(Hang.class, (sum, hang) -> block(sum))
                        .answering(Sum.class, (sum, question) -> sum)
                        .covering(Change.class, Question.class));
    }

    /** Returns its argument once the nodes are being closed. */
    <T> T block(T result) {
        blocked.incrementAndGet();
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return result;
    }

    void awaitBlocked(int threads) {
        Awaitility.await().atMost(LONG).until(() -> blocked.get() >= threads);
    }

    /** Adds 1 and returns the sum. */
    static long add(GroupClient group) {
        return result(group.ask(new Add(1), LONG));
    }

    static <T> T result(CompletionStage<T> stage) {
        assertThat(stage).succeedsWithin(LONG);
        return stage.toCompletableFuture().join();
    }

    @Override
    public void close() {
        release.countDown();
        stops.stream().map(Supplier::get).toList().forEach(LocalNodes::result);
    }
}
