package io.murmuration.persistence.journal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the records of one write group in a direct buffer.
 *
 * <p>This is a hot path: the buffer is reused between groups, and nothing is allocated per record. Not thread-safe.
 */
final class GroupBuffer {

    private static final int CAPACITY_FIRST_MAX = 256 << 10;
    private static final int CAPACITY_KEPT = 8 << 20;
    private static final int CAPACITY_MAX = Integer.MAX_VALUE - 8;
    private static final byte[] ZEROS = new byte[8 << 10];

    private final RecordFrame frame;
    private final int capacityFirst;
    private ByteBuffer buffer;
    private @Nullable SegmentId segment;
    private long position;
    private long groupStart;
    private int recordStart;

    GroupBuffer(JournalSettings settings) {
        this.frame = new RecordFrame(settings.checksums());
        this.capacityFirst = Math.min(CAPACITY_FIRST_MAX, settings.groupBytes());
        this.buffer = ByteBuffer.allocateDirect(capacityFirst);
    }

    /** Empties the buffer for records that will be written at a position. */
    void begin(SegmentId target, long at, long group) {
        if (buffer.capacity() > CAPACITY_KEPT) {
            buffer = ByteBuffer.allocateDirect(capacityFirst);
        }
        buffer.clear();
        segment = target;
        position = at;
        groupStart = group;
    }

    /** Begins a record and returns the buffer, positioned for its body. */
    ByteBuffer beginRecord(long bodyBytes) {
        reserve(RecordFrame.framedBytes(bodyBytes));
        recordStart = buffer.position();
        return buffer.position(recordStart + RecordFrame.HEADER_BYTES);
    }

    private void reserve(long bytes) {
        int needed = Math.toIntExact(buffer.position() + bytes);
        if (needed > buffer.capacity()) {
            // What follows a large record must not double its buffer.
            long grown = (long) buffer.capacity() + Math.min(buffer.capacity(), CAPACITY_KEPT);
            int capacity = (int) Math.min(CAPACITY_MAX, Math.max((long) needed + ZEROS.length, grown));
            buffer = ByteBuffer.allocateDirect(capacity).put(buffer.flip());
        }
    }

    /** Ends the record and returns the offset in the file at which it begins. */
    long endRecord(RecordKind kind) {
        if (segment == null) {
            throw new IllegalStateException("A record was written before its write group began.");
        }
        long at = position + recordStart;
        frame.seal(buffer, recordStart, kind, segment, at, groupStart);
        return at;
    }

    int bytes() {
        return buffer.position();
    }

    /** The bytes to write. */
    ByteBuffer content() {
        return buffer.duplicate().flip();
    }

    /** The bytes to write, followed by less than 8 KiB of zeros that are not part of the write group. */
    ByteBuffer contentAndZeros(int zeros) {
        reserve(zeros);
        int bytes = buffer.position();
        buffer.put(bytes, ZEROS, 0, zeros);
        return buffer.duplicate().limit(bytes + zeros).position(0);
    }
}
