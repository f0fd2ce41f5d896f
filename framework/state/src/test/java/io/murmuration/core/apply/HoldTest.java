package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.TickSchedule;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose node or group holds timers or effects. One effect key can hold two effects. */
final class HoldTest {
    private final Scripted group =
            new Scripted(builder -> builder.limitingEffects(20, 1 << 20).rejectingOnException());
    private final ScriptedLeader leader = new ScriptedLeader(group);

    private void electHolding(HeldWork... work) {
        leader.held = Set.of(work);
        leader.elect();
    }

    private List<String> deliverAll() {
        List<String> delivered = new ArrayList<>();
        while (!leader.running.isEmpty()) {
            delivered.add(leader.deliver());
        }
        return delivered;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTimerFiresAndEachCostsOneEntryWhileLogTimePasses(boolean skipsDryRuns) {
        leader.skipsDryRuns = skipsDryRuns;
        electHolding(HeldWork.TIMERS);
        leader.submit(group.proposed("set", timer("a", -5, "a"), timer("b", 10, "b"), timer("c", 900_000, "c")));
        int before = group.log.size();

        leader.after(600_010);

        assertThat(group.machine.state()).containsExactly("set");
        assertThat(group.log.size() - before).isEqualTo(1 + 600_000 / TickSchedule.IDLE_MILLIS);
        assertThat(group.machine.time().elapsedMillis()).isGreaterThan(600_000);
        assertThat(leader.view().overdueMillis()).isZero();
    }

    private List<UUID> reportedRunning() {
        return group.machine.appliedState().managed().hold.report().running();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoredHoldBindsLaterLeadersUntilEachKindIsReleased(boolean skipsDryRuns) {
        leader.skipsDryRuns = skipsDryRuns;
        leader.intervene(Kind.HOLD, "timers, effects");
        group.script.put("a", List.of(mail("k", "of a")));
        leader.submit(group.proposed("set", timer("b", 20, "b"), timer("a", 10, "a"), mail("j", "first")));
        leader.after(60_000);
        leader.elect();
        leader.after(60_000);
        assertThat(group.machine.state()).containsExactly("set");

        leader.intervene(Kind.RELEASE, "timers");
        assertThat(group.machine.state()).containsExactly("set", "a", "b");
        assertThat(leader.view().delivering().attempts()).isZero();

        leader.intervene(Kind.RELEASE, "effects");
        assertThat(deliverAll()).containsExactlyInAnyOrder("first", "of a");
    }

    @Test
    void aHoldLetsRunningAttemptsEndAndReportsThemUntilThen() {
        leader.submit(group.proposed("set", mail("a", "waits to be retried")));
        leader.fail();
        leader.submit(group.proposed("more", mail("b", "succeeds"), mail("b", "behind"), mail("c", "fails")));
        List<UUID> running =
                leader.running.stream().map(each -> each.effect().id()).toList();

        leader.intervene(Kind.HOLD, "effects");
        assertThat(reportedRunning()).hasSize(2).containsExactlyInAnyOrderElementsOf(running);
        assertThat(leader.deliver()).isEqualTo("succeeds");
        leader.intervene(Kind.HOLD, "effects");
        assertThat(reportedRunning()).containsExactly(running.get(1));
        leader.fail();
        leader.intervene(Kind.HOLD, "effects");
        assertThat(reportedRunning()).isEmpty();

        leader.after(600_000);
        assertThat(leader.view().delivering().attempts()).isEqualTo(3);
        assertThat(leader.view().delivering().failing()).isZero();
        leader.intervene(Kind.RELEASE, "effects");
        assertThat(deliverAll()).containsExactlyInAnyOrder("waits to be retried", "behind", "fails");
    }

    @Test
    void anAttemptThatOutlastsAHoldIsRetried() {
        leader.submit(group.proposed("set", mail("k", "slow")));
        leader.intervene(Kind.HOLD, "effects");
        leader.intervene(Kind.RELEASE, "effects");

        leader.fail();
        leader.after(100);

        assertThat(deliverAll()).containsExactly("slow");
    }

    @Test
    void aTickThatLogHasRefusedBeforeAHoldFiresNothing() {
        leader.submit(group.proposed("set", timer("a", 10, "a")));
        leader.keepsRequests = true;
        leader.after(10);
        leader.refuseRequests();

        leader.intervene(Kind.HOLD, "timers");
        leader.after(60_000);

        assertThat(group.machine.state()).containsExactly("set");
    }

    @Test
    void aTimerThatIsParkedAfterTheReleaseIsNotOvertaken() {
        leader.submit(group.proposed("set", timer("a", 10, "a"), timer("b", 20, "b")));
        leader.intervene(Kind.HOLD, "timers");
        leader.keepsRequests = true;
        leader.after(10);
        leader.intervene(Kind.RELEASE, "timers");
        leader.after(10);

        leader.keepsRequests = false;
        leader.settle();

        assertThat(group.machine.state()).containsExactly("set", "a", "b");
    }

    @Test
    void aReleaseLeavesWhatTheSettingHoldsAndReportsIt() {
        electHolding(HeldWork.EFFECTS);
        leader.submit(group.proposed("set", mail("k", "held")));
        leader.intervene(Kind.HOLD, "effects");

        leader.intervene(Kind.RELEASE, "effects");

        assertThat(leader.running).isEmpty();
        assertThat(HeldWork.ofBits(
                        group.machine.appliedState().managed().hold.report().setting()))
                .containsExactly(HeldWork.EFFECTS);
        assertThat(leader.intervene(Kind.HOLD, "timer")).isInstanceOf(Reply.Declined.class);
    }

    @Test
    void releasedTimersFireInOrderExceptThoseDiscardedOrCancelled() {
        electHolding(HeldWork.TIMERS);
        leader.submit(group.proposed(
                "set",
                timer("d", 40, "d"),
                timer("c", 30, "c"),
                timer("b", 20, "b"),
                timer("a", 10, "a"),
                timer("late", 100, "late")));
        group.script.put("a", List.of(timer("again", 0, "again")));
        leader.after(50);
        assertThat(leader.intervene(Kind.DISCARD_TIMER, "b")).isEqualTo(Reply.Replied.VOID);
        leader.submit(group.proposed("cancel", new Action.Cancel("c")));
        group.millis += 100;

        electHolding();

        assertThat(group.machine.state()).containsExactly("set", "cancel", "a", "d", "late", "again");
    }

    @Test
    void parkedAndRetriedTimersAreHeldToo() {
        List<String> names = List.of("m0", "m1", "m2", "m3", "m4");
        names.forEach(name -> group.script.put(name, List.of(mail("k", name))));
        group.throwing.add("bad");
        leader.submit(group.proposed(
                "set", names.stream().map(name -> timer(name, 10, name)).toArray(Action[]::new)));
        leader.submit(group.proposed("more", timer("bad", 10, "bad")));
        leader.after(10);
        group.throwing.clear();
        electHolding(HeldWork.TIMERS);

        assertThat(leader.intervene(Kind.RETRY_TIMER, "bad")).isEqualTo(Reply.Replied.VOID);
        assertThat(deliverAll()).containsExactly("m0", "m1");
        leader.after(60_000);
        assertThat(group.machine.state()).containsExactly("set", "more", "m0", "m1");

        electHolding();
        assertThat(deliverAll()).containsExactly("m2", "m3", "m4");
        assertThat(group.machine.state()).contains("bad");
    }

    @Test
    void noEffectIsAttemptedAndAFullBacklogRefusesOnlyWhatEmits() {
        leader.submit(group.proposed("before", mail("k", "first")));
        electHolding(HeldWork.EFFECTS);
        leader.submit(group.proposed("during", mail("k", "second"), timer("t", 10, "fires")));
        String first = group.effect(0).id().toString();

        leader.intervene(Kind.RETRY_EFFECT, first);
        leader.after(60_000);
        assertThat(leader.submit(group.proposed("full", mail("k", "third")))).isInstanceOf(Reply.Aborted.class);
        assertThat(leader.intervene(Kind.DISCARD_EFFECT, first)).isEqualTo(Reply.Replied.VOID);

        assertThat(leader.view().delivering().attempts()).isZero();
        assertThat(group.machine.state()).containsExactly("before", "during", "fires");
        electHolding();
        assertThat(deliverAll()).containsExactly("second");
    }
}
