package io.murmuration.bootstrap.admin.json;

import io.murmuration.core.model.Blocks;
import io.murmuration.data.archive.ArchiveSource.Batch;
import io.murmuration.data.archive.ArchiveSource.Mark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The response with log entries, which is binary: the fields of a {@link Batch}, a CRC32C of all, and the entries. */
public final class BatchFormat {
    private static final int VERSION = 1;
    private static final int FIELD_BYTES = 2 + 10 * Long.BYTES;
    private static final int HEADER_BYTES = FIELD_BYTES + Integer.BYTES;
    private static final Mark ABSENT = new Mark(-1, 0, 0);

    private BatchFormat() {}

    public static Blocks write(Batch batch) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put((byte) VERSION);
        header.putLong(batch.groupId().getMostSignificantBits());
        header.putLong(batch.groupId().getLeastSignificantBits());
        header.putLong(batch.base());
        put(header, batch.previous() == null ? ABSENT : batch.previous());
        put(header, batch.last() == null ? ABSENT : batch.last());
        header.put((byte) (batch.oversized() ? 1 : 0)).putLong(batch.retainableBytes());
        header.putInt(checksum(header, batch.entries()));
        Blocks.Builder all = new Blocks.Builder(Long.MAX_VALUE);
        all.add(Blocks.of(header.array()));
        all.add(batch.entries());
        return all.build();
    }

    /** The message of a failure is a clause. */
    public static Batch read(Blocks bytes) throws IOException {
        if (bytes.size() < HEADER_BYTES) {
            throw new IOException("the response is truncated");
        }
        ByteBuffer header = ByteBuffer.wrap(bytes.slice(0, HEADER_BYTES).joined());
        Blocks entries = bytes.slice(HEADER_BYTES, bytes.size());
        if (header.get() != VERSION) {
            throw new IOException("the response has an unknown version; use the murmuration command of that release");
        } else if (header.getInt(FIELD_BYTES) != checksum(header, entries)) {
            throw new IOException("the checksum of the response does not match");
        }
        return new Batch(
                new UUID(header.getLong(), header.getLong()),
                header.getLong(),
                mark(header),
                mark(header),
                entries,
                header.get() != 0,
                header.getLong());
    }

    private static void put(ByteBuffer header, Mark mark) {
        header.putLong(mark.index()).putLong(mark.term()).putLong(mark.nonce());
    }

    private static @Nullable Mark mark(ByteBuffer header) {
        Mark mark = new Mark(header.getLong(), header.getLong(), header.getLong());
        return mark.equals(ABSENT) ? null : mark;
    }

    @SuppressWarnings("ByteBufferBackingArray") // both callers wrap a whole array
    private static int checksum(ByteBuffer header, Blocks entries) {
        CRC32C checksum = new CRC32C();
        checksum.update(header.array(), 0, FIELD_BYTES);
        entries.arrays().forEach(checksum::update);
        return (int) checksum.getValue();
    }
}
