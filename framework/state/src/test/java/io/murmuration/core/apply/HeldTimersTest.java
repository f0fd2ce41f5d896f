package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.TickSchedule;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.Action;
import io.murmuration.machine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Timers that are parked for a full backlog, or set aside because the leader cannot read them. */
class HeldTimersTest {
    private Scripted group;
    private ScriptedLeader leader;

    /** One effect key can hold two effects. */
    private void lead(UnaryOperator<StateMachine.Builder<List<String>>> options) {
        group = new Scripted(builder -> options.apply(builder.limitingEffects(20, 1 << 20)));
        leader = new ScriptedLeader(group);
    }

    /** Schedules timers that each send their name with this effect key. */
    private List<String> schedule(int count, String effectKey) {
        List<String> names =
                IntStream.range(0, count).mapToObj(each -> effectKey + each).toList();
        names.forEach(name -> group.script.put(name, List.of(mail(effectKey, name))));
        leader.submit(group.proposed(
                "set " + effectKey,
                names.stream().map(name -> timer(name, 10, name)).toArray(Action[]::new)));
        return names;
    }

    private int entriesIn(long millis) {
        int before = group.log.size();
        leader.after(millis);
        return group.log.size() - before;
    }

    @Test
    void parkingCostsOneEntryAndWaitingNone() {
        lead(builder -> builder);
        schedule(3, "k");
        leader.after(10);
        int withOne = entriesIn(600_000);

        lead(builder -> builder);
        schedule(300, "k");

        assertThat(entriesIn(10)).isEqualTo(300);
        assertThat(leader.view().blocked().parked()).isEqualTo(298);
        assertThat(entriesIn(600_000)).isEqualTo(withOne).isEqualTo(600_000 / TickSchedule.IDLE_MILLIS);
    }

    @Test
    void parkedTimersFireInOrderWithinTheLimitAlsoUnderANewLeader() {
        lead(builder -> builder);
        List<String> names = schedule(30, "k");
        leader.after(10);
        List<String> delivered = new ArrayList<>();

        while (!leader.running.isEmpty()) {
            assertThat(leader.view().effects()).isLessThanOrEqualTo(2);
            delivered.add(leader.deliver());
            if (delivered.size() % 7 == 0) {
                leader.elect();
            }
        }

        assertThat(delivered).isEqualTo(names);
        assertThat(group.machine.managed().isEmpty()).isTrue();
    }

    @Test
    void onlyTheCommandsAndTimersOfTheFullKeyWait() {
        lead(builder -> builder);
        schedule(5, "full");
        schedule(1, "other");
        leader.submit(group.proposed("set", timer("plain", 10, "plain")));

        leader.after(10);

        assertThat(group.machine.state()).contains("other0", "plain").doesNotContain("full2");
        assertThat(leader.submit(group.proposed("overtakes", mail("full", "x"))))
                .isInstanceOf(Reply.Aborted.class);
        assertThat(leader.submit(group.proposed("passes", mail("free", "x")))).isInstanceOf(Reply.Replied.class);
    }

    @Test
    void callersLeaveTheLastTenthOfTheBacklogToParkedTimers() {
        lead(builder -> builder);
        schedule(3, "full");
        leader.after(10);

        long admitted = IntStream.range(0, 20)
                .mapToObj(each -> leader.submit(group.proposed("send" + each, mail("k" + each, "x"))))
                .filter(Reply.Replied.class::isInstance)
                .count();

        assertThat(admitted).isEqualTo(20 - 2 - 2);
    }

    @Test
    void aKeyThatLooksLikeAnIdHasAnIdOfItsOwn() {
        lead(builder -> builder);
        String id = ManagedState.Timer.idOf("");
        leader.submit(group.proposed("set", timer("", 10, "discarded"), timer(id, 10, "fires")));

        leader.intervene(Kind.DISCARD_TIMER, id);
        leader.after(10);

        assertThat(group.machine.state()).containsExactly("set", "fires");
    }

    @Test
    void aParkedTimerCanBeCancelledOrReplaced() {
        lead(builder -> builder);
        schedule(5, "k");
        leader.after(10);

        leader.submit(group.proposed("change", new Action.Cancel("k2"), timer("k3", 0, "replaced")));
        List<String> delivered = List.of(leader.deliver(), leader.deliver(), leader.deliver());

        assertThat(delivered).containsExactly("k0", "k1", "k4");
        assertThat(group.machine.state()).contains("replaced").doesNotContain("k2", "k3");
        assertThat(group.machine.managed().isEmpty()).isTrue();
    }

    @Test
    void anUnreadableTimerIsSetAsideWithItsBytesAndFiresAfterARetry() {
        lead(StateMachine.Builder::rejectingOnException);
        leader.submit(group.proposed("set", timer("t", 10, "old"), timer("u", 20, "new")));
        ManagedState.Timer before = group.machine.managed().timers().get(0);
        group.unreadable.add("old");

        leader.after(20);
        leader.elect();
        assertThat(entriesIn(60_000)).isZero();
        assertThat(leader.intervene(Kind.RETRY_TIMER, "t")).isEqualTo(Reply.Replied.VOID);

        assertThat(group.machine.state()).containsExactly("set", "new");
        assertThat(group.machine.managed().timers()).singleElement().satisfies(timer -> {
            assertThat(timer.command()).isEqualTo(before.command());
            assertThat(((ManagedState.SetAside) timer.hold()).why()).contains("no step old");
        });
        group.unreadable.clear();
        leader.after(60_000);
        assertThat(group.machine.state()).doesNotContain("old");
        leader.intervene(Kind.RETRY_TIMERS, "");
        assertThat(group.machine.state()).containsExactly("set", "new", "old");
    }

    @Test
    void theCheckOfStoredValuesFindsATimerLongBeforeItIsDue() {
        lead(builder -> builder);
        leader.submit(group.proposed("set", timer("t", 86_400_000, "old"), timer("u", 10_000, "new")));
        group.unreadable.add("old");

        leader.tasks.checked(UnreadableValues.check(group.machine, () -> false).get());

        assertThat(leader.view().blocked().unreadable().timers()).isOne();
    }

    @Test
    void aReplicaStopsAtALoggedFiringThatItCannotRead() {
        lead(StateMachine.Builder::rejectingOnException);
        leader.submit(group.proposed("set", timer("t", 10, "old")));
        group.unreadable.add("old");
        group.millis += 10;

        List<Effect> effects = group.apply(new Payload.Tick());

        assertThat(Till.only(Effect.Stop.class, effects)).hasSize(1);
        assertThat(group.machine.applied().index()).isEqualTo(group.log.size() - 1);
    }

    @Test
    void anOperatorDiscardsATimerOnceAndCannotRetryOneThatIsNotSetAside() {
        lead(builder -> builder);
        String key = "k".repeat(300);
        leader.submit(group.proposed("set", timer(key, 10, "never")));

        assertThat(leader.intervene(Kind.RETRY_TIMER, ManagedState.Timer.idOf(key)))
                .isInstanceOf(Reply.Declined.class);
        assertThat(leader.intervene(Kind.DISCARD_TIMER, ManagedState.Timer.idOf(key)))
                .isEqualTo(Reply.Replied.VOID);
        Payload discard = group.log.get(group.log.size() - 1).payload();
        assertThat(leader.submit(discard)).as("a duplicate").isEqualTo(Reply.Replied.VOID);
        assertThat(leader.intervene(Kind.DISCARD_TIMER, ManagedState.Timer.idOf(key)))
                .isInstanceOf(Reply.Declined.class);
        leader.submit(group.proposed("again", timer(key, 10, "fires")));
        leader.submit(discard);
        leader.after(10);

        assertThat(group.machine.state()).containsExactly("set", "again", "fires");
    }

    @Test
    void aRetryEndsTheBackoffAndADiscardUnblocksTheKey() {
        lead(builder -> builder);
        schedule(3, "k");
        leader.after(10);
        String first = group.effect(0).id().toString();
        leader.fail();
        assertThat(leader.running).isEmpty();

        assertThat(leader.intervene(Kind.RETRY_EFFECT, group.effect(1).id().toString()))
                .isInstanceOf(Reply.Declined.class);
        leader.intervene(Kind.RETRY_EFFECT, first);
        assertThat(leader.running).extracting(LeaderPort.Attempt::number).containsExactly(2);
        leader.intervene(Kind.DISCARD_EFFECT, first);

        assertThat(List.of(leader.deliver(), leader.deliver())).containsExactly("k1", "k2");
        assertThat(leader.view().delivering().failing()).isZero();
        assertThat(group.machine.managed().isEmpty()).isTrue();
    }

    @Test
    void anEffectThatIsDiscardedDuringItsBackoffIsNotRetried() {
        lead(builder -> builder);
        leader.submit(group.proposed("send", mail("k", "one")));
        leader.fail();

        leader.intervene(Kind.DISCARD_EFFECT, group.effect(0).id().toString());
        leader.after(600_000);

        assertThat(leader.running).isEmpty();
    }

    @Test
    void anEffectsAgeIgnoresJumpsOfTheWallClock() {
        lead(builder -> builder);
        leader.submit(group.proposed("send", mail("k", "one")));

        leader.after(60_000);
        group.millis -= 600_000;
        leader.settle();
        leader.after(60_000);
        assertThat(leader.view().oldestEffectMillis()).isEqualTo(120_000);
        group.millis += 86_400_000;
        leader.elect();

        assertThat(leader.view().oldestEffectMillis()).isBetween(120_000L, 120_000 + LogTime.STEP_MILLIS_MAX);
    }
}
