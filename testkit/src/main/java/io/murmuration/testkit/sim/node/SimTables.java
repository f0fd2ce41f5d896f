package io.murmuration.testkit.sim.node;

import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Image;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.testkit.Reordered;
import io.murmuration.testkit.sim.disk.SimTableDisk;
import io.murmuration.testkit.sim.disk.SimTableFiles;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.Padding;
import io.murmuration.testkit.sim.model.SimCodec;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Connects the production {@link TableSnapshots} to a simulated disk, as SnapshotCoder does. Not thread-safe. */
public final class SimTables implements TableSnapshots.Heads {
    public static final long SNAPSHOT_BYTES_MAX = 1 << 30;
    static final long KEY_BYTES_MAX = 1L << 32;

    final SimTableFiles files;
    final TableSnapshots snapshots;

    private final SimSnapshotReader reader;
    private final SimNode node;

    private SimTables(SimSnapshotReader reader, SimTableFiles files, @Nullable ChangesBudget budget) {
        this.reader = reader;
        this.node = reader.node();
        this.files = files;
        Object initial = Objects.requireNonNull(node.environment().machine(node).initial());
        this.snapshots = new TableSnapshots(
                new TableSnapshots.Settings(
                        initial, new EntityCodec(node), budget, SNAPSHOT_BYTES_MAX, KEY_BYTES_MAX, rows -> {}),
                this,
                files,
                Heap.UNLIMITED);
    }

    /** Begins a run of a replica. */
    static SimTables open(SimSnapshotReader reader) {
        SimNode node = reader.node();
        return new SimTables(
                reader, node.disk().tables().open(), node.environment().tables().budget(node));
    }

    /** Reads the disk as an offline tool does, without affecting a replica that runs on it. */
    static <T> T offline(SimSnapshotReader reader, Function<TableSnapshots, T> reads) {
        SimTableDisk disk = reader.node().disk().tables();
        try (TableSnapshots snapshots = new SimTables(reader, new SimTableFiles(disk), null).snapshots) {
            return disk.inspect(() -> reads.apply(snapshots));
        }
    }

    /** Returns the newest snapshot that can be used, as SnapshotFinder does, or null. */
    @Nullable
    Image<?> loadNewest() {
        for (Blocks stored : node.disk().snapshots().descendingMap().values()) {
            try {
                return snapshots.decode(stored);
            } catch (TableFailed failure) {
                if (failure.kind() != TableFailed.Kind.CORRUPT) {
                    throw failure;
                }
                if (node.disk().tables().isIntact(stored)) {
                    throw Invariant.TABLE_INTACT.violatedBy(
                            node.name() + " cannot load a snapshot that no fault has hit: " + failure.getMessage());
                }
            }
        }
        return null;
    }

    SnapshotSettings settings() {
        Environment environment = node.environment();
        return new SnapshotSettings(
                environment.tables().chunkBytes(environment.limits().chunkBytes()),
                node.group().electionTimeout(),
                SNAPSHOT_BYTES_MAX,
                snapshots.isOnDisk() ? SnapshotSettings.Table.DISK : SnapshotSettings.Table.HEAP);
    }

    @Override
    public Blocks encode(Image<?> withoutTable) {
        SimCodec codec = node.group().codec();
        return codec.encodeSnapshot(
                withoutTable.verified(reader.group(), codec, SNAPSHOT_BYTES_MAX).encoded());
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return reader.image(head, complete);
    }

    /** Every other node gets its entities with another iteration order, as another JVM would. */
    private record EntityCodec(SimNode node) implements Codec {
        @Override
        public Encoded encode(Object entity) {
            Encoded small = node.group().codec().encodeEntity(entity);
            return entity instanceof SimCodec.Sized sized
                    ? Padding.add(
                            small, Math.min(sized.bytes(), node.environment().paddingBytesMax()), node.number())
                    : small;
        }

        @Override
        public Object decode(Encoded encoded) {
            Codec release = node.disk().tables().isInspected()
                    ? node.group().codec()
                    : node.environment().codec(node);
            Object entity = release.decode(encoded);
            if (entity instanceof SimCodec.Sized && !Padding.isIntact(encoded.bytes())) {
                throw Invariant.LOGGED_RESULT.violatedBy(
                        node.label() + " has bytes for " + entity + " that no node has written.");
            }
            boolean reorders = node.number() % 2 == 1
                    && !(entity instanceof TableProfile.FewEntities)
                    && !node.disk().tables().isInspected();
            return reorders ? Reordered.of(entity) : entity;
        }

        @Override
        public byte[] hashState(Object entity, BooleanSupplier cancelled) {
            return node.group().codec().hashState(entity, cancelled);
        }
    }
}
