package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.HalfTransfer;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.support.Progress;
import io.murmuration.examples.support.ShardedCluster;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Keeps the books of several tenants through a failover, over HTTP, and then runs three checks. */
public final class Demo {
    private final Progress progress = new Progress(7, Locale.ROOT);
    private final Model model = new Model();
    private final TrialBalances trialBalances = new TrialBalances(model);
    private final Users users;
    private final boolean plantBug;

    private Demo(Issuer issuer, boolean plantBug) {
        this.users = new Users(issuer);
        this.plantBug = plantBug;
    }

    /** {@return whether every check has passed} */
    public static boolean run(int operations, boolean plantBug) {
        return DemoRunner.run(DemoRunner.TEMPORARY_DIRECTORY, Exception::toString, jvms -> {
            try (Issuer issuer = new Issuer(0)) {
                return new Demo(issuer, plantBug).runOn(jvms, operations);
            }
        });
    }

    private boolean runOn(JvmCluster jvms, int operations) throws IOException {
        progress.say("Starting three nodes with 256 MB of heap each, and four shards on disk.");
        try (var cluster = new ShardedCluster(
                jvms, DemoNode.SERVICE, DemoNode.class, node -> users.optionsOf(node, DemoNode.UNSCOPED, plantBug))) {
            cluster.awaitBalance();
            List<Caller> auditors = users.auditors();
            runLoad(cluster, auditors, operations);
            JsonNode document =
                    auditors.get(0).send("GET", "/openapi.json", null).json();
            Isolation isolation = new Isolation("vault", tenant -> users.of(tenant, "tester"));
            boolean balanced = passes(trialBalances::check);
            boolean isolated = passes(() -> isolation.check(document, auditors));
            boolean matches = passes(() -> Audit.check(model, auditors));
            if (!balanced || !isolated || !matches) {
                return false;
            }
            cluster.awaitBalance();
            cluster.verify();
            progress.say("murmuration verify --service agrees.");
            System.out.println("\nOK: the books match the model and always balanced, and the tenants are isolated.");
            return true;
        }
    }

    private void runLoad(ShardedCluster cluster, List<Caller> auditors, int operations) {
        Load load = new Load(users.clerks(), model);
        Threads.forEach(auditors, load::openAccounts).join();
        if (plantBug) {
            Load.credit(auditors.get(0), Load.FEES, 1, "Unknown to the model");
            Calls.ask(cluster.service(), HalfTransfer.of(Users.TENANTS.get(1), Load.FEES, 1));
        }
        long seed = ThreadLocalRandom.current().nextLong();
        progress.say("Running at least " + operations + " operations for " + Users.TENANTS.size() + " tenants. Seed: "
                + seed);
        AtomicInteger end = new AtomicInteger(Integer.MAX_VALUE); // so that the load outlasts the restart
        CompletableFuture<Void> done = load.start(seed, () -> load.begun() < end.get());
        CompletableFuture<Void> read = trialBalances.start(auditors, () -> !done.isDone());

        load.await(done, operations / 4);
        int shard = DemoNode.SERVICE.shardOf(Users.TENANTS.get(0));
        JvmNode leader = cluster.killLeader(shard);
        int before = load.begun();
        progress.say("Killed " + leader.name() + ", the leader of shard " + shard + ", with SIGKILL after " + before
                + " operations.");
        load.await(done, before + operations / 4);
        leader.begin().awaitReady(Calls.TIMEOUT);
        progress.say("Restarted " + leader.name() + ".");
        end.set(Math.max(operations, load.begun() + operations / 4));
        done.join();
        read.join();
        progress.say("The load has ended: " + load.outcomes());
    }

    private boolean passes(Supplier<String> check) {
        try {
            progress.say(check.get());
            return true;
        } catch (IllegalStateException failure) {
            System.err.println("FAILED: " + failure.getMessage());
            return false;
        }
    }
}
