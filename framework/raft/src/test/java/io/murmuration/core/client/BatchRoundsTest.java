package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.client.BatchRounds.Member;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three groups that usually answer in a millisecond, on a clock that is about to overflow. */
class BatchRoundsTest {
    private static final long MILLI = 1_000_000;

    private final BatchRounds rounds = new BatchRounds(new BatchRounds.Limits(16, 512, 100 * MILLI));
    private final List<String> flushed = new ArrayList<>();
    private long now = Long.MAX_VALUE - MILLI / 2;
    private final Member a = group("a", 1);
    private final Member b = group("b", 1);
    private final Member c = group("c", 1);

    @Test
    void waitingGroupsLeaveTogetherWhenTheRoundIsAnswered() {
        send(a, b);
        assertThat(c.waits(1, now)).isTrue();
        answer(a);
        assertThat(a.waits(8, now)).isTrue();
        rounds.wake(now);
        assertThat(flushed).isEmpty();

        answer(b);
        assertThat(b.waits(8, now)).isTrue();
        rounds.wake(now);

        assertThat(flushed).containsExactly("c", "a", "b");
        assertThat(rounds.wakeAt()).isEqualTo(Deadline.NEVER);
    }

    @Test
    void aCommandWaitsForOneRoundOnly() {
        send(a, b);
        assertThat(c.waits(1, now)).isTrue();
        answer(a, b);
        rounds.wake(now);

        send(a, b, c);

        assertThat(c.waits(1, now)).isTrue();
    }

    @Test
    void nothingWaitsForAFewCommandsOrForOneBusyGroup() {
        a.sent(5, now);
        b.sent(5, now);
        c.sent(5, now);
        assertThat(a.waits(1, now)).isFalse();

        answer(c);
        a.sent(500, now);
        assertThat(a.waits(1, now)).isFalse();
        assertThat(c.waits(1, now)).isFalse();
    }

    @Test
    void aGroupThatStallsProlongsNoRound() {
        send(a, b);
        c.sent(8, now);
        answer(a, b);
        assertThat(a.waits(1, now)).isTrue();
        now += MILLI;
        assertThat(rounds.wakeAt()).isEqualTo(now);
        rounds.wake(now);
        assertThat(flushed).containsExactly("a");

        c.idle(); // Its batch has timed out, and is sent again.
        c.sent(8, now);

        assertTheOthersHaveTheirOwnRound();
    }

    @Test
    void groupsThatAreLateTogetherStayInStep() {
        send(a, b);
        now += 2 * MILLI;

        assertThat(a.waits(1, now)).isTrue();
        assertThat(rounds.wakeAt()).isEqualTo(now + MILLI);

        answer(a);
        assertThat(rounds.wakeAt()).isEqualTo(now + MILLI / 4);
    }

    @Test
    void noRoundWaitsForAGroupThatStalledBeforeIt() {
        send(c);
        now += 4 * MILLI;

        assertTheOthersHaveTheirOwnRound();
    }

    @Test
    void noRoundWaitsForASlowOrLeaderlessGroup() {
        send(group("slow", 3), rounds.member(() -> {}));

        assertTheOthersHaveTheirOwnRound();
    }

    @Test
    void aFastGroupDoesNotWaitForARoundOfSlowOnes() {
        send(group("slow", 3), group("slower", 4));
        assertThat(rounds.isRunning()).isTrue();

        assertThat(a.waits(1, now)).isFalse();
    }

    @Test
    void distantGroupsKeepPipelining() {
        Member far = group("far", 20);
        send(far, group("farther", 21), far);
        assertThat(rounds.isRunning()).isFalse();

        send(a, b, far);
    }

    @Test
    void longTripsCountAsDistanceUnlessTheLoadExplainsThem() {
        assertThat(staysNear(10, 64)).isTrue();
        assertThat(staysNear(10, 20)).isFalse();
        assertThat(staysNear(20, 500)).isFalse();
    }

    @Test
    void theSingleCommandOfAnIdleGroupDoesNotWait() {
        now += 101 * MILLI;
        send(a, b);

        assertThat(c.waits(1, now)).isFalse();
        assertThat(a.waits(1, now)).isTrue();
    }

    @Test
    void aColdFirstTripIsForgotten() {
        Member cold = group("cold", 500);
        answer(cold);

        send(a, cold);

        assertThat(rounds.isRunning()).isTrue();
    }

    @Test
    void manyCommandsNeedNoRound() {
        send(a, b);
        assertThat(a.waits(300, now)).isTrue();
        assertThat(a.waits(500, now)).isTrue();
        assertThat(b.waits(12, now)).isFalse();
        assertThat(flushed).containsExactly("a");

        answer(a, b);
        a.sent(512, now);
        b.sent(512, now);
        assertThat(c.waits(1, now)).isFalse();
    }

    private void assertTheOthersHaveTheirOwnRound() {
        send(a, b);
        assertThat(rounds.isRunning()).isTrue();
        answer(a, b);
        rounds.wake(now);
        assertThat(rounds.isRunning()).isFalse();
    }

    private boolean staysNear(long tripMillis, int commands) {
        Member member = new BatchRounds(new BatchRounds.Limits(16, 512, 100 * MILLI)).member(() -> {});
        member.answered(MILLI, 0, now);
        for (int i = 0; i < 3_000; i++) {
            member.sent(commands, now);
            now += tripMillis * MILLI;
            member.answered(tripMillis * MILLI, 0, now);
        }
        return member.isNear();
    }

    private Member group(String name, long tripMillis) {
        Member member = rounds.member(() -> flushed.add(name));
        member.answered(tripMillis * MILLI, 0, now);
        return member;
    }

    /** Each sends eight commands, and must not have to wait. */
    private void send(Member... members) {
        for (Member member : members) {
            assertThat(member.waits(8, now)).isFalse();
            member.sent(8, now);
        }
    }

    private void answer(Member... members) {
        for (Member member : members) {
            member.answered(MILLI, 0, now);
        }
    }
}
