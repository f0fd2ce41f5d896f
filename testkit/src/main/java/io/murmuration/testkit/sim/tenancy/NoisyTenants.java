package io.murmuration.testkit.sim.tenancy;

import static io.murmuration.testkit.sim.tenancy.TenancyProfile.T;

import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tenants that exhaust the run's limit through all nodes, and prove from their own outcomes that they have reached it.
 * Their receivers stay down, and their waits never end. Not thread-safe.
 */
final class NoisyTenants implements Neighbours {
    private static final int BATCH_MAX = 12;

    private final TenancyCluster cluster;
    private final TenancyProfile profile;
    private final SimRandom random;
    private final List<String> tenants = new ArrayList<>();

    /** Whether one tenant takes all that it can before the next one begins. */
    private final boolean inTurn;

    private int requests;
    private int timers;
    private long refusals;
    private boolean begun;

    NoisyTenants(TenancyCluster cluster) {
        this.cluster = cluster;
        this.profile = cluster.profile;
        this.random = SimRandom.named(profile.seed(), "noisy tenants");
        this.inTurn = random.nextBoolean();
        for (int number = 0; number < profile.noisy(); number++) {
            // All shards on a node share the number of its waiters and streams.
            boolean elsewhere = (profile.limit() == SharedLimit.WAITERS || profile.limit() == SharedLimit.STREAMS)
                    && profile.shards() > 0
                    && random.chance(0.3);
            tenants.add(cluster.tenantIn(elsewhere ? 1 : 0, "noisy" + number + "-"));
        }
    }

    /** How many of their requests were refused, or have lost their key or reply. */
    long refusals() {
        return refusals;
    }

    @Override
    public void press() {
        List<SimNode> up = cluster.nodes().stream().filter(SimNode::up).toList();
        for (int count = begun ? random.nextInt(3) : 0; count > 0; count--) {
            var _ = request(random.pick(tenants), random.pick(up));
        }
    }

    @Override
    public void exhaust() {
        begun = true;
        cluster.engine.trace("the noisy tenants exhaust " + profile.limit());
        if (profile.limit() == SharedLimit.KEYS || profile.limit() == SharedLimit.REPLIES) {
            loseOwnKey();
            return;
        }
        if (profile.limit().isBacklog() && profile.route() == TenancyProfile.Route.TIMERS) {
            parkTimers();
        }
        List<SimNode> nodes = profile.limit().isOfNode() ? cluster.nodes() : List.of(random.pick(cluster.nodes()));
        for (SimNode node : nodes) {
            if (inTurn) {
                tenants.forEach(tenant -> requestUntilRefused(List.of(tenant), node));
            } else {
                requestUntilRefused(tenants, node);
            }
        }
    }

    /** Nothing is refused at this limit, so the proof is a retry that does not get the first answer. */
    private void loseOwnKey() {
        SimNode node = random.pick(cluster.nodes());
        String key = "probe-" + requests++;
        String account = tenants.get(tenants.size() - 1) + "/probed";
        Command<?> probe = profile.isLarge() ? new Billing.PayForReceipt(account) : new Billing.Pay(account, 1);
        Supplier<Outcome> ask =
                () -> cluster.outcomeOf(cluster.client(node).ask(key, probe, TenancyCluster.CALL_TIMEOUT));
        Outcome first = ask.get();
        int each = 3 * profile.noiseToFill() / 2 / tenants.size() + 2;
        for (int sent = 0; sent < each * tenants.size(); ) {
            List<CompletableFuture<?>> batch = new ArrayList<>();
            for (; batch.size() < BATCH_MAX && sent < each * tenants.size(); sent++) {
                batch.add(request(tenants.get(inTurn ? sent / each : sent % tenants.size()), node));
            }
            for (Outcome outcome : outcomesOf(batch)) {
                require(outcome.isServed(), "A machine that evicts keys has answered a new one with " + outcome);
            }
        }
        Outcome second = ask.get();
        require(
                first.failure() == null && !second.value().equals(first.value()),
                "A payment has got " + first + ", and its retry after the flood " + second);
        refusals++;
    }

    /** Lets more timers come due than the backlog has room for. */
    private void parkTimers() {
        SimNode node = random.pick(cluster.nodes());
        List<CompletableFuture<?>> batch = new ArrayList<>();
        int count =
                timers == 0 ? 3 * profile.noiseToFill() / 2 / profile.fanOut() + 3 * tenants.size() : tenants.size();
        for (int number = 0; number < count; number++) {
            String tenant = tenants.get(inTurn ? number * tenants.size() / count : number % tenants.size());
            Billing.BillLater later = new Billing.BillLater(
                    tenant + "/timed", "timer-" + timers++, Duration.ofNanos(T), bill(tenant, "timed"));
            batch.add(
                    cluster.client(node).ask(later, TenancyCluster.CALL_TIMEOUT).toCompletableFuture());
        }
        require(outcomesOf(batch).stream().allMatch(Outcome::isServed), "A timer was refused");
        cluster.engine.runFor(4 * T);
        int fired = 0;
        for (String tenant : tenants) {
            CompletableFuture<Billing.Account> shown = cluster.client(node)
                    .query(new Billing.Show(tenant + "/timed"), TenancyCluster.CALL_TIMEOUT)
                    .toCompletableFuture();
            require(cluster.outcomeOf(shown).isServed(), "The query of the timers has failed");
            fired += shown.join().bills();
        }
        require(fired < timers, "All " + timers + " timers have fired");
    }

    /** Each tenant goes on until it is refused at every request of a batch. */
    private void requestUntilRefused(List<String> senders, SimNode node) {
        List<String> admitted = new ArrayList<>(senders);
        for (int sent = 0; !admitted.isEmpty(); ) {
            require(sent < 10 * profile.capacity() + 100, admitted + " are still admitted after " + sent + " requests");
            int each = random.nextInt(BATCH_MAX / admitted.size()) + 1;
            List<String> batch = Collections.nCopies(each, admitted).stream()
                    .flatMap(List::stream)
                    .toList();
            List<Outcome> outcomes = outcomesOf(batch.stream()
                    .<CompletableFuture<?>>map(tenant -> request(tenant, node))
                    .toList());
            sent += batch.size();
            refusals += outcomes.stream().filter(Outcome::isOverloaded).count();
            admitted.removeIf(tenant -> IntStream.range(0, batch.size())
                    .allMatch(at ->
                            !batch.get(at).equals(tenant) || outcomes.get(at).isOverloaded()));
        }
    }

    /** A wait that is admitted does not end. */
    private List<Outcome> outcomesOf(List<CompletableFuture<?>> batch) {
        if (profile.limit().isOfNode()) {
            cluster.engine.runFor(T / 4);
        } else {
            cluster.await(() -> batch.stream().allMatch(CompletableFuture::isDone), "A noisy tenant has no answer");
        }
        return batch.stream().map(Outcome::ofStage).toList();
    }

    private CompletableFuture<?> request(String tenant, SimNode node) {
        GroupClient client = cluster.client(node);
        String name = "noise-" + requests++;
        String account = tenant + "/" + name;
        Duration timeout = TenancyCluster.CALL_TIMEOUT;
        CompletionStage<?> stage = switch (profile.limit()) {
            case KEYS, REFUSED_KEYS ->
                client.ask(name, new Billing.Pay(tenant + "/main", random.nextInt(4 * Billing.CENTS_MAX)), timeout);
            case REPLIES -> client.ask(name, new Billing.PayForReceipt(tenant + "/main"), timeout);
            case EFFECTS, EFFECT_BYTES, EFFECT_KEY -> client.ask(emitting(tenant), timeout);
            case WAITERS ->
                client.await(
                        new Billing.Show(random.nextBoolean() ? account : tenant + "/main"),
                        never -> false,
                        TenancyCluster.WAIT_TIMEOUT);
            case STREAMS -> cluster.streams(node).open(new Billing.Show(account));
            case WAITER_BYTES ->
                client.await(new Billing.ShowLarge(account), never -> false, TenancyCluster.WAIT_TIMEOUT);
        };
        return stage.toCompletableFuture();
    }

    private Command<Void> emitting(String tenant) {
        Billing.Bill bill = bill(tenant, "billed");
        return profile.route() == TenancyProfile.Route.SENT_COMMANDS
                ? new Billing.SendBill(tenant + "/main", effectKey(tenant), bill)
                : bill;
    }

    private Billing.Bill bill(String tenant, String account) {
        List<Billing.Webhook> webhooks = new ArrayList<>();
        while (webhooks.size() < profile.fanOut()) {
            String key = effectKey(tenant);
            webhooks.add(
                    profile.isLarge()
                            ? new Billing.LargeWebhook(tenant, key, requests)
                            : new Billing.SmallWebhook(tenant, key, requests));
        }
        return new Billing.Bill(tenant + "/" + account, List.copyOf(webhooks));
    }

    /** One of the quiet tenant's keys, or else a new one, whose own limit is not the cause of a refusal. */
    private String effectKey(String tenant) {
        int number = requests++;
        return profile.effectKey(
                tenant, profile.limit() == SharedLimit.EFFECT_KEY ? number % QuietTenant.EFFECT_KEYS : number);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Invariant.EXERCISED.violatedBy(
                    "The noisy tenants have not reached " + profile.limit() + ". " + otherwise + ".");
        }
    }
}
