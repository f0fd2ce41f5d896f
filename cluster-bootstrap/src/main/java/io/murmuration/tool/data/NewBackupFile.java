package io.murmuration.tool.data;

import io.murmuration.BackupInfo;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes a backup file around a snapshot whose size and checksum are known only at its end. */
final class NewBackupFile {
    private NewBackupFile() {}

    /** The file must be empty. It is durable afterwards. */
    static BackupInfo write(
            Path file, String group, UUID id, EntryId last, Instant taken, OfflineStorage.Content snapshot)
            throws IOException {
        BiFunction<Long, Long, SnapshotsMessage.Exported> header = (bytes, checksum) -> BackupFormat.header(
                group,
                id,
                new Held(new SnapshotId(new Peer(group, id), last.index(), checksum), last, bytes),
                null,
                taken.toEpochMilli());
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long start = header.apply(1L, 0L).file().size();
            CRC32C checksum = new CRC32C();
            snapshot.writeTo(new CheckedOutputStream(Channels.newOutputStream(channel.position(start)), checksum));
            SnapshotsMessage.Exported known = header.apply(channel.position() - start, checksum.getValue());
            copy(known.file(), Channels.newOutputStream(channel.position(0)));
            channel.force(true);
            return known.info();
        }
    }

    static void copy(Blocks blocks, OutputStream out) throws IOException {
        for (byte[] block : blocks.arrays()) {
            out.write(block);
        }
    }
}
