package io.murmuration.core.apply;

import static io.murmuration.core.apply.Till.entry;
import static io.murmuration.core.apply.Till.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Snapshot;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StateCapturesTest {
    private static final UUID ID = new UUID(7, 7);
    private static final long LEASE_MILLIS = 1_000;
    private static final long SECOND = 1_000_000_000;

    private final Machine<List<String>> machine = Till.fresh(MachineSettings.DEFAULT);

    private List<Effect> commit(long from, long to) {
        return machine.committed(
                LongStream.rangeClosed(from, to)
                        .mapToObj(index -> entry(index, new Payload.NoOp()))
                        .toList(),
                false);
    }

    private List<Effect> want(UUID id, long attempt, long index, boolean pause) {
        return machine.hashWanted("n2", new HashWanted(id, attempt, index, pause, LEASE_MILLIS), 0);
    }

    private static List<Stage> stages(List<Effect> effects) {
        return only(Effect.ReportHash.class, effects).stream()
                .map(each -> each.report().stage())
                .toList();
    }

    private static HashJob job(List<Effect> effects) {
        assertThat(only(Effect.Hash.class, effects)).hasSize(1);
        return only(Effect.Hash.class, effects).get(0).job();
    }

    private static Image<String> image(long index, long millis, long lowest, Reply reply, String state) {
        Snapshot.Session session =
                new Snapshot.Session(1, Till.GATEWAY_ID, "n1", lowest, 0, List.of(new ClientRpc.Outcome(5, 2, reply)));
        return new Image<>(
                new EntryId(index, 1),
                // The hash includes the level, and one test pins it.
                Members.voting(List.of(Till.SELF, Till.SECOND, Till.THIRD)),
                new LogTime(millis, 0),
                0,
                0,
                new Sessions.Table(List.of(session), List.of()),
                state);
    }

    private static String hash(Image<?> image) {
        return StateHash.of(image, null, Till.CODEC, () -> false);
    }

    @Test
    void capturesInTheMiddleOfABatchAndKeepsFolding() {
        assertThat(stages(want(ID, 1, 3, false))).containsExactly(Stage.BEHIND);

        HashJob job = job(commit(1, 5));

        assertThat(job.image().last().index()).isEqualTo(3);
        assertThat(machine.applied().index()).isEqualTo(5);
        assertThat(stages(machine.hashed(job.run(() -> false)))).containsExactly(Stage.HASHED);
    }

    @Test
    void foldsNothingIntoAMutableStateUntilItIsHashed() {
        want(ID, 1, 3, true);
        HashJob job = job(Till.drained(machine, commit(1, 5)));
        assertThat(machine.applied().index()).isEqualTo(3);

        Till.drained(machine, machine.hashed(job.run(() -> false)));

        assertThat(machine.applied().index()).isEqualTo(5);
    }

    @Test
    void resumesFoldingWhenTheRequesterFallsSilentButNotAfterOneLongPause() {
        want(ID, 1, 0, true);
        commit(1, 2);

        assertThat(machine.expireHashRequests(60 * SECOND)).isEmpty();
        machine.expireHashRequests(61 * SECOND);
        machine.expireHashRequests(62 * SECOND);

        assertThat(machine.expireHashRequests(63 * SECOND))
                .containsExactly(new Effect.CancelHash(), new Effect.Continue());
    }

    @Test
    void neverReportsTheResultOfAnEarlierAttempt() {
        HashJob first = job(want(ID, 1, 0, false));
        commit(1, 1);
        assertThat(want(ID, 2, 1, false)).contains(new Effect.CancelHash());

        List<Effect> effects = machine.hashed(first.run(() -> false));

        assertThat(stages(effects)).isEmpty();
        assertThat(job(effects).image().last().index()).isEqualTo(1);
    }

    @Test
    void answersARepeatedRequestWithoutHashingAgain() {
        machine.hashed(job(want(ID, 2, 0, false)).run(() -> false));
        commit(1, 1);

        for (List<Effect> effects : List.of(want(ID, 2, 0, false), want(ID, 1, 1, false))) {
            assertThat(effects).hasSize(1);
            assertThat(stages(effects)).containsExactly(Stage.HASHED);
        }
    }

    @Test
    void reportsAnIndexThatASnapshotSkips() {
        want(ID, 1, 3, false);

        assertThat(stages(machine.restore(image(9, 0, 1, new Reply.Forgotten(), ""))))
                .containsExactly(Stage.PASSED);
    }

    @Test
    void runsOneJobAtATimeAndBoundsTheRequests() {
        HashJob first = job(want(new UUID(0, 0), 1, 0, false));
        for (int i = 1; i < StateCaptures.CAPTURES_MAX; i++) {
            assertThat(only(Effect.Hash.class, want(new UUID(0, i), 1, 0, false)))
                    .isEmpty();
        }
        assertThat(stages(want(ID, 1, 0, false))).containsExactly(Stage.FAILED);

        HashJob shared = job(machine.hashed(first.run(() -> false)));

        assertThat(stages(machine.hashed(shared.run(() -> false))))
                .hasSize(StateCaptures.CAPTURES_MAX - 1)
                .containsOnly(Stage.HASHED);
    }

    @Test
    void aFailingSerializerFailsOnlyTheJob() {
        Image<?> image =
                new Image<>(EntryId.NONE, Till.MEMBERS, LogTime.START, 0, 0, Sessions.Table.EMPTY, new Object());

        HashJob.Result result = new HashJob(image, false, Till.CODEC, null).run(() -> false);

        assertThat(result.stage()).isEqualTo(Stage.FAILED);
        assertThat(result.detail()).startsWith("Its state cannot be hashed: Cannot encode");
    }

    @Test
    void hashesTheStateTheSessionsAndTheTime() {
        Reply reply = new Reply.Replied(Till.encoded(1));

        assertThat(Stream.of(
                                image(2, 0, 1, reply, "a"),
                                image(2, 0, 1, reply, "b"),
                                image(2, 0, 2, reply, "a"),
                                image(2, 1, 1, reply, "a"),
                                image(2, 0, 1, new Reply.Declined("no"), "a"))
                        .map(StateCapturesTest::hash))
                .doesNotHaveDuplicates();
    }

    @Test
    void ignoresWhatMayDifferInTheCachedRepliesOfHealthyMembers() {
        assertThat(Stream.of(
                                new Reply.Replied(Till.encoded(1)),
                                new Reply.Replied(Till.encoded(2)),
                                new Reply.Unencodable("order"))
                        .map(reply -> hash(image(2, 0, 1, reply, "a"))))
                .as("the hash is also compared between builds")
                .containsOnly("8110c711cb455b2a03859e22b1e5c77a");
    }
}
