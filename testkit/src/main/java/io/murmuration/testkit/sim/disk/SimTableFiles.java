package io.murmuration.testkit.sim.disk;

import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.internal.KeyTree;
import io.murmuration.testkit.sim.disk.SimTableDisk.Flaw;
import io.murmuration.testkit.sim.disk.SimTableDisk.Source;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TableFiles} of one run of a simulated replica. An open table has only memory, so a crash loses all writes
 * that no checkpoint holds. Not thread-safe.
 */
public final class SimTableFiles implements TableFiles {
    /** A read may return fewer bytes than asked for. */
    private static final int READ_BYTES_MAX = 333;

    /** One in this many writes that must not wait meets a stall halfway. */
    private static final int STALL_INTERVAL = 7;

    private final SimTableDisk disk;
    private final List<SimTable> tables = new ArrayList<>();
    private final List<Object> readers = new ArrayList<>();
    private Runnable duringWrite = () -> {};
    private Runnable duringIngestion = () -> {};
    private long deletedBelow;
    private boolean closed;

    public SimTableFiles(SimTableDisk disk) {
        this.disk = disk;
    }

    /** Sets what other threads do while a batch is half written, and after a checkpoint. */
    public void duringWrite(Runnable action) {
        duringWrite = action;
    }

    /** Sets what happens before each row of an ingestion, and before and after its end. */
    public void duringIngestion(Runnable action) {
        duringIngestion = action;
    }

    private void requireOpen() {
        if (closed) {
            throw TableFailed.closed();
        }
    }

    @Override
    public Table create() {
        requireOpen();
        disk.requireRoom();
        return new SimTable(KeyTree.empty(), Flaw.NONE, true);
    }

    @Override
    public Table copyOf(String checkpoint, boolean writable) {
        requireOpen();
        Source source = disk.source(checkpoint);
        disk.requireRoom();
        SimTable copy = new SimTable(source.rows(), source.flaw(), writable);
        copy.replaced = source.replaced();
        copy.shared = true;
        return copy;
    }

    @Override
    public File open(String file) {
        requireOpen();
        return new SimFile(disk.source(file));
    }

    @Override
    public void delete(String source) {
        requireOpen();
        disk.delete(source::equals);
    }

    @Override
    public boolean hasSeveralSources() {
        return disk.copy().size() > 1;
    }

    @Override
    public void retain(Set<String> sources) {
        requireOpen();
        disk.delete(name -> !sources.contains(name));
    }

    @Override
    public void close() {
        closed = true;
        tables.clear();
        readers.clear();
    }

    // ---- for faults and checks

    boolean hasReplacedRows(long before) {
        return tables.stream().anyMatch(table -> table.replaced < before);
    }

    void damage(Flaw flaw) {
        tables.forEach(table -> table.flaw = flaw);
    }

    boolean hasFlaw() {
        return tables.stream().anyMatch(table -> table.flaw != Flaw.NONE);
    }

    long unsharedBytes() {
        return tables.stream()
                .filter(table -> !table.shared)
                .mapToLong(SimTable::diskBytes)
                .sum();
    }

    int tables() {
        return tables.size();
    }

    public int readers() {
        return readers.size();
    }

    /** The highest index below which this run has asked to delete snapshots. */
    long deletedBelow() {
        return deletedBelow;
    }

    public void deletesBelow(long index) {
        deletedBelow = Math.max(deletedBelow, index);
    }

    private final class SimTable implements Table {
        private final boolean writable;
        private final List<SimCursor> cursors = new ArrayList<>();
        private KeyTree<byte[]> rows;

        /** The rows of an ingestion, which take space but cannot be read before its end. */
        private KeyTree<byte[]> incoming = KeyTree.empty();

        /** See {@link Source#replaced}. */
        private long replaced = Long.MAX_VALUE;

        private Flaw flaw;

        /** Whether a checkpoint has its files. */
        private boolean shared;

        private boolean scarce;
        private int tries;

        // Since the last checkpoint.
        private final Set<byte[]> buffered = new TreeSet<>(Arrays::compareUnsigned);
        private boolean compacted;

        SimTable(KeyTree<byte[]> rows, Flaw flaw, boolean writable) {
            this.rows = rows;
            this.flaw = flaw;
            this.writable = writable;
            tables.add(this);
        }

        private void requireUsable() {
            if (!tables.contains(this)) {
                throw TableFailed.closed();
            }
        }

        @Override
        public byte[] get(byte[] key) {
            requireUsable();
            disk.requireReadable(flaw, key);
            KeyTree.Node<byte[]> row = rows.find(key);
            return row == null ? Row.DELETED : Objects.requireNonNull(row.value());
        }

        @Override
        public RowCursor cursor(byte[] from) {
            requireUsable();
            return new SimCursor(rows.from(from));
        }

        @Override
        public RowCursor range(byte[] from, byte[] until, boolean descending) {
            requireUsable();
            return new SimCursor(rows.between(from, until, descending));
        }

        @Override
        public void write(List<Row> batch) {
            requireUsable();
            disk.requireRoom();
            for (int at = 0; at < batch.size(); at++) {
                Row row = batch.get(at);
                if (!writable
                        || (at > 0 && Arrays.compareUnsigned(batch.get(at - 1).key(), row.key()) >= 0)) {
                    throw Invariant.TABLE_INTACT.violatedBy("A table is written out of order, or is read-only.");
                }
                if (at == batch.size() / 2) {
                    duringWrite.run();
                }
                if (row.key().length > 1 && rows.find(row.key()) != null) {
                    replaced = Math.min(replaced, disk.purges);
                }
                buffered.add(row.key());
                rows = row.isDeleted() ? rows.without(row.key()) : rows.with(row.key(), row.value(), 0);
            }
        }

        @Override
        public void ingest(Row row) {
            continueIngestion();
            if (row.isDeleted() || incoming.from(row.key()).hasNext()) {
                throw Invariant.TABLE_INTACT.violatedBy("A table ingests a deletion, or a row out of order.");
            }
            incoming = incoming.with(row.key(), row.value(), 0);
        }

        @Override
        public void endIngestion() {
            continueIngestion();
            rows = incoming;
            incoming = KeyTree.empty();
            duringIngestion.run();
        }

        private void continueIngestion() {
            requireUsable();
            disk.requireRoom();
            if (shared || rows.from(new byte[0]).hasNext()) {
                throw Invariant.TABLE_INTACT.violatedBy("A table that is not new ingests rows.");
            }
            duringIngestion.run();
        }

        @Override
        public boolean tryWrite(List<Row> batch) {
            if (disk.isFull()) {
                return false;
            }
            boolean stalls = ++tries % STALL_INTERVAL == 0;
            write(stalls ? batch.subList(0, batch.size() / 2) : batch);
            return !stalls;
        }

        @Override
        public void bufferedRows(Consumer<Row> each) {
            buffered.stream()
                    .map(key -> new Row(key, get(key)))
                    .filter(row -> !row.isDeleted())
                    .forEach(each);
        }

        @Override
        public boolean keepsReplacedFiles() {
            return compacted;
        }

        @Override
        public void reclaim(DiskLevel level, BooleanSupplier pinned, LongConsumer resized) {
            scarce = level != DiskLevel.AMPLE;
        }

        @Override
        public boolean isReclaiming() {
            return scarce;
        }

        @Override
        public String checkpoint() {
            requireUsable();
            disk.requireRoom();
            shared = true;
            buffered.clear();
            compacted = false;
            String name = disk.addCheckpoint(rows, flaw, replaced);
            duringWrite.run();
            return name;
        }

        /** Nothing decides by it. */
        @Override
        public BooleanSupplier compact() {
            requireUsable();
            disk.requireRoom();
            replaced = Long.MAX_VALUE;
            compacted = true;
            List<SimCursor> earlier = List.copyOf(cursors);
            return () -> {
                requireUsable();
                return Collections.disjoint(earlier, cursors);
            };
        }

        @Override
        public long diskBytes() {
            return SimTableDisk.bytesOf(rows) + SimTableDisk.bytesOf(incoming);
        }

        @Override
        public void close() {
            tables.remove(this);
            readers.removeAll(cursors);
        }

        private final class SimCursor implements RowCursor {
            private final Iterator<KeyTree.Node<byte[]>> nodes;

            SimCursor(Iterator<KeyTree.Node<byte[]>> nodes) {
                this.nodes = nodes;
                cursors.add(this);
                readers.add(this);
            }

            @Override
            public @Nullable Row next() {
                requireUsable();
                if (!cursors.contains(this)) {
                    throw TableFailed.closed();
                }
                if (!nodes.hasNext()) {
                    return null;
                }
                KeyTree.Node<byte[]> node = nodes.next();
                disk.requireReadable(flaw, node.key());
                return new Row(node.key(), Objects.requireNonNull(node.value()));
            }

            @Override
            public void close() {
                cursors.remove(this);
                readers.remove(this);
            }
        }
    }

    private final class SimFile implements File {
        private final Source source;

        SimFile(Source source) {
            this.source = source;
            readers.add(this);
        }

        @Override
        public int read(long offset, byte[] into) {
            if (!readers.contains(this)) {
                throw TableFailed.closed();
            }
            disk.requireReadable(source.flaw() == Flaw.SOME_ROWS ? Flaw.ALL_ROWS : source.flaw(), into);
            long end = Math.min(source.bytes().size(), offset + Math.min(into.length, READ_BYTES_MAX));
            if (end <= offset) {
                return -1;
            }
            byte[] bytes = source.bytes().slice(offset, end).joined();
            System.arraycopy(bytes, 0, into, 0, bytes.length);
            return bytes.length;
        }

        @Override
        public void close() {
            readers.remove(this);
        }
    }
}
