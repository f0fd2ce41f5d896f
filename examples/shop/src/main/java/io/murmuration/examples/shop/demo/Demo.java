package io.murmuration.examples.shop.demo;

import io.murmuration.examples.shop.Order;
import io.murmuration.examples.shop.Product.Restock;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.support.Progress;
import io.murmuration.examples.support.ShardedCluster;
import io.murmuration.machine.RowPage;
import io.murmuration.testkit.jvm.JvmNode;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sells from a sharded shop through a failover, and then checks every order, product and index. */
public final class Demo {
    private final Progress progress = new Progress(7, Locale.ROOT);

    private final @Nullable SalesReport report;

    private Demo(@Nullable String reportUrl) {
        this.report = reportUrl == null ? null : new SalesReport(reportUrl);
    }

    /** {@return whether every check has passed} */
    public static boolean run(int orders, boolean plantBug, @Nullable String reportUrl) {
        System.getProperties().putIfAbsent("shop.log-level", "ERROR"); // of the client in this JVM
        Demo demo = new Demo(reportUrl);
        try {
            if (demo.report != null) {
                demo.report.prepare();
            }
        } catch (SQLException failure) {
            System.err.println("FAILED: the database of --report cannot be used. " + failure.getMessage());
            return false;
        }
        demo.progress.say("Starting three nodes with 256 MB of heap each, and four shards on disk.");
        return DemoRunner.run(DemoRunner.TEMPORARY_DIRECTORY, Exception::toString, jvms -> {
            List<String> options = List.of("-Dshop.report=" + (reportUrl == null ? "" : reportUrl));
            try (var cluster = new ShardedCluster(jvms, DemoNode.SERVICE, DemoNode.class, node -> options)) {
                Buyers buyers = demo.sell(cluster, orders);
                if (plantBug) {
                    Calls.ask(cluster.service(), new Restock("0", Buyers.price("0"), 1));
                }
                demo.check(cluster, new Audit(cluster.service(), buyers));
                System.out.println(
                        "\nOK: nothing is oversold, every order has settled, and the indices match the model.");
                return true;
            }
        });
    }

    private Buyers sell(ShardedCluster cluster, int orders) {
        cluster.awaitBalance();
        long seed = ThreadLocalRandom.current().nextLong();
        progress.say("Placing " + orders + " orders. Seed: " + seed);
        Buyers buyers = new Buyers(cluster.service(), orders, seed);
        if (report != null) {
            ProjectionStatus.await(cluster, true);
            buyers.reserve(orders / 4);
        }
        CompletableFuture<Void> done = buyers.start();
        awaitOrders(buyers, done, orders / 4);
        JvmNode leader = cluster.killLeader(0);
        progress.say("Killed " + leader.name() + ", the leader of shard 0, with SIGKILL after "
                + buyers.model().size() + " orders.");
        awaitOrders(buyers, done, orders / 2);
        leader.begin().awaitReady(Calls.TIMEOUT);
        progress.say("Restarted " + leader.name() + ".");
        if (report != null) {
            cluster.awaitBalance();
            ProjectionStatus.await(cluster, false);
            buyers.release();
            awaitOrders(buyers, done, orders / 5 * 4);
            JvmNode owner = cluster.kill(ProjectionStatus.owner(cluster));
            progress.say("Killed " + owner.name() + ", which ran the projection of shard 0, after "
                    + buyers.model().size() + " orders.");
            done.join();
            owner.begin().awaitReady(Calls.TIMEOUT);
            progress.say("Restarted " + owner.name() + ".");
        }
        done.join();
        return buyers;
    }

    private static void awaitOrders(Buyers buyers, CompletableFuture<Void> done, int count) {
        while (buyers.model().size() < count && !done.isDone()) {
            int before = buyers.model().size();
            Calls.until("The orders have stopped", buyers.model()::size, now -> now > before || done.isDone());
        }
    }

    private void check(ShardedCluster cluster, Audit audit) throws SQLException {
        List<RowPage.Entry<Order>> orders = audit.settledOrders();
        progress.say("All orders have settled: "
                + orders.stream()
                        .collect(Collectors.groupingBy(
                                order -> order.value().status(), TreeMap::new, Collectors.counting())));
        audit.checkStock(orders);
        progress.say("Every item is either paid for or in stock.");
        audit.checkIndices(orders);
        progress.say("The orders by customer and by status match the model.");
        if (report != null) {
            ProjectionStatus.await(cluster, true);
            progress.say("The table shop_sales equals the model, with " + report.check(audit.buyers()) + " items.");
        }
        cluster.awaitBalance();
        cluster.verify();
        progress.say("murmuration verify --service agrees.");
    }
}
