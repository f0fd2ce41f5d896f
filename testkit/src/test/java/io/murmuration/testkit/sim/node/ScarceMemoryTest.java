package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.SnapshotsDriver;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.ProductionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica does when committed entries exceed its node's memory budget. */
final class ScarceMemoryTest {

    private static final UUID ID = new UUID(1, 1);
    private static final int LARGE = 10_000;

    record Put(String key, int length, int replyLength) implements Command<String> {}

    record Notes(List<String> texts) {}

    private static final StateMachine<Entities<String>> FOLDS = Entities.startingFrom("", Put.class, Put::key)
            .on(
                    Put.class,
                    (text, put, meta) -> Applied.of(text + "x".repeat(put.length()), "y".repeat(put.replyLength())))
            .build();
    private static final Codec CODEC = ProductionCodec.of(FOLDS);

    private static final StateMachine<String> TIMERS = StateMachine.startingFrom("")
            .on(Put.class, (text, put, meta) -> Applied.of(text, "").schedule("timer", Duration.ofDays(1), put))
            .covering(Put.class);
    private static final Codec TIMERS_CODEC = ProductionCodec.of(TIMERS);

    private boolean heapHasRoom = true;
    private final NodeMemory memory =
            new NodeMemory(() -> 300_000, Long.MAX_VALUE, false, (bytes, spare) -> heapHasRoom, () -> 0);

    private Machine<Entities<String>> machine(int featureLevel) {
        return machine(FOLDS, CODEC, featureLevel);
    }

    private static <S> Machine<S> machine(StateMachine<S> folds, Codec codec, int featureLevel) {
        Sessions.Table sessions =
                new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        return Machine.restored(
                new Blueprint<>("test", new Peer("n1", ID), folds, codec, MachineSettings.DEFAULT),
                new Image<>(
                        EntryId.NONE,
                        Members.NONE.withFeatureLevel(featureLevel),
                        LogTime.START,
                        0,
                        0,
                        sessions,
                        folds.initial()));
    }

    private Entry put(long index, long sequence, int length, int replyLength) {
        return new Entry(
                new EntryId(index, 1),
                0,
                new Payload.Proposed(1, sequence, 1, CODEC.encode(new Put("k" + sequence, length, replyLength))));
    }

    private LoneMachine applyTwenty(Machine<?> machine, int length, int replyLength) {
        LoneMachine replica = new LoneMachine(machine, memory);
        LongStream.rangeClosed(1, 20).forEach(index -> replica.commit(put(index, index, length, replyLength)));
        return replica;
    }

    @Test
    void aCommandWhoseReplyIsEvictedIsNotAppliedAgain() {
        Machine<Entities<String>> machine = machine(FeatureLevel.LATEST);

        applyTwenty(machine, 1, LARGE).commit(put(21, 1, 1, LARGE));

        assertThat(machine.sessions().replyBytes())
                .isBetween((long) LARGE, memory.pool(MemoryUse.REPLIES).limit());
        assertThat(machine.state().find("k1")).contains("x");
    }

    @Test
    void repliesStayWhileTheirSizeDecidesWhichCommandsAreApplied() {
        Machine<?> machine = machine(FeatureLevel.PENDING_WORK - 1);

        applyTwenty(machine, 1, LARGE);

        assertThat(machine.sessions().replyBytes()).isGreaterThan(20L * LARGE);
    }

    @Test
    void aReplicaExceedsTheBudgetUntilTheHeapIsFullAndThenStopsAlone() {
        LoneMachine large = applyTwenty(machine(FeatureLevel.LATEST), LARGE, 0);
        assertThat(memory.pool(MemoryUse.DATA).isFull()).isTrue();
        heapHasRoom = false;
        Machine<Entities<String>> small = machine(FeatureLevel.LATEST);

        applyTwenty(small, 500, 0);
        large.commit(put(21, 21, 0, 0));

        assertThat(small.state().size()).isEqualTo(20);
        assertThatThrownBy(() -> large.commit(put(22, 22, LARGE, 0)))
                .isInstanceOf(TableFailed.class)
                .hasMessageContaining("does not fit in the heap");
    }

    @Test
    void aMachineWithoutDryRunsHasThemOnlyWhileTheDataIsAtItsLimit() {
        LoneMachine replica = new LoneMachine(machine(TIMERS, TIMERS_CODEC, FeatureLevel.LATEST), memory);
        replica.commit(schedule(1));
        MemoryPool data = memory.pool(MemoryUse.DATA);
        MemoryPool.Account neighbour = data.open();
        long free = data.limit() - data.held();

        List<Boolean> required = new ArrayList<>();
        for (long held : List.of(free + 1, free - 1, free / 2, free + 1)) {
            neighbour.set(held);
            replica.toMachine(new MachineMessage.HealthProbe());
            replica.runUntil(Duration.ZERO);
            required.add(replica.toLog.stream()
                    .flatMap(each -> each instanceof LogMessage.RequireDryRuns m ? Stream.of(m.required()) : null)
                    .reduce(false, (earlier, later) -> later));
        }

        assertThat(required).containsExactly(true, true, false, true);
    }

    @Test
    void theEndOfDryRunsFreesTheirCopy() {
        LoneMachine replica = new LoneMachine(machine(TIMERS, TIMERS_CODEC, FeatureLevel.LATEST), memory);
        replica.dryRun(schedule(1));
        assertThat(memory.pool(MemoryUse.DATA).held()).isGreaterThan(LARGE);

        replica.toMachine(new MachineMessage.EndDryRuns());
        replica.runUntil(Duration.ZERO);

        assertThat(memory.pool(MemoryUse.DATA).held()).isLessThan(LARGE);
    }

    private static Entry schedule(long index) {
        Encoded command = TIMERS_CODEC.encode(new Put("k".repeat(LARGE), 0, 0));
        return new Entry(new EntryId(index, 1), 0, new Payload.Proposed(1, index, 1, command));
    }

    @ParameterizedTest
    @CsvSource({"100, 1", "100000, 0"})
    void aForcedDryRunCopiesOnlyASmallMutableState(int length, int dryRuns) {
        AtomicInteger folded = new AtomicInteger();
        StateMachine<Notes> folds = StateMachine.startingFrom(new Notes(new ArrayList<>(List.of("x".repeat(length)))))
                .on(Put.class, (notes, put, meta) -> Applied.of(notes, "fold " + folded.incrementAndGet()))
                .covering(Put.class);

        new LoneMachine(machine(folds, ProductionCodec.of(folds), FeatureLevel.LATEST), memory).dryRun(put(1, 1, 0, 0));

        assertThat(folded).hasValue(dryRuns);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void aDownloadWithoutRoomIsRetriedBeforeItStopsTheReplica(int offset) {
        Peer self = new Peer("n1", ID);
        SnapshotRpc.SnapshotId id = new SnapshotRpc.SnapshotId(new Peer("n2", ID), 9, 0);
        Snapshots core = new Snapshots(self, new SnapshotSettings(1 << 16, Duration.ofSeconds(1), 1 << 30), null);
        LoneMachine host = new LoneMachine(machine(FeatureLevel.LATEST));
        SnapshotsDriver driver = new SnapshotsDriver(new ReplicaId("test", ID, self), core, host, null, memory);
        SnapshotsMessage fetch = new SnapshotsMessage.Fetch(new SnapshotRpc.Held(id, new EntryId(9, 1), 1 << 22));
        Wire chunk =
                new Wire(ID, id.holder(), new SnapshotRpc.SnapshotChunk(id, offset, Blocks.of(new byte[1]), false));
        heapHasRoom = false;

        for (int minute = 1; minute <= 2; minute++) {
            driver.receive(fetch);
            assertThat(core.view(host.nanos()).incoming()).isNotNull();
            driver.receive(chunk);
            driver.receive(chunk);
            assertThat(core.view(host.nanos()).incoming()).isNull();
            host.runUntil(Duration.ofMinutes(minute));
        }

        driver.receive(fetch);
        assertThatThrownBy(() -> driver.receive(chunk)).hasMessageContaining("does not fit in the heap");
    }
}
