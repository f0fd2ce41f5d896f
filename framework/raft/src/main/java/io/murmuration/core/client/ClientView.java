package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a {@link Client}'s pending commands.
 *
 * @param open the number of commands without an outcome
 * @param bytes their total size
 * @param bytesMax {@code murmuration.gateway-bytes-max}
 * @param oldest the age of the oldest, in nanoseconds; 0 if there is none
 * @param sentTo the node that the oldest was last sent to, or null if it is unsent
 * @param refusal why the oldest was last refused, or null
 * @param leader the presumed leader, or null if none is known
 * @param lastRefusal the latest refusal and its sender, or null
 */
public record ClientView(
        int open,
        long bytes,
        long bytesMax,
        long oldest,
        @Nullable String sentTo,
        @Nullable Refusal refusal,
        @Nullable String leader,
        @Nullable String lastRefusal) {
    static ClientView of(
            List<CommandBacklog> backlogs,
            @Nullable PendingCommand oldest,
            LeaderSearch search,
            long bytesMax,
            long now) {
        return new ClientView(
                backlogs.stream().mapToInt(CommandBacklog::size).sum(),
                backlogs.stream().mapToLong(CommandBacklog::bytes).sum(),
                bytesMax,
                oldest == null ? 0 : now - oldest.request.askedAt(),
                oldest == null ? null : oldest.sentTo,
                oldest == null ? null : oldest.refusal,
                search.known() ? search.node() : null,
                search.lastRefusal());
    }
}
