package io.murmuration.actor.format;

import io.murmuration.BackupInfo;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.table.TableExport;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.SnapshotRpc.Held;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads backup files:
 *
 * <pre>
 *  u64 magic, u32 version, u32 length of the header, header, u32 CRC32C of all these; the snapshot
 *  header: 16 bytes group id, u64 index, u64 milliseconds since 1970, u64 length and u32 CRC32C of the snapshot,
 *          the group's name in UTF-8
 * </pre>
 */
public final class BackupFormat {
    private static final long MAGIC = 0x4D55_524D_424B_5550L; // MURMBKUP
    private static final int VERSION = 1;
    private static final int PREFIX_BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final int FIELD_BYTES = 5 * Long.BYTES + Integer.BYTES;
    private static final int HEADER_BYTES_MAX = 4 << 10;
    private static final int BUFFER_BYTES = 256 << 10;

    private record Header(BackupInfo info, long snapshotBytes, int checksum) {}

    private BackupFormat() {}

    /** Returns the content of a backup file, which shares the snapshot's blocks. */
    public static SnapshotsMessage.Exported write(String group, UUID id, Held held, Blocks snapshot, long millis) {
        SnapshotsMessage.Exported header = header(group, id, held, null, millis);
        Blocks.Builder file = new Blocks.Builder(Long.MAX_VALUE);
        file.add(header.file());
        file.add(snapshot);
        return new SnapshotsMessage.Exported(header.info(), file.build(), null);
    }

    /** Returns the header of a backup file, and the snapshot that follows it. */
    public static SnapshotsMessage.Exported header(
            String group, UUID id, Held held, @Nullable TableExport snapshot, long millis) {
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        ByteBuffer start = ByteBuffer.allocate(PREFIX_BYTES + FIELD_BYTES + name.length + Integer.BYTES);
        start.putLong(MAGIC).putInt(VERSION).putInt(FIELD_BYTES + name.length);
        start.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        start.putLong(held.id().index()).putLong(millis);
        start.putLong(held.size()).putInt((int) held.id().checksum()).put(name);
        CRC32C checksum = new CRC32C();
        checksum.update(start.array(), 0, start.position());
        start.putInt((int) checksum.getValue());

        BackupInfo info = new BackupInfo(
                group, id.toString(), held.id().index(), Instant.ofEpochMilli(millis), start.capacity() + held.size());
        return new SnapshotsMessage.Exported(info, Blocks.of(start.array()), snapshot);
    }

    /**
     * Streams through a backup file.
     *
     * @param snapshot receives the snapshot, which is valid only if this method returns
     * @throws IOException with a message for the operator
     */
    public static BackupInfo read(Path file, OutputStream snapshot) throws IOException {
        try (InputStream in = open(file)) {
            Header header = header(in, file);
            CRC32C checksum = new CRC32C();
            byte[] buffer = new byte[BUFFER_BYTES];
            long left = header.snapshotBytes();
            while (left > 0) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    long bytes = header.info().bytes();
                    throw unusable(
                            file,
                            String.format(Locale.ROOT, "is truncated: it has %,d of %,d bytes", bytes - left, bytes));
                }
                checksum.update(buffer, 0, read);
                snapshot.write(buffer, 0, read);
                left -= read;
            }
            if ((int) checksum.getValue() != header.checksum()) {
                throw unusable(file, "is corrupt: the checksum of its state does not match");
            }
            if (in.read() >= 0) {
                throw unusable(file, "is corrupt: other data follows the backup");
            }
            return header.info();
        }
    }

    /** Reads only the header of a file, so the rest may be damaged. */
    public static BackupInfo describe(Path file) throws IOException {
        try (InputStream in = open(file)) {
            return header(in, file).info();
        }
    }

    /** Opens a file that {@link #read} has checked, at the first byte of its snapshot. */
    public static InputStream openSnapshot(Path file) throws IOException {
        InputStream in = open(file);
        try {
            var _ = header(in, file);
            return in;
        } catch (IOException unusable) {
            in.close();
            throw unusable;
        }
    }

    private static InputStream open(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory, not a backup file.");
        }
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new IOException("There is no file " + file + ".", e);
        } catch (AccessDeniedException e) {
            throw new IOException("This user may not read " + file + ".", e);
        }
    }

    private static Header header(InputStream in, Path file) throws IOException {
        byte[] prefix = in.readNBytes(PREFIX_BYTES);
        byte[] magic = ByteBuffer.allocate(Long.BYTES).putLong(MAGIC).array();
        int compared = Math.min(prefix.length, magic.length);
        if (!Arrays.equals(prefix, 0, compared, magic, 0, compared)) {
            throw new IOException(file + " is not a Murmuration backup. If it is compressed, unpack it first.");
        }
        if (prefix.length < PREFIX_BYTES) {
            throw unusable(file, "is truncated: it ends within its header");
        }
        int length = ByteBuffer.wrap(prefix).getInt(PREFIX_BYTES - Integer.BYTES);
        if (length < FIELD_BYTES || length > HEADER_BYTES_MAX) {
            throw unusable(file, "is corrupt: the length of its header is invalid");
        }
        ByteBuffer header = ByteBuffer.wrap(in.readNBytes(length + Integer.BYTES));
        if (header.remaining() < length + Integer.BYTES) {
            throw unusable(file, "is truncated: it ends within its header");
        }
        CRC32C checksum = new CRC32C();
        checksum.update(prefix);
        checksum.update(header.slice(0, length));
        if ((int) checksum.getValue() != header.getInt(length)) {
            throw unusable(file, "is corrupt: the checksum of its header does not match");
        }
        int version = ByteBuffer.wrap(prefix).getInt(Long.BYTES);
        if (version != VERSION) {
            throw new IOException(file + " has format version " + version + ", but this build reads version " + VERSION
                    + ". Use the build that wrote it, or a later one.");
        }
        return fields(header.limit(length));
    }

    private static Header fields(ByteBuffer header) {
        long headerEnd = PREFIX_BYTES + (long) header.remaining() + Integer.BYTES;
        UUID id = new UUID(header.getLong(), header.getLong());
        long index = header.getLong();
        Instant taken = Instant.ofEpochMilli(header.getLong());
        long snapshotBytes = header.getLong();
        int checksum = header.getInt();
        String group = StandardCharsets.UTF_8.decode(header).toString();
        return new Header(
                new BackupInfo(group, id.toString(), index, taken, headerEnd + snapshotBytes), snapshotBytes, checksum);
    }

    private static IOException unusable(Path file, String problem) {
        return new IOException(file + " " + problem + ". Copy it again, or use another backup.");
    }
}
