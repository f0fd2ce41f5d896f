package io.murmuration.compatibility.life;

import io.murmuration.Feed;
import io.murmuration.compatibility.life.Application.Money;
import io.murmuration.projection.JdbcProjection;
import io.murmuration.projection.Projection;
import io.murmuration.sharding.ShardedService;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.h2.jdbcx.JdbcConnectionPool;

/** The projection's target, with a row for each order. It has no key, so a repeated event shows as a second row. */
final class Report implements AutoCloseable {
    private static final String INSERT = "INSERT INTO report VALUES (?, ?, ?, ?)";

    private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");

    Report() throws SQLException {
        try (Connection connection = database.getConnection()) {
            update(connection, "CREATE TABLE report (projection VARCHAR, shard INT, id VARCHAR, price VARCHAR)");
        }
    }

    Projection start(String name, ShardedService service, Application shop) {
        return JdbcProjection.of(name, Feed.of(service, shop.events()), database)
                .onEvent((connection, event) -> {
                    String order = shop.orderOf(event.value());
                    Optional<Money> price = shop.priceIn(event.value());
                    if (price.isPresent()) {
                        update(
                                connection,
                                INSERT,
                                name,
                                event.shard(),
                                order,
                                price.get().toString());
                    } else {
                        update(connection, "DELETE FROM report WHERE projection = ? AND id = ?", name, order);
                    }
                })
                .onState((connection, state) -> {
                    Optional<Money> price = shop.priceIn(state.value());
                    if (price.isPresent()) {
                        update(
                                connection,
                                INSERT,
                                name,
                                state.shard(),
                                state.row(),
                                price.get().toString());
                    }
                })
                .onReset((connection, shard) ->
                        update(connection, "DELETE FROM report WHERE projection = ? AND shard = ?", name, shard))
                .start();
    }

    List<String> lines(String name) throws SQLException {
        List<String> lines = new ArrayList<>();
        try (Connection connection = database.getConnection();
                PreparedStatement select =
                        connection.prepareStatement("SELECT id, price FROM report WHERE projection = ? ORDER BY id")) {
            select.setString(1, name);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    lines.add(rows.getString(1) + " " + rows.getString(2));
                }
            }
        }
        return lines;
    }

    private static void update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.execute();
        }
    }

    @Override
    public void close() {
        database.dispose();
    }
}
