package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.testkit.replay.Application.Trait;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work without a caller is kept if a rejection after a call would discard what its fold returns. */
final class HandledRejectionsTest {
    private static final String HANDLES = "add 1, call b/c > reject";
    private static final Application GROUP = new Application(Set.of(Trait.TABLES, Trait.CALLS));
    private static final Application SHARD = new Application(Set.of(Trait.TABLES, Trait.CALLS, Trait.SHARD));

    private static LeaderScript leader(boolean sharded) {
        Application application = sharded ? SHARD : GROUP;
        application.removed = "";
        return new LeaderScript(application, false);
    }

    /** Runs a program on {@code b} as a timer, an effect's result, a sent command and an answer. */
    private static void runWithoutCaller(LeaderScript leader, String program) {
        leader.run("b", "timer t 0 > " + program, "emit q > " + program);
        leader.run("a", "send b > " + program);
        leader.run("b", "request a > answer > " + program);
    }

    private static List<ManagedState.Timer> timers(LeaderScript leader) {
        return leader.replica.pending().timers();
    }

    private static void deployFixAndRetry(LeaderScript leader) {
        leader.application.removed = "reject";
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.endBackoffs();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keptWorkIsAppliedOnceAndSentCommandsKeepTheirOrder(boolean sharded) {
        LeaderScript leader = leader(sharded);
        runWithoutCaller(leader, HANDLES);
        leader.run("a", "send b > add 10");
        leader.run("b", "emit q > add 100", "request a > answer > add 1000");
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.elect();

        assertThat(leader.valueOf("b")).as("only a later result overtakes").isEqualTo(100);
        assertThat(timers(leader))
                .hasSize(2)
                .allMatch(timer -> timer.hold() instanceof ManagedState.SetAside aside
                        && aside.why().contains("Rows.tryCall"));
        assertThat(leader.replica.pending().effects()).hasSize(4);

        deployFixAndRetry(leader);
        assertThat(leader.valueOf("b")).isEqualTo(1_114);
        assertThat(timers(leader)).isEmpty();
        assertThat(leader.replica.pending().effects()).isEmpty();
    }

    @Test
    void aSecondCopyFromAnotherShardIsADuplicate() {
        LeaderScript leader = leader(true);
        leader.run("a", "send b > " + HANDLES);
        deployFixAndRetry(leader);
        Payload.Proposed received = leader.log.entries.stream()
                .map(Entry::payload)
                .map(Payload::unevaluated)
                .filter(payload -> payload instanceof Payload.Proposed proposed
                        && proposed.command().manifest().contains("Envelope"))
                .map(Payload.Proposed.class::cast)
                .findFirst()
                .orElseThrow();
        leader.submit(leader.proposed(received.command()));

        assertThat(leader.valueOf("b")).isEqualTo(1);
        assertThat(timers(leader)).isEmpty();
    }

    @Test
    void workIsKeptIfItsFoldRejectsAfterACallAndReturnsSomething() {
        assertKept("try b/c, send a, reject > reject");
        assertKept("call b/c, timer again 5000, reject > add 1");
        assertKept("keep, put row, try b/c, reject > reject");
    }

    private static void assertKept(String program) {
        for (boolean sharded : List.of(false, true)) {
            LeaderScript leader = leader(sharded);
            runWithoutCaller(leader, program);

            assertThat(timers(leader))
                    .as(program)
                    .hasSize(2)
                    .allMatch(timer -> timer.hold() instanceof ManagedState.SetAside aside
                            && aside.why().contains("rejected its command after a call"));
            assertThat(leader.replica.pending().effects()).hasSize(2);
        }
    }

    @Test
    void aCalledFoldThatGoesOnKeepsTheWorkUnlessItsCallWasTried() {
        LeaderScript leader = leader(false);
        leader.run("b", "timer t 0 > add 1, try b/d > " + HANDLES);
        assertThat(timers(leader)).isEmpty();
        leader.run("b", "timer t 0 > add 1, call-unread b/d > " + HANDLES);

        assertThat(timers(leader)).hasSize(1);
        assertThat(leader.valueOf("b")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherRejectionsAreFinal(boolean sharded) {
        LeaderScript leader = leader(sharded);
        runWithoutCaller(leader, "add 1, call-unread b/c > reject");
        runWithoutCaller(leader, "add 1, call b/c, reject > reject");
        runWithoutCaller(leader, "try b/c, add 1, reject > reject");
        runWithoutCaller(leader, "put row, call b/c, reject > add 1");
        leader.run("a", "request b > " + HANDLES);
        leader.run("b", HANDLES);
        assertThat(leader.valueOf("b")).isZero();
        assertThat(leader.noteOf("a")).startsWith("REJECTED");

        runWithoutCaller(leader, "add 1, try b/c > add 1, reject");
        assertThat(leader.valueOf("b")).isEqualTo(4);
        assertThat(leader.valueOf("b/c")).isZero();
        assertThat(timers(leader)).isEmpty();
        assertThat(leader.replica.pending().effects()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSenderOfADiscardedAnswerLearnsThatItsOutcomeIsUnknown(boolean sharded) {
        LeaderScript leader = leader(sharded);
        leader.run("b", "request a > answer > " + HANDLES);
        leader.application.removed = "answer > ";
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));

        assertThat(leader.noteOf("b")).startsWith("UNKNOWN");
        assertThat(timers(leader)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, add 0", "false, delete", "true, add 0", "true, delete"})
    void anAnswerThatIsDiscardedTwiceIsNoLongerAwaited(boolean sharded, String meanwhile) {
        LeaderScript leader = leader(sharded);
        leader.run("b", "add 1, request a > answer > throw");
        leader.run("b", meanwhile);
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
        assertThat(awaited(leader)).hasSize(1);

        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));

        assertThat(awaited(leader)).isEmpty();
        assertThat(leader.valueOf("b")).isEqualTo(meanwhile.equals("delete") ? 0 : 1);
        assertThat(timers(leader)).isEmpty();
        assertThat(leader.replica.pending().effects()).isEmpty();
    }

    @Test
    void theEndOfAWaitIsAddressedToItsSender() {
        Response<?, ?> unknown = new Request<>(new UUID(0, 1), "", "b", "k", new Programs.Do("a", ""))
                .answered(Response.Status.UNKNOWN, null);
        var schema = EntityState.in(leader(false).replica.state()).schema();

        assertThat(schema.keyOf(unknown.endingWait(Response.Status.ABANDONED))).isEqualTo("b");
        assertThat(schema.keyOf(unknown.endingWait(Response.Status.DISCARDED))).isNull();
    }

    private static List<UUID> awaited(LeaderScript leader) {
        return RequestOrAnswer.awaitedIn(RowTable.of(leader.replica.state()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pastTheBoundWorkWaitsInTheBacklog(boolean sharded) {
        LeaderScript leader = leader(sharded);
        IntStream.range(0, 20).forEach(each -> leader.run("b", "emit q > " + HANDLES));
        leader.fillHeap(0); // lowers the bound below what is kept
        leader.run("b", "emit q > " + HANDLES); // takes the partition's part of the reserve
        leader.run("b", "emit q > " + HANDLES);
        leader.run("b", "timer t 0 > " + HANDLES);
        assertThat(timers(leader)).hasSize(22);
        assertThat(leader.replica.pending().effects()).hasSize(1);

        deployFixAndRetry(leader);
        assertThat(leader.valueOf("b")).isEqualTo(23);
    }
}
