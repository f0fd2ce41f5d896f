package io.murmuration.actor;

import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The envelope of every protocol message between nodes, encoded by {@code WireSerializer}. The receiver checks the
 * group and the sender, then passes the body to its core.
 *
 * @param group the group's id, or null if the sender does not know it, as during bootstrap or on a node without a
 *     replica
 * @param from the sender; for a Gateway, the node's name and the Gateway's instance id
 * @param body the message
 */
public record Wire(@Nullable UUID group, Peer from, Rpc body)
        implements ElectionMessage, LogMessage, MachineMessage, SnapshotsMessage, GatewayMessage, GroupMessage {
    /** Rejects a null sender or body. */
    public Wire {
        Objects.requireNonNull(from);
        Objects.requireNonNull(body);
    }
}
