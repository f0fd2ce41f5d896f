package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.actor.feed.Target;
import io.murmuration.projection.Orders.Customer;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.projection.Orders.Placed;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("slow")
final class PostgresProjectionIT extends ProjectionContract {
    private final PGSimpleDataSource database = new PGSimpleDataSource();

    @Override
    Server startServer() throws IOException {
        Server started = Server.postgres();
        database.setUrl("jdbc:postgresql://127.0.0.1:" + started.port + "/postgres?user=test");
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            try (Connection connection = database.getConnection()) {
                execute(
                        connection,
                        "CREATE TABLE counts (name text, shard int, customer text, added int, reached int, id serial)");
                execute(connection, "CREATE TABLE shared AS SELECT generate_series(0, 6) AS id, 0 AS n");
            }
        });
        return started;
    }

    private static void execute(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int at = 0; at < values.length; at++) {
                statement.setObject(at + 1, values[at]);
            }
            statement.execute();
        }
    }

    private static JdbcTarget.Handlers<OrderEvent> handlers(String name) {
        String insert = "INSERT INTO counts VALUES (?, ?, ?, ?, ?)";
        return new JdbcTarget.Handlers<>(
                (connection, event) -> execute(
                        connection, insert, name, event.shard(), event.key(), 1, ((Placed) event.value()).number()),
                (connection, state) -> {
                    int orders = ((Customer) state.value()).orders();
                    execute(connection, insert, name, state.shard(), state.key(), orders, orders);
                },
                (connection, shard) ->
                        execute(connection, "DELETE FROM counts WHERE name = ? AND shard = ?", name, shard));
    }

    /** A projection that does something more after each event. */
    private JdbcProjection<OrderEvent> builder(
            String name, GroupClient orders, JdbcProjection.Handler<Feed.Event<OrderEvent>> more) {
        return JdbcProjection.of(name, Feed.of(orders, OrderEvent.class), database)
                .onEvent((connection, event) -> {
                    handlers(name).event().handle(connection, event);
                    more.handle(connection, event);
                });
    }

    @Override
    Projection start(String name, GroupClient orders, boolean withState) {
        var builder = builder(name, orders, (connection, event) -> {})
                .onReset(handlers(name).reset());
        return (withState ? builder.onState(handlers(name).state()) : builder).start();
    }

    @Override
    Projection startInto(String target, String name, GroupClient orders) {
        return JdbcProjection.of(name, Feed.of(orders, OrderEvent.class), database)
                .onEvent(handlers(target).event())
                .start();
    }

    @Override
    Target<OrderEvent> target(String name) {
        return new JdbcTarget<>(database, "orders", name, 0, handlers(name));
    }

    @Override
    Map<String, Integer> contents(String name) throws SQLException {
        Map<String, Integer> counts = new HashMap<>();
        try (Connection connection = database.getConnection();
                ResultSet rows = connection
                        .createStatement()
                        .executeQuery("SELECT customer, added, reached FROM counts WHERE name = '" + name
                                + "' ORDER BY id")) {
            while (rows.next()) {
                assertThat(counts.merge(rows.getString(1), rows.getInt(2), Integer::sum))
                        .isEqualTo(rows.getInt(3));
            }
        }
        return counts;
    }

    @ParameterizedTest
    @CsvSource({"throws, a bug", "commits, must not call commit", "swallows, transaction is aborted"})
    void anEventThatCannotBeProcessedIsNamedAndStopsOnlyItsShard(String mistake, String error) throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 2_000, model);
        AtomicBoolean broken = new AtomicBoolean(true);
        try (Projection projection = builder(mistake, orders, (connection, event) -> {
                    if (broken.get() && event.key().equals("c7") && ((Placed) event.value()).number() == 30) {
                        switch (mistake) {
                            case "throws" -> throw new AssertionError("a bug");
                            case "commits" -> connection.commit();
                            default ->
                                assertThatThrownBy(() -> execute(connection, "SELECT 1 / 0"))
                                        .isInstanceOf(SQLException.class);
                        }
                    }
                })
                .start()) {
            awaitStatus(
                    projection,
                    all -> all.anyMatch(Projection.ShardStatus::isCurrent)
                            .anyMatch(shard -> shard.failure().contains("(Placed, key \"c7\")")
                                    && shard.failure().contains(error)));
            assertThat(contents(mistake)).containsEntry("c7", 29);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(nodes.get(1, "/metrics"))
                            .containsPattern("murmuration_projection_failing.*" + mistake + ".* 1"));
            assertThatThrownBy(() -> join(projection.rebuild())).hasMessageContaining("onReset");
            broken.set(false);
            assertCurrent(mistake, projection);
        }
    }

    @Test
    void anotherProjectionBeginsBesideARunningOneAndOtherwiseWhenItIsResumed() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 50, model);
        try (Projection first = startInto("first", "first", orders)) {
            assertCurrent("first", first);
            try (Projection second = startInto("second", "second", orders)) {
                Orders.place(orders, 50, model);
                assertCurrent("second", second);
                assertCurrent("first", first);
            }
        }

        try (Projection third = start("third", orders, true)) {
            follow(advice(third, "which this node does not run", "resume"));
            assertCurrent("third", third);
        }
    }

    @Test
    void aFailingResetIsNamedByEveryShardWhileTheFeedIsEmpty() throws Exception {
        List<Projection> started = startService(3, 1 << 30).stream()
                .map(orders -> builder("unready", orders, (connection, event) -> {})
                        .onReset((connection, shard) -> execute(connection, "DELETE FROM missing"))
                        .start())
                .toList();
        try {
            awaitStatus(
                    started.get(0),
                    all -> all.allMatch(shard ->
                            shard.failure().contains("reset") && shard.failure().contains("missing")));
        } finally {
            started.forEach(Projection::close);
        }
    }

    @Test
    void anIdleProjectionRepeatsWhatItsDatabaseHasLost() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 100, model);
        try (Projection projection = start("lost", orders, false);
                Connection connection = database.getConnection()) {
            assertCurrent("lost", projection);

            execute(
                    connection,
                    "WITH rows AS (DELETE FROM counts WHERE name = 'lost')"
                            + " DELETE FROM murmuration_offsets WHERE projection = 'lost'");

            await().atMost(LONG).until(() -> contents("lost").equals(model));
        }
    }

    @Test
    void shardsThatUpdateTheSameRowsKeepUp() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 10_000, model);
        AtomicInteger deadlocks = new AtomicInteger();
        try (Projection projection = builder("shared", orders, (connection, event) -> {
                    try {
                        execute(
                                connection,
                                "UPDATE shared SET n = n + 1 WHERE id = ?",
                                Math.floorMod(event.offset().hashCode(), 7));
                    } catch (SQLException deadlock) {
                        deadlocks.incrementAndGet();
                        throw deadlock;
                    }
                })
                .start()) {
            assertCurrent("shared", projection);
        }
        assertThat(deadlocks.get()).isLessThan(2);
    }

    @Test
    void aWriterThatPausesInItsTransactionLosesItsLock() throws Exception {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        var usual = handlers("paused");
        Target<OrderEvent> old = new JdbcTarget<>(
                database,
                "orders",
                "paused",
                0,
                new JdbcTarget.Handlers<>(
                        (connection, event) -> {
                            usual.event().handle(connection, event);
                            paused.complete(true);
                            join(resumed);
                        },
                        usual.state(),
                        usual.reset()));
        CompletableFuture<Throwable> outcome = CompletableFuture.supplyAsync(
                () -> catchThrowable(() -> old.write(old.open(), "1", false, order(1))),
                task -> new Thread(task).start());
        join(paused);

        target("paused").write("", "1", false, order(1));
        resumed.complete(true);

        assertThat(join(outcome)).isInstanceOf(SQLException.class);
        assertThat(contents("paused")).isEqualTo(Map.of("c", 1));
    }

    @Test
    void aPartlyStoredBatchIsReportedWhileNoEventWaits() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        Orders.place(orders, 50, model);
        try (Projection projection = start("marked", orders, false)) {
            assertCurrent("marked", projection);
        }
        try (Connection connection = database.getConnection()) {
            execute(
                    connection,
                    "UPDATE murmuration_offsets SET progress = 'partial ' || progress WHERE projection = 'marked'");
        }

        try (Projection projection = start("marked", orders, false)) {
            awaitStatus(projection, all -> all.allMatch(shard -> shard.failure().contains("partly stored")));
            join(projection.rebuild());
            assertCurrent("marked", projection);
        }
    }
}
