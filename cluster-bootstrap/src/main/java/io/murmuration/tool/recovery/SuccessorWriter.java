package io.murmuration.tool.recovery;

import io.murmuration.actor.format.RecordSerializer;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TablePrefix;
import io.murmuration.persistence.JournalInspection.Event;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes the replica of a restored or recovered group: first its snapshot, then the records that refer to it. */
public final class SuccessorWriter {
    private final OfflineStorage storage;
    private final String group;
    private final String persistenceId;
    private final Peer self;

    public SuccessorWriter(OfflineStorage storage, String group, String node) {
        this.storage = storage;
        this.group = group;
        this.persistenceId = StoreActor.persistenceId(group, node);
        this.self = new Peer(node, UUID.randomUUID());
    }

    /** The replica, with its new incarnation. */
    Peer self() {
        return self;
    }

    /** Appends the records atomically. */
    public void append(List<StoreRecord> records) {
        RecordSerializer serializer = new RecordSerializer();
        long highest = storage.highestSequenceNr(persistenceId);
        List<Event> events = new ArrayList<>();
        for (StoreRecord record : records) {
            events.add(new Event(
                    highest + events.size() + 1,
                    System.currentTimeMillis(),
                    serializer.identifier(),
                    serializer.manifest(record),
                    ByteBuffer.wrap(serializer.toBinary(record))));
        }
        storage.append(persistenceId, events);
    }

    /**
     * Streams the first snapshot, in one pass over its predecessor's, which it encloses. A {@link TableEnvelope} stays
     * outermost, however, so there it encloses only the head. No replica finds the snapshot before the records name its
     * incarnation.
     */
    void saveSnapshot(RestorePoint start, List<Entry> entries, PreviousSnapshot previous) throws IOException {
        String owner = persistenceId + "|" + self.incarnation();
        TablePrefix table = previous.table();
        long enclosed = table == null ? previous.bytes() : table.headBytes();
        Blocks successor = SnapshotFormat.successorPrefix(start, entries, enclosed);
        long index = start.last().index();
        if (table == null) {
            storage.saveSnapshot(owner, index, successor.size() + enclosed, out -> {
                write(successor, out);
                previous.content().writeTo(out);
            });
            return;
        }
        // A command that is repeated after an interruption replaces its file, and so needs no more space.
        UUID file =
                UUID.nameUUIDFromBytes((previous.owner() + "@" + previous.index()).getBytes(StandardCharsets.UTF_8));
        boolean inline = table.source().isEmpty();
        String source = inline ? file + TableEnvelope.FILE_SUFFIX : table.source();
        TablePrefix prefix = new TablePrefix(table.rows(), table.rowBytes(), successor.size() + enclosed, source);
        storage.saveSnapshot(owner, index, prefix.snapshotBytes(), out -> {
            CRC32C checksum = new CRC32C();
            OutputStream checked = new CheckedOutputStream(out, checksum);
            checked.write(prefix.toBytes());
            write(successor, checked);
            if (inline) {
                // The file is durable before the snapshot that names it.
                storage.saveRows(group, file, rows -> previous.content().writeTo(new HeadCopy(table, rows, checked)));
            } else {
                previous.content().writeTo(new HeadCopy(table, OutputStream.nullOutputStream(), checked));
            }
            out.write(ByteBuffer.allocate(Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt((int) checksum.getValue())
                    .array());
        });
    }

    private static void write(Blocks blocks, OutputStream out) throws IOException {
        for (byte[] block : blocks.arrays()) {
            out.write(block);
        }
    }

    /** Passes a whole envelope to one stream, and its head also to another. */
    private static final class HeadCopy extends OutputStream {
        private final TablePrefix prefix;
        private final OutputStream whole;
        private final OutputStream head;
        private long position;

        HeadCopy(TablePrefix prefix, OutputStream whole, OutputStream head) {
            this.prefix = prefix;
            this.whole = whole;
            this.head = head;
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            whole.write(bytes, offset, length);
            long from = Math.max(position, prefix.size());
            long to = Math.min(position + length, prefix.size() + prefix.headBytes());
            if (from < to) {
                head.write(bytes, offset + (int) (from - position), (int) (to - from));
            }
            position += length;
        }
    }
}
