package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.projection.JdbcProjection;
import io.murmuration.projection.Projection;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.h2.jdbcx.JdbcConnectionPool;

/** A database in memory that holds the positions of projections. It is recorded as SQL, which any H2 can read. */
final class ProjectionTarget implements AutoCloseable {
    static final String NAME = "report";

    /** The projection that ran before the service was resharded. */
    static final String RETIRED = "former-report";

    private static final String FILE = "projections.sql";

    private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");

    /** Starts a projection that passes on each event, and the number of each shard that it resets. */
    Projection start(String name, Feed<Library.Event> feed, Consumer<Object> handled) {
        return JdbcProjection.of(name, feed, database)
                .startingAt(Feed.OLDEST)
                .onEvent((connection, event) -> handled.accept(event))
                .onReset((connection, shard) -> handled.accept(shard))
                .start();
    }

    static void awaitCurrent(Projection projection) {
        await().atMost(FixtureNode.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(join(projection.status())).allMatch(Projection.ShardStatus::isCurrent));
    }

    void save(Path directory) throws SQLException {
        execute("SCRIPT NOPASSWORDS NOSETTINGS TO ?", directory);
    }

    void load(Path directory) throws SQLException {
        execute("RUNSCRIPT FROM ?", directory);
    }

    private void execute(String sql, Path directory) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, directory.resolve(FILE).toString());
            statement.execute();
        }
    }

    @Override
    public void close() {
        database.dispose();
    }
}
