package io.murmuration.examples.inventory.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.examples.inventory.Inventory.Ship;
import io.murmuration.examples.inventory.demo.Evidence.Attempt;
import io.murmuration.examples.inventory.demo.Evidence.Entry;
import io.murmuration.examples.inventory.demo.Evidence.Fault;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.support.Progress;
import io.murmuration.examples.support.Topology;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Places orders on three nodes, while first the leader and then all nodes are killed. */
public final class Demo {
    private static final int STOCK = 100_000;
    private static final int CUSTOMERS = 3;
    /** The number of requests before each fault, and again after it. */
    private static final int REQUESTS = 30;
    /** The hold of the reservation that must still be pending when a fault begins. */
    private static final Duration HOLD_ACROSS = Duration.ofSeconds(4);

    private final Progress progress = new Progress(5, Locale.getDefault(Locale.Category.FORMAT));
    private final List<Integer> httpPorts = FreePorts.take(3);
    private final Client client = new Client(httpPorts);
    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();
    private final JvmCluster cluster;
    private volatile boolean warehouseDown;

    private Demo(JvmCluster cluster) {
        this.cluster = cluster;
    }

    /** {@return whether every guarantee held} */
    public static boolean run() {
        return DemoRunner.run(
                DemoRunner.TEMPORARY_DIRECTORY,
                failure -> "the demo could not finish. " + failure,
                cluster -> report(new Verdict(new Demo(cluster).collectEvidence()), System.out::println));
    }

    static boolean report(Verdict verdict, Consumer<String> out) {
        out.accept("");
        verdict.account().forEach(out);
        out.accept("");
        verdict.violations().forEach(violation -> out.accept("FAILED: " + violation));
        if (verdict.violations().isEmpty()) {
            out.accept("OK: no reservation was doubled, each unconfirmed one expired once and not early,"
                    + " and each confirmation arrived.");
        }
        return verdict.violations().isEmpty();
    }

    private Evidence collectEvidence() throws Exception {
        try (Warehouse warehouse = new Warehouse(0, this::receive)) {
            progress.say("Starting three nodes, and a warehouse that fails every fifth webhook call.");
            addNodes(warehouse.url());
            cluster.startAll(Await.LIMIT);
            client.restock(STOCK);
            progress.say(CUSTOMERS + " customers reserve bolts, and confirm two reservations in three.");

            Fault leaderKill = survive("the leader's death", this::leader, false);
            Fault restart = survive("the full restart", this::running, true);

            progress.say("Sending all " + client.requests() + " requests again with their keys. The faults caused "
                    + client.retries() + " retries.");
            client.repeatAll();
            long available = client.available();
            List<List<Entry>> logs = new ArrayList<>();
            for (JvmNode node : cluster.nodes()) {
                logs.add(List.of(new ObjectMapper().readValue(ask(node, "log"), Entry[].class)));
            }
            return new Evidence(
                    client.answers(), logs, List.copyOf(attempts), List.of(leaderKill, restart), STOCK, available);
        }
    }

    private void addNodes(String webhook) {
        Topology topology = new Topology("n");
        for (int n = 0; n < httpPorts.size(); n++) {
            List<String> settings =
                    List.of("-Dinventory.http.port=" + httpPorts.get(n), "-Dinventory.webhook=" + webhook);
            topology.addMember(cluster, n, DemoNode.class, settings);
        }
    }

    /** Kills nodes while customers order, a timer is pending and an effect is undelivered. */
    private Fault survive(String name, Callable<List<JvmNode>> choice, boolean restart) throws Exception {
        AtomicBoolean ordering = new AtomicBoolean(true);
        List<FutureTask<Void>> customers = new ArrayList<>();
        for (int i = 0; i < CUSTOMERS; i++) {
            customers.add(startCustomer(ordering));
        }
        awaitRequests(customers);

        warehouseDown = true;
        client.confirm(client.reserve(1, Duration.ofHours(1)));
        String abandoned = Await.value("a moment for " + name, () -> killWithPendingTimer(choice));
        long from = System.currentTimeMillis();
        warehouseDown = false;
        if (restart) {
            progress.say("Restarting all three nodes.");
            cluster.startAll(Await.LIMIT);
        }

        awaitRequests(customers);
        ordering.set(false);
        for (FutureTask<Void> customer : customers) {
            customer.get();
        }
        JvmNode survivor = running().get(0);
        Await.until(
                "all reservations to expire or ship",
                () -> ask(survivor, "open").equals("0"));
        client.confirm(abandoned); // too late
        progress.say("Every reservation has expired or shipped.");
        return new Fault(name, from, System.currentTimeMillis());
    }

    /** Returns the reservation whose timer is pending, or nothing if this machine was too slow to be sure of that. */
    private Optional<String> killWithPendingTimer(Callable<List<JvmNode>> choice) throws Exception {
        long start = System.nanoTime();
        String abandoned = client.reserve(1, HOLD_ACROSS);
        List<JvmNode> victims = choice.call();
        if (victims.isEmpty() || System.nanoTime() - start > HOLD_ACROSS.toNanos() / 4) {
            return Optional.empty();
        }
        victims.forEach(victim -> victim.handle().destroyForcibly());
        victims.forEach(victim -> victim.awaitExit(Await.LIMIT));
        List<String> names = victims.stream().map(JvmNode::name).toList();
        progress.say("Killed " + (names.size() == 1 ? "the leader, " : "the other nodes, ")
                + String.join(" and ", names) + ", with SIGKILL.");
        return Optional.of(abandoned);
    }

    private FutureTask<Void> startCustomer(AtomicBoolean ordering) {
        FutureTask<Void> customer = new FutureTask<>(() -> {
            for (int order = 0; ordering.get(); order++) {
                String id = client.reserve(1 + order % 5, Duration.ofSeconds(2));
                if (order % 3 != 0) {
                    client.confirm(id);
                }
                Thread.sleep(50);
            }
            return null;
        });
        Thread thread = new Thread(customer, "customer");
        thread.setDaemon(true);
        thread.start();
        return customer;
    }

    private void awaitRequests(List<FutureTask<Void>> customers) throws Exception {
        int target = client.requests() + REQUESTS;
        Await.until(REQUESTS + " more answers", () -> {
            for (FutureTask<Void> customer : customers) {
                if (customer.isDone()) {
                    customer.get(); // throws what ended it
                }
            }
            return client.requests() >= target;
        });
    }

    private int receive(String effectId, Ship ship) {
        boolean accepted = !warehouseDown && attempts.size() % 5 != 0;
        attempts.add(
                new Attempt(effectId, ship.id().toString(), ship.quantity(), accepted, System.currentTimeMillis()));
        return accepted ? 204 : 503;
    }

    /** Empty during an election. */
    private List<JvmNode> leader() throws Exception {
        List<JvmNode> leaders = new ArrayList<>();
        for (JvmNode node : running()) {
            if (ask(node, "role").equals("leader")) {
                leaders.add(node);
            }
        }
        return leaders.size() == 1 ? leaders : List.of();
    }

    private List<JvmNode> running() {
        return cluster.nodes().stream().filter(JvmNode::isRunning).toList();
    }

    /** Repeats the question while the node answers with a failure, as it does without a leader. */
    private static String ask(JvmNode node, String question) throws Exception {
        return Await.value(
                node.name() + " to answer \"" + question + "\"",
                () -> Optional.of(node.ask(question).get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .filter(answer -> !answer.startsWith("!")));
    }
}
