package io.murmuration.projection;

import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rows that a service's other projections have in {@code murmuration_offsets}. */
final class OtherOffsets {
    /**
     * Precedes an offset from before a resharding. That still fits the old data directories and backups, although a
     * projection with a new name may have taken over its tables.
     */
    static final String SUPERSEDED = "superseded ";

    private OtherOffsets() {}

    static List<Target.OtherPosition> read(Connection connection, String service, String own) throws SQLException {
        List<Target.OtherPosition> others = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT projection, shard, progress FROM murmuration_offsets WHERE service = ? AND projection <> ?")) {
            select.setString(1, service);
            select.setString(2, own);
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    others.add(new Target.OtherPosition(
                            row.getString(1), row.getInt(2), JdbcTarget.unmarked(row.getString(3))));
                }
            }
        }
        return others;
    }

    /** Marks each projection that is known to have had another layout. */
    static void supersede(Connection connection, String service, String own, ShardLayout layout) throws SQLException {
        Set<String> names = new TreeSet<>();
        for (Target.OtherPosition other : read(connection, service, own)) {
            ShardLayout written = Target.layoutOf(other.position());
            if (written != null && layout.excludes(written, other.shard())) {
                names.add(other.projection());
            }
        }
        try (PreparedStatement update = connection.prepareStatement("UPDATE murmuration_offsets SET progress = CONCAT('"
                + SUPERSEDED + "', progress) WHERE service = ? AND projection = ? AND progress NOT LIKE '" + SUPERSEDED
                + "%'")) {
            for (String name : names) {
                update.setString(1, service);
                update.setString(2, name);
                update.executeUpdate();
            }
        }
    }
}
