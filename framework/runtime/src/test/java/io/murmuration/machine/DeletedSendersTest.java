package io.murmuration.machine;

import static io.murmuration.machine.ScriptedEntities.NUMBERS;
import static io.murmuration.machine.ScriptedEntities.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.ScriptedEntities.Body;
import io.murmuration.machine.ScriptedEntities.Other;
import io.murmuration.machine.ScriptedEntities.Run;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Answers for an entity that was deleted after its request. */
final class DeletedSendersTest {
    private static final Run GRANT = ScriptedEntities.idle("fund");

    private final ScriptedEntities group = new ScriptedEntities();
    private final List<Long> seen = new ArrayList<>();

    private RequestOrAnswer<?> request(long balance) {
        return ScriptedEntities.sentBy(
                group.run((entity, rows) -> Applied.of(balance).request("k", GRANT)));
    }

    private void delete() {
        group.run((entity, rows) -> Applied.of(entity).delete());
    }

    private static Applied<Long, Void> open(long entity, Rows rows) {
        rows.put(NUMBERS, "own", 7);
        return Applied.of(entity + 7);
    }

    private void replace() {
        delete();
        group.run(DeletedSendersTest::open);
    }

    private Applied<Long, Void> credit(long entity, Rows rows) {
        seen.add(entity);
        rows.put(NUMBERS, "bonus", 500);
        return Applied.of(entity + 500);
    }

    /** Compares all cells, so nothing may remain for a purge to miss. */
    private void assertOnlyTheSuccessorRemains() {
        ScriptedEntities control = new ScriptedEntities();
        control.run(DeletedSendersTest::open);
        assertThat(group.state).isEqualTo(control.state);
    }

    @Test
    void theFoldNeitherSeesNorChangesASuccessor() {
        RequestOrAnswer<?> request = request(1);
        replace();

        var result = group.settle(request, (entity, rows) -> {
            assertThat(rows.find(NUMBERS, "own")).isEmpty();
            rows.delete(NUMBERS, "own");
            var credited = credit(entity, rows);
            assertThat(rows.page(NUMBERS.all()).values()).containsExactly(500);
            assertThat(rows.page(VALUE.all()).values()).containsExactly(500);
            return credited.cancel("old")
                    .schedule("new", Duration.ZERO, ScriptedEntities.idle("a"))
                    .emit("back", GRANT)
                    .publish("late");
        });

        assertThat(seen).containsExactly(0L);
        assertThat(result.actions()).containsExactly(new Action.Emit("back", GRANT), new Action.Publish("a", "late"));
        assertThat(group.warnings).singleElement().asString().contains("the answer to Run (", "entity=a");
        assertOnlyTheSuccessorRemains();
    }

    @Test
    void furtherRequestsBelongToTheDeletedSender() {
        RequestOrAnswer<?> request = request(1);
        delete();
        Body retry = (entity, rows) -> Applied.of(entity).request("k", GRANT).delete();
        request = ScriptedEntities.sentBy(group.settle(request, retry));
        group.run(DeletedSendersTest::open);
        request = ScriptedEntities.sentBy(group.settle(request, retry));
        assertThat(group.warnings).isEmpty();

        group.settle(request, (entity, rows) -> {
            rows.keepOnRejection();
            return Applied.rejected(credit(entity, rows).state(), "Too late.");
        });

        assertThat(seen).containsExactly(0L);
        assertOnlyTheSuccessorRemains();
    }

    @Test
    void aFoldMayRequestAndDeleteAtOnce() {
        group.run(DeletedSendersTest::open);
        var closed = group.run((entity, rows) -> Applied.of(entity).delete().request("k", GRANT));
        group.run(DeletedSendersTest::open);
        group.settle(ScriptedEntities.sentBy(closed), this::credit);
        assertOnlyTheSuccessorRemains();
    }

    @Test
    void aSenderThatItsAnswerBringsBackGetsOnlyItsOwnAnswers() {
        List<RequestOrAnswer<?>> requests = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            Collections.addAll(requests, request(round), request(round));
            delete();
        }
        IntStream.of(2, 0, 4, 3).forEach(at -> group.settle(requests.get(at), this::credit));
        assertThat(group.state.find("a")).contains(1_000L);
        delete();
        RequestOrAnswer<?> living = request(9);
        List.of(requests.get(1), living, requests.get(5)).forEach(each -> group.settle(each, this::credit));

        assertThat(seen).containsExactly(0L, 0L, 0L, 500L, 0L, 9L, 0L);
        assertThat(group.state.find("a")).contains(509L);
    }

    @Test
    void aDeletionWritesAsMuchForManyRequestsAsForOne() {
        List<RequestOrAnswer<?>> requests = new ArrayList<>();
        List<Integer> writes = new ArrayList<>();
        for (int count : new int[] {1, 1_500}) {
            IntStream.range(0, count).forEach(any -> requests.add(request(1)));
            group.writes = 0;
            delete();
            writes.add(group.writes);
        }
        group.run(DeletedSendersTest::open);
        requests.forEach(each -> group.settle(each, this::credit));

        assertThat(writes.get(1)).isEqualTo(writes.get(0));
        assertOnlyTheSuccessorRemains();
    }

    @Test
    void kindsWithTheSameKeyAreIndependent() {
        RequestOrAnswer<?> living = request(1);
        var asked = group.apply(new Other("a", (entity, rows) -> Applied.of(2L).request("k", GRANT)));
        group.apply(new Other("a", (entity, rows) -> Applied.of(entity).delete()));
        group.apply(new Other("a", (entity, rows) -> Applied.of(3L)));
        group.settle(living, this::credit);
        group.settle(ScriptedEntities.sentBy(asked), (entity, rows) -> Applied.of(entity + 500));

        assertThat(group.state.find("a")).contains(501L);
        assertThat(group.state.kind("others", Long.class).find("a")).contains(3L);
    }

    @Test
    void aDiscardedRequestIsAnsweredOnceAndSparesTheSuccessor() {
        RequestOrAnswer<?> request = request(1);
        replace();
        group.settle(request.answered(Response.Status.DISCARDED, null), this::credit);
        group.settle(request, this::credit);

        assertThat(group.answer.outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
        assertThat(seen).containsExactly(0L);
        assertOnlyTheSuccessorRemains();
    }

    @Test
    void requestsFromLevelSixOrFromNoEntityAreAnsweredToTheKey() {
        RequestOrAnswer<?> absent = request(0);
        group.level = FeatureLevel.CHECKED_REPLAY;
        RequestOrAnswer<?> old = request(1);
        group.level = FeatureLevel.LOGGED_RESULTS;
        replace();
        group.settle(absent, this::credit);
        group.settle(old, this::credit);

        assertThat(seen).containsExactly(7L, 507L);
    }
}
