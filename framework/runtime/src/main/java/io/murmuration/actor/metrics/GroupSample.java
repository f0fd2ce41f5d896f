package io.murmuration.actor.metrics;

import io.murmuration.Finding;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.TableView;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of one group on this node.
 *
 * @param client whether the node has only a client, to which role and findings do not apply
 * @param role a value of {@link io.murmuration.Status#role}, or {@code unknown} before the first reply
 * @param replies the actors' replies, or null if the Gateway has not replied
 */
record GroupSample(
        String group,
        boolean client,
        ReplicaRole role,
        List<Finding.Kind> findings,
        @Nullable StatusReplies replies,
        OptionalLong snapshotAgeMillis,
        OptionalLong backupAgeMillis,
        ArchiveReports.@Nullable Sample archives) {

    @Nullable
    TableView table() {
        return replies == null ? null : replies.table();
    }
}
