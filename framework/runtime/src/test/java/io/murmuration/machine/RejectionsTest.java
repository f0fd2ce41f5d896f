package io.murmuration.machine;

import static io.murmuration.machine.ScriptedEntities.NUMBERS;
import static io.murmuration.machine.ScriptedEntities.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.ScriptedEntities.Body;
import io.murmuration.machine.ScriptedEntities.Run;
import io.murmuration.machine.internal.InvalidKeys;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a rejection does with rows, and how it differs from a refusal. */
final class RejectionsTest {
    private static final Run REFUND = ScriptedEntities.idle("b");

    private final ScriptedEntities group = new ScriptedEntities();

    private static Body using(Consumer<Rows> use) {
        return (entity, rows) -> {
            use.accept(rows);
            return Applied.of(entity);
        };
    }

    /** Returns the number of refunds for one hold. */
    private int captureThrice(Consumer<Rows> choice) {
        group.run(using(rows -> rows.put(NUMBERS, "hold", 100)));
        Body capture = (entity, rows) -> {
            boolean held = rows.find(NUMBERS, "hold").isPresent();
            rows.delete(NUMBERS, "hold");
            choice.accept(rows);
            Applied<Long, Void> result = Applied.rejected(entity, "It has expired.");
            return held ? result.emit("k", REFUND) : result;
        };
        return IntStream.range(0, 3)
                .map(any -> group.run(capture).actions().size())
                .sum();
    }

    @Test
    void aFoldThatHasChosenGetsItsChoiceWithoutAWarning() {
        assertThat(captureThrice(Rows::keepOnRejection)).isOne();
        assertThat(group.state.rows(VALUE.all()).values()).isEmpty();
        assertThat(captureThrice(Rows::discardOnRejection)).isEqualTo(3);
        assertThat(group.warnings).isEmpty();
    }

    @Test
    void aFoldThatHasNotChosenLosesItsRowsWithAWarning() {
        assertThat(captureThrice(rows -> {})).isEqualTo(3);
        assertThat(group.warnings).hasSize(3).allMatch(text -> text.matches("[^(]*Run[^(]*rows.* \\(.*entity=a"));
    }

    @Test
    void onlyARejectionThatKeepsAPartOfItsChangesWarns() {
        group.run((entity, rows) -> {
            rows.delete(NUMBERS, "absent");
            return Applied.<Long, Void>rejected(entity, "No.").emit("k", REFUND);
        });
        for (long added : new long[] {0, 1}) {
            group.run((entity, rows) -> {
                rows.put(NUMBERS, "r", 1);
                return Applied.rejected(entity + added, "No.");
            });
            assertThat(group.warnings).hasSize((int) added);
        }
    }

    @Test
    void theReplayOfAnEntryFromBelowLevelSevenKeepsNoRows() {
        group.level = FeatureLevel.CHECKED_REPLAY;
        group.dryRun = false;
        assertThat(captureThrice(Rows::keepOnRejection)).isEqualTo(3);
    }

    private Answer<Void> answerTo(Body receiver, int receiverLevel, int senderLevel) {
        group.warnings.clear();
        var asked = group.run((entity, rows) -> Applied.of(entity).request("refused k", new Run("b", receiver)));
        group.level = receiverLevel;
        var received = group.apply(ScriptedEntities.sentBy(asked));
        assertThat(InvalidKeys.isRefusal(received)).isFalse();
        assertThat(received.actions()).extracting(Action::key).containsExactly("answer/refused k");
        group.level = senderLevel;
        group.deliver(ScriptedEntities.sentBy(received), using(rows -> {}));
        assertThat(group.answer)
                .isEqualTo(new Answer<>(Answer.Outcome.REJECTED, null, null))
                .hasToString("Answer[outcome=REJECTED, reply=null, rejection=null]");
        return group.answer;
    }

    @Test
    void aSenderCanTellARefusalOnceBothGroupsHaveLevelSeven() {
        Map.<String, Body>of(
                        "key of a row", using(rows -> rows.put(NUMBERS, "", 1)),
                        "more than 1,000 rows",
                                using(rows -> IntStream.range(0, 1_001).forEach(n -> rows.delete(NUMBERS, "r"))),
                        "range of the page", using(rows -> rows.page(VALUE.is(null))),
                        "receiving entity", (entity, rows) -> Applied.of(entity).emit("k", ScriptedEntities.idle("")))
                .forEach((cause, receiver) -> {
                    assertThat(answerTo(receiver, 6, 7).refused()).isFalse();
                    assertThat(answerTo(receiver, 7, 6).refused()).isFalse();
                    assertThat(answerTo(receiver, 7, 7).refused()).isTrue();
                    assertThat(group.warnings).singleElement().asString().contains("refuses the command Run (", cause);
                });

        assertThat(answerTo((entity, rows) -> Applied.rejected(entity, "No."), 7, 7)
                        .refused())
                .isFalse();
        assertThat(group.warnings).isEmpty();
    }

    @Test
    void aCallerAndTheLeaderCanTellAnInvalidKeyFromARejection() {
        List<Applied<?, ?>> results = List.of(
                group.apply(ScriptedEntities.idle("")),
                group.run((entity, rows) -> Applied.of(1L).request("k", ScriptedEntities.idle(""))),
                group.run((entity, rows) -> Applied.rejected(entity, "No.")));

        assertThat(results.stream().map(InvalidKeys::isRefusal)).containsExactly(true, true, false);
        assertThat(results.stream().map(each -> new NotAppliedException.Rejected(each.reason(), 1).refused()))
                .containsExactly(true, true, false);
        assertThat(group.warnings).hasSize(2).allMatch(text -> text.contains("1 to 256 characters"));
    }
}
