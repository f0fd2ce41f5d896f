package io.murmuration.examples.wallets.demo;

import io.murmuration.RemoteClient;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.wallets.Wallet.TopUp;
import io.murmuration.examples.wallets.Wallet.Wallets;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Takes the wallets through a failover, a lost disk and a restore, and then checks every one of them. */
public final class Demo {
    /** A backup and, on each of three nodes, its restored copy, a table and room for compaction. */
    private static final long DISK_BYTES_EACH = 2_400;

    /** The journals of three nodes. */
    private static final long DISK_BYTES_FIXED = 600_000_000;

    /** From this size on, the optimizing compiler saves more time than it takes. */
    private static final int LONG_RUN = 200_000;

    /** The number of commands before and after a fault. */
    private static final int COMMANDS = 1_000;

    private final Options options;
    private final JvmCluster jvms;
    private final Steps steps;
    private final Tool tool;
    private final Model model;
    private final long seed = ThreadLocalRandom.current().nextLong();

    private Demo(Options options, JvmCluster jvms) {
        this.options = options;
        this.jvms = jvms;
        this.steps = new Steps(Duration.ofMinutes(4).plusMillis(options.entities() / 2));
        this.tool = new Tool(jvms, steps);
        this.model = new Model(options.entities());
    }

    /** {@return whether every check has passed} */
    public static boolean run(Options options) {
        System.getProperties().putIfAbsent("wallets.log-level", "ERROR"); // of the clients in this JVM
        return DemoRunner.run(
                options.parent(), failure -> Retries.cause(failure).toString(), jvms -> {
                    new Demo(options, jvms).run();
                    System.out.println("\nOK: in both clusters, verify agrees and every wallet matches the model.");
                    return true;
                });
    }

    private void run() throws IOException {
        requireDiskSpace();
        if (options.entities() >= LONG_RUN) {
            jvms.options("-Xmx256m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData");
        }
        Path backup = jvms.folder("wallets.backup");
        runOriginal(backup);
        runRestored(backup);
    }

    private void requireDiskSpace() throws IOException {
        long needed = DISK_BYTES_FIXED + DISK_BYTES_EACH * options.entities();
        long free = Files.getFileStore(options.parent()).getUsableSpace();
        if (free < needed) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "%,d wallets need %.1f GB in %s, which has %.1f GB free. Choose another --dir, or fewer"
                            + " --entities.",
                    options.entities(),
                    needed / 1e9,
                    options.parent(),
                    free / 1e9));
        }
    }

    private void runOriginal(Path backup) throws IOException {
        Cluster cluster = new Cluster(jvms, "n", options.settings());
        try (cluster) {
            steps.say("Starting three nodes with 256 MB of heap each, and their tables on disk. Seed: %d", seed);
            RemoteClient wallets = start(cluster);
            load(cluster, wallets);

            Traffic traffic = new Traffic(wallets, model, seed);
            steps.checking(() -> {
                cluster.requireRunning();
                traffic.answered();
            });
            killLeader(cluster, traffic);
            refillFollower(cluster, wallets, traffic);
            stop(traffic);

            // Holds and payments that are still pending end in the same way in both clusters.
            double seconds = tool.await(
                    "murmuration backup",
                    tool.start(cluster.remoteCommand("backup", steps.timeout(), "--out", backup.toString())));
            steps.say("murmuration backup wrote %,d bytes in %.1f s.", Files.size(backup), seconds);

            if (options.plantBug()) {
                wallets.ask(new TopUp(Model.key(model.size() - 1), 1), Retries.TIMEOUT)
                        .toCompletableFuture()
                        .join();
            }
            check(cluster, wallets);
        }
        cluster.nodes().forEach(Cluster::wipe);
    }

    private void runRestored(Path backup) throws IOException {
        try (Cluster cluster = new Cluster(jvms, "r", options.settings())) {
            List<JvmNode> restores = cluster.nodes().stream()
                    .map(node -> tool.start(cluster.restoreCommand(backup, node)))
                    .toList();
            double seconds = restores.stream()
                    .mapToDouble(restore -> tool.await("murmuration restore", restore))
                    .sum();
            steps.say("Deleted the cluster. murmuration restore filled three new directories in %.1f s.", seconds);

            RemoteClient wallets = start(cluster);
            Traffic traffic = new Traffic(wallets, model, seed + 1);
            awaitCommands(traffic);
            stop(traffic);
            check(cluster, wallets);
        }
    }

    private RemoteClient start(Cluster cluster) {
        steps.checking(cluster::requireRunning);
        RemoteClient wallets = cluster.start();
        awaitCaughtUp("Starting", cluster);
        steps.say("The nodes are ready: %s.", cluster.status());
        return wallets;
    }

    private void load(Cluster cluster, RemoteClient wallets) {
        Loader loader = new Loader(wallets);
        double seconds = steps.await(
                "Loading",
                loader.start(model.size(), options.shuffled()),
                () -> String.format(Locale.ROOT, "%,d wallets; %s", loader.opened(), cluster.status()));
        steps.say(
                "Opened %,d wallets in %s order in %.1f s (%,.0f per second), with %s.",
                model.size(),
                options.shuffled() ? "shuffled" : "ascending",
                seconds,
                model.size() / seconds,
                loader.retries().summary());
    }

    private void killLeader(Cluster cluster, Traffic traffic) {
        awaitCommands(traffic);
        JvmNode leader = find(cluster, "leader");
        String footprint = Footprint.of(leader);
        cluster.kill(leader);
        steps.say("Killed the leader with SIGKILL under load. %s.", footprint);
        awaitCommands(traffic);

        traffic.slowDown();
        cluster.restart(leader);
        awaitCaughtUp("Restarting", cluster);
        steps.say("%s has restarted and caught up. So far, %s.", leader.name(), traffic.summary());
    }

    /** The traffic is slow here, because the leader keeps all new entries in its heap until the refill ends. */
    private void refillFollower(Cluster cluster, RemoteClient wallets, Traffic traffic) {
        JvmNode follower = find(cluster, "follower");
        String footprint = Footprint.of(follower);
        cluster.kill(follower);
        Cluster.wipe(follower);
        steps.say("Killed a follower, and deleted its data directory. %s.", footprint);
        cluster.restart(follower);
        steps.until("Starting empty", () -> cluster.inRole("waiting").contains(follower), cluster::status);

        long before = traffic.answered();
        double seconds = steps.await(
                "Refilling",
                wallets.admin()
                        .members()
                        .replace(follower.name(), steps.timeout())
                        .toCompletableFuture(),
                () -> Footprint.tableBytes(follower) / 1_000_000 + " MB; " + cluster.status());
        seconds += awaitCaughtUp("Catching up", cluster);
        steps.say(
                "Refilled %s in %.1f s, while %,d commands were answered.",
                follower.name(), seconds, traffic.answered() - before);
    }

    private void check(Cluster cluster, RemoteClient wallets) {
        awaitAll("Expiring holds and delivering payments", cluster, "pending", "0"::equals);
        JvmNode verify = tool.start(cluster.remoteCommand("verify", steps.timeout()));
        double seconds = tool.await("murmuration verify", verify);
        steps.say("murmuration verify agrees after %.1f s.", seconds);

        Retries retries = new Retries();
        Audit audit = new Audit(
                model,
                key -> retries.call(
                                Retries.TIMEOUT, timeout -> wallets.query(new Wallets("", Optional.of(key)), timeout))
                        .join());
        seconds = steps.await(
                "Comparing", audit.start(), () -> String.format(Locale.ROOT, "%,d wallets", audit.matched()));
        steps.say("All %,d open wallets match the model, which took %.1f s.", audit.matched(), seconds);
        cluster.nodes().forEach(node -> steps.say("%s.", Footprint.of(node)));
    }

    private void awaitCommands(Traffic traffic) {
        long target = traffic.answered() + COMMANDS;
        steps.until("Sending commands", () -> traffic.answered() >= target, traffic::summary);
    }

    private void stop(Traffic traffic) {
        steps.await("Ending the load", traffic.stop(), traffic::summary);
        steps.say("The load has ended: %s.", traffic.summary());
    }

    private double awaitCaughtUp(String step, Cluster cluster) {
        return awaitAll(step, cluster, "size", size -> !size.startsWith("!"));
    }

    private double awaitAll(String step, Cluster cluster, String question, Predicate<String> wanted) {
        return steps.until(
                step,
                () -> cluster.nodes().stream().allMatch(node -> wanted.test(Cluster.ask(node, question))),
                cluster::status);
    }

    private JvmNode find(Cluster cluster, String role) {
        List<JvmNode> found = new ArrayList<>();
        steps.until("Finding a node in the role " + role, () -> found.addAll(cluster.inRole(role)), cluster::status);
        return found.get(0);
    }
}
