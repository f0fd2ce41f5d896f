package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminResponse;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Refuses client requests on a replica that is not the leader (§8: "that server will reject the client's request and
 * supply information about the most recent leader it has heard from"). The refusal guarantees that nothing was
 * appended.
 */
final class ClientRedirect {
    private ClientRedirect() {}

    static void refuse(LogState state, @Nullable String leader, Peer from, Open message) {
        refuse(state, leader, from, message.gatewayId(), message.batch(), List.of());
    }

    static void refuse(LogState state, @Nullable String leader, Peer from, Propose message) {
        List<Long> sequences =
                message.proposals().stream().map(ClientRpc.Proposal::sequence).toList();
        refuse(state, leader, from, message.gatewayId(), message.batch(), sequences);
    }

    static void refuse(LogState state, @Nullable String leader, Peer from, ReadIndex message) {
        answer(
                state,
                from,
                new ClientRpc.ReadRefused(message.gatewayId(), message.id(), Refusal.NOT_LEADER, hint(state, leader)));
    }

    static void refuse(LogState state, @Nullable String leader, Peer from, Control message) {
        answer(
                state,
                from,
                new ClientRpc.ControlReply(
                        message.gatewayId(), message.id(), new AdminResponse.NotLeader(hint(state, leader)), 0));
    }

    private static void refuse(
            LogState state, @Nullable String leader, Peer from, UUID gatewayId, long batch, List<Long> sequences) {
        answer(
                state,
                from,
                new ClientRpc.Refused(gatewayId, batch, sequences, Refusal.NOT_LEADER, hint(state, leader), true));
    }

    private static @Nullable String hint(LogState state, @Nullable String leader) {
        // A removed node does not learn about later leaders.
        String target = state.redirectTarget();
        return target == null ? leader : target;
    }

    private static void answer(LogState state, Peer from, ClientRpc message) {
        state.emit(new Effect.Answer(from.node(), message));
    }
}
