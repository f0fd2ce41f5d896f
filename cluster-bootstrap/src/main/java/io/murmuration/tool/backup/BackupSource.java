package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.actor.StoredForms;
import io.murmuration.actor.StoredForms.SnapshotHead;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.table.TablePrefix;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.ByteProgress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A backup file whose checksums have been verified.
 *
 * @param checksum that of its snapshot
 * @param table the first fields of its snapshot if that has entities, otherwise null
 * @param held the work that a restored group starts with held
 */
public record BackupSource(
        Path file,
        BackupInfo info,
        SnapshotHead head,
        long snapshotBytes,
        long checksum,
        @Nullable TablePrefix table,
        Set<HeldWork> held) {
    /** Reads the whole file. */
    public static BackupSource check(Path file, ByteProgress progress) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
            throw new IOException(file + " is not a regular file. A backup is read twice, so save it to a file first.");
        }
        Beginning snapshot = new Beginning();
        CRC32C checksum = new CRC32C();
        BackupInfo info = BackupFormat.read(
                file,
                progress.counting(
                        "Checking " + file, file.toFile().length(), new CheckedOutputStream(snapshot, checksum)));
        try {
            ByteBuffer beginning = ByteBuffer.wrap(snapshot.kept.toByteArray());
            TablePrefix table = TablePrefix.of(beginning);
            if (table != null && (!table.source().isEmpty() || table.snapshotBytes() != snapshot.bytes)) {
                throw new IOException(file + " does not hold the entities that it lists. Use another backup.");
            }
            SnapshotHead head = StoredForms.snapshotHead(beginning.duplicate());
            return new BackupSource(
                    file, info, head, snapshot.bytes, checksum.getValue(), table, StoredForms.heldWork(beginning));
        } catch (CodecException e) {
            throw new IOException(file + " cannot be restored by this build: " + e.getMessage(), e);
        }
    }

    /** Reads one file of a sharded service's backup, which must be the one that the manifest lists. */
    public static BackupSource checkListed(
            Path directory, BackupManifest manifest, BackupInfo listed, ByteProgress progress) throws IOException {
        BackupSource backup = check(BackupManifest.file(directory, manifest.id(), listed.group()), progress);
        if (!backup.info().equals(listed)) {
            throw new IOException(backup.file() + " does not belong here: it holds " + describe(backup.info())
                    + ", but the manifest lists " + describe(listed) + ". Copy the whole directory again.");
        }
        return backup;
    }

    static String describe(BackupInfo info) {
        return String.format(
                Locale.ROOT,
                "group %s (%s) at index %,d, taken %s, %,d bytes",
                info.group(),
                info.groupId(),
                info.index(),
                info.taken(),
                info.bytes());
    }

    /**
     * The start of the new group, which is equal on all nodes that restore this file with the same options.
     *
     * @param layout what else the members must agree on; empty for a group that is not part of a sharded service
     */
    public RestorePoint restorePoint(List<String> members, AdvanceOption advance, String layout) {
        EntryId last = advance.after(head.last().index(), head.last().term());
        String facts = String.join(
                " ",
                info.groupId(),
                head.last().toString(),
                last.toString(),
                Long.toString(info.taken().toEpochMilli()),
                String.join(",", members.stream().sorted().toList()));
        // Two backups of one time can have different outcomes of effects.
        long origin = UUID.nameUUIDFromBytes((facts + " " + checksum + layout).getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
        return new RestorePoint(
                origin,
                last,
                members,
                head.members().featureLevel(),
                SuccessorRecords.restoredFrom(head.members(), head.group(), head.last()));
    }

    /** Reads and verifies the file again. */
    public void copySnapshot(OutputStream out) throws IOException {
        if (!BackupFormat.read(file, out).equals(info)) {
            throw new IOException(file + " was replaced during the restore.");
        }
    }

    /** Counts a snapshot's bytes, and keeps enough of them for its header. */
    private static final class Beginning extends OutputStream {
        private static final int KEPT_BYTES = 256 << 10;

        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private long bytes;

        @Override
        public void write(int octet) {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            kept.write(from, offset, Math.min(length, KEPT_BYTES - kept.size()));
            bytes += length;
        }
    }
}
