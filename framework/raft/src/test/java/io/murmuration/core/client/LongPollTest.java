package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.WaitQuery;
import io.murmuration.core.model.request.WaitReply;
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
            new ClientSettings("g", "client", List.of("a", "b", "c"), Duration.ofNanos(T), 1 << 20),
            ID,
            reason -> false,
            query -> false);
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
        tracker.answered(node, new ClientRpc.Answer(ID, number, 1, reply), 0, new ArrayList<>());
    }

    @Test
    void staysWithTheMemberThatAnswersUntilThatIsSilentBeyondTheHoldTime() {
        String member = target(ask(QUERY));
        for (int renewal = 0; renewal < 3; renewal++) {
            answerFrom(member);
            assertThat(target(ask(HELD))).isEqualTo(member);
        }
        assertThat(tracker.wakeAt()).isEqualTo(7 * T);

        List<Effect> out = new ArrayList<>();
        tracker.retry(7 * T);
        tracker.send(7 * T, out);

        assertThat(target(out)).isNotEqualTo(member);
    }

    /** Sends what is due in a period, and returns how many messages that took. */
    private int sentBetween(long from, long to, boolean refusing) {
        int count = 0;
        for (long now = from; now < to; now += 1_000_000) {
            List<Effect> out = new ArrayList<>();
            tracker.retry(now);
            tracker.send(now, out);
            count += out.size();
            for (Effect effect : refusing ? out : List.<Effect>of()) {
                Effect.SendQuery send = (Effect.SendQuery) effect;
                tracker.refused(
                        send.node(),
                        new ClientRpc.QueryRefused(ID, send.rpc().id(), ClientRpc.Refusal.CLOSED, "no leader"),
                        now,
                        new ArrayList<>());
            }
        }
        return count;
    }

    @Test
    void sendsFewPollsWhileEveryMemberRefusesAndAllSoonAfter() {
        for (int poll = 0; poll < 2_000; poll++) {
            tracker.ask(new Request(++number, 0, 100 * T), HELD, new ArrayList<>());
        }

        assertThat(sentBetween(0, 1, true)).isEqualTo(256);
        assertThat(tracker.wakeAt()).isEqualTo(10_000_000);
        assertThat(sentBetween(1, 2 * T, true)).isBetween(100, 200);
        assertThat(sentBetween(2 * T, 3 * T, false)).isEqualTo(2_000);
    }

    @Test
    void takesNoRoomFromOrdinaryQueries() {
        for (int poll = 0; poll <= QueryTracker.QUERIES_MAX; poll++) {
            assertThat(ask(HELD)).noneMatch(Effect.Fail.class::isInstance);
        }

        assertThat(ask(QUERY)).singleElement().isInstanceOf(Effect.SendQuery.class);
    }
}
