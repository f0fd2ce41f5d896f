package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Effect.Unaddressed;
import io.murmuration.core.apply.Till;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecentGatewaysTest {
    private static final Outcome REFUSAL = new Outcome(1, 0, new Reply.SessionUnknown());
    private static final ClientRpc.Propose PROPOSE = Logs.propose(1, 8, 1);

    @Test
    void refusesACommandOfASessionThatTheTableHasForgotten() {
        long session = PROPOSE.session();
        ReplicatedLog log = ActivatedLogs.leader();
        log.propose(Logs.GATEWAY, PROPOSE, new Moment(0, 1_000));
        Entry entry = Till.entry(
                1,
                new Payload.Proposed(session, 1, 1, PROPOSE.proposals().get(0).command()));

        assertThat(Till.fresh().committed(List.of(entry), true)).contains(new Unaddressed(session, REFUSAL));
        assertThat(log.unaddressed(session, REFUSAL))
                .containsExactly(new Effect.Answer(
                        Logs.GATEWAY.node(), new ClientRpc.Outcomes(PROPOSE.gatewayId(), session, List.of(REFUSAL))));
    }

    @Test
    void keepsOnlyTheLatestSessions() {
        RecentGateways gateways = new RecentGateways();
        for (long session = 1; session <= RecentGateways.SESSIONS_MAX + 1; session++) {
            gateways.heard("n1", new ClientRpc.Propose(PROPOSE.gatewayId(), 1, session, 1, PROPOSE.proposals()));
        }

        assertThat(gateways.answer(1, REFUSAL)).isEmpty();
        assertThat(gateways.answer(2, REFUSAL)).hasSize(1);
    }
}
