package io.murmuration.actor.table;

import io.murmuration.actor.memory.Heap;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.NewestEvents;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.table.TableReader;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the snapshots of a machine with entities or a feed, for one run of a replica. A table in the heap
 * is written whole. A table on disk gets its changes and then a checkpoint, which the snapshot names. The snapshot is
 * saved only after that, so its rows and its sessions, timers and effects always belong to the same index. Either kind
 * of replica reads every form. Thread-safe; except for {@link #initial} and {@link #startImport}, the methods block.
 */
public final class TableSnapshots implements AutoCloseable {
    /** Encodes and decodes the rest of a snapshot, as for any other machine. */
    public interface Heads {
        Blocks encode(Image<?> withoutTable);

        /** Passes the stored image through {@code complete}, before it applies any entries of a successor to it. */
        Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete);
    }

    /**
     * What a replica has been started with.
     *
     * @param initial the machine's initial state
     * @param disk the node's heap for changes; null for a table in the heap
     * @param bytesMax the limit of what the snapshot store keeps
     * @param keyBytesMax the disk space for the idempotency keys of all tables on the node
     * @param progress is told now and then how many rows of a stored snapshot have been loaded
     * @param memoryShare the replica's share of the memory for data, once all of the node's replicas run. It may block
     */
    public record Settings(
            Object initial,
            Codec codec,
            @Nullable ChangesBudget disk,
            long bytesMax,
            long keyBytesMax,
            LongConsumer progress,
            LongSupplier memoryShare) {
        public Settings(
                Object initial,
                Codec codec,
                @Nullable ChangesBudget disk,
                long bytesMax,
                long keyBytesMax,
                LongConsumer progress) {
            this(initial, codec, disk, bytesMax, keyBytesMax, progress, () -> Long.MAX_VALUE);
        }
    }

    private static final int PROGRESS_ROWS = 1_000_000;

    private final Settings settings;
    private final Heads heads;
    private final TableFiles files;
    private final Heap heap;
    private final Sources sources;
    private volatile DiskLevel diskLevel = DiskLevel.AMPLE;
    private final TableDamage damage = new TableDamage();
    /** Null for a plain state, whose table holds only its feed. */
    private final @Nullable EntityState<?> entities;

    private final RowTable empty;
    private final ChangesBudget.@Nullable Share share;

    /** The open tables, oldest first. Guarded by itself. */
    private final List<WorkingTable> working = new ArrayList<>();

    private volatile boolean leftovers;
    private volatile boolean droppedEvents;
    private boolean closed;

    public TableSnapshots(Settings settings, Heads heads, TableFiles files, Heap heap) {
        this.heap = heap;
        this.settings = settings;
        this.heads = heads;
        this.files = files;
        this.sources = new Sources(files);
        this.entities = EntityState.in(settings.initial());
        this.empty = entities == null
                ? RowTable.empty(settings.codec())
                : RowTable.empty(settings.codec(), Kinds.of(entities.schema()).initials());
        this.share = settings.disk() == null ? null : settings.disk().join();
    }

    public TableDamage damage() {
        return damage;
    }

    public boolean isOnDisk() {
        return settings.disk() != null;
    }

    /** Whether a download takes little heap, however large it is. */
    public boolean streamsState() {
        return isOnDisk() && entities != null;
    }

    long bytesMax() {
        return settings.bytesMax();
    }

    /** Returns a state that began without a snapshot, with its table where this replica keeps it. */
    public <S> S initial(S state) {
        S encoded = RowTable.encoding(state, settings.codec());
        return entities == null ? encoded : placed(tableOf(encoded)).placedIn(encoded);
    }

    /** Does the same for the feed of a plain state, and replaces a snapshot whose events no other heap could take. */
    public void placeFeed(AppliedState<?> state) {
        if (droppedEvents) {
            state.wantSnapshot();
        }
        RowTable feed = state.feedTable();
        if (feed != null) {
            state.replaceTable(placed(feed));
        }
    }

    private RowTable placed(RowTable table) {
        return isOnDisk() && table.backing() == null ? table.movedTo(newTable()) : table;
    }

    /** Returns the bytes for the snapshot store. */
    public Blocks encode(Image<?> image) {
        RowTable table = entities == null ? Objects.requireNonNullElse(image.feed(), empty) : tableOf(image.state());
        if (entities == null && table.rowBytes() == 0 && !table.isSnapshotDue()) {
            // A release without the feed can read this.
            return heads.encode(image.withFeed(null));
        }
        WorkingTable disk = (WorkingTable) table.backing();
        if (disk != null) {
            if (!damage.exists()) {
                SnapshotRoom.require(files, disk, table, this::isPinned);
            }
            // First, so that the changes leave the heap even if the rest cannot be encoded.
            disk.write(table);
        }
        Blocks head = heads.encode(image.withFeed(null).withState(EntityState.withoutTable(image.state())));
        TableEnvelope envelope = new TableEnvelope(table.size(), table.rowBytes(), "", head);
        if (disk == null) {
            TableWriter writer = new TableWriter(envelope, table.cursor());
            if (writer.size() > settings.bytesMax()) {
                throw new Codec.CodecException(
                        "it exceeds murmuration.snapshot-bytes-max (" + settings.bytesMax()
                                + "); raise that on all nodes, or set murmuration.entities.storage = disk",
                        null);
            }
            // One at a time, so that two snapshots do not count on the same room.
            synchronized (heap) {
                if (!heap.canEncode(writer.size())) {
                    throw new Codec.CodecException("the heap has no room for its " + writer.size() + " bytes", null);
                }
                return writer.rest(settings.bytesMax());
            }
        }
        long index = image.last().index();
        return envelope.withSource(sources.add(index, () -> disk.checkpoint(index)))
                .toBlocks();
    }

    /**
     * Decodes a snapshot that is in memory.
     *
     * @throws TableFailed if its source cannot be read, or the disk cannot take its rows
     * @throws Codec.CodecException if this node cannot read it
     */
    public Image<?> decode(Blocks snapshot) {
        if (!TableEnvelope.isFormatOf(snapshot)) {
            return decodeWithoutRows(snapshot);
        }
        TableEnvelope envelope = TableEnvelope.of(snapshot);
        WorkingTable disk = isOnDisk() ? newTable() : null;
        try {
            Image<?> image = heads.decode(
                    envelope.head(),
                    head -> completed(head, load(snapshot, envelope, head.last().index(), disk)));
            if (!envelope.source().isEmpty()) {
                sources.add(image.last().index(), envelope::source);
                leftovers = files.hasSeveralSources();
            }
            return image;
        } catch (RuntimeException | Error failure) {
            discard(disk);
            throw failure;
        }
    }

    /** A group that is recovered before its first snapshot has only a log, and an unused feed has no rows. */
    Image<?> decodeWithoutRows(Blocks snapshot) {
        if (entities == null) {
            Image<?> plain = heads.decode(snapshot, UnaryOperator.identity());
            return plain.withFeed(placed(Objects.requireNonNullElse(plain.feed(), empty)));
        }
        Image<?> image = heads.decode(snapshot, head -> {
            throw notEntities();
        });
        return image.withState(initial(image.state()));
    }

    private static Codec.CodecException notEntities() {
        return new Codec.CodecException(
                "The snapshot holds a state, but this machine has entities. A group cannot change from one to the"
                        + " other; start the entities under a new group name.",
                null);
    }

    private RowTable load(Blocks snapshot, TableEnvelope envelope, long index, @Nullable WorkingTable disk) {
        String source = envelope.source();
        if (disk == null) {
            return loadIntoHeap(snapshot, envelope, index);
        }
        if (source.isEmpty() || SourceRows.isFile(source)) {
            read(snapshot, envelope, index, disk::importRow);
            disk.endImport();
        } else {
            disk.open(source, index);
        }
        disk.holds(envelope.rowBytes());
        return empty.over(disk, envelope.rows(), envelope.rowBytes());
    }

    private RowTable loadIntoHeap(Blocks snapshot, TableEnvelope envelope, long index) {
        NewestEvents events = eventsToLoad(envelope);
        TableEnvelope expected = new TableEnvelope(
                envelope.rows(), envelope.rowBytes() - events.excessBytes(), envelope.source(), envelope.head());
        try (HeapRows rows = new HeapRows(expected, settings.bytesMax(), heap)) {
            read(snapshot, envelope, index, row -> events.filter(row, rows));
            droppedEvents = events.droppedBytes() > 0;
            return empty.holding(rows.nodes(), envelope.rowBytes() - events.droppedBytes());
        }
    }

    /** The rows of a source come from a restore or a disk, so their events may never have been in a heap. */
    private NewestEvents eventsToLoad(TableEnvelope envelope) {
        long bytesMax = envelope.source().isEmpty()
                ? Long.MAX_VALUE
                : Math.min(
                        FeedRows.heapBytesOf(settings.memoryShare().getAsLong()),
                        FeedRows.snapshotBytesOf(settings.bytesMax()));
        if (envelope.rowBytes() <= bytesMax) {
            return new NewestEvents();
        }
        try (SourceRows source = SourceRows.open(files, envelope.source());
                RowCursor rows = source.cursor()) {
            return new NewestEvents(rows, bytesMax, settings.bytesMax());
        }
    }

    private void read(Blocks snapshot, TableEnvelope envelope, long index, Consumer<Row> each) {
        if (envelope.source().isEmpty()) {
            new TableReader(each).readAll(snapshot);
            return;
        }
        long count = 0;
        long bytes = 0;
        try (SourceRows source = SourceRows.open(files, envelope.source());
                RowCursor rows = source.cursor()) {
            source.requireIndex(index);
            for (Row row = rows.next(); row != null; row = rows.next()) {
                each.accept(row);
                bytes += Row.size(row.key(), row.value());
                if (Row.isEntity(row.key()) && ++count % PROGRESS_ROWS == 0) {
                    settings.progress().accept(count);
                }
            }
            SourceRows.requireFileOf(envelope, rows);
        }
        if (count != envelope.rows() || bytes != envelope.rowBytes()) {
            throw TableFailed.corrupt(envelope.source() + " has other rows than its snapshot has counted", null);
        }
    }

    private Image<?> completed(Image<?> head, RowTable table) {
        if (entities == null) {
            if (table.size() > 0 || head.managed().rows() != null) {
                throw new Codec.CodecException(
                        "The snapshot holds entities, but this machine has another kind of state. A group"
                                + " cannot change from one to the other.",
                        null);
            }
            return head.withFeed(table);
        }
        if (head.managed().rows() == null && table.size() == 0 && table.rowBytes() > 0) {
            throw notEntities();
        }
        return head.withState(EntityState.rewrapped(head.state(), entities.with(table)));
    }

    /** Begins to receive another node's snapshot, on a replica whose table is on disk. */
    public TableImport startImport() {
        return new TableImport(this, newTable());
    }

    /** Throws if this node cannot read a head, so that its rows are not downloaded in vain. */
    void requireReadable(Blocks head) {
        if (entities == null) {
            // It is the whole state, which would be decoded twice.
            return;
        }
        try {
            heads.decode(head, image -> {
                throw new HeadDecoded();
            });
        } catch (HeadDecoded expected) {
            // The entries of a successor can only be applied with the rows.
        }
    }

    private static final class HeadDecoded extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Gives the rows of a download a checkpoint, and returns the snapshot that names it. */
    TableImport.Result finishImport(TableEnvelope envelope, WorkingTable disk) {
        // The entries of a successor are folded while its head is decoded, and must find every row.
        disk.endImport();
        disk.holds(envelope.rowBytes());
        // Those entries may also write rows, so the checkpoint comes first. Until its index is known, it is kept.
        String[] checkpoint = {""};
        Image<?> image;
        try {
            image = heads.decode(envelope.head(), head -> {
                checkpoint[0] = sources.add(
                        Long.MAX_VALUE, () -> disk.checkpoint(head.last().index()));
                return completed(head, empty.over(disk, envelope.rows(), envelope.rowBytes()));
            });
        } catch (RuntimeException | Error failure) {
            if (!checkpoint[0].isEmpty()) {
                sources.delete(checkpoint[0]);
            }
            throw failure;
        }
        String source = sources.add(image.last().index(), () -> checkpoint[0]);
        return new TableImport.Result(image, envelope.withSource(source).toBlocks());
    }

    /** Opens a stored snapshot that has a source; null if that is corrupt, or a later one has replaced it. */
    public @Nullable TableExport export(Blocks snapshot) {
        TableEnvelope envelope = TableEnvelope.of(snapshot);
        try {
            SourceRows rows = sources.open(envelope.source());
            return rows == null ? null : new TableExport(envelope, rows, damage);
        } catch (TableFailed failure) {
            if (damage.report(failure).kind() != TableFailed.Kind.CORRUPT) {
                throw failure;
            }
            return null;
        }
    }

    /** The log is based on a snapshot at or above this index, so the earlier ones are being deleted. */
    public void deleteBelow(long index) {
        sources.deleteBelow(index);
        reclaim();
    }

    /** Whether an earlier run has left sources besides the one from which this run has started. It does not block. */
    public boolean hasLeftovers() {
        return leftovers;
    }

    /** Reports the node's disk space. The less there is, the fewer dead rows are worth a compaction. */
    public void diskIs(DiskLevel level) {
        boolean changed = diskLevel != level;
        diskLevel = level;
        if (changed) {
            reclaim();
        }
    }

    /** Begins to free the space of dead rows, without blocking. */
    public void reclaim() {
        synchronized (working) {
            working.forEach(table -> table.reclaim(diskLevel, this::isPinned));
        }
    }

    private boolean isPinned() {
        return damage.exists() || sources.isReadBelow(Long.MAX_VALUE);
    }

    /** Like {@link #deleteBelow}. Returns whether no transfer or backup still keeps older rows on the disk. */
    public boolean purgeBelow(long index) {
        boolean alone;
        synchronized (working) {
            alone = working.size() <= 1;
        }
        sources.deleteBelow(index);
        boolean gone = alone && !sources.isReadBelow(index);
        if (gone) {
            files.finishDeletions();
        }
        return gone;
    }

    /** A snapshot that was encoded or imported could not be saved. */
    public void unsaved(Blocks snapshot) {
        if (TableEnvelope.hasSource(snapshot)) {
            sources.delete(TableEnvelope.of(snapshot).source());
        }
    }

    private WorkingTable newTable() {
        WorkingTable table = new WorkingTable(
                files, damage, Objects.requireNonNull(share), settings.keyBytesMax(), this::closeBefore);
        synchronized (working) {
            working.add(table);
        }
        return table;
    }

    private void closeBefore(WorkingTable table) {
        List<WorkingTable> earlier;
        synchronized (working) {
            earlier = List.copyOf(working.subList(0, Math.max(0, working.indexOf(table))));
        }
        earlier.forEach(this::discard);
    }

    void discard(@Nullable WorkingTable table) {
        if (table != null) {
            table.close();
            synchronized (working) {
                working.remove(table);
            }
        }
    }

    private static RowTable tableOf(@Nullable Object state) {
        return Objects.requireNonNull(RowTable.of(Objects.requireNonNull(state)));
    }

    /** Ends the run. Its sources remain. */
    @Override
    public void close() {
        synchronized (working) {
            if (!closed && share != null) {
                share.leave();
            }
            closed = true;
        }
        files.close();
    }
}
