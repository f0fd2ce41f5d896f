package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Database.update;

import io.murmuration.Feed;
import io.murmuration.compatibility.life.Application.Money;
import io.murmuration.projection.JdbcProjection;
import io.murmuration.projection.Projection;
import io.murmuration.sharding.ShardedService;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The two projections and their tables. Those have no key, so a repeated event shows as a second row. */
final class Targets implements AutoCloseable {
    private static final String COLUMNS = " (projection VARCHAR, shard INT, id VARCHAR, price VARCHAR)";

    private record Shard(String projection, int number) {}

    final Database database;

    /** The shards of reports that have been current since the operator last asked for a rebuild. */
    private final Set<Shard> complete = ConcurrentHashMap.newKeySet();

    /** The resets that have deleted rows of a complete report, or any of the history. */
    final List<String> erasures = new CopyOnWriteArrayList<>();

    Targets() throws SQLException {
        database = new Database("report" + COLUMNS, "history" + COLUMNS);
    }

    /** Keeps a row for each order, and can load the state. */
    Projection startReport(Release release, ShardedService service, Application shop) {
        String name = release.report();
        return JdbcProjection.of(name, Feed.of(service, shop.events()), database.pool())
                .onEvent((connection, event) -> {
                    String order = shop.orderOf(event.value());
                    Optional<Money> price = shop.priceIn(event.value());
                    if (price.isPresent()) {
                        insert(connection, "report", name, event.shard(), order, price);
                    } else {
                        update(connection, "DELETE FROM report WHERE projection = ? AND id = ?", name, order);
                    }
                })
                .onState((connection, state) -> {
                    Optional<Money> price = shop.priceIn(state.value());
                    if (price.isPresent()) {
                        insert(connection, "report", name, state.shard(), state.row(), price);
                    }
                })
                .onReset((connection, shard) ->
                        reset(connection, "report", name, shard, complete.contains(new Shard(name, shard))))
                .start();
    }

    /** Keeps a row for each event. Under a new name, it continues in the same table, as the guide describes. */
    Projection startHistory(Release release, ShardedService service, Application shop) {
        String name = release.history();
        return JdbcProjection.of(name, Feed.of(service, shop.events()), database.pool())
                .startingAt(release.projections == 0 ? Feed.START : Feed.OLDEST)
                .onEvent((connection, event) -> {
                    Object value = event.value();
                    insert(connection, "history", name, event.shard(), shop.orderOf(value), shop.priceIn(value));
                })
                .onReset((connection, shard) -> reset(connection, "history", name, shard, true))
                .start();
    }

    private static void insert(
            Connection connection, String table, String name, int shard, String order, Optional<Money> price)
            throws SQLException {
        String text = price.map(Money::toString).orElse(Model.REMOVED);
        update(connection, "INSERT INTO " + table + " VALUES (?, ?, ?, ?)", name, shard, order, text);
    }

    private void reset(Connection connection, String table, String name, int shard, boolean unasked)
            throws SQLException {
        int rows = update(connection, "DELETE FROM " + table + " WHERE projection = ? AND shard = ?", name, shard);
        if (rows > 0 && unasked) {
            erasures.add(rows + " rows of " + name + " in shard " + shard);
        }
    }

    void forbidResets(Release release) {
        for (int shard = 0; shard < release.shards; shard++) {
            complete.add(new Shard(release.report(), shard));
        }
    }

    void allowReset(String report, int shard) {
        complete.remove(new Shard(report, shard));
    }

    List<String> reportLines(String name) {
        return database.select("SELECT id || ' ' || price FROM report WHERE projection = '" + name + "' ORDER BY id");
    }

    List<String> historyLines() {
        return database.select("SELECT id || ' ' || price FROM history");
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
