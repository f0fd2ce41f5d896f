package io.murmuration.core.apply;

import static io.murmuration.core.apply.Payments.LIMITED;
import static io.murmuration.core.apply.Payments.PAYING;
import static io.murmuration.core.apply.Payments.entities;
import static io.murmuration.core.apply.Payments.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.apply.Payments.Account;
import io.murmuration.core.apply.Payments.Pay;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.StateMachine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a Machine notes about its results, and what it holds back while it checks a replay. */
class ResultTrackerTest {
    private static final JournaledMachine.Codecs CODECS = release -> Till.CODEC;

    private static JournaledMachine history(StateMachine<?> release) {
        return JournaledMachine.history(CODECS, release);
    }

    @Test
    void theMessageNamesTheEntriesAndTheWaysOut() {
        assertThat(history(plain(PAYING)).restart(plain(LIMITED)).alarm())
                .contains("entries 3 to 4", "commands: Pay", "Deploy the release", "machine version", "reseed")
                .contains("murmuration.accept-changed-replay = [\"bank:3-5\"]");
    }

    @Test
    void nothingLeavesTheMachineBeforeTheCheckHasEnded() {
        JournaledMachine node = history(plain(PAYING)).restart(plain(PAYING));

        List<Effect> early = new ArrayList<>(node.machine.read(0, (state, index) -> {}));
        early.addAll(node.machine.watches().ask(new Question.Changes((number, told) -> {}, 1, 1)));
        early.addAll(node.replayTo(2));
        early.addAll(node.machine.snapshotNow());
        early.addAll(node.replayTo(4));

        assertThat(early).hasOnlyElementsOfType(Effect.Progressed.class);
        assertThat(node.replayTo(5))
                .hasExactlyElementsOfTypes(
                        Effect.Progressed.class, Effect.Serve.class, Effect.Watched.class, Effect.Take.class);
    }

    @Test
    void anOverrideCoversOnlyItsGroupAndRangeAndEndsInASnapshot() {
        JournaledMachine node = history(plain(PAYING)).noteState();

        assertThat(node.restart(plain(LIMITED), "other:3-5", "bank:1-2", "bank:5-9")
                        .alarm())
                .contains("3 to 4");
        assertThat(node.restart(plain(LIMITED), "bank:3-5").replayTo(5))
                .hasExactlyElementsOfTypes(Effect.Progressed.class, Effect.Warn.class, Effect.Take.class);
        node.ask(new Pay(50));
        assertThat(node.restart(plain(PAYING), "bank:3-5").alarm()).contains("entries 6 to 6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bank", "bank:5", "bank:5-3", ":1-2", "bank:1-99999999999999999999", "true"})
    void aMalformedOverrideIsRefused(String text) {
        assertThatThrownBy(() -> ReplayOverride.parse(List.of(text))).hasMessageContainingAll(text, "bank:12-57");
    }

    @Test
    void theFixOfAFoldThatThrewRaisesNoAlarm() {
        JournaledMachine node = new JournaledMachine(
                CODECS, plain((account, pay, meta) -> PAYING.apply(pay.amount() > 20 ? null : account, pay, meta)));
        node.ask(new Pay(10), new Pay(30));
        assertThat(node.machine.applied().index()).isEqualTo(2);

        assertThat(node.restart(plain(PAYING)).alarm()).isEmpty();
        assertThat(node.restart(plain(LIMITED)).alarm()).contains("entries 3 to 3");
    }

    @Test
    void aRangeThatAnotherMembersSnapshotOverlapsIsSkipped() {
        JournaledMachine node = history(plain(PAYING)).restart(plain(PAYING));
        node.replayTo(3);
        Image<?> inside = node.machine.appliedState().image();

        node.restart(plain(PAYING)).machine.restore(inside);
        assertThat(node.alarm()).isEmpty();
        node.snapshot = inside;
        assertThat(node.restart(plain(PAYING)).alarm()).isEmpty();
        assertThat(node.tracker.compared()).isEqualTo(1);
    }

    @Test
    void aRangeBeginsAfterEachSnapshot() {
        JournaledMachine node = history(plain(PAYING));
        node.machine.snapshotNow();

        node.machine.committed(List.of(Till.entry(6, new Payload.NoOp())), false);
        assertThat(node.tracker.take().followsSnapshot()).isTrue();
        node.machine.committed(List.of(Till.entry(7, new Payload.NoOp())), false);
        assertThat(node.tracker.take().followsSnapshot()).isFalse();
    }

    @Test
    void nothingIsNotedBeforeTheActivation() {
        JournaledMachine node = new JournaledMachine(CODECS, plain(PAYING), FeatureLevel.PENDING_WORK).ask(new Pay(30));
        assertThat(node.ranges).isEmpty();
        assertThat(node.tracker.hasStateAfter(0)).isFalse();

        node.apply(new Payload.MembersSet(Till.MEMBERS.withFeatureLevel(FeatureLevel.CHECKED_REPLAY)));
        node.ask(new Pay(1)).noteState();
        assertThat(node.restart(plain(PAYING)).alarm()).isEmpty();
        assertThat(node.restart(plain(LIMITED)).alarm()).contains("the state");
    }

    @Test
    void aFullTableIsWrittenDuringTheCheckWithoutASnapshot() {
        StateMachine<?> release = entities(new Account(100), PAYING);
        JournaledMachine node = history(release).restart(release);
        Map<String, Object> alwaysFull = Map.of(
                "get",
                new byte[0],
                "writingIndex",
                0L,
                "writtenIndex",
                0L,
                "spilledBytes",
                0L,
                "changesBytesMax",
                1L,
                "isImported",
                false,
                "memory",
                TableMemory.UNLIMITED);
        List<String> calls = new ArrayList<>();
        Backing disk = (Backing) Proxy.newProxyInstance(
                Backing.class.getClassLoader(), new Class<?>[] {Backing.class}, (self, method, none) -> {
                    calls.add(method.getName());
                    return alwaysFull.get(method.getName());
                });
        node.replayTo(2);
        AppliedState<?> state = node.machine.appliedState();
        state.replaceState(state.table().movedTo(disk).placedIn(state.state()));

        assertThat(Till.only(Effect.Take.class, node.replayTo(3))).isEmpty();
        assertThat(Till.only(Effect.Take.class, node.replayTo(4))).isEmpty();
        assertThat(calls).contains("write");
    }
}
