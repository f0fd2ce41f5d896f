package io.murmuration.testkit.replay;

import io.murmuration.actor.format.RecordedForms;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableExport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.testkit.sim.disk.SimDisk;
import java.util.function.UnaryOperator;

/** Converts between a replica's images and the bytes that it would send to another, with the rows inline. */
final class SnapshotStore implements TableSnapshots.Heads {
    enum Storage {
        HEAP,
        DISK
    }

    private static final long BYTES_MAX = 1 << 30;

    /** So little that changes are written and evicted every few entries. */
    private static final long CHANGES_BYTES = 8 << 10;

    private final Codec codec;
    private final TableSnapshots tables;

    SnapshotStore(Application application, Storage storage) {
        codec = application.codec;
        ChangesBudget budget = storage == Storage.DISK ? new ChangesBudget(CHANGES_BYTES) : null;
        var settings = new TableSnapshots.Settings(
                application.machine.initial(), codec, budget, BYTES_MAX, BYTES_MAX, rows -> {});
        tables = Blueprint.hasTable(application.machine.options())
                ? new TableSnapshots(settings, this, new SimDisk().tables().open(), Heap.UNLIMITED)
                : null;
    }

    Blocks write(Image<?> image) {
        Blocks stored = tables == null ? encode(image) : tables.encode(image);
        if (!TableEnvelope.hasSource(stored)) {
            return stored;
        }
        try (TableExport export = tables.export(stored);
                TableExport.Stream stream = export.open()) {
            return Blocks.of(stream.next(Integer.MAX_VALUE));
        }
    }

    Image<?> read(Blocks snapshot) {
        return tables == null ? decode(snapshot, UnaryOperator.identity()) : tables.decode(snapshot);
    }

    @Override
    public Blocks encode(Image<?> image) {
        Blocks current = SnapshotFormat.toBlocks(
                image.verified(DrivenReplica.GROUP, codec, BYTES_MAX).encoded(), BYTES_MAX);
        // After this round trip, the recorded checksums show that the current format loses nothing at any level.
        return RecordedForms.of(SnapshotFormat.fromBlocks(current));
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return complete.apply(Image.of(SnapshotFormat.fromBlocks(head), codec));
    }
}
