package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Action;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers with a wall-clock time. */
final class ClockTimersTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private final Scripted group =
            new Scripted(builder -> builder.limitingEffects(20, 1 << 20).rejectingOnException());
    private final ScriptedLeader leader = new ScriptedLeader(group);

    private static Action at(long sinceStart, String name) {
        return new Action.Schedule(name, Instant.ofEpochMilli(Scripted.START + sinceStart), new Scripted.Step(name));
    }

    private void restartAt(long sinceStart) {
        group.millis = Scripted.START + sinceStart;
        leader.elect();
    }

    @Test
    void firesAtItsTimeAndLogsNothingUntilThen() {
        leader.submit(group.proposed("set", at(HOUR + 1, "b"), at(HOUR, "a")));
        int before = group.log.size();

        leader.after(HOUR - 1);
        assertThat(group.log).hasSize(before);
        leader.after(1);
        assertThat(group.machine.state()).containsExactly("set", "a");
        leader.after(1);
        assertThat(group.machine.state()).containsExactly("set", "a", "b");
        assertThat(group.log).hasSize(before + 2);
    }

    @Test
    void anOutagePostponesOnlyADelay() {
        leader.submit(group.proposed(
                "set", timer("delay", HOUR, "delay"), at(2 * HOUR, "b"), at(HOUR, "a"), at(9 * DAY, "c")));

        restartAt(7 * DAY + HOUR);

        assertThat(group.machine.state()).containsExactly("set", "a", "b");
        assertThat(leader.view().clocks()).isEqualTo(ManagedView.Clocks.FINE);
    }

    @Test
    void noWallClockTimerOfAPlainStateOvertakesALateOne() {
        leader.submit(group.proposed("set", at(DAY, "late"), at(29 * DAY, "recent"), at(30 * DAY + HOUR, "next")));
        restartAt(30 * DAY);

        leader.submit(group.proposed("book", timer("delay", 10, "delay")));
        leader.after(10);
        int before = group.log.size();
        leader.after(2 * HOUR);
        assertThat(group.log).hasSize(before);
        assertThat(leader.view().clocks().tooLateAtMillis()).isEqualTo(group.millis);
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");

        assertThat(group.machine.state()).containsExactly("set", "book", "delay", "late", "recent", "next");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 30})
    void aRecurringJobMakesUpItsRunsBeforeALaterTimerFires(int days) {
        group.script.put("first", List.of(at(2 * DAY, "second")));
        group.script.put("second", List.of(at(4 * DAY, "third")));
        leader.submit(group.proposed("set", at(DAY, "first"), at(3 * DAY, "end")));

        restartAt(days * DAY);
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");

        assertThat(group.machine.state()).containsExactly("set", "first", "second", "end", "third");
    }

    @Test
    void aTimerThatRepeatsItsOwnTimeStarvesNoOther() {
        group.script.put("first", List.of(at(DAY, "again")));
        leader.submit(group.proposed("set", at(DAY, "first"), at(2 * DAY, "other")));

        restartAt(3 * DAY);

        assertThat(group.machine.state()).containsExactly("set", "first", "other", "again");
    }

    @Test
    void theEndOfAHoldDoesNotReleaseLateTimers() {
        leader.submit(group.proposed("set", at(DAY, "a")));
        leader.intervene(SystemCommand.Kind.HOLD, "timers");
        restartAt(365 * DAY);

        leader.intervene(SystemCommand.Kind.RELEASE, "timers");
        assertThat(group.machine.state()).containsExactly("set");
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");
        assertThat(group.machine.state()).containsExactly("set", "a");
    }

    @Test
    void aClockThatIsAYearAheadFiresNoLateTimerAndTheyRecoverWithIt() {
        leader.submit(group.proposed("set", at(DAY, "tomorrow"), at(357 * DAY, "next year")));

        restartAt(365 * DAY);
        leader.after(60_000);
        assertThat(group.machine.state()).containsExactly("set");
        assertThat(leader.view().clocks().tooLateAtMillis()).isEqualTo(group.millis);

        group.millis = Scripted.START + DAY - 10_000;
        leader.after(10_000);
        assertThat(group.machine.state()).containsExactly("set", "tomorrow");
        assertThat(leader.view().clocks()).isEqualTo(new ManagedView.Clocks(364 * DAY, 0, 0));
    }

    @Test
    void aReleaseFiresTheLateTimersButDoesNotExcuseALaterJump() {
        leader.submit(group.proposed("set", at(2 * DAY, "b"), at(DAY, "a"), at(40 * DAY, "c")));
        restartAt(30 * DAY);

        leader.intervene(SystemCommand.Kind.RELEASE, "effects");
        assertThat(group.machine.state()).containsExactly("set");
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");
        assertThat(group.machine.state()).containsExactly("set", "a", "b");

        group.millis += 365 * DAY;
        leader.after(60_000);
        assertThat(group.machine.state()).containsExactly("set", "a", "b");
    }

    @Test
    void aReleaseOfLateTimersSurvivesARestartFromASnapshot() {
        leader.submit(group.proposed("set", at(2 * DAY, "b"), at(DAY, "a"), at(31 * DAY, "c")));
        restartAt(30 * DAY);

        group.apply(group.proposed(new SystemCommand(SystemCommand.Kind.RELEASE, "timers").encoded()));
        leader.elect();
        assertThat(group.machine.state()).containsExactly("set", "a", "b");

        restartAt(365 * DAY);
        assertThat(group.machine.state()).containsExactly("set", "a", "b");
    }

    @Test
    void aTimeLongPastFiresAtOnceAndHoldsUpNoOther() {
        restartAt(100 * DAY);

        leader.submit(group.proposed("set", at(100 * DAY + 5, "soon"), at(DAY, "past")));
        leader.after(5);

        assertThat(group.machine.state()).containsExactly("set", "past", "soon");
        assertThat(leader.view().clocks()).isEqualTo(ManagedView.Clocks.FINE);
    }

    @Test
    void aTimerThatIsScheduledUnderADoubtfulClockWaitsToo() {
        leader.submit(group.proposed("set", at(DAY, "a")));
        restartAt(365 * DAY);

        leader.submit(group.proposed("book", at(2 * DAY, "b")));
        leader.after(60_000);
        assertThat(group.machine.state()).containsExactly("set", "book");

        restartAt(2 * DAY);
        assertThat(group.machine.state()).containsExactly("set", "book", "a", "b");
    }

    @Test
    void aClockThatIsAheadOnlyDuringAHoldFiresNothingEarly() {
        leader.submit(group.proposed("set", at(2 * DAY, "a")));
        leader.intervene(SystemCommand.Kind.HOLD, "timers");
        restartAt(3 * DAY);
        leader.after(60_000);

        restartAt(HOUR);
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");

        assertThat(group.machine.state()).containsExactly("set");
    }

    @Test
    void anIdleGroupStopsReportingATimeThatTheClockHasReached() {
        restartAt(HOUR);
        restartAt(0);
        assertThat(leader.view().clocks().aheadMillis()).isEqualTo(HOUR);

        leader.after(HOUR);

        assertThat(leader.view().clocks()).isEqualTo(ManagedView.Clocks.FINE);
    }

    @Test
    void aMemberWithTheRightClockNoticesALeadersThatIsAheadButNotAnIdleTime() {
        restartAt(365 * DAY);

        assertThat(leader.tasks.view(0, Scripted.START).clocks().leadMillis()).isEqualTo(365 * DAY);
        assertThat(leader.tasks.view(0, Scripted.START + 999 * DAY).clocks()).isEqualTo(ManagedView.Clocks.FINE);
    }

    @Test
    void itSharesItsKeyWithDelays() {
        leader.submit(group.proposed("set", at(10, "a"), timer("b", 10, "replaced"), at(10, "c")));
        leader.submit(group.proposed("change", timer("a", 30, "delay"), at(20, "b"), new Action.Cancel("c")));

        leader.after(100);

        assertThat(group.machine.state()).containsExactly("set", "change", "b", "delay");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHoldKeepsTheOrderOfTheirTimes(boolean skipsDryRuns) {
        leader.skipsDryRuns = skipsDryRuns;
        leader.submit(group.proposed("set", at(3 * HOUR, "c"), at(2 * HOUR, "b"), at(HOUR, "a")));
        leader.intervene(SystemCommand.Kind.HOLD, "timers");

        restartAt(DAY);
        assertThat(group.machine.state()).containsExactly("set");
        leader.intervene(SystemCommand.Kind.RELEASE, "timers");

        assertThat(group.machine.state()).containsExactly("set", "a", "b", "c");
    }

    @Test
    void oneThatFailsIsSetAsideAndFiresOnceItIsRetried() {
        group.throwing.add("a");
        leader.submit(group.proposed("set", at(10, "a"), at(20, "b")));
        leader.after(20);
        assertThat(group.machine.state()).containsExactly("set", "b");

        group.throwing.clear();
        restartAt(30 * DAY);
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");

        assertThat(group.machine.state()).containsExactly("set", "b", "a");
    }

    @Test
    void anEntryThatIsLoggedBeforeTheTimeFiresNothing() {
        leader.submit(group.proposed("set", at(HOUR, "a")));

        group.apply(Payload.Resume.onClock());

        assertThat(group.machine.state()).containsExactly("set");
    }

    @Test
    void anEntryOfAnEarlierLevelStoresItAsADelay() {
        Scripted old = Scripted.replaying(FeatureLevel.LOGGED_RESULTS);
        old.apply(old.proposed("set", at(HOUR, "a")));

        assertThat(old.machine.managed().timers())
                .singleElement()
                .matches(timer -> timer.hold() == null && timer.dueMillis() == HOUR);
    }
}
