package io.murmuration.examples.shop.demo;

import io.murmuration.examples.shop.Order;
import io.murmuration.examples.shop.Product.Restock;
import io.murmuration.machine.RowPage;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Sells from a sharded shop through a failover, and then checks every order, product and index. */
public final class Demo {
    private final long startNanos = System.nanoTime();

    private Demo() {}

    /** {@return whether every check has passed} */
    public static boolean run(int orders, boolean plantBug) {
        System.getProperties().putIfAbsent("shop.log-level", "ERROR"); // of the client in this JVM
        Demo demo = new Demo();
        demo.say("Starting three nodes with 256 MB of heap each, and four shards on disk.");
        // This kills its JVMs and deletes their files when it is closed, and on Ctrl-C.
        try (JvmCluster jvms = JvmCluster.createIn(Path.of(System.getProperty("java.io.tmpdir")))) {
            try (Cluster cluster = new Cluster(jvms)) {
                Buyers buyers = demo.sell(cluster, orders);
                if (plantBug) {
                    Calls.ask(cluster.shop(), new Restock("0", Buyers.price("0"), 1));
                }
                demo.check(cluster, new Audit(cluster.shop(), buyers));
                System.out.println(
                        "\nOK: nothing is oversold, every order has settled, and the indices match the model.");
                return true;
            } catch (IOException | RuntimeException failure) {
                jvms.nodes().forEach(node -> System.err.println(node.output()));
                System.err.println("FAILED: " + failure);
                return false;
            }
        }
    }

    private Buyers sell(Cluster cluster, int orders) {
        cluster.awaitBalance();
        long seed = ThreadLocalRandom.current().nextLong();
        say("Placing " + orders + " orders. Seed: " + seed);
        Buyers buyers = new Buyers(cluster.shop(), orders, seed);
        CompletableFuture<Void> done = buyers.start();
        awaitOrders(buyers, done, orders / 4);
        JvmNode leader = cluster.killLeader();
        say("Killed " + leader.name() + ", the leader of shard 0, with SIGKILL after "
                + buyers.model().size() + " orders.");
        awaitOrders(buyers, done, orders / 2);
        leader.begin().awaitReady(Calls.PATIENCE);
        say("Restarted " + leader.name() + ".");
        done.join();
        return buyers;
    }

    private static void awaitOrders(Buyers buyers, CompletableFuture<Void> done, int count) {
        while (buyers.model().size() < count && !done.isDone()) {
            int before = buyers.model().size();
            Calls.until("The orders have stopped", buyers.model()::size, now -> now > before || done.isDone());
        }
    }

    private void check(Cluster cluster, Audit audit) {
        List<RowPage.Entry<Order>> orders = audit.settledOrders();
        say("All orders have settled: "
                + orders.stream()
                        .collect(Collectors.groupingBy(
                                order -> order.value().status(), TreeMap::new, Collectors.counting())));
        audit.checkStock(orders);
        say("Every item is either paid for or in stock.");
        audit.checkIndices(orders);
        say("The orders by customer and by status match the model.");
        cluster.awaitBalance();
        cluster.verify();
        say("murmuration verify --service agrees.");
    }

    private void say(String line) {
        System.out.printf(Locale.ROOT, "%7.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
    }
}
