package io.murmuration.projection;

import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Marks the offsets from before a resharding. They still fit the old data directories and backups, although a
 * projection with a new name may have taken over their tables.
 */
final class SupersededOffsets {
    static final String MARK = "superseded ";

    private SupersededOffsets() {}

    /** Marks each other projection of the service that is known to have had another layout. */
    static void markAll(Connection connection, String service, String own, ShardLayout layout) throws SQLException {
        Set<String> names = new TreeSet<>();
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT projection, shard, progress FROM murmuration_offsets WHERE service = ? AND progress <> ''")) {
            select.setString(1, service);
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    ShardLayout written = Target.layoutOf(JdbcTarget.unmarked(row.getString(3)));
                    if (written != null && layout.excludes(written, row.getInt(2))) {
                        names.add(row.getString(1));
                    }
                }
            }
        }
        names.remove(own);
        try (PreparedStatement update = connection.prepareStatement("UPDATE murmuration_offsets SET progress = CONCAT('"
                + MARK + "', progress) WHERE service = ? AND projection = ? AND progress NOT LIKE '" + MARK + "%'")) {
            for (String name : names) {
                update.setString(1, service);
                update.setString(2, name);
                update.executeUpdate();
            }
        }
    }

    static void requireUnmarked(@Nullable String progress) throws SQLException {
        if (progress != null && progress.startsWith(MARK)) {
            throw new SQLException("The service has since written to this database with another number of shards or"
                    + " partition rule. Start the projection under a new name, with empty tables if it loads the state,"
                    + " and forget this one. If its tables are untouched, delete \"" + MARK + "\" from its progress in"
                    + " murmuration_offsets instead.");
        }
    }
}
