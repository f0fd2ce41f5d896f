package io.murmuration.core.log;

import static io.murmuration.core.log.ActivatedLogs.restarted;
import static io.murmuration.core.log.Logs.all;
import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.one;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.SnapshotRpc;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower detects that a leader's history differs from its own before it accepts anything. */
class ForkCheckTest {

    private static final Epoch FIRST = new Epoch(1, 11, EntryId.NONE);
    private static final Epoch SECOND = new Epoch(2, 22, id(3, 1));

    /** Holds 1@1 to 3@1, 4@2 and 5@2. */
    private static ReplicatedLog follower(long term, long commit) {
        return restarted("f", term, EntryId.NONE, entries(1, 1, 1, 1, 2, 2), commit, FIRST, SECOND);
    }

    private static List<Effect> lineage(ReplicatedLog log, long term, Epoch... epochs) {
        return log.receive(peer("l"), new LogRpc.LineageIs(term, 0, new Lineage(List.of(epochs)), true), 0);
    }

    private static List<Effect> append(ReplicatedLog log, Epoch of, EntryId previous, List<Entry> entries) {
        return log.receive(peer("l"), new LogRpc.AppendEntries(of.term(), 1, previous, entries, 0, of.nonce()), 0);
    }

    private static void assertForks(long from, Runnable act) {
        assertThatThrownBy(act::run)
                .isInstanceOfSatisfying(
                        ForkDetected.class,
                        found -> assertThat(found.fork().from()).isEqualTo(from));
    }

    @Test
    void logsThatDifferAtTheSameIndexAndTermDoNotMatch() {
        ReplicatedLog log = follower(2, 0);
        Epoch again = new Epoch(2, 99, id(3, 1));

        List<Effect> effects = append(log, again, id(5, 2), entries(6, 2));

        assertThat(effects).containsExactly(new Effect.Send("l", new LogRpc.LineageWanted(2, 1)));
        assertForks(4, () -> lineage(log, 2, FIRST, again));
        assertThat(log.last()).isEqualTo(id(5, 2));
    }

    @Test
    void aReusedTermIsFoundManyTermsLater() {
        Epoch again = new Epoch(2, 99, id(2, 1));

        assertForks(3, () -> lineage(follower(7, 0), 7, FIRST, again, new Epoch(7, 77, id(900, 2))));
    }

    @Test
    void aLeaderWithoutACommittedEntryIsAForkAndOneWithoutAnUncommittedEntryIsNot() {
        Epoch third = new Epoch(3, 33, id(4, 2));
        ReplicatedLog behind = follower(3, 4);

        lineage(behind, 3, FIRST, SECOND, third);
        append(behind, third, id(4, 2), entries(5, 3));

        assertThat(behind.last()).isEqualTo(id(5, 3));
        assertForks(5, () -> lineage(follower(3, 5), 3, FIRST, SECOND, third));
    }

    @Test
    void aKnownLeaderIsCheckedAgainAfterARestart() {
        Epoch third = new Epoch(3, 33, id(4, 2));
        ReplicatedLog log = restarted("f", 3, id(9, 2), List.of(), 9, FIRST, SECOND, third);

        assertForks(5, () -> append(log, third, id(5, 3), List.of()));
    }

    @Test
    void noSnapshotIsPulledFromALeaderThatIsNotChecked() {
        ReplicatedLog log = follower(3, 5);
        SnapshotRpc.Held held = new SnapshotRpc.Held(new SnapshotRpc.SnapshotId(peer("l"), 90, 0), id(90, 3), 10);

        List<Effect> unchecked = log.receive(peer("l"), new LogRpc.SnapshotOffer(3, 1, held), 0);
        lineage(log, 3, FIRST, SECOND, new Epoch(3, 33, id(5, 2)));
        List<Effect> checked = log.receive(peer("l"), new LogRpc.SnapshotOffer(3, 2, held), 0);

        assertThat(all(unchecked, Effect.Fetch.class)).isEmpty();
        assertThat(sent(unchecked, "l", LogRpc.LineageWanted.class)).hasSize(1);
        assertThat(one(checked, Effect.Fetch.class).snapshot()).isEqualTo(held);

        log.fence(4, 2, 0);
        assertForks(7, () -> lineage(log, 4, new Epoch(4, 44, id(6, 3))));
    }

    @Test
    void aLeaderRestoredWithItsMemoryIsFoundByItsEntries() {
        ReplicatedLog log = follower(2, 0);
        Entry other = new Entry(id(5, 2), 123, new Payload.NoOp());

        assertThat(sent(append(log, SECOND, id(4, 2), entries(5, 2)), "l", LogRpc.Matched.class))
                .hasSize(1);
        assertForks(5, () -> append(log, SECOND, id(4, 2), List.of(other)));
    }

    @Test
    void aLeaderRestoredFromBeforeTheActivationIsAFork() {
        ReplicatedLog log = follower(3, 5);
        Lineage own = new Lineage(List.of(new Epoch(3, 33, id(1, 1))));

        List<Effect> effects = log.receive(peer("l"), Logs.append(3, 1, id(5, 2), List.of(), 0), 0);

        assertThat(effects).containsExactly(new Effect.Send("l", new LogRpc.LineageWanted(3, 1)));
        assertForks(2, () -> log.receive(peer("l"), new LogRpc.LineageIs(3, 0, own, false), 0));
    }

    @Test
    void aLeaderSendsItsLineageFirstAndAgainOnRequest() {
        ReplicatedLog log = restarted("l", 3, EntryId.NONE, entries(1, 1), 1, FIRST);

        List<Effect> first = log.lead(3, new Moment(5, 1_000));
        List<Effect> again = log.receive(peer("f"), new LogRpc.LineageWanted(3, 1), 6);

        Epoch own = sent(first, "f", LogRpc.LineageIs.class).get(0).lineage().of(3);
        assertThat(own.previous()).isEqualTo(id(1, 1));
        for (List<Effect> effects : List.of(first, again)) {
            assertThat(sent(effects, "f", LogRpc.class))
                    .hasExactlyElementsOfTypes(LogRpc.LineageIs.class, LogRpc.AppendEntries.class);
            assertThat(Logs.sentAppend(effects, "f").nonce()).isEqualTo(own.nonce());
        }
    }

    @Test
    void aFormerMemberLearnsOfItsRemovalOrOfAFork() {
        Lineage lineage = new Lineage(List.of(FIRST, SECOND, new Epoch(3, 33, id(4, 2))));
        FoundingRpc.Leads leads = new FoundingRpc.Leads(Logs.GATEWAY_ID, Logs.members("l", "x"), id(9, 3), lineage);
        ReplicatedLog removed = follower(2, 4);

        removed.members().described(peer("l"), leads);

        assertThat(removed.members().whyOutside()).contains("was removed");
        append(removed, SECOND, id(5, 2), List.of());
        assertThat(removed.members().whyOutside()).as("a leader feeds it again").isNull();
        assertForks(5, () -> follower(2, 5).members().described(peer("l"), leads));
    }

    @Test
    void leaderDescribesItsGroupOnlyWhileItHearsFromAQuorum() {
        ReplicatedLog log = ActivatedLogs.leader();

        assertThat(one(log.members().describe(peer("n9"), Logs.GATEWAY_ID, 0), Effect.Describe.class)
                        .message()
                        .commit())
                .isEqualTo(id(1, 1));
        assertThat(log.members().describe(peer("x"), Logs.GATEWAY_ID, 0))
                .as("to a member")
                .isEmpty();
        assertThat(log.members().describe(peer("n9"), Logs.GATEWAY_ID, 10 * ActivatedLogs.T))
                .isEmpty();
    }
}
