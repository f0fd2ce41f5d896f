package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableImport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.HashJob;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.EntityState;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Rules of a Machine whose table is on a simulated disk, which a group that keeps receiving entries would hide. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class TableOnDiskTest {
    private static final UUID ID = new UUID(1, 1);

    record Put(String key, int value) implements Command<Void> {}

    private final StateMachine<Entities<Integer>> folds = Entities.startingFrom(0, Put.class, Put::key)
            .on(Put.class, (value, put, meta) -> Applied.of(put.value()))
            .build();
    private final SimCodec codec = new SimCodec(null, List.of(), true);
    private boolean headsAreUnreadable;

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
    private final TableSnapshots snapshots = new TableSnapshots(
            new TableSnapshots.Settings(folds.initial(), codec, new ChangesBudget(2), 1 << 20, rows -> {}),
            heads,
            new SimDisk().tables().open());

    private Machine<Entities<Integer>> machine() {
        Blueprint<Entities<Integer>> blueprint =
                new Blueprint<>("test", new Peer("n1", ID), folds, codec, MachineSettings.DEFAULT);
        Sessions.Table sessions =
                new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        Members members = Members.NONE.withFeatureLevel(FeatureLevel.LATEST);
        return Machine.restored(
                blueprint,
                new Image<>(EntryId.NONE, members, LogTime.START, 0, 0, sessions, snapshots.initial(folds.initial())));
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
}
