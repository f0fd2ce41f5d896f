package io.murmuration.testkit.sim.tenancy;

import static io.murmuration.testkit.sim.tenancy.TenancyProfile.T;

import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The script of a tenant that uses a little of everything, and never repeats a request that was refused. Its requests
 * and the faults between them depend only on the seed, and its outcomes do not depend on timing. Not thread-safe.
 */
final class QuietTenant {
    private static final int ROUNDS = 3;
    private static final int KEYS_PER_ROUND = 3;

    /** The most idempotency keys that it holds. */
    static final int KEYS = ROUNDS * KEYS_PER_ROUND;

    /** The most undelivered effects that it has, each under its own key but for one pair. */
    static final int EFFECTS = 6;

    /** The most waits, and the most streams, that it has open. */
    static final int WAITS = 4;

    /** It uses the effect keys from 0 to below this number. */
    static final int EFFECT_KEYS = 5;

    private final TenancyCluster cluster;
    private final Neighbours neighbours;
    private final BiConsumer<String, Outcome> outcomes;
    private final SimRandom random;
    private final String tenant;
    private final Map<String, Billing.Pay> payments = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<?>> waits = new LinkedHashMap<>();
    private final List<CompletableFuture<String>> streams = new ArrayList<>();
    private int webhooks;

    /** The node that it calls in this round, which does not crash during a call or a wait. */
    private SimNode home;

    /** @param outcomes gets each request's description and outcome */
    QuietTenant(TenancyCluster cluster, Neighbours neighbours, BiConsumer<String, Outcome> outcomes) {
        this.cluster = cluster;
        this.neighbours = neighbours;
        this.outcomes = outcomes;
        this.random = SimRandom.named(cluster.profile.seed(), "quiet tenant");
        this.tenant = cluster.tenantIn(0, "quiet");
        this.home = cluster.nodes().get(0);
    }

    void run() {
        for (int round = 0; round < ROUNDS; round++) {
            home = random.pick(cluster.nodes());
            // In half of the runs, the quiet tenant's first keys and effects are the oldest of all.
            if (round > 0 || random.nextBoolean()) {
                exhaust();
            }
            if (random.chance(0.3)) {
                cluster.receivers.open(tenant);
            }
            mayCrash();
            write();
            if (random.chance(0.4)) {
                cluster.restartAll();
            }
            exhaust();
            beginWaits(round);
            exhaust();
            mayCrash();
            retry();
            endWaits();
            receive();
        }
        for (String account : List.of("main", "billed")) {
            call(
                    "the account " + account,
                    () -> client().query(new Billing.Show(account(account)), TenancyCluster.CALL_TIMEOUT));
        }
    }

    private void exhaust() {
        cluster.awaitRecovery();
        neighbours.exhaust();
    }

    /** The crash precedes the end of the next call. */
    private void mayCrash() {
        if (random.chance(0.6)) {
            cluster.crashSoon(home, random.nextLong(T / 25), random.between(T, 6 * T));
        }
    }

    private void write() {
        List<Runnable> steps = new ArrayList<>(Collections.<Runnable>nCopies(KEYS_PER_ROUND, this::pay));
        steps.add(() -> ask(bill(0)));
        steps.add(() -> ask(bill(0)));
        steps.add(() -> ask(bill(1)));
        steps.add(() -> ask(new Billing.BillLater(
                account("billed"), "reminder", Duration.ofNanos(random.between(T, 10 * T)), bill(2))));
        steps.add(() -> ask(new Billing.SendBill(account("main"), cluster.profile.effectKey(tenant, 3), bill(4))));
        while (!steps.isEmpty()) {
            steps.remove(random.nextInt(steps.size())).run();
        }
    }

    private void pay() {
        String key = "rent-" + payments.size();
        Billing.Pay pay = new Billing.Pay(account("main"), random.chance(0.2) ? Billing.CENTS_MAX + 1 : 1);
        payments.put(key, pay);
        call(pay + " with the new key " + key, () -> client().ask(key, pay, TenancyCluster.CALL_TIMEOUT));
    }

    private Billing.Bill bill(int key) {
        Billing.Webhook webhook = new Billing.SmallWebhook(tenant, cluster.profile.effectKey(tenant, key), webhooks++);
        return new Billing.Bill(account("billed"), List.of(webhook));
    }

    /** Repeats every payment so far, or reuses its key for another. */
    private void retry() {
        payments.forEach((key, first) -> {
            Billing.Pay pay = random.chance(0.2) ? new Billing.Pay(first.account(), 2) : first;
            call(pay + " with the used key " + key, () -> client().ask(key, pay, TenancyCluster.CALL_TIMEOUT));
        });
    }

    private void beginWaits(int round) {
        for (int number = 0; number < WAITS; number++) {
            String account = account("awaited-" + round + "-" + number);
            neighbours.press();
            waits.put(
                    account,
                    client().await(new Billing.Show(account), now -> now.payments() > 0, TenancyCluster.WAIT_TIMEOUT));
            streams.add(cluster.streams(home).open(new Billing.Show(account)));
            cluster.engine.runFor(random.nextLong(T / 2));
        }
    }

    private void endWaits() {
        waits.forEach((account, wait) -> {
            ask(new Billing.Pay(account, 1));
            outcomes.accept("the wait for " + account, cluster.outcomeOf(wait));
        });
        waits.clear();
        for (CompletableFuture<String> stream : streams) {
            stream.complete("open until it was closed");
            outcomes.accept("a stream", Outcome.ofStage(stream));
        }
        streams.clear();
    }

    /** Webhooks are ordered only within a key. */
    private void receive() {
        cluster.receivers.open(tenant);
        Set<Billing.Webhook> received = cluster.receivers.receivedBy(tenant);
        boolean all = cluster.reaches(() -> received.size() == webhooks);
        Map<String, List<Integer>> byKey = new TreeMap<>();
        received.forEach(each ->
                byKey.computeIfAbsent(each.key(), key -> new ArrayList<>()).add(each.number()));
        outcomes.accept("its webhooks", all ? Outcome.of(byKey) : Outcome.incomplete("only " + byKey));
        // The last deliveries leave the backlog, so that the next round starts without any.
        cluster.awaitRecovery();
        cluster.engine.runFor(4 * T);
        cluster.receivers.close(tenant);
    }

    private void ask(Command<?> command) {
        call(command.toString(), () -> client().ask(command, TenancyCluster.CALL_TIMEOUT));
    }

    private void call(String what, Supplier<CompletionStage<?>> request) {
        neighbours.press();
        cluster.engine.trace(tenant + " asks " + home.name() + " for " + what);
        outcomes.accept(what, cluster.outcomeOf(request.get()));
    }

    private GroupClient client() {
        return cluster.client(home);
    }

    private String account(String name) {
        return tenant + "/" + name;
    }
}
