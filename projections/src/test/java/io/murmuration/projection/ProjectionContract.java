package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.actor.feed.Target;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.projection.Orders.Placed;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.ListAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What holds for every kind of target, with its real server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ProjectionContract {
    final Map<String, Integer> model = new HashMap<>();
    Server server;
    Nodes nodes;

    @TempDir
    Path folder;

    abstract Server startServer() throws IOException;

    abstract Projection start(String name, GroupClient orders, boolean withState) throws Exception;

    /** Starts a projection with as few handlers as possible, which writes where one named {@code target} would. */
    abstract Projection startInto(String target, String name, GroupClient orders) throws Exception;

    /** The orders of each customer in the target. It fails if one was skipped, doubled or reordered. */
    abstract Map<String, Integer> contents(String name) throws Exception;

    abstract Target<OrderEvent> target(String name) throws Exception;

    @BeforeAll
    final void begin() throws IOException {
        server = startServer();
    }

    @AfterAll
    final void end() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    final void stopNodes() {
        model.clear();
        if (nodes != null) {
            nodes.close();
        }
    }

    final List<ShardedService> startService(int members, long bytes) {
        return startService(folder, 2, members, bytes);
    }

    private List<ShardedService> startService(Path directory, int shards, int members, long bytes) {
        if (nodes != null) {
            nodes.close();
        }
        nodes = new Nodes(directory, members);
        var service = ShardedGroup.of(
                "orders",
                Orders.entities(Orders.WEEK, bytes),
                ShardSettings.ofShards(shards).withReplicationFactor(members));
        List<ShardedService> started = IntStream.rangeClosed(1, members)
                .mapToObj(n -> nodes.start(n, "disk").start(service))
                .toList();
        started.forEach(each -> join(each.ready()));
        return started;
    }

    static void awaitStatus(Projection projection, Consumer<ListAssert<Projection.ShardStatus>> check) {
        await().atMost(LONG.multipliedBy(2))
                .ignoreException(CompletionException.class)
                .untilAsserted(() -> check.accept(assertThat(join(projection.status()))));
    }

    final void assertCurrent(String name, Projection projection) throws Exception {
        awaitStatus(projection, all -> all.allMatch(Projection.ShardStatus::isCurrent));
        assertThat(contents(name)).isEqualTo(model);
    }

    @Test
    final void anOutageOfAHundredThousandOrdersRefusesNoneAndLosesNone() throws Exception {
        List<ShardedService> services = startService(3, 1 << 30);
        List<Projection> started = new ArrayList<>();
        for (ShardedService service : services) {
            started.add(start("outage", service, false));
        }
        Orders.place(services.get(0), 100, model);
        assertCurrent("outage", started.get(0));
        Orders.place(services.get(0), 2_000, model);

        server.stop();
        try {
            Orders.place(services.get(0), 100_000, model);
            awaitStatus(
                    started.get(0),
                    all -> all.allMatch(
                            shard -> shard.lag() > 30_000 && !shard.failure().isEmpty()));
        } finally {
            server.start();
        }
        awaitStatus(started.get(0), all -> all.allMatch(shard -> shard.failure().isEmpty()));
        int owner = Integer.parseInt(join(started.get(0).status()).get(0).node().substring(1));
        nodes.stop(owner);
        Orders.place(services.get(owner % 3), 1_000, model);

        assertCurrent("outage", started.get(owner % 3));
    }

    @Test
    final void aLateOrOvertakenProjectionStartsFromTheStateOrNamesItsGap() throws Exception {
        ShardedService orders = startService(1, 256 << 10).get(0);
        Orders.place(orders, 10_000, model);

        try (Projection gap = start("gap", orders, false)) {
            awaitStatus(gap, all -> all.allMatch(shard -> shard.failure().contains("has dropped")));
            assertThatThrownBy(() -> join(gap.rebuild())).hasMessageContaining("needs all events");
        }
        assertThat(nodes.adminInNewJvm(1, "projections")).contains("gap fails in shard 1 of orders", "100%");
        assertThat(nodes.get(1, "/murmuration/explain")).contains("PROJECTION_FAILING", "PROJECTION_LAGGING");
        nodes.adminInNewJvm(0, "projections forget gap");
        try (Projection late = start("late", orders, true)) {
            Orders.place(orders, 2_000, model);
            assertCurrent("late", late);
        }
        Orders.place(orders, 10_000, model);
        try (Projection late = start("late", orders, true)) {
            Orders.place(orders, 2_000, model);
            assertCurrent("late", late);
            assertThat(nodes.adminInNewJvm(2, "projections rebuild late")).contains("--confirm orders");
            nodes.adminInNewJvm(0, "projections rebuild late --shard 1 --confirm orders");
            Orders.place(orders, 500, model);
            assertCurrent("late", late);
            assertThat(nodes.adminInNewJvm(0, "projections")).containsPattern("late +1 +n1 +running +0 ");
        }
    }

    /** Waits until every shard has stopped with this problem, and returns the printed commands of one kind. */
    final List<String> advice(Projection projection, String problem, String action) throws IOException {
        awaitStatus(projection, all -> all.allMatch(shard -> shard.failure().contains(problem)));
        List<String> commands = Pattern.compile("\"murmuration (projections " + action + " [^\"]+)\"")
                .matcher(nodes.admin(1, "projections"))
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
        assertThat(commands).isNotEmpty();
        return commands;
    }

    final void follow(List<String> commands) throws IOException {
        for (String command : commands) {
            nodes.admin(0, command);
        }
    }

    @Test
    final void aRenamedProjectionStopsAndContinuesUnderItsOldName() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 50, model);
        try (Projection before = startInto("renamed", "before", orders)) {
            assertCurrent("renamed", before);
        }
        Orders.place(orders, 50, model);

        List<String> forget;
        try (Projection after = startInto("renamed", "after", orders)) {
            awaitStatus(
                    after,
                    all -> all.allMatch(
                            shard -> shard.isCurrent() || !shard.failure().isEmpty()));
            assertThat(contents("renamed"))
                    .hasSize(50)
                    .allSatisfy((customer, count) -> assertThat(count).isOne());
            forget = advice(after, "under the name before", "forget");
        }

        try (Projection before = startInto("renamed", "before", orders)) {
            follow(forget);
            assertCurrent("renamed", before);
            assertThat(nodes.admin(0, "projections")).doesNotContain("after");
        }
    }

    @Test
    final void goingBackFromAnotherNumberOfShardsStopsAProjectionUntilItIsResumed() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 50, model);
        try (Projection old = startInto("back", "of-two", orders)) {
            assertCurrent("back", old);
        }
        orders = startService(Files.createDirectory(folder.resolve("three")), 3, 1, 1 << 30)
                .get(0);
        try (Projection next = startInto("back", "of-three", orders)) {
            assertCurrent("back", next);
        }

        orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 50, model);
        try (Projection old = startInto("back", "of-two", orders)) {
            awaitStatus(
                    old,
                    all -> all.allMatch(
                            shard -> shard.isCurrent() || !shard.failure().isEmpty()));
            assertThat(contents("back"))
                    .allSatisfy((customer, count) -> assertThat(count).isOne());
            follow(advice(old, "another number of shards", "resume"));
            assertCurrent("back", old);
        }
        try (Projection old = startInto("back", "of-two", orders)) {
            Orders.place(orders, 50, model);
            assertCurrent("back", old);
        }
    }

    static List<Feed.Item<OrderEvent>> order(int number) {
        return List.of(new Feed.Event<>(0, "offset", "c", Instant.EPOCH, new Placed(number, "")));
    }

    @Test
    final void aWriterThatWasReplacedChangesNothing() throws Exception {
        Target<OrderEvent> old = target("fenced");
        Target<OrderEvent> next = target("fenced");
        await().atMost(LONG).ignoreExceptions().until(() -> old.open().isEmpty());
        old.write("", "1", true, order(1));

        assertThat(next.open()).isEqualTo("1");
        next.write("1", "2", false, order(2));

        assertThatThrownBy(() -> old.write("1", "2", false, order(2))).isInstanceOf(Exception.class);
        assertThat(contents("fenced")).isEqualTo(Map.of("c", 2));
        old.close();
        next.close();
    }
}
