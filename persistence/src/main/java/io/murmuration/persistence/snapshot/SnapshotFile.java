package io.murmuration.persistence.snapshot;

import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.journal.Checkpoint;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes snapshot files, in this format:
 *
 * <pre>
 *  u64 magic, u32 version, u32 length of the head, u32 CRC32C of these three and of the head
 *  head: persistence id, sequence number, timestamp, metadata, kind, serializer id, manifest, length of the state
 *  blocks of at most 2 MiB of the state: u32 length, u32 CRC32C of block number, length and content; content
 * </pre>
 *
 * <p>Each block has its own checksum, so that corruption is detected before the whole file is read.
 */
public final class SnapshotFile {

    private static final long MAGIC = 0x4D55_524D_534E_4150L; // MURMSNAP
    private static final int VERSION = 2;
    private static final int PREFIX_BYTES = Long.BYTES + 3 * Integer.BYTES;
    private static final int HEAD_BYTES_MAX = 64 << 20;
    private static final int BLOCK_HEAD_BYTES = 2 * Integer.BYTES;
    public static final int BLOCK_BYTES = 2 << 20;

    private SnapshotFile() {}

    /** Thrown when a snapshot file is corrupt. */
    public static final class CorruptSnapshotException extends IOException {

        private static final long serialVersionUID = 1L;

        private final long offset;
        private final String finding;

        CorruptSnapshotException(Path file, long offset, String finding) {
            super(file + " is corrupt at offset " + offset + ": " + finding);
            this.offset = offset;
            this.finding = finding;
        }

        public long offset() {
            return offset;
        }

        public String finding() {
            return finding;
        }
    }

    /** The decoded head: everything except the state. */
    public record Head(SnapshotRecord withoutState, long stateBytes, long end) {}

    static void write(Disk.File file, SnapshotRecord snapshot, Supplier<? extends Checksum> checksums)
            throws IOException {
        List<ByteBuffer> blocks = snapshot.state().blocks();
        int largest = blocks.stream().mapToInt(ByteBuffer::remaining).max().orElse(0);
        BlockWriter writer = writeHead(file, snapshot, snapshot.state().size(), largest, checksums);
        for (ByteBuffer content : blocks) {
            writer.write(content);
        }
    }

    /** Writes the head of a snapshot whose state has the given size. The caller then writes the blocks. */
    public static BlockWriter writeHead(
            Disk.File file,
            SnapshotRecord snapshot,
            long stateBytes,
            int blockBytesMax,
            Supplier<? extends Checksum> checksums)
            throws IOException {
        Checksum checksum = checksums.get();
        ByteBuffer head = encodeHead(snapshot, stateBytes);
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
        prefix.putLong(MAGIC).putInt(VERSION).putInt(head.remaining());
        checksum.reset();
        checksum.update(prefix.duplicate().flip());
        checksum.update(head.duplicate());
        prefix.putInt((int) checksum.getValue()).flip();
        DiskIo.writeFully(file, prefix, 0);
        long position = PREFIX_BYTES + (long) head.remaining();
        DiskIo.writeFully(file, head, PREFIX_BYTES);
        return new BlockWriter(file, checksum, position, blockBytesMax);
    }

    /** Appends the blocks of a state. */
    static final class BlockWriter {
        private final Disk.File file;
        private final Checksum checksum;
        private final ByteBuffer block;
        private long position;
        private int number;

        private BlockWriter(Disk.File file, Checksum checksum, long position, int blockBytesMax) {
            this.file = file;
            this.checksum = checksum;
            this.position = position;
            this.block = ByteBuffer.allocateDirect(BLOCK_HEAD_BYTES + blockBytesMax);
        }

        void write(ByteBuffer content) throws IOException {
            int sum = blockChecksum(checksum, number++, content);
            block.clear();
            block.putInt(content.remaining()).putInt(sum).put(content.duplicate());
            long next = position + block.flip().remaining();
            DiskIo.writeFully(file, block, position);
            position = next;
        }
    }

    /** Reads and checks the head. */
    public static Head readHead(Disk.File file, Path path, Supplier<? extends Checksum> checksums) throws IOException {
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
        int read = DiskIo.readFully(file, prefix, 0);
        prefix.flip();
        if (read < PREFIX_BYTES || prefix.getLong(0) != MAGIC) {
            throw new CorruptSnapshotException(path, 0, "it does not begin with a Murmuration snapshot header.");
        }
        int headBytes = prefix.getInt(12);
        if (headBytes < 0 || headBytes > Math.min(HEAD_BYTES_MAX, file.size() - PREFIX_BYTES)) {
            throw new CorruptSnapshotException(path, 12, "the length of the header is invalid.");
        }
        ByteBuffer head = ByteBuffer.allocate(headBytes);
        DiskIo.readFully(file, head, PREFIX_BYTES);
        head.flip();
        Checksum checksum = checksums.get();
        checksum.update(prefix.slice(0, PREFIX_BYTES - Integer.BYTES));
        checksum.update(head.duplicate());
        if ((int) checksum.getValue() != prefix.getInt(PREFIX_BYTES - Integer.BYTES)) {
            throw new CorruptSnapshotException(path, 0, "the checksum of the header does not match.");
        }
        if (prefix.getInt(8) != VERSION) {
            throw new CorruptSnapshotException(
                    path, 8, "it has the unsupported format version " + prefix.getInt(8) + ".");
        }
        Head decoded;
        try {
            decoded = decodeHead(head, PREFIX_BYTES + (long) headBytes);
        } catch (BufferUnderflowException e) {
            throw new CorruptSnapshotException(path, PREFIX_BYTES, "the fields of the header do not match its length.");
        }
        if (head.hasRemaining() || decoded.stateBytes() < 0) {
            throw new CorruptSnapshotException(path, PREFIX_BYTES, "the header is malformed.");
        }
        return decoded;
    }

    /** Reads and checks a whole snapshot. */
    public static SnapshotRecord read(Disk.File file, Path path, Supplier<? extends Checksum> checksums)
            throws IOException {
        Head head = readHead(file, path, checksums);
        List<ByteBuffer> blocks = new ArrayList<>();
        readBlocks(file, path, head, checksums, ByteBuffer::allocate, block -> {
            // A snapshot of one block is not what fills the heap.
            if (!blocks.isEmpty()) {
                HeapCheck.loaded(path, block.capacity());
            }
            blocks.add(block);
        });
        SnapshotRecord found = head.withoutState();
        SnapshotState none = found.state();
        return new SnapshotRecord(
                found.persistenceId(),
                found.sequenceNr(),
                found.timestamp(),
                found.metadata(),
                new SnapshotState(none.asItIs(), none.serializerId(), none.manifest(), blocks));
    }

    /** Receives the verified blocks of a state. */
    @FunctionalInterface
    public interface BlockSink {
        void accept(ByteBuffer block) throws IOException;
    }

    /** Reads and checks all blocks of the state. {@code buffers} supplies a buffer for each block's length. */
    public static void readBlocks(
            Disk.File file,
            Path path,
            Head head,
            Supplier<? extends Checksum> checksums,
            IntFunction<ByteBuffer> buffers,
            BlockSink sink)
            throws IOException {
        Checksum checksum = checksums.get();
        ByteBuffer blockHead = ByteBuffer.allocate(BLOCK_HEAD_BYTES);
        int number = 0;
        long position = head.end();
        long left = head.stateBytes();
        while (left > 0) {
            int headRead = DiskIo.readFully(file, blockHead.clear(), position);
            // The length is not verified yet, so bound it by the block size and the rest of the state.
            int length = headRead < BLOCK_HEAD_BYTES ? 0 : blockHead.getInt(0);
            boolean possible = length > 0 && length <= Math.min(BLOCK_BYTES, left);
            ByteBuffer block = buffers.apply(possible ? length : 0);
            int read = DiskIo.readFully(file, block, position + BLOCK_HEAD_BYTES);
            block.flip();
            if (!possible
                    || read < length
                    || blockHead.getInt(Integer.BYTES) != blockChecksum(checksum, number, block)) {
                throw new CorruptSnapshotException(
                        path, position, "block " + number + " is incomplete or its checksum does not match.");
            }
            sink.accept(block);
            number++;
            position += BLOCK_HEAD_BYTES + length;
            left -= length;
        }
    }

    private static int blockChecksum(Checksum checksum, int number, ByteBuffer content) {
        checksum.reset();
        checksum.update(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(number)
                .putInt(content.remaining())
                .flip());
        checksum.update(content.duplicate());
        return (int) checksum.getValue();
    }

    private static ByteBuffer encodeHead(SnapshotRecord snapshot, long stateBytes) {
        byte[] id = snapshot.persistenceId().getBytes(StandardCharsets.UTF_8);
        byte[] manifest = snapshot.state().manifest().getBytes(StandardCharsets.UTF_8);
        StoredObject metadata = snapshot.metadata();
        byte[] metadataManifest =
                metadata == null ? new byte[0] : metadata.manifest().getBytes(StandardCharsets.UTF_8);
        int metadataBytes =
                metadata == null ? 0 : 3 * Integer.BYTES + metadataManifest.length + metadata.bytes().length;
        ByteBuffer head = ByteBuffer.allocate(
                3 * Integer.BYTES + 3 * Long.BYTES + 2 + id.length + manifest.length + metadataBytes);
        Checkpoint.putName(head, id);
        head.putLong(snapshot.sequenceNr()).putLong(snapshot.timestamp());
        head.put((byte) (metadata == null ? 0 : 1));
        if (metadata != null) {
            head.putInt(metadata.serializerId());
            Checkpoint.putName(head, metadataManifest);
            head.putInt(metadata.bytes().length).put(metadata.bytes());
        }
        head.put((byte) (snapshot.state().asItIs() ? 1 : 0));
        head.putInt(snapshot.state().serializerId());
        Checkpoint.putName(head, manifest);
        return head.putLong(stateBytes).flip();
    }

    private static Head decodeHead(ByteBuffer head, long end) {
        String id = Checkpoint.readName(head);
        long sequenceNr = head.getLong();
        long timestamp = head.getLong();
        @Nullable StoredObject metadata = null;
        if (head.get() != 0) {
            int serializerId = head.getInt();
            String manifest = Checkpoint.readName(head);
            byte[] bytes = Checkpoint.readBytes(head);
            metadata = new StoredObject(serializerId, manifest, bytes);
        }
        SnapshotState state = new SnapshotState(head.get() != 0, head.getInt(), Checkpoint.readName(head), List.of());
        return new Head(new SnapshotRecord(id, sequenceNr, timestamp, metadata, state), head.getLong(), end);
    }
}
