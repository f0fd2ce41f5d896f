package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.ChunkReader;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.actor.table.TableImport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.HashJob;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.Succession;
import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.SimCodec;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Rules of a Machine whose table is on a simulated disk, which a group that keeps receiving entries would hide. */
final class TableOnDiskTest {
    private static final UUID ID = new UUID(1, 1);
    private static final long NODE_BYTES = 512 << 10;

    record Put(String key, int value) implements Command<Void> {}

    private int folded;
    private final StateMachine<Entities<Integer>> folds = Entities.startingFrom(0, Put.class, Put::key)
            .on(Put.class, (value, put, meta) -> {
                folded++;
                Applied<Integer, Void> applied = Applied.of(put.value());
                return put.value() == Integer.MIN_VALUE ? applied.delete() : applied;
            })
            .build();
    private final SimCodec codec = new SimCodec(null, List.of(), true);
    private boolean headsAreUnreadable;
    private long freeBytes = Long.MAX_VALUE;

    private final TableSnapshots.Heads heads = new TableSnapshots.Heads() {
        @Override
        public Blocks encode(Image<?> withoutTable) {
            return codec.encodeSnapshot(withoutTable.encoded(ID, codec, Integer.MAX_VALUE));
        }

        @Override
        public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
            if (headsAreUnreadable) {
                throw new Codec.CodecException("unknown head", null);
            }
            return complete.apply(Image.of((Snapshot) codec.snapshot(head), codec));
        }
    };

    /** One change fills the heap for changes. */
    private final ChangesBudget budget = new ChangesBudget(2);

    private final TableSnapshots snapshots = replica(budget);

    private TableSnapshots replica(ChangesBudget shared) {
        return replica(shared, new SimDisk().tables().open());
    }

    private TableSnapshots replica(ChangesBudget shared, TableFiles files) {
        return new TableSnapshots(
                new TableSnapshots.Settings(folds.initial(), codec, shared, 1 << 20, 0, rows -> {}),
                heads,
                files,
                Heap.UNLIMITED);
    }

    private Machine<Entities<Integer>> machine() {
        return machine(snapshots);
    }

    private Machine<Entities<Integer>> machine(TableSnapshots tables) {
        return machine(tables, "test", "n1");
    }

    private Machine<Entities<Integer>> machine(TableSnapshots tables, String group, String node) {
        Blueprint<Entities<Integer>> blueprint =
                new Blueprint<>(group, new Peer(node, ID), folds, codec, MachineSettings.DEFAULT);
        Sessions.Table sessions =
                new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        Members members = Members.NONE.withFeatureLevel(FeatureLevel.LATEST);
        return Machine.restored(
                blueprint,
                new Image<>(EntryId.NONE, members, LogTime.START, 0, 0, sessions, tables.initial(folds.initial())));
    }

    private Entry put(long index, String key, int value) {
        return new Entry(
                new EntryId(index, 1), 0, new Payload.Proposed(1, index, index, codec.encode(new Put(key, value))));
    }

    @Test
    void foldingResumesByItselfWhenASnapshotHasWrittenTheChanges() {
        Machine<Entities<Integer>> machine = machine();
        machine.committed(List.of(put(1, "a", 1), put(2, "b", 2)), false);
        assertThat(machine.slice()).isEmpty();
        assertThat(machine.applied().index()).isEqualTo(1);

        snapshots.encode(machine.appliedState().image());

        assertThat(machine.snapshotEnded(1, true)).contains(new Effect.Continue());
        machine.slice();
        assertThat(machine.state().find("b")).contains(2);
    }

    private TableFiles scarceFiles() {
        TableFiles files = new SimDisk().tables().open();
        return proxy(
                TableFiles.class,
                (_, method, args) -> method.getName().equals("freeBytes") ? freeBytes : method.invoke(files, args));
    }

    /** Its tables refuse every spill, and count the rows. */
    private static TableFiles stalledFiles(AtomicInteger offeredRows) {
        TableFiles files = new SimDisk().tables().open();
        return proxy(TableFiles.class, (_, method, args) -> {
            Object result = method.invoke(files, args);
            return result instanceof TableFiles.Table table ? stalled(table, offeredRows) : result;
        });
    }

    private static TableFiles.Table stalled(TableFiles.Table table, AtomicInteger offeredRows) {
        return proxy(TableFiles.Table.class, (_, method, args) -> {
            if (!method.getName().equals("tryWrite")) {
                return method.invoke(table, args);
            }
            offeredRows.addAndGet(((List<?>) args[0]).size());
            return false;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void aSnapshotBeginsOnlyIfItsCompressedChangesFit() {
        TableSnapshots tables = replica(new ChangesBudget(64 << 20), scarceFiles());
        Machine<Entities<Integer>> machine = machine(tables);
        for (int index = 1; index <= 2_000; index++) {
            UUID noise = UUID.nameUUIDFromBytes(new byte[] {(byte) index, (byte) (index >> 8)});
            machine.committed(List.of(put(index, "a".repeat(150) + noise, 1)), false);
        }
        Image<?> image = machine.appliedState().image();

        for (long free : new long[] {0, 260 << 10}) {
            freeBytes = free;
            assertThatThrownBy(() -> tables.encode(image))
                    .isInstanceOf(Codec.CodecException.class)
                    .hasMessageContaining("remove other files");
        }

        freeBytes = 360 << 10;
        assertThat(TableEnvelope.of(tables.encode(image)).rows()).isEqualTo(2_000);
    }

    @Test
    void aSnapshotOfChangesThatFillTheHeapIsTriedWithoutRoom() {
        freeBytes = 0;
        TableSnapshots tables = replica(budget, scarceFiles());
        Machine<Entities<Integer>> machine = machine(tables);
        machine.committed(List.of(put(1, "a", 1)), false);

        assertThat(TableEnvelope.hasSource(tables.encode(machine.appliedState().image())))
                .isTrue();
    }

    @Test
    void aDryRunWaitsUntilEarlierResultsAreApplied() {
        Machine<Entities<Integer>> machine = machine();
        DryRunner leader = new DryRunner(machine);

        assertThat(leader.request(false, put(1, "a", 1), put(2, "b", 2))).isEqualTo(1);
        assertThat(leader.request(true, put(2, "b", 2))).isZero();
        machine.committed(List.of(put(1, "a", 1)), true);

        assertThat(leader.step()).isEqualTo(1);
    }

    @Test
    void aLeaderFoldsEachCommandOnce() {
        Machine<Entities<Integer>> machine = machine(replica(new ChangesBudget(1 << 20)));
        Entry[] entries = {put(1, "a", 1), put(2, "b", 2), put(3, "a", 3)};

        new DryRunner(machine).request(false, entries);
        machine.committed(List.of(entries), true);

        assertThat(folded).isEqualTo(3);
        assertThat(machine.state().size()).isEqualTo(2);
        assertThat(machine.state().find("a")).contains(3);
    }

    @Test
    void aTableInTheHeapFoldsAgainWhatItHasNoRoomToKeep() {
        Machine<Entities<Integer>> machine = machine(replica(null));
        Entry[] entries = LongStream.rangeClosed(1, 2_000)
                .mapToObj(index -> put(index, "a", (int) index))
                .toArray(Entry[]::new);

        assertThat(new DryRunner(machine).request(false, entries)).isEqualTo(2_000);
        var effects = machine.committed(List.of(entries), true);
        while (effects.contains(new Effect.Continue())) {
            effects = machine.slice();
        }

        assertThat(folded).isStrictlyBetween(2_000, 4_000);
        assertThat(machine.state().find("a")).contains(2_000);
    }

    @Test
    void aDiscardedDryRunIsNotReused() {
        Machine<Entities<Integer>> machine = machine(replica(new ChangesBudget(1 << 20)));
        DryRunner leader = new DryRunner(machine);
        leader.request(false, put(1, "a", 1), put(2, "a", 2));

        leader.request(false, put(1, "a", 3));
        machine.committed(List.of(put(1, "a", 3)), true);

        assertThat(machine.state().find("a")).contains(3);
    }

    @Test
    void aDryRunIsNotReusedForAnotherLeadersEntry() {
        Machine<Entities<Integer>> machine = machine();
        new DryRunner(machine).request(false, put(1, "a", 1));

        machine.committed(List.of(new Entry(new EntryId(1, 2), 0, put(1, "a", 2).payload())), false);

        assertThat(machine.state().find("a")).contains(2);
    }

    @Test
    void dryRunsWaitWhileThoseOfOtherGroupsExceedTheirShares() {
        Machine<Entities<Integer>> machine = machine();
        DryRunner first = new DryRunner(machine);
        DryRunner third = new DryRunner(machine(replica(budget)));
        first.request(false, put(1, "a", 1));
        new DryRunner(machine(replica(budget))).request(false, put(1, "a", 1));

        assertThat(third.request(false, put(1, "a", 1))).isZero();
        machine.committed(List.of(put(1, "a", 1)), true);
        first.step();

        assertThat(third.step()).isEqualTo(1);
    }

    @Test
    void aWaitingDryRunThatTheLogHasOvertakenIsNotRun() {
        Machine<Entities<Integer>> machine = machine();
        DryRunner leader = new DryRunner(machine);
        leader.request(false, put(1, "a", 1));
        assertThat(leader.request(true, put(2, "b", 2))).isZero();

        // The second entry stands for a migration, which is logged without a dry run.
        for (Entry entry : List.of(put(1, "a", 1), put(2, "c", 3))) {
            machine.committed(List.of(entry), true);
            snapshots.encode(machine.appliedState().image());
            machine.snapshotEnded(entry.index(), true);
        }

        assertThat(leader.step()).isZero();
        assertThat(leader.request(false, put(3, "b", 2))).isEqualTo(1);
    }

    @Test
    void groupsWhoseSnapshotsHangOnlyDelayAnother() {
        var machines = List.of(machine(), machine(replica(budget)), machine(replica(budget)));
        List<LoneMachine> hosts = machines.stream().map(LoneMachine::new).toList();
        hosts.forEach(host -> host.commit(put(1, "a", 1)));

        hosts.get(2).runUntil(Duration.ofSeconds(1));
        assertThat(machines.get(2).state().find("a")).isEmpty();

        hosts.get(2).runUntil(Duration.ofSeconds(2));
        assertThat(machines.get(2).state().find("a")).contains(1);
    }

    @Test
    void foldsWaitWhileOtherGroupsExceedTheirShares() {
        var machines = List.of(machine(), machine(replica(budget)), machine(replica(budget)));
        for (Machine<?> machine : machines) {
            assertThat(machine.committed(List.of(put(1, "a", 1)), false)).doesNotContain(new Effect.Continue());
            TableMemory.of(machine.state()).exceeds(TableMemory.Use.CHANGES, machine.excessBytes());
        }
        assertThat(machines).extracting(machine -> machine.applied().index()).containsExactly(1L, 1L, 0L);

        snapshots.close();
        machines.get(2).slice();

        assertThat(machines.get(2).state().find("a")).contains(1);
    }

    @Test
    void aCheckedReplayStaysWithinASmallerShareWithoutASnapshot() {
        List<Entry> entries = List.of(put(1, "a", 1), put(2, "b", 2), put(3, "c", 3));
        Machine<Entities<Integer>> earlier = machine(replica(null));
        ResultTracker results = ResultTracker.attach(earlier, codec.digests(), NotedResults.NONE, List.of());
        earlier.committed(entries, false);
        Machine<Entities<Integer>> machine = machine();
        ResultTracker.attach(
                machine,
                codec.digests(),
                new NotedResults(List.of(results.take().results()), List.of()),
                List.of());

        assertThat(machine.committed(entries.subList(0, 2), false)).noneMatch(Effect.Take.class::isInstance);
        assertThat(machine.appliedState().table().heapBytes()).isZero();

        assertThat(machine.committed(entries.subList(2, 3), false)).anyMatch(Effect.Take.class::isInstance);
        assertThat(machine.state().find("a")).contains(1);
    }

    @Test
    void theHashOfAStateCoversTheRowsOnDisk() {
        Machine<Entities<Integer>> machine = machine();
        machine.committed(List.of(put(1, "a", 1)), false);
        Image<?> image = machine.appliedState().image();
        String unwritten = hash(image);

        Image<?> loaded = snapshots.decode(snapshots.encode(image));
        EntityState<?> entities = (EntityState<?>) loaded.state();
        Image<?> other =
                loaded.withState(entities.with(entities.table().slot("a").with(2, 1)));

        assertThat(hash(loaded)).isEqualTo(unwritten).isNotEqualTo(hash(other));
    }

    @Test
    void anUnreadableHeadEndsADownloadBeforeItsRowsArrive() {
        TableEnvelope envelope = new TableEnvelope(1_000, 100_000, "", Blocks.of(new byte[16]));
        TableWriter writer = new TableWriter(envelope, RowCursor.EMPTY);
        byte[] beginning = writer.next((int) (writer.size() - envelope.rowBytes() - Integer.BYTES));
        TableImport download = snapshots.startImport();
        headsAreUnreadable = true;

        assertThatThrownBy(() -> download.add(Blocks.of(beginning))).hasMessage("unknown head");
    }

    private String hash(Image<?> image) {
        HashJob.Result result = new HashJob(image, false, codec, EntityHash.capture(image.state())).run(() -> false);
        assertThat(result.stage().name()).isEqualTo("HASHED");
        return result.toString();
    }

    @Test
    void theReplayOfARecoveredGroupWritesItsChanges() {
        Machine<Entities<Integer>> machine = machine();
        List<Entry> entries = LongStream.rangeClosed(1, 20)
                .mapToObj(index -> put(index, "k" + index, 7))
                .toList();
        RestorePoint start = new RestorePoint(1, new EntryId(1_000, 2), List.of("n1"), 0, Predecessors.NONE);

        Image<Entities<Integer>> image = Succession.image(
                machine.blueprint(),
                folds.initial(),
                machine.appliedState().image(),
                new SuccessorSnapshot(start, entries, Blocks.of(new byte[0])),
                Members.NONE);

        assertThat(RowTable.of(image.state()).heapBytes()).isZero();
        assertThat(image.state().find("k1")).contains(7);
    }

    @Test
    void anIdleReplicaTakesOneSnapshotWhenItsShareShrinks() {
        ChangesBudget shared = new ChangesBudget(2_000);
        Machine<Entities<Integer>> machine = machine(replica(shared));
        machine.committed(List.of(put(1, "a", 1)), false);
        assertThat(machine.shrinkTable()).isEmpty();

        LongStream.range(0, 50).forEach(each -> replica(shared));

        assertThat(machine.shrinkTable()).singleElement().isInstanceOf(Effect.Take.class);
        machine.snapshotEnded(1, false);
        assertThat(machine.shrinkTable()).isEmpty();
    }

    @Test
    void theChunksOfOneDownloadDoNotEvictThoseOfAnother() {
        Machine<Entities<Integer>> machine = machine();
        machine.committed(List.of(put(1, "a".repeat(50), 1)), false);

        try (ChunkReader chunks = new ChunkReader(
                snapshots.export(snapshots.encode(machine.appliedState().image())), () -> 40)) {
            for (String node : List.of("n2", "n3")) {
                LongStream.range(0, 5).forEach(chunk -> chunks.read(node, 10 * chunk, 10));
            }
            assertThat(chunks.keptBytes()).isEqualTo(80);
        }
    }

    @Test
    void aHotShardBorrowsTheSharesOfIdleOnes() {
        Shard alone = shards(1).get(0);
        alone.write(8_000);
        List<Shard> shards = shards(128);
        // Earlier writes have filled their caches.
        for (int round = 0; round < 20; round++) {
            shards.forEach(shard -> shard.write(1));
        }
        shards.forEach(shard -> shard.taken = 0);
        Shard hot = shards.get(0);

        hot.write(8_000);
        int first = hot.taken;
        hot.write(8_000);

        assertThat(first).isLessThanOrEqualTo(2 * alone.taken + 16);
        assertThat(hot.taken - first).isBetween(alone.taken, 2 * alone.taken + 2);
        assertThat(shards.subList(1, 128)).allMatch(shard -> shard.taken <= 1);
    }

    @Test
    void theNodesLimitHoldsWhenIdleShardsWakeWhileABorrowerHangs() {
        List<Shard> shards = shards(128);
        Shard hot = shards.get(0);
        hot.hangs = true;
        hot.write(4_000);
        assertThat(hot.heapBytes()).isGreaterThan(NODE_BYTES / 3);

        for (int round = 0; round < 60; round++) {
            shards.subList(1, 128).forEach(shard -> shard.write(1));
            long allowed = shards.stream()
                    .mapToLong(shard -> Math.max(shard.heapBytes(), shard.shareBytes()))
                    .sum();
            assertThat(allowed).isLessThan(NODE_BYTES + NODE_BYTES / 32);
        }
        assertThat(shards.subList(1, 128))
                .allMatch(shard -> shard.machine.state().size() == 60);
    }

    @Test
    void aShardThatHasCooledReturnsWhatItBorrowed() {
        List<Shard> shards = shards(128);
        shards.get(0).write(1_500);
        for (int more = 0; more < 1_500 && shards.get(0).heapBytes() < NODE_BYTES / 32; more++) {
            shards.get(0).write(1);
        }
        assertThat(shards.get(0).heapBytes()).isGreaterThanOrEqualTo(NODE_BYTES / 32);

        shards.get(1).write(15_000);

        assertThat(shards.get(0).heapBytes()).isLessThan(NODE_BYTES / 64);
        assertThat(shards.get(1).shareBytes()).isBetween(NODE_BYTES * 45 / 100, NODE_BYTES * 51 / 100);
    }

    @Test
    void aBorrowerStaysWithinTheNodesLimitWhenItsLendersLeave() {
        List<Shard> shards = shards(128);
        shards.get(0).write(100);

        shards.subList(2, 128).forEach(shard -> shard.tables.close());

        assertThat(shards.get(0).shareBytes() + shards.get(1).shareBytes()).isEqualTo(NODE_BYTES);
    }

    @Test
    void changesLeaveTheHeapBetweenSnapshots() {
        Spilling replica = new Spilling();

        for (int count = 0; count < 5_000; count++) {
            assertThat(replica.add()).isFalse();
            assertThat(replica.table().heapBytes()).isLessThan(66 << 10);
        }

        assertThat(replica.machine.state().find("k1")).contains(2);
    }

    @Test
    void shardsAndMembersFillTheirWriteBuffersAtDifferentIndices() {
        Set<Long> indices = new HashSet<>();
        for (Spilling replica : List.of(new Spilling("a", "n1"), new Spilling("a", "n2"), new Spilling("b", "n1"))) {
            while (!replica.add()) {
                assertThat(replica.spilledBytes()).isLessThanOrEqualTo(2 * NODE_BYTES);
            }
            assertThat(replica.table().isSnapshotDue()).isFalse();
            indices.add(replica.machine.applied().index());
        }

        assertThat(indices).hasSize(3);
    }

    @Test
    void aCheckpointHasTheRowsSpilledBeforeItAndNoLaterOnes() {
        Spilling replica = new Spilling();
        replica.add(1_000);
        replica.machine.snapshotNow();
        Image<?> image = replica.machine.appliedState().image();
        String taken = hash(image);

        replica.add(1_000);
        Blocks stored = replica.tables.encode(image);
        replica.machine.snapshotEnded(image.last().index(), true);
        replica.add(1_000);

        assertThat(hash(replica.tables.decode(stored))).isEqualTo(taken);
    }

    @Test
    void theChangesThatWaitedForASlowSnapshotSpillInsteadOfStartingAnother() {
        Spilling replica = new Spilling();
        replica.add();
        assertThat(replica.takes(replica.machine.snapshotNow())).isTrue();
        replica.addUntilSnapshotIsDue();

        assertThat(replica.endSnapshot()).isFalse();

        assertThat(replica.table().changesBytes()).isZero();
        for (long index = 1; index < replica.machine.applied().index(); index++) {
            assertThat(replica.machine.state().find("k" + index)).contains((int) index + 1);
        }
    }

    @Test
    void spillsResumeAfterTheSnapshotThatTheirRefusalCaused() {
        Spilling replica = new Spilling();
        replica.tables.diskIs(DiskLevel.LOW);
        while (!replica.add()) {
            assertThat(replica.spilledBytes()).isZero();
        }
        replica.addUntilSnapshotIsDue();
        replica.tables.diskIs(DiskLevel.AMPLE);

        assertThat(replica.endSnapshot()).isFalse();
    }

    @Test
    void anEngineThatStallsIsNotOfferedItsChangesAgainAtEveryEntry() {
        AtomicInteger offeredRows = new AtomicInteger();
        Spilling replica = new Spilling("test", "n1", stalledFiles(offeredRows));

        replica.add(1_000);

        assertThat(offeredRows).hasValueBetween(1, 2_000);
    }

    @Test
    void changesThatCannotSpillStartTheNextSnapshot() {
        Spilling replica = new Spilling();
        replica.add();
        assertThat(replica.takes(replica.machine.snapshotNow())).isTrue();
        replica.addUntilSnapshotIsDue();
        replica.machine.pauseForCopy(true);

        assertThat(replica.endSnapshot()).isTrue();
    }

    @Test
    void aSpillThatStallsLosesNothing() {
        Spilling replica = new Spilling();

        replica.add(4_000);

        for (int index = 1; index <= 4_000; index++) {
            assertThat(replica.machine.state().find("k" + index)).contains(index + 1);
        }
    }

    @Test
    void aCapturedHashIgnoresLaterSpillsAndAnOldStateRefusesReads() {
        Spilling replica = new Spilling();
        replica.add(500);
        Image<?> image = replica.machine.appliedState().image();
        Entities<Integer> old = replica.machine.state();
        String before = hash(image);
        HashJob job = new HashJob(image, false, codec, EntityHash.capture(old));

        replica.add(1_000);

        assertThat(job.run(() -> false)).hasToString(before);
        assertThatThrownBy(() -> old.find("k600")).hasMessageContaining("moved on");
    }

    @Test
    void nothingSpillsWhileTheStateIsCopied() {
        Spilling replica = new Spilling();
        replica.add();
        replica.machine.snapshotNow();
        replica.add(500);
        replica.machine.snapshotEnded(2, false);

        replica.machine.pauseForCopy(true);
        replica.machine.committed(List.of(new Entry(new EntryId(503, 2), 0, new Payload.NoOp())), false);

        assertThat(replica.machine.applied().index()).isEqualTo(503);
        assertThat(replica.spilledBytes()).isZero();
    }

    @Test
    void hotEntitiesStayInTheHeapUntilOthersFillIt() {
        Spilling replica = new Spilling();
        LongStream.range(0, 3_000).forEach(count -> replica.change("hot" + count % 1_000));
        long spilled = replica.spilledBytes();

        LongStream.range(0, 3_000).forEach(count -> replica.change("hot" + count % 1_000));
        assertThat(replica.spilledBytes()).isEqualTo(spilled);

        replica.add(2_000);
        replica.endSnapshot();
        replica.add(500);
        assertThat(replica.spilledBytes()).isPositive();
    }

    @Test
    void aShortageOfSpaceEndsSpillsWithOneSnapshot() {
        Spilling replica = new Spilling();
        replica.add(500);
        long spilled = replica.spilledBytes();
        assertThat(replica.machine.pulse()).noneMatch(Effect.Take.class::isInstance);

        replica.tables.diskIs(DiskLevel.LOW);

        assertThat(replica.machine.pulse()).anyMatch(Effect.Take.class::isInstance);
        replica.machine.snapshotEnded(replica.machine.applied().index(), false);
        assertThat(replica.machine.pulse()).noneMatch(Effect.Take.class::isInstance);
        replica.add(500);
        assertThat(replica.spilledBytes()).isEqualTo(spilled);
    }

    @Test
    void anIdleReplicaFreesItsWriteBufferWhenItsShareShrinks() {
        Spilling replica = new Spilling();
        replica.add(2_000);

        LongStream.range(0, 50).forEach(each -> replica(replica.memory));

        assertThat(replica.machine.pulse()).anyMatch(Effect.Take.class::isInstance);
    }

    @Test
    void aSnapshotBeginsOnlyIfItsSpilledRowsFit() {
        Spilling replica = new Spilling();
        Random random = new Random(1);
        byte[] noise = new byte[135];
        while (replica.spilledBytes() < 400 << 10) {
            random.nextBytes(noise);
            replica.change(Base64.getEncoder().encodeToString(noise));
        }
        replica.takes(replica.machine.snapshotNow());

        freeBytes = (256 + 130) << 10;
        assertThatThrownBy(replica::endSnapshot).hasMessageContaining("remove other files");

        freeBytes = (256 + 350) << 10;
        replica.endSnapshot();
    }

    @Test
    void aSnapshotBeginsOnlyIfItsSpilledDeletionsFit() {
        Spilling replica = new Spilling();
        Random random = new Random(1);
        byte[] noise = new byte[135];
        List<String> keys = new ArrayList<>();
        while (replica.spilledBytes() < 400 << 10) {
            random.nextBytes(noise);
            keys.add(Base64.getEncoder().encodeToString(noise));
            replica.change(keys.get(keys.size() - 1));
        }
        replica.takes(replica.machine.snapshotNow());
        replica.endSnapshot();
        for (String key : keys.subList(0, 1_000)) {
            replica.machine.committed(
                    List.of(put(replica.machine.applied().index() + 1, key, Integer.MIN_VALUE)), false);
        }
        assertThat(replica.table().size()).isEqualTo(keys.size() - 999);
        assertThat(replica.takes(replica.machine.snapshotNow())).isTrue();

        freeBytes = (256 + 100) << 10;
        assertThatThrownBy(replica::endSnapshot).hasMessageContaining("remove other files");

        freeBytes = (256 + 150) << 10;
        replica.endSnapshot();
    }

    @Test
    void anIdleReplicaRetriesARefusedSnapshotLessAndLessOften() {
        Spilling replica = new Spilling();
        replica.add(500);
        replica.tables.diskIs(DiskLevel.LOW);

        for (int pulses : new int[] {0, 63, 127, 255, 511, 511}) {
            assertThat(replica.pulsesUntilSnapshot()).isEqualTo(pulses);
            replica.machine.snapshotEnded(replica.machine.applied().index(), false);
        }
    }

    @Test
    void anIdleReplicaTakesOneSnapshotIfThatFreesFiles() {
        Spilling replica = new Spilling();
        replica.add(500);
        assertThat(replica.pulsesUntilSnapshot()).isEqualTo(2_000);

        replica.table().backing().compact();

        assertThat(replica.pulsesUntilSnapshot()).isLessThan(32);
        replica.endSnapshot();
        assertThat(replica.pulsesUntilSnapshot()).isEqualTo(2_000);
    }

    @Test
    void spilledGrowthCountsAsWritten() {
        Spilling replica = new Spilling();

        while (replica.spilledBytes() == 0) {
            replica.add();
        }

        assertThat(replica.table().backing().writtenRowBytes())
                .isEqualTo(replica.table().rowBytes());
    }

    /** A Machine after its first snapshot, which has created its table. */
    private final class Spilling {
        final ChangesBudget memory = new ChangesBudget(NODE_BYTES);
        final TableSnapshots tables;
        final Machine<Entities<Integer>> machine;
        private Image<?> taken;

        Spilling() {
            this("test", "n1");
        }

        Spilling(String group, String node) {
            this(group, node, scarceFiles());
        }

        Spilling(String group, String node, TableFiles files) {
            tables = replica(memory, files);
            machine = machine(tables, group, node);
            add();
            takes(machine.snapshotNow());
            endSnapshot();
        }

        private boolean takes(List<Effect> effects) {
            boolean takes = effects.stream().anyMatch(Effect.Take.class::isInstance);
            taken = takes ? machine.appliedState().image() : taken;
            return takes;
        }

        /** Returns whether another begins. */
        boolean endSnapshot() {
            tables.encode(taken);
            return takes(machine.snapshotEnded(taken.last().index(), true));
        }

        /** Adds entities during a snapshot, until they alone would need the next one. */
        void addUntilSnapshotIsDue() {
            long before = table().changesBytes();
            while (table().changesBytes() - before < table().backing().changesBytesMax()) {
                add();
            }
        }

        /** Returns whether a snapshot begins. */
        boolean change(String key) {
            long index = machine.applied().index() + 1;
            return takes(machine.committed(List.of(put(index, key, (int) index)), false));
        }

        boolean add() {
            return change("k" + machine.applied().index());
        }

        void add(int entities) {
            LongStream.range(0, entities).forEach(each -> add());
        }

        /** Returns how many pulses precede the next snapshot, up to 2,000. */
        int pulsesUntilSnapshot() {
            int pulses = 0;
            while (pulses < 2_000 && !takes(machine.pulse())) {
                pulses++;
            }
            return pulses;
        }

        RowTable table() {
            return machine.appliedState().table();
        }

        long spilledBytes() {
            return table().backing().spilledBytes();
        }
    }

    private List<Shard> shards(int count) {
        ChangesBudget shared = new ChangesBudget(NODE_BYTES);
        List<Shard> node = new ArrayList<>();
        while (node.size() < count) {
            node.add(new Shard(replica(shared), node));
        }
        return node;
    }

    /** A driven Machine whose snapshots end at once, unless it hangs. */
    private final class Shard {
        final TableSnapshots tables;
        final Machine<Entities<Integer>> machine;
        final LoneMachine host;
        final List<Shard> node;
        long index;
        int taken;
        boolean hangs;

        Shard(TableSnapshots tables, List<Shard> node) {
            this.tables = tables;
            this.node = node;
            machine = machine(tables);
            host = new LoneMachine(machine);
            host.commit(new Entry(new EntryId(++index, 1), 0, new Payload.NoOp()));
        }

        void write(int entities) {
            for (int count = 0; count < entities; count++) {
                index++;
                host.commit(put(index, "k" + index, 1));
                node.forEach(Shard::run);
            }
        }

        private void run() {
            host.runUntil(Duration.ZERO);
            while (!hangs && !host.toSnapshots.isEmpty()) {
                if (host.toSnapshots.remove() instanceof SnapshotsMessage.Take) {
                    taken++;
                    tables.encode(machine.appliedState().image());
                    machine.snapshotEnded(machine.applied().index(), true);
                    host.toMachine(new MachineMessage.Wake());
                }
            }
        }

        long heapBytes() {
            return machine.appliedState().table().heapBytes();
        }

        long shareBytes() {
            return 2 * machine.appliedState().table().backing().changesBytesMax();
        }
    }
}
