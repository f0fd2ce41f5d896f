package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.LeaderPort.Attempt;
import io.murmuration.core.model.request.SystemCommand.Kind;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader whose handler completes with an invalid result for the first of two effects of a key. */
final class SuspendedEffectsTest {
    private static final long LONGER_THAN_ANY_BACKOFF_MILLIS = 600_000;

    private final Scripted group = new Scripted();
    private final ScriptedLeader leader = new ScriptedLeader(group);

    @BeforeEach
    void emit() {
        leader.submit(group.proposed("send", mail("k", "first"), mail("k", "behind")));
    }

    private void assertSuspendedAfter(int attempts, UUID id) {
        leader.after(LONGER_THAN_ANY_BACKOFF_MILLIS);

        assertThat(leader.view().delivering().attempts()).isEqualTo(attempts);
        assertThat(leader.tasks.failing())
                .singleElement()
                .matches(each -> each.id().equals(id) && each.suspended());
    }

    private void assertBothAreDeliveredInOrder(UUID first) {
        assertThat(leader.running).extracting(each -> each.effect().id()).containsExactly(first);
        assertThat(List.of(leader.deliver(), leader.deliver())).containsExactly("first", "behind");
        assertThat(leader.view().effects()).isZero();
        assertThat(leader.tasks.failing()).isEmpty();
    }

    private List<UUID> reportedRunning() {
        return group.machine.appliedState().managed().hold.report().running();
    }

    @Test
    void theLeaderKeepsTheEffectWithoutRetryingItAndDeliversOtherKeys() {
        UUID id = leader.returnInvalidResult();

        leader.submit(group.proposed("more", mail("k", "third"), mail("other", "other")));

        assertThat(leader.deliver()).isEqualTo("other");
        assertSuspendedAfter(2, id);
        assertThat(leader.view().effects()).isEqualTo(3);
    }

    @Test
    void anOperatorsRetryStartsOneAttemptThatCannotBeGivenUp() {
        UUID id = leader.returnInvalidResult();

        leader.intervene(Kind.RETRY_EFFECT, id.toString());
        assertThat(leader.running).singleElement().matches(Attempt::performed);
        leader.returnInvalidResult();
        assertSuspendedAfter(2, id);

        leader.intervene(Kind.RETRY_EFFECT, id.toString());
        assertBothAreDeliveredInOrder(id);
    }

    @Test
    void aRetryThatFailsBacksOffAsUsual() {
        UUID id = leader.returnInvalidResult();
        leader.intervene(Kind.RETRY_EFFECT, id.toString());

        leader.fail();
        assertThat(leader.tasks.failing()).singleElement().matches(each -> !each.suspended());
        leader.after(500);

        assertBothAreDeliveredInOrder(id);
    }

    @Test
    void aDiscardStartsTheNextEffectOfTheKey() {
        UUID id = leader.returnInvalidResult();
        assertSuspendedAfter(1, id);

        leader.intervene(Kind.DISCARD_EFFECT, id.toString());

        assertThat(leader.deliver()).isEqualTo("behind");
        assertThat(leader.tasks.failing()).isEmpty();
    }

    @Test
    void theNextLeaderDeliversItWithTheSameId() {
        UUID id = leader.returnInvalidResult();

        leader.elect();

        assertBothAreDeliveredInOrder(id);
    }

    @Test
    void aHoldDoesNotAwaitItAndTheReleaseDoesNotRepeatIt() {
        UUID id = leader.returnInvalidResult();

        leader.intervene(Kind.HOLD, "effects");
        assertThat(reportedRunning()).isEmpty();
        leader.intervene(Kind.RELEASE, "effects");

        assertSuspendedAfter(1, id);
    }

    @Test
    void anAttemptThatEndsDuringAHoldIsSuspendedToo() {
        leader.intervene(Kind.HOLD, "effects");
        UUID id = leader.returnInvalidResult();

        leader.intervene(Kind.HOLD, "effects");
        assertThat(reportedRunning()).isEmpty();
        leader.intervene(Kind.RELEASE, "effects");

        assertSuspendedAfter(1, id);
    }

    @Test
    void aRetryDuringAHoldWaitsForTheRelease() {
        UUID id = leader.returnInvalidResult();
        leader.intervene(Kind.HOLD, "effects");

        leader.intervene(Kind.RETRY_EFFECT, id.toString());
        assertThat(leader.running).isEmpty();
        leader.intervene(Kind.RELEASE, "effects");

        assertBothAreDeliveredInOrder(id);
    }
}
