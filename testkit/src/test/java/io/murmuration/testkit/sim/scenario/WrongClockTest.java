package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.scenario.MixedReleases.Release;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three members has a wrong wall clock. */
final class WrongClockTest {
    private static final long HOUR = 3_600_000;
    private static final long YEAR = 365 * 24 * HOUR;

    record Alarm(boolean rung) implements TableProfile.FewEntities {}

    sealed interface ToAlarm {}

    record SetFor(long millis) implements ToAlarm, Command<Void> {}

    record Ring() implements ToAlarm, Command<Void> {}

    private static final Release RELEASE = new Release(
            Entities.startingFrom(new Alarm(false), ToAlarm.class, command -> "alarm")
                    .on(
                            SetFor.class,
                            (alarm, set, meta) -> Applied.of(alarm)
                                    .scheduleAt("ring", Instant.ofEpochMilli(set.millis()), new Ring()))
                    .on(Ring.class, (alarm, ring, meta) -> Applied.of(new Alarm(true)))
                    .build(),
            Set.of("Alarm"),
            "Alarm~1",
            "");

    private final MixedReleases group = new MixedReleases(RELEASE);
    private final SimNode leader = group.leader();
    private final List<SimNode> followers =
            group.nodes().stream().filter(node -> !node.leads()).toList();
    private final SimNode wrong = followers.getFirst();
    private final SimNode right = followers.getLast();

    @Test
    void aLeadersJumpMovesNoTimer() {
        leader.clock().jump(YEAR);

        assertFiresOnTime();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -YEAR})
    void neitherDoesASmallerOrBackwardJump(long error) {
        leader.clock().jump(error);

        assertFiresOnTime();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR})
    void aNodeThatIsElectedRightAfterItsStartLogsNoWrongTime(long error) {
        group.nodes().forEach(node -> node.host().crash(0));
        wrong.clock().jump(error);
        group.preferred = wrong;
        group.start(wrong, RELEASE);
        group.start(right, RELEASE);
        group.pass(8_000);
        assertThat(wrong.leads()).isTrue();

        assertFiresOnTime();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR, -HOUR})
    void theOnlyOtherVoterAfterAFailoverMovesNoTimer(long error) {
        wrong.clock().jump(error);
        leader.host().crash(0);
        group.pass(4_000);
        group.elect(right);

        assertFiresOnTime();
    }

    @Test
    void anIdleLeaderDoesNotFollowTheOnlyOtherVoterBack() {
        right.host().crash(0);
        group.pass(620_000);
        wrong.clock().jump(-500_000);
        group.pass(5_000);

        assertFiresOnTime(leader);
    }

    private void assertFiresOnTime() {
        assertFiresOnTime(right);
    }

    private void assertFiresOnTime(SimNode node) {
        assertThat(group.ask(node, new SetFor(node.wallMillis() + 4_000)).failure)
                .isNull();
        group.pass(3_500);
        assertThat(alarm(node)).isEqualTo(new Alarm(false));

        group.pass(1_000);
        assertThat(alarm(node)).isEqualTo(new Alarm(true));
        assertThat(node.machine().time().millis()).isBetween(node.wallMillis() - 1_000, node.wallMillis());
    }

    private Object alarm(SimNode node) {
        return ((Entities<?>) node.machine().state())
                .find("alarm")
                .map(Object.class::cast)
                .orElse(new Alarm(false));
    }
}
