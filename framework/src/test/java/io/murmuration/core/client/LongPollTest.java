package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.WaitQuery;
import io.murmuration.core.model.WaitReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How {@link QueryTracker} treats a query that a member holds. */
final class LongPollTest {
    private static final long T = 500_000_000;
    private static final Encoded QUERY = new Encoded(1, "Query", new byte[0]);
    private static final Encoded HELD = new WaitQuery(QUERY, "version", 3_000).wrapped();
    private static final UUID ID = new UUID(1, 2);

    private final QueryTracker tracker = new QueryTracker(
            new ClientSettings("g", "client", List.of("a", "b", "c"), Duration.ofNanos(T), 1 << 20), ID);
    private long number;

    private List<Effect> ask(Encoded query) {
        List<Effect> out = new ArrayList<>();
        tracker.ask(new Request(++number, 0, 100 * T), query, out);
        tracker.send(0, out);
        return out;
    }

    private static String target(List<Effect> effects) {
        assertThat(effects).hasSize(1);
        return ((Effect.SendQuery) effects.get(0)).node();
    }

    private void answerFrom(String node) {
        ClientRpc.Reply reply = new ClientRpc.Reply.Replied(new WaitReply.Unchanged().wrapped());
        tracker.answered(node, new ClientRpc.Answer(ID, number, 1, reply), new ArrayList<>());
    }

    @Test
    void staysWithTheMemberThatAnswersUntilThatIsSilentBeyondTheHoldTime() {
        String member = target(ask(QUERY));
        for (int renewal = 0; renewal < 3; renewal++) {
            answerFrom(member);
            assertThat(target(ask(HELD))).isEqualTo(member);
        }
        assertThat(tracker.wakeAt()).isEqualTo(8 * T);

        List<Effect> out = new ArrayList<>();
        tracker.retry(8 * T);
        tracker.send(8 * T, out);

        assertThat(target(out)).isNotEqualTo(member);
    }

    @Test
    void takesNoRoomFromOrdinaryQueries() {
        for (int poll = 0; poll <= QueryTracker.QUERIES_MAX; poll++) {
            target(ask(HELD));
        }

        assertThat(ask(QUERY)).singleElement().isInstanceOf(Effect.SendQuery.class);
    }
}
