package io.murmuration.machine;

import static io.murmuration.machine.ScriptedEntities.NUMBERS;
import static io.murmuration.machine.ScriptedEntities.VALUE;
import static io.murmuration.machine.ScriptedEntities.idle;
import static io.murmuration.machine.ScriptedEntities.sentBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.ScriptedEntities.Body;
import io.murmuration.machine.ScriptedEntities.Listed;
import io.murmuration.machine.ScriptedEntities.Other;
import io.murmuration.machine.ScriptedEntities.Read;
import io.murmuration.machine.ScriptedEntities.Run;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.RequestOrAnswer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of calls between entities, in a machine without partitions. */
final class CallsTest {
    private static final Body NOTHING = (entity, rows) -> Applied.of(entity);
    private static final Body ADD = (entity, rows) -> Applied.of(entity + 1);
    private static final Body DELETE = (entity, rows) -> Applied.of(entity).delete();
    private static final Body ASK = (entity, rows) -> Applied.of(entity + 1).request("q", idle("z"));
    private static final Body BUSY = (entity, rows) -> {
        rows.put(NUMBERS, "n", (int) entity + 1);
        return Applied.of(entity + 1).publish("event");
    };

    private final ScriptedEntities script = new ScriptedEntities();

    private static Body rejecting(String reason) {
        return (entity, rows) -> {
            rows.put(NUMBERS, "rejected", 9);
            return Applied.<Long, Void>rejected(9L, reason).publish("rejected");
        };
    }

    /** Makes the calls, ignores their answers, and then runs a fold. */
    private static Body calling(Body then, Command<?>... commands) {
        return (entity, rows) -> {
            List.of(commands).forEach(rows::call);
            return then.apply(entity, rows);
        };
    }

    private static Body querying(Query<?> query) {
        return (entity, rows) -> Applied.of((Long) rows.query(query));
    }

    private static Read valueOf(String key) {
        return new Read(key, (entity, rows) -> entity);
    }

    private void assertRejected(String reason, Body body) {
        Entities<Long> before = script.state;
        Applied<?, ?> result = script.run(body);
        assertThat(result.reason()).isEqualTo(reason);
        assertThat(result.actions()).isEmpty();
        assertThat(script.state).isEqualTo(before);
    }

    private void assertRefused(String cause, Body body) {
        assertThatThrownBy(() -> script.run(body)).hasMessageContaining(cause);
    }

    @Test
    void eachCallSeesTheChangesBeforeItAndKeepsItsOwnActions() {
        Applied<?, ?> result = script.run((entity, rows) -> {
            rows.put(NUMBERS, "early", 7);
            rows.call(new Run("b", BUSY));
            rows.call(new Run(
                    "b",
                    calling(
                            BUSY,
                            new Other("a", (other, theirs) -> Applied.of(5L).cancel("t")))));
            assertThat(rows.query(valueOf("b"))).isEqualTo(2L);
            assertThat(rows.find(NUMBERS, "early")).contains(7);
            return BUSY.apply(entity, rows);
        });

        assertThat(result.actions()).map(Action::key).containsExactly("b", "/others/a/t", "b", "a");
        assertThat(script.state.find("b")).contains(2L);
        assertThat(script.state.kind("others", Long.class).find("a")).contains(5L);
        assertThat(script.state.rows(VALUE.all()).values()).containsExactly(1, 2, 7);
    }

    @Test
    void aRejectedTriedCallUndoesOnlyItself() {
        script.run(calling(NOTHING, new Run("gone", BUSY)));
        Run work = new Run("b", calling(BUSY, new Run("gone", DELETE), new Other("new", ASK)));
        Applied<?, ?> result = script.run((entity, rows) -> {
            rows.put(NUMBERS, "early", 7);
            assertThat(rows.tryCall(new Run("b", BUSY)).accepted()).isTrue();
            assertThat(rows.tryCall(new Run("c", calling(rejecting("own"), work)))
                            .accepted())
                    .isFalse();
            assertThat(rows.tryCall(new Run("c", calling(BUSY, work, new Run("d", rejecting("below")))))
                            .accepted())
                    .isFalse();
            assertThat(rows.tryCall(idle("")).refused()).isTrue();
            rows.call(new Run("b", BUSY));
            return Applied.of(5L);
        });

        assertThat(result.reason()).isNull();
        assertThat(result.actions()).map(Action::key).containsExactly("b", "b");
        assertThat(script.state.page(KeyRange.all()).entries())
                .map(entry -> entry.key() + entry.entity())
                .containsExactly("a5", "b2", "gone1");
        assertThat(script.state.rows(VALUE.all()).values()).containsExactly(1, 2, 7);
        assertThat(script.state.kind("others", Long.class).find("new")).isEmpty();
        assertThat(script.metas).map(Meta::id).doesNotHaveDuplicates();
    }

    @Test
    void aTriedCallCountsTowardTheLimitsAndCannotHideAFailure() {
        assertRefused("at most 100", (entity, rows) -> {
            IntStream.range(0, 101).forEach(each -> rows.tryCall(new Run("b", rejecting("no"))));
            return Applied.of(entity);
        });
        assertRefused("on purpose", (entity, rows) -> {
            assertThatThrownBy(() -> rows.tryCall(new Run("b", (other, theirs) -> {
                throw new IllegalStateException("on purpose");
            })));
            return Applied.of(entity);
        });
        assertRejected("own", (entity, rows) -> {
            rows.tryCall(new Run("b", BUSY));
            return rejecting("own").apply(entity, rows);
        });
    }

    @Test
    void aRejectionAnywhereDiscardsEverything() {
        script.run(calling(BUSY, new Run("b", BUSY), new Run("gone", BUSY)));
        Run work = new Run("b", calling(BUSY, new Run("gone", DELETE), new Other("new", ASK)));
        Run first = new Run("c", rejecting("first"));

        assertRejected("own", calling(rejecting("own"), work));
        assertRejected("own", calling(rejecting("own"), work, first));
        assertRejected("first", calling(DELETE, work, first, work, new Run("d", rejecting("second"))));
        assertRejected("first", calling(BUSY, new Run("d", calling(BUSY, work, first))));
        assertRejected(InvalidKeys.OF_RECEIVER, calling(BUSY, work, idle("")));
        assertRejected(
                InvalidKeys.OF_RECEIVER,
                calling((entity, rows) -> Applied.of(entity).emit("k", idle("")), work));
        assertThat(script.warnings).allMatch(warning -> warning.startsWith("refuses"));
    }

    @Test
    void keepOnRejectionHoldsAfterAQueryButNotAfterACall() {
        Body keeping = (entity, rows) -> {
            rows.keepOnRejection();
            rows.query(valueOf("c"));
            return rejecting("no").apply(entity, rows);
        };
        assertRejected("no", calling(keeping, new Run("b", BUSY)));
        assertRejected("no", calling(BUSY, new Run("b", keeping)));
        assertThat(script.warnings).hasSize(2).allMatch(warning -> warning.contains("all or nothing"));

        script.run(keeping);
        assertThat(script.state.rowsOf("a").find(NUMBERS, "rejected")).contains(9);
    }

    @Test
    void aFoldCannotCatchTheFailureOfACall() {
        Body error = (entity, rows) -> {
            throw new StackOverflowError("by zero");
        };
        for (Body failing : List.<Body>of(error, (entity, rows) -> Applied.of(1 / entity))) {
            assertRefused("by zero", (entity, rows) -> {
                assertThatThrownBy(() -> rows.call(new Run("b", failing)));
                return Applied.of(1L);
            });
        }
    }

    @Test
    void noCallReachesARunningFold() {
        assertRefused("still running", calling(ADD, idle("a")));
        assertRefused("still running", calling(ADD, new Other("b", calling(ADD, idle("a")))));
        assertRefused("still running", querying(new Read("b", (entity, rows) -> rows.query(valueOf("a")))));
        assertThat(script.read(new Read("a", (entity, rows) -> rows.query(valueOf("a")))))
                .isEqualTo(0L);
    }

    @Test
    void aQueryChangesNothingAndACallMustBeDeclared() {
        record Unknown() implements Command<Void> {}
        assertRefused("A query cannot call", querying(new Read("b", (entity, rows) -> rows.call(idle("c")))));
        assertRefused("A query cannot change", querying(new Read("b", BUSY::apply)));
        assertRefused("add .calling(Unknown.class)", calling(ADD, new Unknown()));
        assertThatThrownBy(Entities.startingFrom(0L, Run.class, Run::key).calling(Unknown.class)::build)
                .hasMessageContaining("Unknown, so it cannot be called");
    }

    private static Body nested(int depth) {
        return depth == 0 ? ADD : calling(ADD, new Run("d" + depth, nested(depth - 1)));
    }

    private static Body wide(int calls, Body each) {
        return calling(
                ADD,
                IntStream.range(0, calls)
                        .mapToObj(at -> new Run("w" + at, each))
                        .toArray(Run[]::new));
    }

    @Test
    void allFoldsShareTheLimits() {
        script.run(nested(8));
        assertRefused("at most 8 deep", nested(9));
        script.run(wide(100, ADD));
        assertRefused("at most 100 others", calling(ADD, new Run("b", wide(100, ADD))));

        Body writing = (entity, rows) -> {
            IntStream.range(0, 500).forEach(at -> rows.delete(NUMBERS, "n"));
            return Applied.of(entity);
        };
        script.run(wide(2, writing));
        assertRefused("writes more than 1,000 rows", calling(BUSY, new Run("b", wide(2, writing))));

        // With the called entity, that is 1,000 reads.
        Body reading = (entity, rows) -> {
            IntStream.range(0, 333)
                    .forEach(at -> rows.query(new Listed(KeyRange.all().limitedTo(3))));
            return Applied.of(entity);
        };
        script.run(wide(10, reading));
        assertRefused("reads more than 10,000 rows", (entity, rows) -> {
            wide(10, reading).apply(entity, rows);
            return querying(valueOf("b")).apply(entity, rows);
        });
    }

    @Test
    void eachStepHasItsOwnIdsAndRandomNumbers() {
        script.run(calling(ADD, new Run("b", calling(ADD, idle("c"))), idle("b")));
        assertThat(script.metas).map(Meta::step).containsExactly(0, 1, 2, 3);
        assertThat(script.metas.stream()
                        .<Object>flatMap(meta -> Stream.of(
                                meta.id(), meta.id(1), meta.newRandom().nextLong())))
                .doesNotHaveDuplicates();
    }

    @Test
    void onlyQueriesMakeCallsBelowLevelSeven() {
        script.level = FeatureLevel.CHECKED_REPLAY;
        assertRefused("feature level 7", calling(ADD, idle("b")));
        assertRefused("feature level 7", querying(valueOf("b")));
        assertThat(script.read(new Read("a", (entity, rows) -> rows.query(valueOf("b")))))
                .isEqualTo(0L);
    }

    @Test
    void theAnswerToACalledFoldsRequestReachesItsEntityAndMayCall() {
        script.settle(sentBy(script.run(calling(NOTHING, new Other("b", ASK)))), calling(ADD, new Run("c", ADD)));
        assertThat(script.state.kind("others", Long.class).find("b")).contains(2L);
        assertThat(script.state.find("c")).contains(1L);
    }

    @Test
    void aRequestWhoseCallFailsIsAnswered() {
        for (String last : List.of("d", "b")) {
            Run requested = new Run("b", calling(BUSY, new Run("c", BUSY), new Run(last, rejecting("no"))));
            script.settle(sentBy(script.run((entity, rows) -> Applied.of(entity).request("q", requested))), NOTHING);
            assertThat(script.answer.outcome()).isEqualTo(Answer.Outcome.REJECTED);
            assertThat(script.answer.refused()).isEqualTo(last.equals("b"));
            assertThat(script.state.size()).isZero();
        }
    }

    @Test
    void anAnswerWhoseCallIsRejectedIsConsumedWithAWarning() {
        RequestOrAnswer<?> response = sentBy(script.apply(sentBy(script.run(ASK))));
        assertThatThrownBy(() -> script.deliver(response, calling(ADD, idle(""))))
                .hasMessage(InvalidKeys.OF_RECEIVER);
        script.warnings.clear();
        script.deliver(response, calling(ADD, new Run("b", ADD), new Run("c", rejecting("no"))));
        script.deliver(response, ADD);
        assertThat(script.state)
                .extracting(Entities::size, state -> state.find("a"))
                .containsExactly(1L, Optional.of(1L));
        assertThat(script.warnings).singleElement().asString().contains("the answer to Run");
    }

    @Test
    void theAnswerOfAReplacedSenderKeepsItsCallsAndSparesTheSuccessor() {
        RequestOrAnswer<?> response = sentBy(script.apply(sentBy(script.run(ASK))));
        script.run(DELETE);
        script.run(BUSY);

        Applied<?, ?> result = script.deliver(response, (entity, rows) -> {
            rows.put(NUMBERS, "n", 7);
            rows.put(NUMBERS, "undone", 8);
            rows.call(new Run("b", BUSY));
            rows.delete(NUMBERS, "undone");
            rows.put(NUMBERS, "late", 9);
            return Applied.of(9L).cancel("t").delete();
        });
        script.deliver(response, calling(NOTHING, new Run("b", BUSY)));

        assertThat(result.actions()).map(Action::key).containsExactly("b");
        ScriptedEntities expected = new ScriptedEntities();
        expected.run(calling(BUSY, new Run("b", BUSY)));
        assertThat(cellsOf(script)).isEqualTo(cellsOf(expected));
        assertThat(script.warnings).isEmpty();
    }

    @Test
    void theAnswerOfAReplacedSenderWaitsIfOnlyItsCallsCouldBeKept() {
        RequestOrAnswer<?> response = sentBy(script.apply(sentBy(script.run(ASK))));
        script.run(DELETE);
        script.run(ADD);
        Run debit = new Run("b", ADD);
        Body putting = (entity, rows) -> {
            rows.put(NUMBERS, "n", 7);
            return calling(NOTHING, debit).apply(entity, rows);
        };

        for (Body refund : List.of(calling(ADD, debit), putting)) {
            assertThatThrownBy(() -> script.deliver(response, refund)).hasMessageContaining("all or nothing");
        }

        script.deliver(response, calling(NOTHING, debit));
        assertThat(script.state.find("a")).contains(1L);
        assertThat(script.state.find("b")).contains(1L);
    }

    private static List<String> cellsOf(ScriptedEntities entities) {
        List<String> all = new ArrayList<>();
        Cells cells = (Cells) ((EntityState<Long>) entities.state).table();
        cells.scan(new byte[0], CellKeys.end(), false, cell -> all.add(Arrays.toString(cell.key()) + cell.value()));
        return all;
    }

    @Test
    void aKeyThatIsDeletedTwiceInOneEntryTellsItsSendersApart() {
        script.apply(new Run("b", ASK));
        Run delete = new Run("b", DELETE);
        script.settle(sentBy(script.run(calling(NOTHING, delete, new Run("b", ASK), delete, new Run("b", ADD)))), ADD);
        assertThat(script.state.find("b")).contains(1L);
    }
}
