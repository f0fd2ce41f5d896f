package io.murmuration.actor.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** One fold writes the log, and another is compared with it. */
final class ResultComparisonTest {
    private static final Table<Note> NOTES = Table.of("notes", Note.class);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Note ONE = new Note(1);
    private static final Note TWO = new Note(2);
    private static final Visit ANN = new Visit("ann");
    private static final Visit BOB = new Visit("bob");
    private static final Edit NONE = (it, rows) -> it;

    @AutoClose("terminate")
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(), "results", SerializationSettings.of(ResultComparisonTest.class.getClassLoader()));

    record Guest(int visits) {}

    record Note(int stars) {}

    record Visit(String guest) implements Command<Integer> {}

    private interface Edit {
        Applied<Guest, Integer> of(Applied<Guest, Integer> counted, Rows rows);
    }

    private Edit edit = NONE;
    private UnaryOperator<String> description = text -> text;

    private final StateMachine<Entities<Guest>> machine = Entities.startingFrom(new Guest(0), Visit.class, Visit::guest)
            .table(NOTES)
            .calling(Visit.class)
            .onRows(
                    Visit.class,
                    (guest, rows, visit, meta) -> (meta.step() == 0 ? edit : NONE)
                            .of(Applied.of(new Guest(guest.visits + 1), guest.visits), rows))
            .onAnswer(Visit.class, (guest, rows, visit, answer, meta) -> Applied.of(guest))
            .emitting(Note.class)
            .publishing(Note.class, DAY, 1 << 20)
            .build();
    private final Codec codec = GroupCodec.forGroup(SYSTEM, Group.of("guests", machine));

    @Test
    void anEditThatLeavesTheSameBehindIsNoDifference() {
        assertSame(
                (it, rows) ->
                        it.schedule("t", DAY, ANN).publish(ONE).emit("a", ONE).request("b", BOB),
                (it, rows) -> it.request("b", BOB).emit("a", ONE).publish(ONE).schedule("t", DAY, ANN));
        assertSame((it, rows) -> it.cancel("t").schedule("t", DAY, ANN), (it, rows) -> it.schedule("t", DAY, ANN));
        assertSame((it, rows) -> it.schedule("t", DAY, ANN).cancel("t"), NONE);
        assertSame(
                putting(ONE),
                (it, rows) -> rows.find(NOTES, "n").isEmpty() ? putting(ONE).of(it, rows) : it);
        assertSame(putting(TWO, ONE), putting(ONE));
        assertSame(
                (it, rows) -> Applied.rejected(new Guest(0), "no"),
                (it, rows) -> Applied.rejected(new Guest(0), "never"));
    }

    @Test
    void aChangedValueIsNamed() {
        assertDiffer(NONE, (it, rows) -> Applied.of(new Guest(7), it.reply()), "the entities, at ann.");
        assertDiffer(NONE, (it, rows) -> it.delete(), "the entities, at ann");
        assertDiffer(putting(ONE), putting(TWO), "row n of notes");
        assertDiffer(putting(ONE), NONE, "row n of notes");
        assertDiffer(NONE, (it, rows) -> Applied.of(it.state(), 7), "is in the replies to Visit");
        assertDiffer(NONE, (it, rows) -> Applied.rejected(new Guest(it.reply()), "no"), "the replies to Visit");
    }

    @Test
    void aChangeOfACalledEntityIsNamed() {
        Edit calling = (it, rows) -> rows.call(BOB).accepted() ? it : it.delete();
        assertSame(calling, calling);
        assertDiffer(NONE, calling, "the entities, at bob.");
    }

    @Test
    void aChangedActionIsNamed() {
        Edit timer = (it, rows) -> it.schedule("t", DAY, ANN);
        assertDiffer(timer, (it, rows) -> it.schedule("t", DAY.plusMillis(1), ANN), "the timer ann/t");
        assertDiffer(
                (it, rows) -> it.reply() == 0 ? timer.of(it, rows) : it.cancel("t"),
                (it, rows) -> it.reply() == 0 ? timer.of(it, rows) : it,
                "the timer ann/t");
        assertDiffer(
                (it, rows) -> it.publish(ONE).publish(TWO),
                (it, rows) -> it.publish(TWO).publish(ONE),
                "the events");
        assertDiffer((it, rows) -> it.emit("a", ONE), (it, rows) -> it.emit("a", TWO), "the effects");
        assertDiffer((it, rows) -> it.request("a", ANN), (it, rows) -> it.request("a", BOB), "sent commands");
    }

    @Test
    void aFoldThatNowThrowsIsADifference() {
        assertThat(compare(NONE, (it, rows) -> Applied.of(it.state(), 1 / it.reply()))
                        .differences()
                        .values())
                .singleElement()
                .asString()
                .contains("Visit at index 3", "ArithmeticException");
    }

    @Test
    void onlyTheValuesOfAChangedTypeAreSkipped() {
        description = text -> text.replace("visits:int", "visits:short");
        ResultComparison skipped = compare(NONE, (it, rows) -> Applied.of(new Guest(7), it.reply()));
        assertThat(skipped.differences()).isEmpty();
        assertThat(skipped.typesChanged()).isTrue();
        assertDiffer(NONE, (it, rows) -> Applied.of(new Guest(7), 7), "is in the replies to Visit");
    }

    private static Edit putting(Note... notes) {
        return (it, rows) -> {
            for (Note note : notes) {
                rows.put(NOTES, "n", note);
            }
            return it;
        };
    }

    private void assertSame(Edit one, Edit other) {
        assertThat(List.of(compare(one, other), compare(other, one))).allSatisfy(comparison -> {
            assertThat(comparison.differences()).isEmpty();
            assertThat(comparison.typesChanged()).isFalse();
        });
    }

    private void assertDiffer(Edit one, Edit other, String where) {
        assertThat(List.of(compare(one, other), compare(other, one)))
                .allSatisfy(comparison -> assertThat(comparison.differences().values())
                        .singleElement()
                        .asString()
                        .contains(where));
    }

    private ResultComparison compare(Edit logged, Edit changed) {
        UUID id = new UUID(1, 1);
        AppliedState<?> state = new AppliedState<>(
                new Blueprint<>("guests", new Peer("n1", id), machine, codec, MachineSettings.DEFAULT),
                Members.NONE.withFeatureLevel(FeatureLevel.LATEST),
                machine.initial());
        state.fold(
                entry(
                        1,
                        new Payload.SchemaChanged(
                                description.apply(state.schema().description().text()))),
                null);
        state.fold(entry(2, new Payload.OpenSession(id, "n1")), null);
        long session = state.sessions().contents().get(0).session();
        ResultComparison comparison = new ResultComparison(state);
        for (int index = 3; index <= 4; index++) {
            Payload visit = new Payload.Proposed(session, index, index, codec.encode(ANN));
            PreparedEntry next = PreparedEntry.of(entry(index, visit), state);
            edit = logged;
            byte[] result = new ResultWriter(state)
                    .write(next, state.evaluator().evaluate(next))
                    .bytes();
            Entry entry = entry(index, new Payload.Evaluated(visit, result));
            edit = changed;
            comparison.compare(entry);
            state.fold(entry, null);
        }
        assertThat(comparison.compared()).isEqualTo(2);
        return comparison;
    }

    private static Entry entry(int index, Payload payload) {
        return new Entry(new EntryId(index, 1), 0, payload);
    }
}
