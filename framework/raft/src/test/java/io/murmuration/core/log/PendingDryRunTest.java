package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.one;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.admin.AdminRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The leader appends a batch only as the Machine's dry run has decided. */
class PendingDryRunTest {
    private static final Moment AT = new Moment(0, 1_000);
    private static final Reply.Aborted THREW = new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, "threw");

    private final ReplicatedLog log = leader(true);

    private static ReplicatedLog leader(boolean dryRuns) {
        return leader(dryRuns, members("f", "l", "x"));
    }

    private static ReplicatedLog leader(boolean dryRuns, Members voters) {
        Members members = voters.withFeatureLevel(FeatureLevel.FLOOR);
        Capabilities capabilities =
                new Capabilities(FeatureLevel.FLOOR, Set.of(), command -> Set.of(), Map.of(), dryRuns, 0);
        ReplicatedLog log = new ReplicatedLog(
                peer("l"),
                new LogSettings(
                        Logs.T, 64 << 20, 0, false, command -> command.bytes().length != 13, Set.of(), capabilities),
                new Recovered(peer("l").incarnation(), Logs.GATEWAY_ID, Ballot.NONE, EntryId.NONE, members, List.of()));
        log.machineReady(0);
        log.fence(1, 1, 0);
        log.lead(1, AT);
        log.written(1, 0);
        log.receive(peer("f"), new LogRpc.Matched(1, 1, 1), 0);
        return log;
    }

    private DryRun proposed(long... sequences) {
        log.propose(Logs.GATEWAY, propose(1, 8, sequences), AT);
        return one(log.flush(0), Effect.RunDry.class).request();
    }

    @Test
    void appendsTheFoldedEntriesWithTheAbortedOnesReplaced() {
        DryRun request = proposed(1, 2, 3);
        assertThat(log.last().index()).isEqualTo(1);
        assertThat(request.continues()).isFalse();

        Payload aborted = new Payload.Aborted(request.entries().get(1).payload(), THREW);
        List<Effect> effects = log.dryRunEnded(request.result(2, Map.of(3L, aborted)), 0);
        log.dryRunEnded(request.result(2, Map.of()), 0);

        assertThat(log.last().index()).isEqualTo(3);
        assertThat(log.entry(2)).isEqualTo(request.entries().get(0));
        assertThat(log.entry(3).payload()).isEqualTo(aborted);
        DryRun rest = one(effects, Effect.RunDry.class).request();
        assertThat(rest.entries()).isEqualTo(request.entries().subList(2, 3));
        assertThat(rest.continues()).isTrue();
    }

    @Test
    void anEntryThatTheMachineAsksForPrecedesTheQueuedCommandsOnce() {
        DryRun request = proposed(1, 2);
        Payload description = new Payload.SchemaChanged("DESCRIBE  1");

        DryRun again = one(log.dryRunEnded(request.after(description), 0), Effect.RunDry.class)
                .request();
        log.dryRunEnded(request.after(description), 0);
        log.dryRunEnded(again.result(3, Map.of()), 0);

        assertThat(log.last().index()).isEqualTo(4);
        assertThat(log.entry(2).payload()).isEqualTo(description);
        assertThat(log.entry(3).payload()).isEqualTo(request.entries().get(0).payload());
    }

    @Test
    void aConfigurationEntryInvalidatesTheDryRun() {
        DryRun request = proposed(1);

        Logs.ordered(log, 1, new AdminRequest.RemoveMembers(List.of("x")), AT);
        assertThat(log.entry(2).payload()).isInstanceOf(Payload.MembersSet.class);
        log.dryRunEnded(request.result(1, Map.of()), 0);

        assertThat(log.last().index()).isEqualTo(2);
        DryRun again = one(log.flush(0), Effect.RunDry.class).request();
        assertThat(again.previous()).isEqualTo(2);
        assertThat(again.continues()).isFalse();
    }

    @Test
    void abandonedCommandsAreDroppedUnlessADryRunHasIncludedThem() {
        DryRun request = proposed(1);

        for (long sequence = 2; sequence <= 3; sequence++) {
            log.propose(
                    Logs.GATEWAY,
                    new ClientRpc.Propose(
                            Logs.GATEWAY_ID,
                            sequence,
                            1,
                            sequence,
                            List.of(new ClientRpc.Proposal(sequence, Logs.command(8)))),
                    AT);
        }
        long later = Logs.T.toNanos() / 5;
        log.flush(0);
        log.wake(later);
        List<ClientRpc.TimeLeft> abandoned = List.of(new ClientRpc.TimeLeft(1, 0, 0), new ClientRpc.TimeLeft(2, 0, 0));
        log.deadlines(new ClientRpc.Deadlines(Logs.GATEWAY_ID, 0, abandoned), later);
        log.wake(2 * later);
        List<Effect> effects = log.dryRunEnded(request.result(1, Map.of()), 2 * later);

        assertThat(log.entry(2)).isEqualTo(request.entries().get(0));
        assertThat(one(effects, Effect.RunDry.class).request().entries())
                .extracting(entry -> ((Payload.Proposed) entry.payload()).sequence())
                .containsExactly(3L);
    }

    @Test
    void theEndOfLeadershipRefusesTheCommandsAndIsReportedToTheMachine() {
        assertThat(log.followLeadership()).containsExactly(new Effect.Leads(1));
        DryRun request = proposed(1);
        log.proposeOwn(1, List.of(new Payload.Tick()), AT);

        List<Effect> effects = log.resign(1);
        log.dryRunEnded(request.result(1, Map.of()), 0);

        assertThat(effects).contains(new Effect.Leads(0));
        assertThat(one(effects, Effect.Answer.class).message())
                .isInstanceOfSatisfying(
                        ClientRpc.Refused.class,
                        refused -> assertThat(refused.surely()).isTrue());
        assertThat(log.last().index()).isEqualTo(1);
    }

    @Test
    void returnsAResultThatCannotBeDecodedAndIgnoresAnotherTerm() {
        Payload unknown = new Payload.EffectCompleted("k", Logs.GATEWAY_ID, Logs.command(13));

        assertThat(log.proposeOwn(2, List.of(new Payload.Tick()), AT)).isEmpty();
        List<Effect> effects = log.proposeOwn(1, List.of(unknown, new Payload.Tick()), AT);

        assertThat(one(effects, Effect.NotAppended.class).payloads()).containsExactly(unknown);
        assertThat(one(log.flush(0), Effect.RunDry.class).request().entries())
                .extracting(Entry::payload)
                .containsExactly(new Payload.Tick());
    }

    @Test
    void theEndOfAShortageAbandonsTheDryRunInFlight() {
        ReplicatedLog plain = leader(false);
        plain.requireDryRuns(true);
        plain.propose(Logs.GATEWAY, propose(1, 8, 1), AT);
        DryRun request = one(plain.flush(0), Effect.RunDry.class).request();

        plain.requireDryRuns(false);
        assertThat(plain.flush(0)).containsOnlyOnce(new Effect.EndDryRuns());
        plain.dryRunEnded(request.result(1, Map.of()), 0);
        plain.wake(4 * Logs.T.toNanos());

        assertThat(plain.last().index()).isEqualTo(2);
        assertThat(plain.entry(2)).isEqualTo(request.entries().get(0));
    }

    @Test
    void aLoneLeaderAwaitsItsDryRunInsteadOfRepeatingIt() {
        ReplicatedLog lone = leader(true, members("l"));
        lone.propose(Logs.GATEWAY, propose(1, 8, 1), AT);
        assertThat(lone.flush(0)).hasAtLeastOneElementOfType(Effect.RunDry.class);

        assertThat(lone.wake(10 * Logs.T.toNanos())).doesNotHaveAnyElementsOfTypes(Effect.RunDry.class);
        assertThat(lone.last().index()).isEqualTo(1);
    }

    /** The log takes a step back of more than 10 s for a change of the clock, and counts that time again. */
    @Test
    void anEntryThatPassesALongQueueDoesNotMakeTheLogCountTimeTwice() {
        proposed(1);
        long now = 30_000_000_000L;
        DryRun again = one(log.wake(now), Effect.RunDry.class).request();
        log.dryRunEnded(again.result(1, Map.of()), now + 5_000_000_000L);

        assertThat(log.entry(2).payload()).isEqualTo(new Payload.NoOp());
        assertThat(log.entry(2).timeMillis() - log.entry(3).timeMillis()).isEqualTo(1_000);
        assertThat(log.entry(3))
                .as("the entry of a slow dry run")
                .isEqualTo(again.entries().get(0));
    }

    @Test
    void aDryRunIsNotOvertakenWhileTheMachineIsBusy() {
        proposed(1);
        log.watchMachine(() -> true);
        log.wake(10 * Logs.T.toNanos());
        assertThat(log.last().index()).isEqualTo(1);

        log.watchMachine(() -> false);
        log.wake(11 * Logs.T.toNanos());
        assertThat(log.entry(2).payload()).isEqualTo(new Payload.NoOp());
    }
}
