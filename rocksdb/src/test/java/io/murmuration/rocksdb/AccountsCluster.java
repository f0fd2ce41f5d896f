package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.Balances.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three JVMs with tables on disk, a load with idempotency keys, timers and sent commands, and a model of it. */
final class AccountsCluster {

    private static final int BATCH = 100;

    private final JvmCluster jvms;
    private final long seed = Long.getLong("seed", new Random().nextLong());
    private final Balances model = new Balances();
    private final AtomicInteger attempts = new AtomicInteger();
    private long steps;

    AccountsCluster(JvmCluster jvms) {
        System.out.println("seed " + seed);
        this.jvms = jvms;
        List<Integer> ports = FreePorts.take(3);
        for (String name : List.of("n1", "n2", "n3")) {
            jvms.node(
                            name,
                            AccountsNode.class,
                            "--node",
                            name,
                            "--members",
                            "n1,n2,n3",
                            "--addresses",
                            "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(ports.toArray()),
                            "--data-dir",
                            jvms.folder(name).toString(),
                            "-Dpekko.cluster.seed-nodes=[]",
                            "-Dmurmuration.bootstrap.management=off",
                            "-Dmurmuration.tail-bytes-max=0",
                            "-Dmurmuration.entities.memory-max=16MiB",
                            "-Dmurmuration.entities.storage=disk")
                    // A killed JVM leaves its copy of RocksDB's library behind.
                    .options("-Djava.io.tmpdir=" + jvms.folder(""));
        }
    }

    JvmNode node(int n) {
        return jvms.nodes().get(n - 1);
    }

    static Path tables(JvmNode node) {
        return node.folder().resolve("tables").resolve(AccountsNode.GROUP);
    }

    static String ask(JvmNode node, String request) {
        return node.ask(request).orTimeout(2, TimeUnit.MINUTES).join();
    }

    /** Repeats a request until the node can serve it. */
    static void require(JvmNode node, String request) {
        await().atMost(LONG.multipliedBy(2))
                .untilAsserted(() -> assertThat(ask(node, request)).doesNotStartWith("!"));
    }

    /** Starts the nodes, and opens all accounts. */
    void start() {
        jvms.startAll(LONG.multipliedBy(2));
        loadWhile(() -> steps < Operation.ACCOUNTS);
    }

    void loadWhile(BooleanSupplier condition) {
        long deadline = System.nanoTime() + LONG.multipliedBy(2).toNanos();
        while (condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("the load ends in time").isNegative();
            loadBatch();
        }
    }

    /** Sends the next steps to each node in turn, with the same keys, until one has completed them all. */
    void loadBatch() {
        String request = "load " + seed + " " + steps + " " + (steps + BATCH);
        await().atMost(LONG.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(askNext(request).join()).isEqualTo("done"));
        for (int i = 0; i < BATCH; i++) {
            Operation step = Operation.of(seed, steps++);
            if (step.kind() == Operation.Kind.DEPOSIT) {
                model.add(step.account(), step.amount());
            } else if (step.kind() == Operation.Kind.TRANSFER) {
                model.add(step.account(), -step.amount());
                model.add(step.other(), step.amount());
            }
        }
    }

    private CompletableFuture<String> askNext(String request) {
        return node(1 + attempts.getAndIncrement() % 3).ask(request).exceptionally(Throwable::toString);
    }

    /** Requires that every node matches the model, and keeps nothing but its last checkpoint. Stops the nodes. */
    void assertConsistentAndTidy() {
        for (JvmNode node : jvms.nodes()) {
            require(node, "read");
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(ask(node, "pending")).isEqualTo("0"));
            model.assertEqualTo(parse(ask(node, "balances")));
        }
        assertThat(ask(node(1), "verify")).isEqualTo("3 agree");
        for (JvmNode node : jvms.nodes()) {
            require(node, "snapshot");
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(kinds(node)).containsExactlyInAnyOrder("checkpoint", "work"));
        }
        jvms.nodes().forEach(JvmNode::terminate);
        for (JvmNode node : jvms.nodes()) {
            node.awaitExit(LONG);
            assertThat(LocalCluster.entries(tables(node), ".work")).isEmpty();
        }
    }

    /** The path leads through the process, which may have a mount of its own. */
    private static Stream<String> kinds(JvmNode node) {
        Path root = Path.of("/proc", Long.toString(node.handle().pid()), "root");
        Path tables =
                root.toFile().exists() ? Path.of(root.toString(), tables(node).toString()) : tables(node);
        return LocalCluster.entries(tables, "").stream()
                .map(entry -> entry.getFileName().toString().replaceFirst(".*?\\.", ""));
    }

    private static Map<String, Long> parse(String balances) {
        assertThat(balances.charAt(0)).as(balances).isNotEqualTo('!');
        return Stream.of(balances.split(" "))
                .map(each -> each.split("="))
                .collect(Collectors.toMap(each -> each[0], each -> Long.valueOf(each[1])));
    }
}
