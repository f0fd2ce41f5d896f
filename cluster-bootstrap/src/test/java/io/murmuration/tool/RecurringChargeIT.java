package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Delivery;
import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undoes a mistake in a real node whose timers have charged customers since. */
@Tag("slow")
@Tag("parallel")
final class RecurringChargeIT {
    private static final int PERIODS = 4;

    /** The receipts of the periods that are paid. */
    record Account(String receipts) {}

    sealed interface Change {
        String id();
    }

    record Subscribe(String id) implements Change, Command<Void> {}

    record Renew(String id, int period) implements Change, Command<Void> {}

    record Order(String id) implements Change, Command<Void> {}

    /** Goes to the wallet of a customer, which may be in another shard. */
    record Bill(String id) implements Change, Command<Void> {}

    record Paid(String id, String receipt) implements Change, Command<Void> {}

    record Receipts(String id) implements Query<String> {}

    /** Equal in each period, so only a count tells a repetition from the next charge. */
    record Charge(String wallet, int cents) {}

    record Thanks(String wallet, String receipt) {}

    @TempDir
    private Path root;

    private final Map<UUID, Charge> charges = new ConcurrentHashMap<>();
    private final Map<UUID, Thanks> thanks = new ConcurrentHashMap<>();
    private volatile boolean dropsRepliesToCy = true;

    /** The old release stops renewing after two periods, which keeps the test independent of its timing. */
    private static StateMachine<Entities<Account>> machine(int periods, int centsOfBob) {
        return Entities.startingFrom(new Account(""), Change.class, Change::id)
                .on(
                        Subscribe.class,
                        (account, it, meta) ->
                                Applied.of(account).schedule("renew", Duration.ZERO, new Renew(it.id(), 1)))
                .on(Renew.class, (account, it, meta) -> {
                    var billed = Applied.of(account).emit(it.id(), new Bill(walletOf(it.id())));
                    return it.period() == periods
                            ? billed
                            : billed.schedule("renew", Duration.ofMillis(300), new Renew(it.id(), it.period() + 1));
                })
                .on(Order.class, (account, it, meta) -> Applied.of(account).emit(it.id(), new Bill(walletOf(it.id()))))
                .on(
                        Bill.class,
                        (account, it, meta) -> Applied.of(account)
                                .emit(
                                        "pay " + it.id(),
                                        new Charge(it.id(), it.id().equals(walletOf("bob")) ? centsOfBob : 10)))
                .on(
                        Paid.class,
                        (account, it, meta) -> Applied.of(new Account(account.receipts() + it.receipt() + " "))
                                .emit("thank " + it.id(), new Thanks(it.id(), it.receipt())))
                .answering(Receipts.class, Receipts::id, (account, query) -> account.receipts())
                .emitting(Bill.class)
                .emitting(Charge.class)
                .emitting(Thanks.class)
                .build();
    }

    static StateMachine<Entities<Account>> fixed() {
        return machine(PERIODS, 10);
    }

    private static String walletOf(String customer) {
        return "wallet-" + customer;
    }

    @ParameterizedTest(name = "sharded: {0}")
    @ValueSource(booleans = {true, false})
    void eachPeriodIsChargedOnceAndTheFoldGetsEveryReceipt(boolean sharded) throws Exception {
        List<String> customers = List.of("ann", "bob", "cy", "dee", "eve");
        JsonNode restored;
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("old")), "n1")) {
            restored = undoTwoPeriods(nodes, start(nodes, sharded, machine(2, 99)), customers);
        }
        Instant before = Instant.parse(restored.path("time").asText());

        assertThat(restored.path("discardedCommands").asLong()).isEqualTo(1);
        assertThat(restored.path("warnings")).singleElement().asString().contains("Purged data returns");
        assertThat(listed("late")).containsOnly("completed reverse").hasSize(4);
        assertThat(listed("ann")).containsOnly("completed automatic").hasSize(4);
        assertThat(listed("cy")).containsExactly("unknown decide");

        Path directory = Files.createDirectory(root.resolve("new"));
        CommandRun.of(
                        "restore",
                        root.resolve("backup"),
                        "--data-dir",
                        directory.resolve("n1"),
                        "--node=n1",
                        "--members=n1")
                .exits(0);
        dropsRepliesToCy = false;
        Instant beforeRelease;
        try (AdminNodes nodes = new AdminNodes(directory, "n1")) {
            GroupClient shop = start(nodes, sharded, fixed());
            ArchiveFollower follower = new ArchiveFollower(nodes, "n1", root.resolve("archive"));
            follower.awaitNow();
            beforeRelease = Instant.now();
            follower.awaitNow();
            releaseAndDecide(nodes, shop, sharded ? "--service shop" : "--group shop");
            nodes.run("n1", "hold --confirm shop").exits(0);
            follower.awaitNow();
            follower.stop();
        }
        assertThat(customers).allSatisfy(each -> assertThat(chargesOf(each)).isEqualTo(PERIODS));
        assertThat(chargesOf("late")).isEqualTo(2 + PERIODS);
        assertThat(thanks.values()).doesNotHaveDuplicates();

        // A second undo lists each charge once, whichever service has delivered it, unless its backup has it already.
        long inBackup = lines(list()).stream()
                .filter(line -> line.path("value").has("cents")
                        && !line.path("advice").asText().equals("reverse"))
                .count();
        for (Instant time : List.of(before, beforeRelease)) {
            Path out = Files.createTempDirectory(root, "again").resolve("backup");
            CommandRun.of("restore", root.resolve("archive"), "--until", time, "--out", out)
                    .exits(0);
            List<UUID> ids = lines(out.resolveSibling("backup.effects.jsonl")).stream()
                    .filter(line -> line.path("advice").asText().matches("automatic|decide"))
                    .map(line -> UUID.fromString(line.path("id").asText()))
                    .toList();
            assertThat(ids)
                    .filteredOn(id -> !thanks.containsKey(id))
                    .doesNotHaveDuplicates()
                    .isSubsetOf(charges.keySet())
                    .filteredOn(id -> !charges.get(id).wallet().equals(walletOf("late")))
                    .hasSize(customers.size() * PERIODS - (time.equals(before) ? 0 : (int) inBackup));
        }
    }

    @Test
    void aNewOrderIsChargedAlthoughAnotherShardHasSentItsBill() throws Exception {
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("old")), "n1")) {
            undoTwoPeriods(nodes, start(nodes, true, machine(2, 99)), List.of("ann", "bob", "cy", "dee", "eve"));
        }
        Path backup = root.resolve("backup");
        Path directory = Files.createDirectory(root.resolve("new"));
        CommandRun.of("restore", backup, "--data-dir", directory.resolve("n1"), "--node=n1", "--members=n1")
                .exits(0);
        List<String> customers = List.of("ann", "bob", "dee", "eve");

        try (AdminNodes nodes = new AdminNodes(directory, "n1")) {
            GroupClient shop = start(nodes, true, fixed());
            nodes.run("n1", "release effects --confirm shop").exits(0);
            customers.forEach(each -> result(shop.ask(new Order(each), LONG)));
            nodes.run("n1", "effects complete --all --confirm shop --service shop")
                    .exits(0);
            customers.forEach(each -> awaitPaid(shop, each, 1));
            assertThat(customers).map(this::chargesOf).containsOnly(2L + 1);

            nodes.run("n1", "release --confirm shop").exits(0);
            customers.forEach(each -> awaitPaid(shop, each, PERIODS + 1));
        }
        assertThat(customers).map(this::chargesOf).containsOnly(PERIODS + 1L);
    }

    private void releaseAndDecide(AdminNodes nodes, GroupClient shop, String scope) throws IOException {
        nodes.run("n1", "release --confirm shop").exits(0);
        List.of("ann", "dee", "eve").forEach(each -> awaitPaid(shop, each, PERIODS));
        nodes.run("n1", "release --confirm shop").exits(0);

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(
                                nodes.run("n1", "effects " + scope).exits(0).out())
                        .contains("its value differs", "is unknown"));
        assertThat(List.of(chargesOf("bob"), chargesOf("cy"))).containsExactly(2L, 1L);
        nodes.run("n1", "backup " + scope + " --out", root.resolve("waiting")).exits(0);
        assertThat(CommandRun.of(
                                "export",
                                root.resolve("waiting"),
                                "--out",
                                root.resolve("export"),
                                "--definition",
                                getClass().getName() + ".fixed")
                        .exits(0)
                        .err())
                .contains("still awaits the repetition");

        nodes.run("n1", "effects complete --all " + scope).exits(2);
        nodes.run("n1", "effects complete --all --confirm shop " + scope).exits(0);
        awaitPaid(shop, "bob", PERIODS);
        completeChargeOfCy(nodes, scope);
        awaitPaid(shop, "cy", PERIODS - 1);
        result(shop.ask(new Subscribe("late"), LONG));
        awaitPaid(shop, "late", PERIODS);
    }

    /** Goes back to a time at which each customer's first renewal is pending, and returns the command's result. */
    private JsonNode undoTwoPeriods(AdminNodes nodes, GroupClient shop, List<String> customers) throws Exception {
        await().atMost(LONG)
                .untilAsserted(() -> nodes.run("n1", "hold --confirm shop").exits(0));
        ArchiveFollower follower = new ArchiveFollower(nodes, "n1", root.resolve("archive"));
        customers.forEach(each -> result(shop.ask(new Subscribe(each), LONG)));
        follower.awaitNow();
        Instant before = Instant.now();
        follower.awaitNow();

        assertThat(nodes.run("n1", "release --confirm shop").exits(0).out()).contains("released");
        result(shop.ask(new Subscribe("late"), LONG));
        List.of("ann", "bob", "dee", "eve", "late").forEach(each -> awaitPaid(shop, each, 2));
        await().atMost(LONG).until(() -> thanks.size() == 10 && chargesOf("cy") == 1);
        nodes.run("n1", "purge --group shop").exits(0);
        JsonNode undone = nodes.run(
                        "n1",
                        "undo --json",
                        root.resolve("archive"),
                        "--until",
                        before,
                        "--out",
                        root.resolve("backup"))
                .exits(0)
                .json();
        follower.stop();
        return undone;
    }

    private static void completeChargeOfCy(AdminNodes nodes, String scope) {
        JsonNode listed = nodes.run("n1", "effects --json " + scope).exits(0).json();
        for (JsonNode page : listed.has("groups") ? listed.path("groups") : List.of(listed)) {
            for (JsonNode effect : page.path("items")) {
                if (effect.path("error").asText().contains("is unknown")) {
                    String group = page.path("group").asText();
                    nodes.run(
                                    "n1",
                                    "effects complete",
                                    effect.path("id").asText(),
                                    "--group",
                                    group,
                                    "--confirm",
                                    group)
                            .exits(0);
                }
            }
        }
    }

    /** The receipts in the state are those that the provider has issued, before or after the restore. */
    private void awaitPaid(GroupClient shop, String customer, int periods) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(result(shop.query(new Receipts(walletOf(customer)), LONG))
                                .split(" "))
                        .hasSize(periods)
                        .doesNotHaveDuplicates()
                        .allMatch(receipt -> !receipt.isEmpty() && charges.containsKey(UUID.fromString(receipt))));
    }

    private long chargesOf(String customer) {
        return charges.values().stream()
                .filter(each -> each.wallet().equals(walletOf(customer)))
                .count();
    }

    private Path list() {
        return root.resolve("backup.effects.jsonl");
    }

    private static List<JsonNode> lines(Path list) throws IOException {
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(list.toFile())
                .readAll();
    }

    private List<String> listed(String customer) throws IOException {
        List<String> found = new ArrayList<>();
        for (JsonNode line : lines(list())) {
            if (line.path("value").path("wallet").asText().equals(walletOf(customer))) {
                found.add(line.path("outcome").asText() + " "
                        + line.path("advice").asText());
            }
        }
        return found;
    }

    private GroupClient start(AdminNodes nodes, boolean sharded, StateMachine<Entities<Account>> machine) {
        MurmurationNode node = nodes.start("n1", nodes.seedOption());
        DeliverySettings quickly = DeliverySettings.DEFAULT.withBackoff(Duration.ofMillis(50), Duration.ofMillis(200));
        if (sharded) {
            ShardedService service = node.start(ShardedGroup.of("shop", machine, new ShardSettings(3, 1))
                    .handling(Charge.class, this::charge)
                    .handling(Thanks.class, this::thank)
                    .delivering(quickly));
            nodes.run("n1", "shards --wait --timeout=50s").exits(0);
            return service;
        }
        Replica<?> group = node.start(Group.of("shop", machine)
                .handling(Charge.class, this::charge)
                .handling(Thanks.class, this::thank)
                .delivering(quickly));
        result(group.ready());
        return group;
    }

    private CompletionStage<Paid> charge(Charge charge, Delivery delivery) {
        charges.put(delivery.id(), charge);
        return dropsRepliesToCy && charge.wallet().equals(walletOf("cy"))
                ? CompletableFuture.failedFuture(new IOException("connection reset"))
                : CompletableFuture.completedFuture(
                        new Paid(charge.wallet(), delivery.id().toString()));
    }

    private CompletionStage<Void> thank(Thanks mail, Delivery delivery) {
        thanks.put(delivery.id(), mail);
        return CompletableFuture.completedFuture(null);
    }
}
