package io.murmuration.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The role, the schema and the {@linkplain PostgresVariables variables} of a connection. A handler may change them to
 * those of a tenant, so they are put back before the next event, and before the offset is stored.
 */
record PostgresSession(List<Setting> settings) {
    /** The value is null for a variable that the session has never had. Once it has, it can only become empty. */
    record Setting(String name, @Nullable String value) {}

    static PostgresSession of(Connection connection, List<String> variables) throws SQLException {
        List<String> names = Stream.concat(Stream.of("role", "search_path"), variables.stream())
                .toList();
        String sql = "SELECT " + repeated("current_setting(?, true)", names.size());
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int at = 0; at < names.size(); at++) {
                statement.setString(at + 1, names.get(at));
            }
            List<Setting> settings = new ArrayList<>();
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                for (String name : names) {
                    settings.add(new Setting(name, row.getString(settings.size() + 1)));
                }
            }
            return new PostgresSession(settings);
        }
    }

    /**
     * Sets only what has changed, and for the whole session, because the handler's change may outlast the commit.
     * Returns whether anything had changed.
     */
    boolean restore(Connection connection) throws SQLException {
        String sql = "SELECT set_config(name, value, false) FROM (VALUES " + repeated("(?, ?)", settings.size())
                + ") AS former (name, value) WHERE coalesce(current_setting(name, true), '') <> coalesce(value, '')";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            int at = 0;
            for (Setting setting : settings) {
                statement.setString(++at, setting.name());
                statement.setString(++at, setting.value());
            }
            try (ResultSet changed = statement.executeQuery()) {
                return changed.next();
            }
        }
    }

    private static String repeated(String sql, int times) {
        return String.join(", ", Collections.nCopies(times, sql));
    }
}
