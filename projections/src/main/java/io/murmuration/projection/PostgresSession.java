package io.murmuration.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The settings on which the access to the table of offsets depends. A handler may change them to those of a tenant, so
 * they are put back before the next event, and before the offset is stored.
 */
record PostgresSession(String role, String searchPath) {
    static PostgresSession of(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT current_setting('role'), current_setting('search_path')")) {
            row.next();
            return new PostgresSession(row.getString(1), row.getString(2));
        }
    }

    /**
     * Sets only what has changed, and for the whole session, because the handler's change may outlast the commit.
     * Returns whether anything had changed.
     */
    boolean restore(Connection connection) throws SQLException {
        String sql = "SELECT set_config(name, value, false) FROM (VALUES ('role', ?), ('search_path', ?))"
                + " AS former (name, value) WHERE current_setting(name) <> value";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, role);
            statement.setString(2, searchPath);
            try (ResultSet changed = statement.executeQuery()) {
                return changed.next();
            }
        }
    }
}
