package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.ledger.demo.Archive.BadCommand;
import io.murmuration.examples.ledger.demo.Bookings.Kept;
import io.murmuration.examples.ledger.demo.TrialBalances.Wrong;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.support.Progress;
import io.murmuration.examples.support.ShardedCluster;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;

/** Archives the ledger through failures, deploys a release that corrupts balances, and restores the time before. */
public final class UndoDemo {
    private final Progress progress = new Progress(7, Locale.ROOT);
    private final Model model = new Model();
    private final TrialBalances trialBalances = new TrialBalances(model);
    private final Users users;
    private final List<Caller> auditors;
    private final Load load;
    private final int operations;

    /** The first bad command is between these times. */
    private record Incident(Instant deployed, Instant noticed) {}

    private UndoDemo(Issuer issuer, int operations) {
        this.users = new Users(issuer);
        this.auditors = users.auditors();
        this.load = new Load(users.clerks(), model);
        this.operations = operations;
    }

    /** {@return whether every check has passed} */
    public static boolean run(int operations) {
        return DemoRunner.run(DemoRunner.TEMPORARY_DIRECTORY, Exception::toString, jvms -> {
            try (Issuer issuer = new Issuer(0)) {
                new UndoDemo(issuer, operations).runOn(jvms);
                return true;
            }
        });
    }

    private void runOn(JvmCluster jvms) throws IOException {
        progress.say("Starting three nodes with 256 MB of heap each, and four shards on disk.");
        try (var cluster = new ShardedCluster(jvms, DemoNode.SERVICE, DemoNode.class, release(false))) {
            cluster.awaitBalance();
            Threads.forEach(auditors, load::openAccounts).join();
            Archive archive = new Archive(cluster, jvms.folder("archive"));
            Incident incident = runLoad(cluster, archive);
            List<String> corrupt = corruptAccounts();
            Bookings bookings = new Bookings(model, auditors);
            archive.awaitPresent();
            archive.archiver().kill();
            cluster.killAll();
            progress.say("These balances are wrong: " + corrupt + ". Killed the nodes and the archiver.");

            Instant until = findTime(archive, corrupt, incident);
            cluster.deleteData();
            progress.say("Deleted every data directory.");
            Path backup = jvms.folder("backup");
            RestoredLedger restored = expectedAt(until, archive.restore(until, backup), bookings);
            cluster.restore(backup, release(false));
            progress.say("Restored the three nodes, and started them with the good release.");

            progress.say(restored.releaseHolds());
            progress.say(restored.audit());
            progress.say(restored.repeatEarlierKeys());
            progress.say(restored.repeatLaterKeys());
            progress.say(restored.audit());
            cluster.awaitBalance();
            cluster.verify();
            progress.say("murmuration verify --service agrees.");
            System.out.println("\nOK: the books match the model at the cut, and earlier keys still deduplicate.");
        }
    }

    private IntFunction<List<String>> release(boolean bad) {
        return node -> users.optionsOf(node, DemoNode.BAD_RELEASE, bad);
    }

    private Incident runLoad(ShardedCluster cluster, Archive archive) {
        long seed = ThreadLocalRandom.current().nextLong();
        progress.say("Running murmuration backup --follow, and at least " + operations + " operations. Seed: " + seed);
        AtomicBoolean goOn = new AtomicBoolean(true);
        CompletableFuture<Void> done = load.start(seed, goOn::get);
        CompletableFuture<Void> read = trialBalances.start(auditors, () -> !done.isDone());
        Runnable quarter = () -> load.await(done, load.begun() + (operations + 3) / 4);

        archive.awaitPresent();
        progress.say("The archive has its base backup.");
        quarter.run();
        killLeaderAndArchiver(cluster, archive, quarter);
        progress.say(trialBalances.check());

        Instant deployed = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        cluster.deploy(release(true), node -> progress.say("Deployed the bad release on " + node + "."));
        quarter.run();
        Wrong wrong = Calls.until("No trial balance is wrong", trialBalances::firstWrong, Optional::isPresent)
                .orElseThrow();
        goOn.set(false);
        done.join();
        read.join();
        progress.say("The load has ended: " + load.outcomes());
        progress.say(wrong.description() + " at " + wrong.time() + ".");
        return new Incident(deployed, wrong.time().truncatedTo(ChronoUnit.MILLIS));
    }

    /** The archiver returns while the node is still down. */
    private void killLeaderAndArchiver(ShardedCluster cluster, Archive archive, Runnable quarter) {
        int shard = DemoNode.SERVICE.shardOf(Users.TENANTS.get(0));
        JvmNode leader = cluster.killLeader(shard);
        archive.archiver().kill();
        progress.say("Killed " + leader.name() + ", the leader of shard " + shard + ", and the archiver with SIGKILL"
                + " after " + load.begun() + " operations.");
        quarter.run();
        archive.archiver().begin();
        quarter.run();
        leader.begin().awaitReady(Calls.TIMEOUT);
        archive.awaitPresent();
        progress.say("Restarted the archiver and " + leader.name() + ". The archive has caught up.");
    }

    /** The keys of the accounts whose owners would complain. */
    private List<String> corruptAccounts() {
        List<String> keys = new ArrayList<>();
        for (Caller auditor : auditors) {
            for (JsonNode account : auditor.entriesOfAllPages("/accounts")) {
                String key = account.required("key").asText();
                long expected = model.balanceOf(auditor.tenant(), key.substring(key.indexOf('/') + 1));
                if (account.requiredAt("/entity/balance").asLong() != expected) {
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    private Instant findTime(Archive archive, List<String> corrupt, Incident incident) {
        JsonNode interval = archive.check();
        progress.say("murmuration check-backup finds no gap from "
                + interval.required("from").asText() + " to "
                + interval.required("until").asText() + ".");
        BadCommand bad = archive.firstBadCommand(corrupt, incident.deployed(), incident.noticed());
        JsonNode change = bad.change();
        progress.say("murmuration entity history shows the first bad command at "
                + change.required("time").asText()
                + ", index " + change.required("index") + " of "
                + change.required("group").asText() + ": "
                + change.required("caller").asText() + " transferred " + bad.ordered() + " to " + bad.key()
                + ", which got " + bad.booked() + ".");
        return bad.restoreUntil();
    }

    private RestoredLedger expectedAt(Instant until, JsonNode stops, Bookings bookings) {
        progress.say("murmuration restore --until " + until + " has written a backup with this cut:");
        stops.forEach(stop -> progress.say("  " + stop.required("group").asText() + " stops at index "
                + stop.required("index") + ", " + stop.required("time").asText()));
        Kept kept = bookings.within(stops);
        progress.say("By the indices in the old feed, it keeps " + kept.ids().size() + " operations that moved money,"
                + " with " + kept.inFlight().size() + " payments in flight.");
        RestoredLedger restored = new RestoredLedger(load, model, kept.ids(), auditors);
        restored.requireAllAcknowledgedBefore(until);
        return restored;
    }
}
