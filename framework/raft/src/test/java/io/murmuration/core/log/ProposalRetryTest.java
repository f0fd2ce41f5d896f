package io.murmuration.core.log;

import static io.murmuration.core.log.LogLeaderTest.notLeader;
import static io.murmuration.core.log.Logs.GATEWAY_ID;
import static io.murmuration.core.log.Logs.answers;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A slow leader logs neither retries of commands that it still holds nor queued commands that were given up on. */
final class ProposalRetryTest {
    private static final Moment START = new Moment(0, 1_000);
    private static final UUID OTHER_GATEWAY_ID = new UUID(8, 8);

    private final ReplicatedLog log = Logs.leader(3, List.of(), new ArrayList<>());

    @Test
    void logsACommandOnceWhileItIsQueuedOrUncommitted() {
        send(propose(1, 8, 1, 2));
        log.flush(0);
        send(propose(2, 8, 3));

        List<ClientRpc> told = send(propose(3, 8, 2, 3, 4));

        assertThat(told).containsExactly(replaced(1, 2L), replaced(2, 3L));
        assertThat(commitAll()).containsExactly(1L, 2L, 3L, 4L);
    }

    /** Its outcome may have been lost, and only the Machine can repeat that. */
    @Test
    void logsARetryOfACommittedCommand() {
        send(propose(1, 8, 1));
        commitAll();

        assertThat(send(propose(2, 8, 1))).isEmpty();

        assertThat(commitAll()).containsExactly(1L, 1L);
    }

    @Test
    void deposedLeaderAnswersARetryWithTheStatusOfTheOriginalCommand() {
        send(propose(1, 8, 1, 2, 3));
        log.flush(0);
        send(propose(2, 8, 4));
        send(propose(3, 8, 2, 4));

        assertThat(answers(log.fence(4, 1, 0)))
                .containsExactly(
                        notLeader(1, null, false, 1L),
                        notLeader(3, null, false, 2L),
                        notLeader(1, null, false, 3L),
                        notLeader(3, null, true, 4L));
    }

    @Test
    void retrySupersedesAnEarlierBatchThatArrivesLateAndDuplicatesAreIgnored() {
        send(propose(2, 8, 1));

        assertThat(send(propose(1, 8, 1))).containsExactly(replaced(1, 1L));
        assertThat(send(propose(2, 8, 1))).isEmpty();

        assertThat(answers(log.fence(4, 1, 0))).containsExactly(notLeader(2, null, true, 1L));
    }

    @Test
    void logsARetryInALaterTerm() {
        send(propose(1, 8, 1));
        log.fence(4, 1, 0);
        log.lead(4, START);

        assertThat(send(propose(2, 8, 1))).isEmpty();

        assertThat(answers(log.fence(5, 2, 0))).containsExactly(notLeader(2, null, true, 1L));
    }

    @Test
    void keepsGatewaysApart() {
        send(propose(1, 8, 1));

        assertThat(send(new Propose(OTHER_GATEWAY_ID, 2, 2, 1, propose(2, 8, 1).proposals())))
                .isEmpty();
        send(new Propose(OTHER_GATEWAY_ID, 3, 2, 2, propose(3, 8, 2).proposals()));

        assertThat(answers(log.fence(4, 1, 0)))
                .containsExactly(
                        notLeader(1, null, true, 1L),
                        new Refused(OTHER_GATEWAY_ID, 2, List.of(1L), Refusal.NOT_LEADER, null, true),
                        new Refused(OTHER_GATEWAY_ID, 3, List.of(2L), Refusal.NOT_LEADER, null, true));
    }

    @Test
    void dropsCommandsThatWaitForTheDiskOnceTheirCallersHaveGivenUp() {
        send(propose(1, 8, 1));
        log.flush(0);
        send(propose(2, 8, 2, 3));
        send(propose(3, 8, 4, 5));
        long later = Logs.T.toNanos() / 5;

        assertThat(answers(log.wake(later)))
                .containsExactly(Refused.askingForDeadlines(GATEWAY_ID, List.of(2L, 3L, 4L, 5L)));
        log.deadlines(
                new ClientRpc.Deadlines(
                        GATEWAY_ID, 0, List.of(new ClientRpc.TimeLeft(2, 0, 0), new ClientRpc.TimeLeft(3, 0, 0))),
                later);
        log.wake(2 * later);

        assertThat(commitAll()).containsExactly(1L, 4L, 5L);
    }

    private List<ClientRpc> send(Propose message) {
        return answers(log.propose(new Peer("g", message.gatewayId()), message, START));
    }

    private static ClientRpc replaced(long batch, Long... sequences) {
        return new Refused(GATEWAY_ID, batch, List.of(sequences), Refusal.OVERLOADED, "l", true);
    }

    /** Commits all that waits, and returns the sequence numbers of the commands in the log. */
    private List<Long> commitAll() {
        log.flush(0);
        while (log.commit() < log.last().index()) {
            long last = log.last().index();
            log.receive(peer("a"), new Matched(3, 1, last), 0);
            log.receive(peer("b"), new Matched(3, 1, last), 0);
            assertThat(log.commit()).isEqualTo(last);
        }
        List<Long> sequences = new ArrayList<>();
        for (long index = 1; index <= log.last().index(); index++) {
            if (log.entry(index).payload() instanceof Payload.Proposed proposed) {
                sequences.add(proposed.sequence());
            }
        }
        return sequences;
    }
}
