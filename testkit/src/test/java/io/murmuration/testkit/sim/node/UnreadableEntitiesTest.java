package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.driver.MachineDriver;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.ScanNotes;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.KeyTree;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.disk.SimTableFiles;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.SimCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Runs the state machines of a leader and of a follower whose release cannot decode negative entities. */
final class UnreadableEntitiesTest {
    private static final UUID ID = new UUID(1, 1);
    private static final Peer LEADER = new Peer("n1", ID);
    private static final Peer FOLLOWER = new Peer("n2", ID);
    private static final long MILLI = 1_000_000;
    private static final int LENIENT = 0;
    private static final int STRICT = 1;
    private static final int UNREADABLE_TIMER = -2;
    private static final int ONLY_TIMER_UNREADABLE = 99;

    record Value(int number) implements Redeployment.Changing {
        @Override
        public boolean isReadableBy(int release) {
            return release == LENIENT || number >= 0;
        }
    }

    /** Repeats itself by a timer. */
    record Put(String key, int number) implements Command<Void>, Redeployment.Changing {
        @Override
        public boolean isReadableBy(int release) {
            return release == LENIENT || (number != UNREADABLE_TIMER && number != ONLY_TIMER_UNREADABLE);
        }
    }

    private StateMachine<Entities<Value>> folds = Entities.startingFrom(new Value(0), Put.class, Put::key)
            .on(
                    Put.class,
                    (value, put, meta) ->
                            Applied.of(new Value(put.number())).schedule("again", Duration.ofSeconds(1), put))
            .build();
    private final SimCodec codec = new SimCodec(null, List.of(), true);
    private final EntityScans followersNode = new EntityScans();
    private final List<Member> running = new ArrayList<>();
    private Members members = Members.voting(List.of(LEADER, FOLLOWER)).withFeatureLevel(FeatureLevel.LATEST);
    private @Nullable SimTableFiles followersFiles;
    private long now;
    private long wallMillis = 1;

    // What the follower starts with, and what it has done.
    private String note = "";
    private long snapshotChecksum;
    private long replaysUntil;
    private boolean hasDigest = true;
    private int decoded;
    private int sampled;
    private boolean altersValues;
    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();

    @Test
    void aReplicaIsReadyBeforeItsScanAndThenNamesTheEntity() {
        Member follower = follower(STRICT, image(10_000, "k9999"::equals));
        assertThat(follower.toLog).contains(new LogMessage.MachineReady(10_000));
        assertThat(followersNode.running()).containsExactly("g");

        pass(30);
        assertThat(follower.finding()).isEmpty();
        pass(270); // The entities take three turns, and their timers nine.

        assertThat(follower.finding()).contains("(count 1, first \"k9999\")", "Release 1 cannot read");
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void aReleaseThatAltersValuesWarnsOnceAndHoldsNoRollout() {
        altersValues = true;
        Member follower = follower(STRICT, image(10_000, key -> false));

        pass(300);

        assertThat(logged).singleElement().satisfies(event -> {
            assertThat(event.getMessage()).contains("as other values");
            assertThat(event.getArgumentArray()).contains("k0");
        });
        assertThat(follower.finding()).isEmpty();
        assertThat(follower.announcesUnreadable()).isFalse();
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void aScanEncodesOnlyASampleAgain() {
        follower(STRICT, image(10_000, key -> false));

        pass(300);

        assertThat(sampled).isBetween(100, 300);
        assertThat(logged).isEmpty();
    }

    @Test
    void anUnreadableEventIsReportedUntilItExpires() {
        folds = Entities.startingFrom(new Value(0), Put.class, Put::key)
                .publishing(Value.class, Duration.ofSeconds(1), 1 << 20)
                .on(Put.class, (value, put, meta) -> Applied.of(value).publish(new Value(put.number())))
                .build();
        Member follower = follower(STRICT, image(5_000, "k4500"::equals));
        pass(20);
        assertThat(followersNode.running()).containsExactly("g");
        pass(200);
        assertThat(followersNode.running()).isEmpty();
        assertThat(follower.values().sentence()).contains("events 1)", "Release 1 cannot read");
        assertThat(followersNode.unreadable()).containsExactly(Map.entry("g", new EntityScans.Unreadable(0, 1)));

        for (int index = 5_001; index < 5_010; index++) {
            follower.commit(new Entry(new EntryId(index, 1), 5_000, new Payload.Tick()));
        }
        pass(1_200);
        assertThat(follower.values().total()).isZero();
        assertThat(followersNode.unreadable()).isEmpty();
    }

    @Test
    void anEventOfAnotherTypeThanTheFeedsIsReported() {
        folds = publishing(Value.class);
        var image = image(3, key -> false);
        folds = publishing(Put.class);
        Member follower = follower(LENIENT, image);
        pass(200);

        assertThat(follower.values().sentence()).contains("events 3)", "not of the feed's type");
    }

    private static StateMachine<Entities<Value>> publishing(Class<?> events) {
        return Entities.startingFrom(new Value(0), Put.class, Put::key)
                .publishing(events, Duration.ofDays(1), 1 << 20)
                .on(Put.class, (value, put, meta) -> Applied.of(value).publish(new Value(put.number())))
                .build();
    }

    @Test
    void manyTimersAreCheckedInTurns() {
        Member follower = follower(STRICT, image(3_000, "k2999"::equals, UNREADABLE_TIMER));

        pass(40);
        assertThat(follower.values().timers()).isZero();
        assertThat(followersNode.running()).containsExactly("g");
        pass(40);

        assertThat(follower.values().timers()).isOne();
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void scansPauseUntilTheReplicaHasCaughtUp() {
        Member follower = behindFor(10);
        assertThat(follower.finding()).isEmpty();
        assertThat(followersNode.running()).containsExactly("g");

        pass(1_000);

        assertThat(follower.finding()).contains("k999");
    }

    @Test
    void pausedScansKeepNoCursorAndMissNothing() {
        followersFiles = new SimDisk().tables().open();
        Member follower = behindFor(2, image(5_000, Set.of("k999", "k4999")::contains, UNREADABLE_TIMER));
        assertThat(followersFiles.readers()).isZero();
        assertThat(followersNode.running()).containsExactly("g");

        pass(1_000);

        assertThat(follower.finding()).contains("count 2,");
        assertThat(follower.values().timers()).isEqualTo(2);
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void pausedScansDecodeEachValueOnce() {
        followersFiles = new SimDisk().tables().open();
        behindFor(2, image(5_000, key -> false));
        assertThat(decoded).as("before the pause").isBetween(1, 9_999);

        pass(2_000);

        assertThat(decoded).as("with the timer that a result has replaced").isEqualTo(10_001);
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void aTimerThatMovesDuringAPauseIsNotMissed() {
        followersFiles = new SimDisk().tables().open();
        var image = image(5_000, "k1"::equals, ONLY_TIMER_UNREADABLE);
        Machine<?> machine =
                Machine.restored(new Blueprint<>("g", LEADER, folds, codec, MachineSettings.DEFAULT), image);
        machine.appliedState().fold(put(5_001, "k0", 1), null);
        String timer = machine.appliedState().managed().timers.first().key();
        Payload held = new Payload.Held(new Payload.Tick(), new ManagedState.SetAside("it has failed"));
        machine.appliedState().fold(new Entry(new EntryId(5_002, 1), 5_000, held), null);
        Member follower = behindFor(2, machine.appliedState().image());

        Encoded retry = new SystemCommand(SystemCommand.Kind.RETRY_TIMER, ManagedState.Timer.idOf(timer)).encoded();
        follower.driver.receive(new MachineMessage.Committed(
                List.of(new Entry(new EntryId(5_008, 1), 5_000, new Payload.Proposed(1, 5_008, 5_008, retry))), false));
        assertThat(follower.core.appliedState().managed().timers.setAsideCount())
                .isZero();
        pass(2_000);

        assertThat(follower.values().timers()).isOne();
    }

    @Test
    void aRestartScansOnlyIfTheReleaseOrTheSnapshotHasChanged() {
        Image<?> image = image(100, key -> false);

        assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
        assertThat(decodedByAStart(STRICT, image, List.of())).isZero();
        assertThat(decodedByAStart(LENIENT, image, List.of())).isEqualTo(200);
        assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
        snapshotChecksum++;
        assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
        assertThat(decodedByAStart(STRICT, image, List.of())).isZero();
        note = note.substring(1);
        assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
    }

    @Test
    void aReplayNeedsOneScanIfAnyResultIsOfAnotherRelease() {
        Image<?> image = image(100, key -> false);
        Member own = new Member("g", LEADER, STRICT, image, new EntityScans());
        List<Entry> log = new ArrayList<>(List.of(own.describe(), own.commit(put(102, "k0", 2))));
        decodedByAStart(STRICT, image, List.of());
        assertThat(decodedByAStart(STRICT, image, log)).isZero();

        Member other = leader(own.core.appliedState().image());
        log.add(other.commit(put(103, "k1", 2)));
        own.driver.receive(new MachineMessage.Committed(log.subList(2, 3), false));
        log.add(own.commit(put(104, "k2", 2)));

        assertThat(decodedByAStart(STRICT, image, log)).isEqualTo(200);
        assertThat(decodedByAStart(STRICT, image, log)).isZero();
        assertThat(decodedByAStart(STRICT, image, List.of()))
                .as("a state before the one that was scanned")
                .isEqualTo(200);
    }

    @Test
    void onlyASnapshotWithoutResultsOfAnotherReleaseIsNoted() {
        for (int release : new int[] {STRICT, LENIENT}) {
            Image<?> image = image(100, key -> false);
            Member leader = new Member("g", LEADER, release, image, new EntityScans());
            Member follower = follower(STRICT, image);
            pass(200);
            follower.driver.receive(
                    new MachineMessage.Committed(List.of(leader.describe(), leader.commit(put(102, "k0", 2))), false));

            assertThat(decodedByAStart(STRICT, follower.stopWithASnapshot(), List.of()))
                    .isEqualTo(release == STRICT ? 0 : 200);
        }
    }

    @Test
    void anInstalledSnapshotIsScannedWhateverWasNoted() {
        Image<?> image = image(100, key -> false);
        decodedByAStart(STRICT, image, List.of());
        replaysUntil = 101;
        Member follower = follower(STRICT, image);

        follower.driver.receive(new MachineMessage.Restore(follower.own(image(101, "k7"::equals))));
        pass(200);

        assertThat(follower.finding()).contains("k7");
        assertThat(followersNode.unreadable()).containsExactly(Map.entry("g", new EntityScans.Unreadable(1, 0)));
    }

    @Test
    void aSnapshotThatReplacesALostOneAtItsIndexIsScannedAfterARestart() {
        Image<?> image = image(100, key -> false);
        decodedByAStart(STRICT, image, List.of());

        follower(STRICT, null).stop();

        assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
    }

    @Test
    void aFindingIsReportedAfterEachRestart() {
        for (int number : new int[] {-1, ONLY_TIMER_UNREADABLE}) {
            Image<?> image = image(100, "k7"::equals, number);
            decodedByAStart(STRICT, image, List.of());

            assertThat(decodedByAStart(STRICT, image, List.of())).isEqualTo(200);
        }
    }

    @Test
    void aValueThatAQueryCannotReadWithdrawsTheNote() {
        decodedByAStart(STRICT, image(100, key -> false), List.of());
        Member follower = follower(STRICT, image(100, "k7"::equals));
        pass(200);
        assertThat(follower.finding()).isEmpty();

        follower.driver.receive(new MachineMessage.Read(0, read -> ((Entities<?>) read.state()).find("k7")));

        assertThat(note).isEmpty();
    }

    @Test
    void aStartWaitsForItsDigestForTenSeconds() {
        Image<?> image = image(100, key -> false);
        decodedByAStart(STRICT, image, List.of());
        for (boolean arrives : new boolean[] {true, false}) {
            hasDigest = false;
            decoded = 0;
            Member follower = follower(STRICT, image);
            pass(9_000);
            assertThat(followersNode.running()).containsExactly("g");
            hasDigest = arrives;
            pass(2_000);

            assertThat(decoded).isEqualTo(arrives ? 0 : 200);
            assertThat(followersNode.running()).isEmpty();
            follower.stop();
        }
    }

    /** Runs the follower from a snapshot and a log until its scans have ended. */
    private int decodedByAStart(int release, Image<?> snapshot, List<Entry> log) {
        decoded = 0;
        replaysUntil = snapshot.last().index() + log.size();
        Member follower = follower(release, snapshot);
        pass(200);
        follower.driver.receive(new MachineMessage.Committed(log, false));
        pass(200);
        assertThat(followersNode.running()).isEmpty();
        follower.stop();
        replaysUntil = 0;
        return decoded;
    }

    @Test
    void aReplicaThatStaysBehindIsScannedAllTheSame() {
        assertThat(behindFor(125).finding()).contains("k999");
    }

    /** A follower whose last entity is unreadable, and which has applied old results for so many seconds. */
    private Member behindFor(int seconds) {
        return behindFor(seconds, image(5_000, "k999"::equals));
    }

    private Member behindFor(int seconds, Image<?> image) {
        Member leader = leader(image);
        Member follower = follower(STRICT, image);
        follower.driver.receive(new MachineMessage.Committed(List.of(leader.describe()), false));
        wallMillis = 60_000;
        long next = image.last().index() + 2;
        for (int n = 0; n < 2 * seconds; n++) {
            follower.driver.receive(
                    new MachineMessage.Committed(List.of(leader.commit(put(next + n, "k0", 1))), false));
            pass(500);
        }
        return follower;
    }

    @Test
    void theTablesOfANodeTakeTurns() {
        Image<?> image = image(1, key -> false);
        IntStream.range(0, 10)
                .forEach(group -> running.add(new Member("g" + group, FOLLOWER, STRICT, image, followersNode)));

        pass(110);

        assertThat(followersNode.running()).hasSize(5);
    }

    @Test
    void anOldEntryOfAnUnreadableEntityHoldsTheRolloutUntilASnapshotIsScanned() {
        members = members.withFeatureLevel(FeatureLevel.CHECKED_REPLAY);
        Image<?> image = image(3_000, key -> true);
        Member follower = follower(STRICT, image);
        pass(100);
        assertThat(follower.finding()).contains("count 3,000,");

        assertThatThrownBy(() ->
                        follower.driver.receive(new MachineMessage.Committed(List.of(put(3_001, "k999", -1)), false)))
                .isInstanceOfSatisfying(
                        FoldFailed.class,
                        failure -> assertThat(failure.needsSnapshot(folds.options(), members, "n2"))
                                .isTrue());

        follower.stop();
        assertThat(followersNode.running()).as("until its restart").containsExactly("g");
        Member downloading = follower(STRICT, null);
        pass(30_000);
        assertThat(followersNode.running()).as("without a state").containsExactly("g");

        downloading.driver.receive(new MachineMessage.Restore(downloading.own(image(3_001, key -> true))));
        pass(30_000);
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void aSnapshotWithTheRepairedEntityEndsTheFinding() {
        Image<?> image = image(1, key -> true);
        Member follower = follower(STRICT, image);
        pass(100);

        follower.driver.receive(new MachineMessage.Restore(follower.own(image(2, key -> false))));
        pass(11_000);

        assertThat(follower.finding()).isEmpty();
    }

    @Test
    void theScanCoversWhatTheReplayHasWrittenAndRepaired() {
        Image<?> image = image(1, key -> true);
        Member leader = leader(image);
        List<Entry> log = List.of(leader.describe(), leader.commit(put(3, "k0", 1)), leader.commit(put(4, "k1", -1)));
        replaysUntil = 4;
        Member follower = follower(STRICT, image);
        pass(100);
        assertThat(followersNode.running()).as("before the replay").containsExactly("g");
        assertThat(decoded).isZero();

        follower.driver.receive(new MachineMessage.Committed(log, false));
        pass(200);

        assertThat(follower.finding()).contains("(count 1, first \"k1\")");
        assertThat(follower.announcesUnreadable()).isTrue();
    }

    @Test
    void theResultsOfAnotherSchemaAreReportedUntilTheyAreDeleted() {
        Image<?> image = image(0, key -> false);
        Member leader = leader(image);
        List<Entry> log = List.of(leader.describe(), leader.commit(put(2, "k0", UNREADABLE_TIMER)));
        Entry deletion = leader.commit(put(3, "k0", 0));
        String other = ((Payload.SchemaChanged) log.get(0).payload()).change() + "\ntype\tValue\trecord";
        Member follower = follower(STRICT, image);

        follower.driver.receive(new MachineMessage.Committed(
                List.of(new Entry(log.get(0).id(), 1, new Payload.SchemaChanged(other)), log.get(1)), false));
        assertThat(followersNode.running()).as("before the scan").containsExactly("g");
        assertThat(follower.announcesUnreadable()).isTrue();
        pass(200);
        assertThat(follower.finding()).contains("(count 1, first \"k0\")");
        assertThat(follower.values().timers()).isOne();

        follower.driver.receive(new MachineMessage.Committed(List.of(deletion), false));
        pass(11_000);
        assertThat(follower.finding()).isEmpty();
        assertThat(follower.announcesUnreadable()).isFalse();
        assertThat(followersNode.running()).isEmpty();
    }

    @Test
    void aFollowerHoldsUpNoEntity() {
        Image<?> image = image(1, key -> true);
        Member leader = leader(image);
        leader.describe();
        Member follower = follower(STRICT, image);

        pass(2_000);

        assertThat(follower.finding()).contains("k0");
        assertThat(leader.refuses("k0")).isFalse();
    }

    @Test
    void aLeaderLeavesWhatItCannotReadToAnotherVoterBeforeItsScanHasEnded() {
        List.of(false, true).forEach(this::meetUnreadable);
    }

    private void meetUnreadable(boolean timer) {
        Member canary = follower(STRICT, image(1, key -> true, UNREADABLE_TIMER));
        canary.describe();
        Entry entry = timer ? new Entry(new EntryId(3, 1), 5_000, new Payload.Tick()) : put(3, "k0", 1);
        var withReader = new VoterTypes(List.of(), List.of(), false, true, true, List.of("n1"), true);
        var withStopped = new VoterTypes(List.of(), List.of(LEADER), false, true, true, List.of(), true);

        assertThat(canary.dryRun(entry, withReader).successors()).containsExactly("n1");
        assertThat(canary.announcesUnreadable()).isTrue();
        assertThat(canary.dryRun(entry, withStopped).replaced().get(3L))
                .asString()
                .contains(timer ? "Parked" : "BACKLOG_FULL");
    }

    @Test
    void aQueryThatMeetsAnUnreadableEntityAfterTheScanHoldsTheRollout() {
        Image<?> image = image(0, key -> false);
        Member leader = leader(image);
        Member follower = follower(STRICT, image);
        follower.driver.receive(new MachineMessage.Committed(List.of(leader.describe()), false));
        follower.driver.receive(new MachineMessage.Committed(List.of(leader.commit(put(2, "k0", -1))), false));
        pass(200);
        assertThat(followersNode.running()).isEmpty();

        follower.driver.receive(new MachineMessage.Read(0, read -> ((Entities<?>) read.state()).find("k0")));

        assertThat(followersNode.running()).containsExactly("g");
        pass(200);
        assertThat(follower.finding()).contains("(count 1, first \"k0\")");
    }

    @Test
    void aTimerThatIsSetAsideStillCountsAsUnreadable() {
        Member follower = follower(STRICT, image(1, key -> true, UNREADABLE_TIMER));
        Payload held = new Payload.Held(new Payload.Tick(), new ManagedState.SetAside("it cannot be read"));
        pass(200);

        follower.driver.receive(
                new MachineMessage.Committed(List.of(new Entry(new EntryId(2, 1), 5_000, held)), false));

        assertThat(follower.core.managed().timers().get(0).hold()).isInstanceOf(ManagedState.SetAside.class);
        assertThat(follower.values().timers()).isOne();
        pass(3_000);
        assertThat(follower.values().timers()).isOne();
    }

    /** The state after one command for each of the entities k0, k1 and so on. */
    private Image<?> image(int entities, Predicate<String> negative) {
        return image(entities, negative, -1);
    }

    private Image<?> image(int entities, Predicate<String> negative, int number) {
        Sessions.Table sessions =
                new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        Machine<?> machine = Machine.restored(
                new Blueprint<>("g", LEADER, folds, codec, MachineSettings.DEFAULT),
                new Image<>(EntryId.NONE, members, LogTime.START, 0, 0, sessions, folds.initial()));
        for (int n = 0; n < entities; n++) {
            machine.appliedState().fold(put(n + 1L, "k" + n, negative.test("k" + n) ? number : 1), null);
        }
        return machine.appliedState().image();
    }

    private Entry put(long index, String key, int number) {
        return new Entry(
                new EntryId(index, 1), 1, new Payload.Proposed(1, index, index, codec.encode(new Put(key, number))));
    }

    private Member leader(Image<?> image) {
        running.add(new Member("g", LEADER, LENIENT, image, new EntityScans()));
        return running.get(running.size() - 1);
    }

    private Member follower(int release, @Nullable Image<?> image) {
        running.add(new Member("g", FOLLOWER, release, image, followersNode));
        return running.get(running.size() - 1);
    }

    private void pass(int millis) {
        for (long end = now + millis * MILLI; now < end; now += 5 * MILLI) {
            running.forEach(Member::step);
        }
    }

    /** Counts what the follower decodes. */
    private Codec observed(Codec target) {
        return (Codec) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Codec.class}, (proxy, method, arguments) -> {
                    decoded += method.getName().startsWith("decode") ? 1 : 0;
                    if (method.getName().equals("isAltered")) {
                        sampled++;
                        return altersValues;
                    }
                    try {
                        return method.getName().equals("decodingDigest") && !hasDigest
                                ? ""
                                : method.invoke(target, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    private final class Member implements ReplicaHost, ScanNotes {
        final Machine<Entities<Value>> core;
        final MachineDriver driver;
        final List<LogMessage> toLog = new ArrayList<>();
        private final Codec release;
        private final @Nullable SimTableFiles files;
        private final ArrayDeque<MachineMessage> mailbox = new ArrayDeque<>();
        private long wakeAt = Deadline.NEVER;

        Member(String group, Peer self, int number, @Nullable Image<?> image, EntityScans node) {
            boolean follows = self.equals(FOLLOWER);
            release = follows ? observed(new Redeployment(codec, number)) : new Redeployment(codec, number);
            files = follows ? followersFiles : null;
            var blueprint = new Blueprint<>(group, self, folds, release, MachineSettings.DEFAULT);
            core = image == null ? Machine.withoutState(blueprint) : Machine.restored(blueprint, own(image));
            core.serveReadsFrom(follows ? replaysUntil : 0);
            driver = new MachineDriver(
                    new ReplicaId(group, ID, self),
                    core,
                    new EvictionShares(Long.MAX_VALUE, () -> now),
                    node,
                    this,
                    Runnable::run,
                    Runnable::run,
                    null,
                    follows ? this : ScanNotes.NONE,
                    new SnapshotId(self, core.applied().index(), snapshotChecksum));
            driver.start();
        }

        @Override
        public String read() {
            return note;
        }

        @Override
        public void write(String next) {
            note = next;
        }

        Image<?> stopWithASnapshot() {
            driver.receive(new SnapshotsMessage.TakeNow());
            driver.receive(
                    new SnapshotsMessage.TakeEnded(core.applied().index(), true, OptionalLong.of(++snapshotChecksum)));
            stop();
            return core.appliedState().image();
        }

        /** The same rows, in a table that this release decodes. */
        Image<?> own(Image<?> image) {
            RowTable table = Objects.requireNonNull(RowTable.of(image.state()));
            List<KeyTree.Node<byte[]>> rows = new ArrayList<>();
            table.changesAfter(0, row -> rows.add(new KeyTree.Node<>(row.key(), row.value(), 1)));
            Object state = RowTable.empty(release, new Value(0))
                    .holding(rows, table.rowBytes())
                    .placedIn(image.state());
            if (files != null) {
                var settings = new TableSnapshots.Settings(
                        folds.initial(), release, new ChangesBudget(64 << 20), 1 << 20, 1L << 32, any -> {});
                state = new TableSnapshots(settings, null, files, Heap.UNLIMITED).initial(state);
                RowTable.of(state).backing().write(RowTable.of(state));
            }
            return image.withState(state);
        }

        void step() {
            if (Deadline.due(wakeAt, now)) {
                wakeAt = Deadline.NEVER;
                mailbox.add(new MachineMessage.Wake());
            }
            while (!mailbox.isEmpty()) {
                driver.receive(mailbox.remove());
            }
        }

        void stop() {
            driver.stop();
            running.remove(this);
        }

        UnreadableValues.Counts values() {
            return ((StatusPart.OfMachine) driver.status()).managed().blocked().unreadable();
        }

        boolean announcesUnreadable() {
            return toLog.stream()
                    .filter(LogMessage.ReleaseIs.class::isInstance)
                    .map(message -> ((LogMessage.ReleaseIs) message).fit().unreadable())
                    .reduce(false, (earlier, later) -> later);
        }

        String finding() {
            return Objects.requireNonNull(((StatusPart.OfMachine) driver.status()).table())
                    .unreadable();
        }

        /** What this member would log for the entry. */
        Payload decide(Entry entry) {
            return dryRun(entry, VoterTypes.EQUAL).replaced().getOrDefault(entry.index(), entry.payload());
        }

        DryRun.Result dryRun(Entry entry, VoterTypes voters) {
            driver.receive(new MachineMessage.RunDry(new DryRun(1, List.of(entry), false, false, voters)));
            step();
            return toLog.stream()
                    .filter(LogMessage.DryRunEnded.class::isInstance)
                    .map(message -> ((LogMessage.DryRunEnded) message).result())
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
        }

        Entry describe() {
            return commit(new Entry(
                    new EntryId(core.applied().index() + 1, 1),
                    1,
                    new Payload.SchemaChanged(
                            core.appliedState().schema().description().text())));
        }

        Entry commit(Entry entry) {
            Entry logged = new Entry(entry.id(), entry.timeMillis(), decide(entry));
            driver.receive(new MachineMessage.Committed(List.of(logged), false));
            return logged;
        }

        boolean refuses(String key) {
            return decide(put(core.applied().index() + 1, key, 1)) instanceof Payload.Aborted;
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long millis() {
            return wallMillis;
        }

        @Override
        public void startTimer(long deadline) {
            wakeAt = deadline;
        }

        @Override
        public void send(Endpoint endpoint, String node, Wire wire) {
            running.stream()
                    .filter(member -> member.core.blueprint().self().node().equals(node))
                    .forEach(member -> member.toMachine(wire));
        }

        @Override
        public Logger log() {
            return new EventRecordingLogger(new SubstituteLogger("test", logged, false), logged);
        }

        @Override
        public void toMachine(MachineMessage message) {
            mailbox.add(message);
        }

        @Override
        public void toLog(LogMessage message) {
            toLog.add(message);
        }

        @Override
        public void toElection(ElectionMessage message) {}

        @Override
        public void toSnapshots(SnapshotsMessage message) {}

        @Override
        public void toStore(StoreMessage message) {}

        @Override
        public void toGateway(GatewayMessage message) {}

        @Override
        public void toGroup(GroupMessage message) {}
    }
}
