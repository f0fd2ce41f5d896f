package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableImport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.disk.SimTableDisk;
import io.murmuration.testkit.sim.disk.SimTableFiles;
import io.murmuration.testkit.sim.model.SimCodec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Crashes a replica at each step of an ingestion in turn, and restarts it. */
final class IngestionCrashTest implements TableSnapshots.Heads {
    private static final int ENTITIES = 12;
    private static final int CHUNK_BYTES = 50;

    /** Before each row, and before and after the end. */
    private static final int STEPS = ENTITIES + 2;

    record Put(String key) implements Command<Void> {}

    private final StateMachine<Entities<Integer>> machine = Entities.startingFrom(0, Put.class, Put::key)
            .on(Put.class, (value, put, meta) -> Applied.of(value))
            .build();
    private final SimCodec codec = new SimCodec(null, List.of(), true);

    private SimTableDisk disk;
    private SimTableFiles files;
    private TableSnapshots replica;
    private int steps;

    @Test
    void aCrashDuringARefillKeepsTheEarlierSnapshotAndTheNextRefillSucceeds() {
        Blocks earlier = snapshotAt(1);
        Blocks later = snapshotAt(2);
        // Two more steps write the index, and make the checkpoint.
        for (int step = 1; step <= STEPS + 2; step++) {
            startEmpty();
            Blocks stored = download(earlier);

            crashAt(step, () -> download(later));

            assertThat(rowsOf(replica.decode(stored))).as("step %d", step).isEqualTo(rowsIn(earlier));
            Blocks refilled = download(later);
            restart();
            assertThat(rowsOf(replica.decode(refilled))).as("step %d", step).isEqualTo(rowsIn(later));
        }
    }

    @Test
    void aCrashDuringTheFirstStartAfterARestoreLosesNoRow() {
        Blocks backup = snapshotAt(1);
        for (int step = 1; step <= STEPS; step++) {
            startEmpty();
            Blocks stored =
                    TableEnvelope.of(backup).withSource(disk.addFile(backup)).toBlocks();

            crashAt(step, () -> replica.decode(stored));

            assertThat(rowsOf(replica.decode(stored))).as("step %d", step).isEqualTo(rowsIn(backup));
        }
    }

    private void startEmpty() {
        disk = new SimDisk().tables();
        restart();
    }

    private void restart() {
        files = disk.open();
        replica = snapshots(new ChangesBudget(1 << 20), files);
    }

    private void crashAt(int step, Runnable work) {
        steps = 0;
        Runnable crash = () -> {
            if (++steps == step) {
                files.close();
                throw new Environment.Crash();
            }
        };
        files.duringIngestion(crash);
        files.duringWrite(crash);
        assertThatThrownBy(work::run).isInstanceOf(Environment.Crash.class);
        restart();
    }

    /** Returns the snapshot that the replica would save. */
    private Blocks download(Blocks snapshot) {
        TableImport download = replica.startImport();
        for (long at = 0; at < snapshot.size(); at += CHUNK_BYTES) {
            download.add(snapshot.slice(at, Math.min(snapshot.size(), at + CHUNK_BYTES)));
        }
        return download.finish().snapshot();
    }

    private TableSnapshots snapshots(ChangesBudget onDisk, SimTableFiles tables) {
        var settings = new TableSnapshots.Settings(machine.initial(), codec, onDisk, 1 << 20, 0, rows -> {});
        return new TableSnapshots(settings, this, tables, Heap.UNLIMITED);
    }

    private TableSnapshots inHeap() {
        return snapshots(null, new SimDisk().tables().open());
    }

    /** Another member's snapshot, whose entities all have the index as their value. */
    private Blocks snapshotAt(int index) {
        TableSnapshots sender = inHeap();
        EntityState<?> state = (EntityState<?>) (Object) sender.initial(machine.initial());
        for (int key = 0; key < ENTITIES; key++) {
            state = (EntityState<?>) state.with(state.table().slot("k" + key).with(index, index));
        }
        Members members = Members.NONE.withFeatureLevel(FeatureLevel.LATEST);
        Sessions.Table sessions = new Sessions.Table(List.of(), List.of());
        return sender.encode(new Image<>(new EntryId(index, 1), members, LogTime.START, 0, 0, sessions, state));
    }

    private List<String> rowsIn(Blocks snapshot) {
        return rowsOf(inHeap().decode(snapshot));
    }

    private static List<String> rowsOf(Image<?> image) {
        List<String> rows = new ArrayList<>();
        try (RowCursor cursor = RowTable.of(image.state()).cursor()) {
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                rows.add(HexFormat.of().formatHex(row.key()) + "="
                        + HexFormat.of().formatHex(row.value()));
            }
        }
        return rows;
    }

    @Override
    public Blocks encode(Image<?> withoutTable) {
        return codec.encodeSnapshot(withoutTable.encoded(new UUID(1, 1), codec, Integer.MAX_VALUE));
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return complete.apply(Image.of((Snapshot) codec.snapshot(head), codec));
    }
}
