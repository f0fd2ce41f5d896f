package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.ReadyCheck;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What operators and callers see when a release does not fit the stored data, and that its remedies work. */
@Tag("extended")
@Tag("parallel")
final class IncompatibleReleaseIT {
    private static final String GROUP = "shop";
    private static final String ALL = "n1,n2,n3";
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final Duration SHORT = Duration.ofSeconds(1);

    record Voucher(String code) {}

    record Redeem(String customer) implements Command<Void> {}

    record Count(String customer) implements Query<Integer> {}

    record Indexed() implements Query<Integer> {}

    private final Map<String, MurmurationNode> running = new HashMap<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger rootLogger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private AdminNodes nodes;

    @TempDir
    Path root;

    @BeforeEach
    void recordTheLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        rootLogger.addAppender(log);
    }

    @AfterEach
    void stop() {
        rootLogger.detachAppender(log);
        nodes.close();
    }

    private static StateMachine<Entities<Long>> shop(String table, boolean lowerCase) {
        return shop(Table.of(table, Voucher.class), lowerCase);
    }

    private static StateMachine<Entities<Long>> shop(Table<Voucher> used, boolean lowerCase) {
        Index<Voucher, String> byCode =
                used.index("code", voucher -> lowerCase ? voucher.code.toLowerCase(Locale.ROOT) : voucher.code);
        return Entities.startingFrom(0L, Redeem.class, Redeem::customer)
                .table(used)
                .index(byCode)
                .onRows(Redeem.class, (credit, rows, redeem, meta) -> {
                    rows.put(used, "first", new Voucher("WELCOME"));
                    return Applied.of(credit + 500);
                })
                .answeringRows(
                        Count.class,
                        Count::customer,
                        (credit, rows, count) -> rows.page(used.all()).entries().size())
                .pagingRows(
                        Indexed.class,
                        query -> byCode.all(),
                        (page, query) -> page.entries().size())
                .build();
    }

    @Test
    void aRenamedTableIsRefusedInTheLogAndInASnapshotUntilTheRollback() throws IOException {
        nodes = new AdminNodes(root, "n1");
        start("n1");
        Replica<?> shop = deploy("n1", shop("used", false));
        awaitLatestLevel("n1");
        result(shop.ask(new Redeem("ann"), LONG));

        for (int refusals = 1; refusals <= 2; refusals++) {
            shop = deploy("n1", shop("redeemed", false));
            assertNotReady(shop, "table used");
            assertRefused(shop, "table used");
            assertThat(result(shop.explain()).findings())
                    .map(Finding::kind)
                    .containsExactly(Finding.Kind.INCOMPATIBLE_RELEASE, Finding.Kind.REPLICA_DOWN);
            assertThat(isReady("n1")).isFalse();
            nodes.run("n1", "ok-to-stop n1").exits(0);
            assertThat(warnings("table used")).hasSize(refusals);

            shop = deploy("n1", shop("used", false));
            assertThat(result(shop.query(new Count("ann"), LONG))).isOne();
            result(shop.admin().snapshot(LONG));
        }

        // All these releases have the same classes, so only the first change is rebuilt by itself.
        shop = deploy("n1", shop("used", true));
        awaitIndexed(shop, 1);
        result(shop.admin().snapshot(LONG));
        Replica<?> changed = deploy("n1", shop("used", false));
        String invalid = nodes.awaitFinding("n1", "INDEX_INVALID: The index used.code is not built");
        assertThat(changed.query(new Indexed(), LONG))
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .matches(refusal -> RefusalCause.isOfBrokenIndex(refusal.getMessage()));
        await().atMost(LONG).until(() -> isReady("n1"));
        assertThat(nodes.run("n1", "status --json").json().findValue("schema").findValuesAsText("kind"))
                .contains("INDEX_INVALID");
        assertThat(nodes.run("n1", "rebuild-index used.none").exits(1).err())
                .contains("no index with this name", "used.code");
        nodes.follow("n1", invalid, "rebuild-index").exits(0);
        awaitIndexed(changed, 1);
        nodes.run("n1", "explain --wait").exits(0);
    }

    @Test
    @Tag("slow")
    void aServiceRefusesARenameAcceptsItsAliasAndDropsTheTable() throws IOException {
        nodes = new AdminNodes(root, "n1");
        ShardedService shop = start("n1").start(unreplicated(shop("used", false)));
        result(shop.ready());
        awaitLatestLevel("n1");
        result(shop.ask(new Redeem("ann"), LONG));
        assertNotReady(redeploy(shop("redeemed", false)), "table used");
        assertThat(nodes.run("n1", "snapshot --service shop").exits(1).out()).contains("of-2 on n1: ");

        shop = redeploy(shop(Table.of("redeemed", Voucher.class).formerly("used"), false));
        result(shop.ready());
        nodes.run("n1", "rebuild-index redeemed.code --service shop").exits(0);
        awaitIndexed(shop, 1);
        nodes.run("n1", "snapshot --service none").exits(2);
        assertThat(nodes.run("n1", "snapshot --service shop --json")
                        .exits(0)
                        .json()
                        .findValuesAsText("group"))
                .containsExactlyInAnyOrder("shop-0-of-2", "shop-1-of-2", "shop-placement");

        result(shop.ask(new Redeem("bob"), LONG)); // It is in no snapshot.
        result(redeploy(Entities.startingFrom(0L, Redeem.class, Redeem::customer)
                        .on(Redeem.class, (credit, redeem, meta) -> Applied.of(credit))
                        .droppingTable("used")
                        .build())
                .ready());
        await().atMost(LONG).until(() -> !nodes.run("n1", "explain").out().contains("table used"));
        assertNotReady(redeploy(shop("used", false)), "was dropped with its data");
    }

    private static ShardedGroup<?> unreplicated(StateMachine<Entities<Long>> machine) {
        return ShardedGroup.of(GROUP, machine, new ShardSettings(2, 1));
    }

    private ShardedService redeploy(StateMachine<Entities<Long>> machine) {
        result(Sharding.get(running.get("n1").system()).stop(GROUP));
        return running.get("n1").start(unreplicated(machine));
    }

    @Test
    @Tag("slow")
    void aThrowingFoldAChangedReplayAnOldVersionAndAnUndecodableSnapshotAreNamedToo() throws IOException {
        nodes = new AdminNodes(root, "n1");
        start("n1");
        StateMachine<Long> first = counting(1).version(1).covering(Redeem.class);
        Replica<?> shop = deploy("n1", first);
        awaitLatestLevel("n1");
        result(shop.ask(new Redeem("ann"), LONG));

        AtomicInteger attempts = new AtomicInteger();
        assertNotReady(
                deploy(
                        "n1",
                        StateMachine.startingFrom(0L)
                                .on(Redeem.class, (sum, redeem, meta) -> {
                                    attempts.incrementAndGet();
                                    throw new IllegalStateException("planted");
                                })
                                .version(1)
                                .covering(Redeem.class)),
                "planted");
        await().atMost(LONG).until(() -> attempts.get() >= 3);
        assertThat(warnings("planted")).hasSize(1);

        assertNotReady(deploy("n1", counting(2).version(1).covering(Redeem.class)), "gives other results");
        assertThat(warnings("gives other results")).hasSize(1);

        result(deploy("n1", first).ready());
        result(replicas("n1").get(0).admin().purge(LONG));
        assertNotReady(deploy("n1", counting(1).covering(Redeem.class)), "has version 0");
        assertThat(warnings("has version 0")).hasSize(1);

        Replica<?> entities = deploy(
                "n1",
                Entities.startingFrom(0L, Redeem.class, Redeem::customer)
                        .on(Redeem.class, (sum, redeem, meta) -> Applied.of(sum))
                        .version(1)
                        .build());
        assertNotReady(entities, "The snapshot holds a state");
        assertThat(warnings("The snapshot holds a state")).hasSize(1);
        nodes.run("n1", "ok-to-stop n1").exits(0);
        assertThat(result(deploy("n1", first).readIndexed(sum -> sum, LONG)).value())
                .isEqualTo(1L);
    }

    @Test
    @Tag("slow")
    void aRestoredBackupIsRefusedUntilItsOwnReleaseStarts(@TempDir Path restored) throws IOException {
        nodes = new AdminNodes(root, "n1");
        start("n1");
        Replica<?> shop = deploy("n1", shop("used", false));
        awaitLatestLevel("n1");
        result(shop.ask(new Redeem("ann"), LONG));
        Path backup = root.resolve("shop.backup");
        nodes.run("n1", "backup --out", backup).exits(0);
        nodes.close();

        nodes = new AdminNodes(restored, "n1");
        CommandRun.of("restore", backup, "--members", "n1", "--node", "n1", "--data-dir", restored.resolve("n1"))
                .exits(0);
        start("n1");
        assertNotReady(deploy("n1", shop("redeemed", false)), "table used");
        assertThat(warnings("table used")).hasSize(1);
        assertThat(result(deploy("n1", shop("used", false)).query(new Count("ann"), LONG)))
                .isOne();
    }

    private static StateMachine.Builder<Long> counting(long step) {
        return StateMachine.startingFrom(0L)
                .on(
                        Redeem.class,
                        (sum, redeem, meta) ->
                                Applied.of(sum + step).schedule("after " + step, Duration.ofDays(1), redeem));
    }

    @Test
    @Tag("slow")
    void aDownloadedSnapshotIsRefusedAndARemoteClientLearnsTheCause() throws IOException {
        nodes = new AdminNodes(root, ALL);
        for (String name : NAMES) {
            start(name);
            deploy(name, shop("used", false));
        }
        awaitLatestLevel("n1");
        Replica<?> first = replicas("n1").get(0);
        result(first.ask(new Redeem("ann"), LONG));
        result(first.admin().purge(LONG));

        start("n4");
        Replica<?> joining = deploy("n4", shop("redeemed", false));
        CompletionStage<?> added = first.admin().members().add(List.of("n4"), Duration.ofSeconds(8));
        assertNotReady(joining, "table used");
        assertThat(added).failsWithin(LONG);
        assertThat(nodes.run(ALL + ",n4", "ok-to-stop n2").exits(1).out()).contains("First follow its remedy on n4");
        result(Murmuration.get(running.get("n4").system()).stop(GROUP));

        NAMES.forEach(name -> assertNotReady(deploy(name, shop("redeemed", false)), "table used"));
        GroupClient client = running.get("n4").client(GROUP, Redeem.class, Count.class);
        assertNotReady(client, "table used");
        assertRefused(client, "table used");

        NAMES.forEach(name -> deploy(name, shop("used", false)));
        assertThat(result(client.query(new Count("ann"), LONG))).isOne();
        result(client.ready());
    }

    @Test
    @Tag("slow")
    void aShardedServiceHaltsItsRolloutAndKeepsItsReplicas() throws IOException {
        nodes = new AdminNodes(root, ALL);
        NAMES.forEach(name -> start(name).start(service("used")));
        ShardedService client = start("n4").client(service("used"));
        nodes.run(ALL, "shards --wait").exits(0);
        NAMES.forEach(this::awaitLatestLevel);
        List<String> customers = List.of("ann", "bob", "cy", "di", "ed", "flo");
        assertThat(customers).map(client.definition()::shardOf).contains(0, 1);
        customers.forEach(customer -> result(client.ask(new Redeem(customer), LONG)));
        assertThat(nodes.run(ALL, "rebuild-index used.code --service shop --json")
                        .exits(0)
                        .json()
                        .findValuesAsText("group"))
                .containsExactly("shop-0-of-2", "shop-1-of-2");
        awaitIndexed(client, customers.size());

        ShardedService third = restart("n3", "redeemed");
        assertNotReady(third, "table used");
        await().atMost(LONG).until(() -> warnings("table used").size() == 2);
        assertThat(isReady("n3")).isFalse();
        assertThat(result(third.query(new Count("ann"), LONG)))
                .as("from the other nodes")
                .isOne();
        assertThat(nodes.run(ALL, "ok-to-stop n2").exits(1).out()).contains("First follow its remedy on n3");

        restart("n2", "redeemed");
        restart("n1", "redeemed");
        await().atMost(LONG).until(() -> warnings("table used").size() == 6);
        assertRefused(third, "table used");
        await().atMost(LONG).untilAsserted(() -> assertRefused(client, "table used"));

        for (String name : NAMES) {
            nodes.run(ALL, "ok-to-stop --wait --timeout 50s", name).exits(0);
            restart(name, "used");
        }
        awaitIndexed(client, customers.size());
        assertThat(warnings("table used")).hasSize(6);
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .noneMatch(line -> line.contains("erasing this replica") || line.contains("pulls a snapshot"));
    }

    private static ShardedGroup<?> service(String table) {
        return ShardedGroup.of(GROUP, shop(table, false), ShardSettings.ofShards(2));
    }

    private MurmurationNode start(String name) {
        running.put(
                name,
                nodes.start(
                        name,
                        "-Dmurmuration.election-timeout=300ms",
                        "-Dmurmuration.ask-timeout=2s",
                        "-Dmurmuration.sharding.refresh-interval=200ms"));
        return running.get(name);
    }

    private ShardedService restart(String name, String table) {
        nodes.stop(name);
        return start(name).start(service(table));
    }

    private <S> Replica<S> deploy(String name, StateMachine<S> machine) {
        if (!replicas(name).isEmpty()) {
            result(Murmuration.get(running.get(name).system()).stop(GROUP));
        }
        return running.get(name).start(Group.of(GROUP, machine));
    }

    private List<Replica<?>> replicas(String name) {
        return List.copyOf(Murmuration.get(running.get(name).system()).replicas());
    }

    private void awaitLatestLevel(String name) {
        await().atMost(LONG)
                .until(() -> replicas(name).stream()
                        .allMatch(replica -> result(replica.status()).featureLevel() == FeatureLevel.LATEST));
    }

    private static void awaitIndexed(GroupClient shop, int rows) {
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(result(shop.query(new Indexed()))).isEqualTo(rows));
    }

    private boolean isReady(String name) {
        return result(new ReadyCheck(running.get(name).system().classicSystem()).get());
    }

    private List<String> warnings(String text) {
        return log.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line != null && line.contains(text))
                .toList();
    }

    private static void assertNotReady(GroupClient shop, String cause) {
        assertFails(shop.ready(), IllegalStateException.class, cause);
    }

    private static void assertRefused(GroupClient shop, String cause) {
        List.of(
                        shop.ask(new Redeem("ann"), SHORT),
                        shop.query(new Count("ann"), SHORT),
                        shop.await(new Count("ann"), any -> true, SHORT))
                .forEach(call -> assertFails(call, NotAppliedException.class, cause));
    }

    private static void assertFails(CompletionStage<?> call, Class<?> type, String cause) {
        assertThat(call)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(type)
                .withMessageStartingWith("The release on n")
                .withMessageContaining(cause)
                .withMessageNotContaining("Retry");
    }
}
