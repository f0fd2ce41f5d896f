package io.murmuration.tool.journal;

import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TablePrefix;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.directory.TableFolder;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The entities of a stored snapshot.
 *
 * @param source the checkpoint or file that holds them, or null if the snapshot does
 * @param snapshotBeginning the first bytes of the snapshot
 */
public record StoredTable(TablePrefix prefix, @Nullable Path source, ByteBuffer snapshotBeginning) {

    /** The CRC32C of any bytes that end with their own. */
    private static final long RESIDUE = 0x4867_4BC7L;

    private static final int BEGINNING_BYTES = 4 << 10;

    /** Returns null unless the snapshot is intact and has entities. */
    public static @Nullable StoredTable of(Path dataFolder, String group, SnapshotEntry snapshot) {
        TablePrefix prefix = prefixOf(snapshot.beginning());
        if (prefix == null) {
            return null;
        }
        String source = prefix.source();
        return new StoredTable(
                prefix,
                source.isEmpty() ? null : TableFolder.of(dataFolder, group).resolve(source),
                snapshot.beginning());
    }

    /** Like a node, the commands treat a snapshot that they cannot parse as one that they cannot use. */
    private static @Nullable TablePrefix prefixOf(ByteBuffer beginning) {
        try {
            return TablePrefix.of(beginning);
        } catch (CodecException malformed) {
            return null;
        }
    }

    /** Whether the entities are in a checkpoint, whose checksums only RocksDB can verify. */
    public boolean isCheckpoint() {
        return source != null && !prefix.source().endsWith(TableEnvelope.FILE_SUFFIX);
    }

    /** Reads the source, and returns a clause that says why it cannot be used, or null if nothing is wrong. */
    public @Nullable String problem(ByteProgress progress) {
        if (source == null) {
            return null;
        }
        try {
            return isCheckpoint() ? checkpointProblem(source) : fileProblem(source, progress);
        } catch (NoSuchFileException missing) {
            return "is missing";
        } catch (IOException e) {
            return "cannot be read (" + e + ")";
        }
    }

    private @Nullable String checkpointProblem(Path checkpoint) throws IOException {
        List<String> names;
        try (Stream<Path> files = Files.list(checkpoint)) {
            names = files.map(file -> String.valueOf(file.getFileName())).toList();
        }
        if (!names.contains("CURRENT")
                || !names.contains(Files.readString(checkpoint.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                        .strip())) {
            return "lacks its manifest";
        }
        return prefix.rowBytes() > 0 && names.stream().noneMatch(name -> name.endsWith(".sst"))
                ? "lacks its table files"
                : null;
    }

    /** Whether the snapshot's head ends with the file's, as far as the beginnings of both show. */
    private boolean isEnclosed(TablePrefix file, byte[] fileBeginning) {
        if (file.headBytes() > prefix.headBytes()) {
            return false;
        }
        long offset = prefix.size() + prefix.headBytes() - file.headBytes();
        long shown = Math.min(snapshotBeginning.limit() - offset, fileBeginning.length - file.size());
        int length = (int) Math.min(file.headBytes(), shown);
        return length <= 0
                || snapshotBeginning
                        .slice((int) offset, length)
                        .equals(ByteBuffer.wrap(fileBeginning, file.size(), length));
    }

    private @Nullable String fileProblem(Path file, ByteProgress progress) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            CRC32C checksum = new CRC32C();
            OutputStream out = progress.counting(
                    "Checking " + file, size, new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
            byte[] beginning = in.readNBytes(BEGINNING_BYTES);
            out.write(beginning);
            in.transferTo(out);
            TablePrefix stored = prefixOf(ByteBuffer.wrap(beginning));
            if (stored == null || stored.snapshotBytes() != size || checksum.getValue() != RESIDUE) {
                return "is truncated or corrupt";
            }
            return stored.rows() == prefix.rows()
                            && stored.rowBytes() == prefix.rowBytes()
                            && isEnclosed(stored, beginning)
                    ? null
                    : "belongs to another snapshot";
        }
    }
}
