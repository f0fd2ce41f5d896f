package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader logs many bytes of timers, effects and events only if it has the heap for them. */
final class LargeActionsTest implements HeapQuota {
    /** The simulated codec makes all values small, so the size is in the keys. */
    private static final String TEXT = "x".repeat(200);

    record Act(String key, String how, int count) implements Command<Void> {}

    record Mail(String text) {}

    private static final StateMachine<Entities<Integer>> FOLDS = Entities.startingFrom(0, Act.class, Act::key)
            .calling(Act.class)
            .onRows(Act.class, LargeActionsTest::act)
            .onAnswer(Act.class, (count, rows, act, answer, meta) -> Applied.of(count))
            .emitting(Act.class)
            .emitting(Mail.class)
            .publishing(Mail.class, Duration.ofDays(1), 1 << 24)
            .build();

    private long freeBytes;
    private int claims;
    private int releases;

    private static Applied<Integer, Void> act(int count, Rows rows, Act act, Meta meta) {
        Applied<Integer, Void> result = Applied.of(count + 1);
        for (int at = 0; at < act.count(); at++) {
            String key = TEXT + at;
            switch (act.how()) {
                case "call" -> rows.call(new Act(key, "send", 50));
                case "send" -> result = result.emit(key, new Act("sink", TEXT, 0));
                case "request" -> result = result.request(key, new Act("sink", TEXT, 0));
                case "emit" -> result = result.emit(key, new Mail(TEXT));
                case "publish" -> result = result.publish(key, new Mail(TEXT));
                case "schedule" -> result = result.schedule(key, Duration.ofDays(1), new Act(act.key(), TEXT, 0));
                case "huge" -> result = result.schedule(key, Duration.ZERO, new Act(act.key(), "emit", 4_000));
                default -> result = result.schedule(key, Duration.ZERO, new Act(act.key(), "emit", 1_000));
            }
        }
        return result;
    }

    @Override
    public boolean claimResult(long index, long bytes) {
        claims++;
        return bytes <= freeBytes;
    }

    @Override
    public void releaseResult(long index) {
        releases++;
    }

    private LoneLeader leader() {
        LoneLeader leader = new LoneLeader(FOLDS, false);
        leader.tasks.limitData(this);
        leader.winNextTerm();
        return leader;
    }

    @ParameterizedTest
    @ValueSource(strings = {"call", "send", "request", "emit", "publish", "schedule"})
    void aResultWithoutRoomIsRefusedEarlyAndItsRetryIsApplied(String how) {
        LoneLeader leader = leader();
        Act act = new Act("a", how, how.equals("call") ? 20 : 1_000);

        assertThat(leader.ask("key", act)).isInstanceOfSatisfying(Payload.Aborted.class, aborted -> {
            assertThat(aborted.reply().cause()).isEqualTo(Reply.Aborted.Cause.BACKLOG_FULL);
            assertThat(aborted.reply().why()).contains("no memory", "raise the heap");
        });
        assertThat(claims).isOne();
        assertThat(releases).isOne();
        assertThat(((Entities<?>) leader.machine.state()).size()).isZero();

        freeBytes = 8 << 20;
        assertThat(leader.ask("key", act)).isInstanceOf(Payload.Proposed.class);
        assertThat(((Entities<?>) leader.machine.state()).find("a")).isPresent();
    }

    @Test
    void aTimerWaitsForRoom() {
        LoneLeader leader = leader();
        leader.ask(null, new Act("a", "later", 1));
        leader.pass(100);
        assertThat(leader.machine.appliedState().managed().timers.parkedCount()).isOne();

        freeBytes = 8 << 20;
        leader.pass(10_000);

        assertThat(leader.delivered).hasSize(1_000);
    }

    @Test
    void aTimerThatNeverFitsDoesNotBlockASmallerOne() {
        LoneLeader leader = leader();
        leader.ask(null, new Act("a", "huge", 1));
        leader.ask(null, new Act("b", "later", 1));
        leader.pass(100);
        assertThat(leader.machine.appliedState().managed().timers.parkedCount()).isEqualTo(2);

        freeBytes = 3 << 20;
        leader.pass(10_000);

        assertThat(leader.delivered).hasSize(1_000);
        assertThat(leader.machine.appliedState().managed().timers.parkedCount()).isOne();
    }

    @Test
    void aSmallResultNeedsNoClaim() {
        leader().ask(null, new Act("a", "emit", 2));

        assertThat(claims).isZero();
    }
}
