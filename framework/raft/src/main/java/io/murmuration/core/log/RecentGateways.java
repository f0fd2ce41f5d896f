package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The Gateways that last sent commands to this leader, by session. A logged command names only its session, and the
 * session table eventually forgets a dropped one. Without a refusal, its Gateway would keep using that session. Not
 * thread-safe.
 */
final class RecentGateways {
    /** An address is needed only until its commands are applied, and each retry records it again. */
    static final int SESSIONS_MAX = 1_024;

    private record Address(String node, UUID gatewayId) {}

    /** Least recently used first. */
    private final Map<Long, Address> bySession = new LinkedHashMap<>(4, 0.75f, true);

    void heard(String node, ClientRpc.Propose message) {
        bySession.put(message.session(), new Address(node, message.gatewayId()));
        if (bySession.size() > SESSIONS_MAX) {
            bySession.remove(bySession.keySet().iterator().next());
        }
    }

    List<Effect> answer(long session, Outcome outcome) {
        Address to = bySession.get(session);
        return to == null
                ? List.of()
                : List.of(new Effect.Answer(
                        to.node(), new ClientRpc.Outcomes(to.gatewayId(), session, List.of(outcome))));
    }
}
