package io.murmuration.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The settings with which the pool has lent a connection. A handler may change any setting to that of a tenant, so all
 * are reset before each call of a handler, and before the offset is stored.
 *
 * <p>PostgreSQL cannot list variables such as {@code app.tenant}. They return to the value with which the connection
 * was opened, so {@link PoolVariables} refuses a pool that sets one later.
 */
record PostgresSession(List<Setting> settings) {
    /** {@code RESET ALL} leaves the user, the role and the properties of the transaction as they are. */
    private static final String SETTINGS = """
            SELECT name, coalesce(value, current_setting(name)) FROM (
              VALUES (1, 'session_authorization', NULL), (2, 'role', 'none'), (4, 'role', NULL)
              UNION ALL SELECT 3, name, NULL FROM pg_settings WHERE source = 'session'
                AND name NOT IN ('transaction_isolation', 'transaction_read_only', 'transaction_deferrable')
            ) AS lent (step, name, value) ORDER BY step""";

    record Setting(String name, String value) {}

    /** The pool's role comes last, because it may lack the privilege for another setting. */
    static PostgresSession of(Connection connection) throws SQLException {
        List<Setting> settings = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(SETTINGS);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                settings.add(new Setting(rows.getString(1), rows.getString(2)));
            }
        }
        return new PostgresSession(settings);
    }

    void restore(Connection connection) throws SQLException {
        restoreAfter("", connection);
    }

    /** Deferred triggers run first, because they need the last handler's settings. */
    void finish(Connection connection) throws SQLException {
        restoreAfter("SET CONSTRAINTS ALL IMMEDIATE; ", connection);
    }

    /**
     * Sets the values for the whole session, because the reset outlasts the commit. That is one request, so a node that
     * stalls is never without the timeouts of {@link PostgresLocks}.
     */
    private void restoreAfter(String first, Connection connection) throws SQLException {
        String sql = first + "RESET ALL; SELECT set_config(name, value, false) FROM (VALUES "
                + String.join(", ", Collections.nCopies(settings.size(), "(?, ?)"))
                + ") AS lent (name, value) WHERE current_setting(name) <> value; " + PostgresLocks.TIMEOUTS;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            int at = 0;
            for (Setting setting : settings) {
                statement.setString(++at, setting.name());
                statement.setString(++at, setting.value());
            }
            statement.execute();
        }
    }
}
