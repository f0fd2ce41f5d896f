package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.LeaderPort.InvalidResult;
import io.murmuration.core.apply.leader.TickSchedule;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers, effects and idempotency keys on disk, in numbers that exceed the replica's share of the heap. */
final class PendingRowsTest {
    private static final long DEFAULT_BYTES = Retention.INITIAL.bytes();

    sealed interface Change {
        String key();
    }

    record Add(String key) implements Change, Command<Void> {}

    record Send(String key) implements Change, Command<Void> {}

    record SendLater(String key) implements Change, Command<Void> {}

    record Post(String key) implements Change, Command<Void> {}

    record Mail(String key) {}

    record Letter() {}

    private static EntityBuilder<Integer> folds() {
        return Entities.startingFrom(0, Change.class, Change::key)
                .emitting(Mail.class)
                .emitting(Letter.class)
                .on(Add.class, (sum, add, meta) -> Applied.of(sum + 1))
                .on(Post.class, (sum, post, meta) -> Applied.of(sum).emit(post.key(), new Letter()))
                .on(Send.class, (sum, send, meta) -> Applied.of(sum).emit(send.key(), new Mail(send.key())))
                .on(
                        SendLater.class,
                        (sum, later, meta) ->
                                Applied.of(sum).schedule("t", Duration.ofSeconds(1), new Send(later.key())));
    }

    /** A plain state keeps its keys in the heap. */
    private static StateMachine<?> retaining(boolean plain, Duration time, long bytes, boolean refuses) {
        if (plain) {
            var builder = StateMachine.startingFrom(0)
                    .on(Add.class, (sum, add, meta) -> Applied.of(sum + 1))
                    .retainingKeys(time, bytes);
            return (refuses ? builder.refusingKeysWhenFull() : builder).covering(Add.class);
        }
        var builder = folds().retainingKeys(time, bytes);
        return (refuses ? builder.refusingKeysWhenFull() : builder).build();
    }

    private static LoneLeader leader(EntityBuilder<Integer> folds) {
        return new LoneLeader(folds.build());
    }

    private static Object sum(LoneLeader leader) {
        return leader.machine.state() instanceof Entities<?> all ? all.find("a").orElseThrow() : leader.machine.state();
    }

    private static long limitAfter(LoneLeader leader, Peer member, long reported) {
        leader.tasks.keySpace(member, reported);
        leader.step();
        leader.pass(1);
        return leader.view().keyLimit().retention().bytes();
    }

    @Test
    void theActivationMovesEverythingAndDeliversItOnce() {
        LoneLeader leader = LoneLeader.startingAt(FeatureLevel.PENDING_WORK, folds().build());
        for (int n = 0; n < 200; n++) {
            leader.ask("k" + n, n % 2 == 0 ? new Send("e" + n % 50) : new SendLater("t" + n));
        }
        ManagedState before = leader.machine.managed();
        assertThat(leader.machine.appliedState().image().managed()).isEqualTo(before);

        leader.activate();

        assertThat(leader.machine.managed()).isEqualTo(before);
        assertThat(leader.encode(leader.machine.appliedState().image().withState(0))
                        .size())
                .isLessThan(500);
        leader.pass(1);
        leader.ask("k0", new Send("e0"));
        leader.pass(2_000);
        assertThat(leader.delivered).hasSize(200);
    }

    @Test
    void failingEffectsStayOnDiskAndHoldUpNoOthers() {
        LoneLeader leader = leader(folds());
        Throwable down = new IllegalStateException();
        leader.handler = mail -> ((Mail) mail).key().startsWith("bad") ? down : null;
        IntStream.range(0, 600).forEach(n -> leader.ask(null, new Send("bad" + n)));
        leader.ask(null, new Send("good"));
        leader.restart(folds().build());
        leader.pass(900);
        leader.ask(null, new Send("new"));
        leader.pass(5);

        assertThat(leader.delivered).containsExactly(new Mail("good"), new Mail("new"));
        assertThat(leader.tasks.failing()).hasSize(32);
        assertThat(leader.machine.appliedState().table().heapBytes()).isLessThan(2 * LoneLeader.CHANGES_BYTES);

        leader.handler = mail -> null;
        leader.pass(3_000);
        assertThat(leader.delivered).hasSize(602).doesNotHaveDuplicates();
        assertThat(leader.tasks.wakeAt()).isEqualTo(Deadline.NEVER);
    }

    @Test
    void withoutRoomToSuspendMoreEffectsTheLeaderStartsNoneOfTheirType() {
        LoneLeader leader = leader(folds());
        List<Object> called = new ArrayList<>();
        leader.handler = effect -> {
            called.add(effect);
            return effect instanceof Mail ? new InvalidResult("invalid") : null;
        };
        IntStream.range(0, 100).forEach(n -> leader.ask(null, new Send("e" + n)));
        leader.pass(3_000);

        assertThat(called).hasSize(32).doesNotHaveDuplicates();
        assertThat(leader.tasks.failing()).hasSize(32);
        assertThat(Duration.ofNanos(leader.tasks.wakeAt()))
                .as("the next step, which is an idle tick and no scan")
                .isGreaterThanOrEqualTo(Duration.ofMillis(TickSchedule.IDLE_MILLIS));
        assertThat(leader.warnings).hasSize(32).allMatch(line -> line.startsWith("suspends an effect"));

        leader.ask(null, new Post("other type"));
        leader.pass(5);
        assertThat(leader.delivered).containsExactly(new Letter());

        leader.handler = effect -> null;
        leader.restart(folds().build());
        leader.pass(3_000);
        assertThat(leader.delivered).hasSize(101).doesNotHaveDuplicates();
    }

    @Test
    void aDestinationWithoutEffectsLeavesItsPartOfTheWindowToTheOthers() {
        LoneLeader leader = leader(folds());
        leader.ask(null, new Post("once"));
        leader.pass(5);
        assertThat(leader.delivered).hasSize(1);

        leader.handler = mail -> new IllegalStateException();
        IntStream.range(0, 100).forEach(n -> leader.ask(null, new Send("e" + n)));
        leader.pass(200);

        assertThat(leader.tasks.failing())
                .as("effects that are retried without a scan")
                .hasSize(32);
    }

    @Test
    void aScanOfEffectsThatFailDoesNotFloodTheirHandler() {
        LoneLeader leader = leader(folds());
        leader.handler = mail -> new IllegalStateException();
        IntStream.range(0, 600).forEach(n -> leader.ask(null, new Send("bad" + n)));
        leader.restart(folds().build());

        leader.pass(100);

        assertThat(leader.view().delivering().attempts()).isLessThan(450);
    }

    @Test
    void timersThatAreParkedForManyKeysAllFire() {
        LoneLeader leader = leader(folds().limitingEffects(20, 1 << 20));
        leader.handler = mail -> new IllegalStateException();
        IntStream.range(0, 1_500).forEach(n -> leader.ask(null, new SendLater("t" + n)));
        leader.pass(1_100);
        assertThat(leader.view().blocked().parked()).isEqualTo(1_480);

        leader.handler = mail -> null;
        leader.pass(3_000);
        assertThat(leader.delivered).hasSize(1_500).doesNotHaveDuplicates();
    }

    @Test
    void theLimitOfKeysIsRaisedOnlyWhileAllMembersUseTheDisk() {
        LoneLeader leader = leader(folds());

        assertThat(leader.told).containsExactly(new MachineRpc.KeySpace(LoneLeader.KEY_BYTES));
        assertThat(limitAfter(leader, LoneLeader.SECOND, 1L << 31)).isEqualTo(DEFAULT_BYTES);
        assertThat(limitAfter(leader, LoneLeader.THIRD, 1L << 40)).isEqualTo(1L << 31);
        assertThat(limitAfter(leader, new Peer("stranger", LoneLeader.ID), 0)).isEqualTo(1L << 31);
        leader.restart(folds().build());
        assertThat(limitAfter(leader, LoneLeader.THIRD, 1L << 40))
                .as("one is silent")
                .isEqualTo(1L << 31);
        assertThat(limitAfter(leader, LoneLeader.SECOND, 0)).isEqualTo(DEFAULT_BYTES);
    }

    @Test
    void aReportFromAnEarlierTermDoesNotRaiseTheLimitOfKeys() {
        LoneLeader leader = leader(folds());
        leader.tasks.keySpace(LoneLeader.SECOND, 1L << 31);
        leader.winNextTerm();
        assertThat(limitAfter(leader, LoneLeader.THIRD, 1L << 31)).isEqualTo(DEFAULT_BYTES);
        assertThat(limitAfter(leader, LoneLeader.SECOND, 1L << 31)).isEqualTo(1L << 31);
    }

    @Test
    void anExplicitSizeHoldsEvenIfItIsTheDefault() {
        LoneLeader leader = leader(folds().retainingKeys(Duration.ofHours(24), DEFAULT_BYTES));
        leader.tasks.keySpace(LoneLeader.SECOND, 1L << 31);

        assertThat(limitAfter(leader, LoneLeader.THIRD, 1L << 31)).isEqualTo(DEFAULT_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theViewGivesTheRealRetention(boolean plain) {
        LoneLeader leader = new LoneLeader(retaining(plain, Duration.ofHours(1), 4_096, false));
        assertThat(leader.view().keyRetentionMillis()).isEqualTo(3_600_000);
        for (int n = 10; n < 50; n++) {
            leader.pass(100);
            leader.ask("k" + n, new Add("a"));
        }

        assertThat(leader.view().keys()).isEqualTo(13);
        assertThat(leader.view().keyRetentionMillis()).isEqualTo(1_200);

        leader.commit(new Payload.RetentionSet(Retention.INITIAL));
        assertThat(leader.view().keyRetentionMillis())
                .as("a higher limit brings no key back")
                .isEqualTo(1_200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMachineThatRefusesKeysDropsNoneEvenForALowerLimit(boolean plain) {
        Duration time = Duration.ofSeconds(5);
        LoneLeader leader = new LoneLeader(retaining(plain, time, 8_192, true));
        IntStream.range(10, 50).forEach(n -> leader.ask("k" + n, new Add("a")));
        assertThat(sum(leader)).isEqualTo(27);

        leader.restart(retaining(plain, time, 4_096, true));
        assertThat(leader.ask("k49", new Add("a"))).asString().contains("BACKLOG_FULL", "27 idempotency keys");
        assertThat(leader.ask("k10", new Add("a"))).isInstanceOf(Payload.Proposed.class);
        leader.ask(null, new Add("a"));
        assertThat(sum(leader)).isEqualTo(28);

        leader.pass(6_000);
        IntStream.range(0, 4).forEach(retry -> leader.ask("k49", new Add("a")));
        leader.pass(1);
        assertThat(sum(leader)).isEqualTo(29);
        assertThat(leader.view().keyLimit().retention().bytes()).isEqualTo(4_096);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredKeysMakeRoomForTheFirstCommandAfterAnIdleTime(boolean plain) {
        LoneLeader leader = new LoneLeader(retaining(plain, Duration.ofSeconds(5), 8_192, true));
        IntStream.range(10, 50).forEach(n -> leader.ask("k" + n, new Add("a")));
        leader.pass(6_000);

        assertThat(leader.ask("k".repeat(256), new Add("a"))).isInstanceOf(Payload.Proposed.class);
        assertThat(sum(leader)).isEqualTo(28);
    }

    @Test
    void anObserverOfAReusedFoldSeesTheTableBeforeItsTimerIsRemoved() {
        List<Long> sizes = new ArrayList<>();
        LoneLeader leader = new LoneLeader(folds().build()
                .observed((command, meta, before, result) ->
                        sizes.add(RowTable.of(before).rowBytes())));
        leader.ask(null, new SendLater("a"));
        long withTimer = leader.machine.appliedState().table().rowBytes();
        sizes.clear();

        leader.pass(2_000);

        assertThat(sizes).containsExactly(withTimer);
    }

    @Test
    void aReleaseReportsTheRowsThatItCannotRead() {
        LoneLeader leader = leader(folds());
        IntStream.range(0, 300).forEach(n -> leader.ask(null, new SendLater("t" + n)));
        leader.ask(null, new Send("e"));
        leader.handler = mail -> new IllegalStateException();
        leader.restart(Entities.startingFrom(0, Add.class, Add::key)
                .on(Add.class, (sum, add, meta) -> Applied.of(sum))
                .build());

        UnreadableValues.Counts found = leader.tasks.checked(
                UnreadableValues.check(leader.machine, () -> false).get());
        assertThat(List.of(found.timers(), found.effects())).containsExactly(300, 1);

        leader.handler = mail -> null;
        leader.pass(100);
        assertThat(leader.view().blocked().unreadable().total()).isEqualTo(300);
    }
}
