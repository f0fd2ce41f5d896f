package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.ledger.demo.Archive.BadCommand;
import io.murmuration.examples.ledger.demo.Bookings.Kept;
import io.murmuration.examples.ledger.demo.Subscription.Subscribe;
import io.murmuration.examples.ledger.demo.TrialBalances.Wrong;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.DemoRunner;
import io.murmuration.examples.support.Progress;
import io.murmuration.examples.support.ShardedCluster;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Archives the ledger through failures, deploys a release that corrupts balances, and restores the time before. */
public final class UndoDemo {
    private final Progress progress = new Progress(7, Locale.ROOT);
    private final Model model = new Model();
    private final TrialBalances trialBalances = new TrialBalances(model);
    private final CardProvider cards;
    private final Users users;
    private final List<Caller> auditors;
    private final Load load;
    private final int operations;

    /** The first bad command is between these times. */
    private record Incident(Instant deployed, Instant noticed) {}

    private UndoDemo(Issuer issuer, CardProvider cards, int operations) {
        this.cards = cards;
        this.users = new Users(issuer);
        this.auditors = users.auditors();
        this.load = new Load(users.clerks(), model);
        this.operations = operations;
    }

    /** {@return whether every check has passed} */
    public static boolean run(int operations) {
        return DemoRunner.run(DemoRunner.TEMPORARY_DIRECTORY, Exception::toString, jvms -> {
            try (Issuer issuer = new Issuer(0);
                    CardProvider cards = new CardProvider()) {
                new UndoDemo(issuer, cards, operations).runOn(jvms);
                return true;
            }
        });
    }

    private void runOn(JvmCluster jvms) throws IOException {
        progress.say("Starting three nodes with 256 MB of heap each, and four shards on disk.");
        try (var cluster = new ShardedCluster(jvms, DemoNode.SERVICE, DemoNode.class, release(false))) {
            cluster.awaitBalance();
            Threads.forEach(auditors, load::openAccounts).join();
            Users.TENANTS.forEach(tenant -> Calls.ask(cluster.service(), new Subscribe(tenant)));
            Archive archive = new Archive(cluster, jvms.folder("archive"));
            Incident incident = runLoad(cluster, archive);
            List<String> corrupt = corruptAccounts();
            Bookings bookings = new Bookings(model, auditors);
            int chargedBeforeSearch = cards.lastPeriod();
            archive.awaitPresent();
            progress.say("These balances are wrong: " + corrupt + ".");

            Instant until = findTime(archive, corrupt, incident);
            progress.say(cards.requireEachPeriodOnce(chargedBeforeSearch + 2));
            PrintedSteps steps = archive.undo(until, jvms.folder("backup"));
            int lastOldPeriod = cards.lastPeriod();
            RestoredLedger restored = expectedAt(until, steps.stops(), bookings);
            follow(steps, cluster);
            decide(jvms.folder("backup.effects.jsonl"), cluster);

            progress.say(restored.releaseHolds());
            progress.say(restored.audit());
            progress.say(restored.repeatEarlierKeys());
            progress.say(restored.repeatLaterKeys());
            progress.say(restored.audit());
            progress.say(cards.requireEachPeriodOnce(lastOldPeriod + 3));
            cluster.awaitBalance();
            cluster.verify();
            progress.say("murmuration verify --service agrees.");
            System.out.println("\nOK: the books match the model at the cut, and no card was charged twice.");
        }
    }

    /** Runs the printed commands in their order. Those of the first step restore the members. */
    private void follow(PrintedSteps steps, ShardedCluster cluster) throws IOException {
        int charged = cards.count();
        cluster.killAll();
        cluster.deleteData();
        progress.say("Killed the nodes. Deleted every data directory.");
        List<List<List<String>>> commands = steps.commands();
        run(commands.get(0), cluster);
        cluster.startRestored(steps.nodeOptions(), release(false));
        progress.say("Started the good release with the printed options.");
        cluster.awaitBalance();
        for (List<List<String>> step : commands.subList(1, commands.size())) {
            if (cards.count() != charged) {
                throw new IllegalStateException("A card was charged between the hold and the release.");
            }
            run(step, cluster);
        }
    }

    /** A charge that was emitted just before the hold has an unknown outcome, so the operator asks the provider. */
    private void decide(Path list, ShardedCluster cluster) throws IOException {
        List<UUID> unknown = Files.readAllLines(list).stream()
                .map(Caller::parse)
                .filter(effect -> effect.required("advice").asText().equals("decide"))
                .map(effect -> UUID.fromString(effect.required("id").asText()))
                .toList();
        if (unknown.stream().anyMatch(cards::hasSeen)) {
            throw new IllegalStateException("The hold has not waited for one of the charges " + unknown + ".");
        } else if (!unknown.isEmpty()) {
            progress.say("The provider has none of the " + unknown.size() + " charges with an unknown outcome.");
            ShardedCluster.awaitSuccess(
                    cluster.beginRemote("effects", "retry", "--all", "--service=ledger", "--confirm=ledger"));
        }
    }

    private void run(List<List<String>> step, ShardedCluster cluster) {
        step.forEach(arguments -> progress.say("$ murmuration " + String.join(" ", arguments)));
        step.stream()
                .map(arguments -> cluster.beginTool(arguments.toArray(String[]::new)))
                .toList()
                .forEach(ShardedCluster::awaitSuccess);
    }

    private IntFunction<List<String>> release(boolean bad) {
        return node -> Stream.concat(
                        users.optionsOf(node, DemoNode.BAD_RELEASE, bad).stream(), Stream.of(cards.nodeOption()))
                .toList();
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

    private RestoredLedger expectedAt(Instant until, Map<String, Long> stops, Bookings bookings) {
        progress.say("murmuration undo --until " + until + " has held the service, and written a backup of this cut:");
        stops.forEach((group, index) -> progress.say("  " + group + " stops at index " + index));
        Kept kept = bookings.within(stops);
        progress.say("By the indices in the old feed, it keeps " + kept.ids().size() + " operations that moved money,"
                + " with " + kept.inFlight().size() + " payments in flight.");
        RestoredLedger restored = new RestoredLedger(load, model, kept.ids(), auditors);
        restored.requireAllAcknowledgedBefore(until);
        return restored;
    }
}
