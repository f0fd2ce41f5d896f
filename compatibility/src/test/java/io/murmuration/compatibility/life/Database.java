package io.murmuration.compatibility.life;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;

/** An empty schema in the PostgreSQL of {@code .ci/with-postgres}, or in H2 outside that script. */
final class Database implements AutoCloseable {
    private static final String POSTGRES = System.getenv("MURMURATION_POSTGRES");

    /** The test's own connection, which works while the pool is suspended. */
    private final Connection own;

    private final HikariDataSource pool;

    Database(String... tables) throws SQLException {
        String schema = "life_" + UUID.randomUUID().toString().replace("-", "");
        String url = POSTGRES == null
                ? "jdbc:h2:mem:" + schema
                : POSTGRES + "/postgres?user=murmuration&password=murmuration&currentSchema=" + schema;
        own = DriverManager.getConnection(url);
        if (POSTGRES != null) {
            update(own, "CREATE SCHEMA " + schema);
        }
        for (String table : tables) {
            update(own, "CREATE TABLE " + table);
        }
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(3);
        config.setAllowPoolSuspension(true);
        pool = new HikariDataSource(config);
    }

    /** Skips the test instead of running it on H2. A skipped test fails {@code .ci/run}. */
    static void assumePostgres() {
        assumeTrue(POSTGRES != null, "Run this through .ci/with-postgres.");
    }

    static String product() {
        return POSTGRES == null ? "H2" : "PostgreSQL";
    }

    DataSource pool() {
        return pool;
    }

    /** Makes each request for a connection wait until {@link #resume}. */
    void suspend() {
        pool.getHikariPoolMXBean().suspendPool();
    }

    void resume() {
        pool.getHikariPoolMXBean().resumePool();
    }

    /** The first column of the result. */
    List<String> select(String sql) {
        List<String> values = new ArrayList<>();
        try (PreparedStatement select = own.prepareStatement(sql);
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return values;
    }

    static int update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }

    @Override
    public void close() throws SQLException {
        resume();
        pool.close();
        own.close();
    }
}
