package io.murmuration.persistence.directory;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.journal.SegmentId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code node.id}, a small text file that binds a data directory to its node.
 *
 * <p>It is written after the first segment, so its presence proves that the journal was completely created.
 *
 * @param journal a random id, chosen once and stored in every segment header
 */
public record Identity(String node, UUID journal) {

    /** The name of the file in a data directory. */
    public static final String FILE = "node.id";

    public static final String UNFINISHED_FILE = FILE + SegmentId.UNFINISHED_SUFFIX;
    private static final String TITLE = "murmuration data folder, format 1";
    private static final int BYTES_MAX = 4096;

    /** Reads the identity of a directory; null if the directory has none. */
    public static @Nullable Identity read(Disk disk, Path folder) throws IOException {
        Path path = folder.resolve(FILE);
        if (!disk.exists(path)) {
            return null;
        }
        ByteBuffer buffer = ByteBuffer.allocate(BYTES_MAX);
        try (Disk.File file = disk.openForReading(path)) {
            DiskIo.readFully(file, buffer, 0);
        }
        Identity identity = parse(StandardCharsets.UTF_8.decode(buffer.flip()).toString());
        if (identity == null) {
            throw new DamagedJournalException(path, 0, "the file is not a valid node identity file.");
        }
        return identity;
    }

    private static @Nullable Identity parse(String text) {
        List<String> lines = text.lines().toList();
        if (lines.size() != 4
                || !lines.get(1).startsWith("node=")
                || !lines.get(2).startsWith("journal=")) {
            return null;
        }
        try {
            Identity identity = new Identity(
                    lines.get(1).substring("node=".length()),
                    UUID.fromString(lines.get(2).substring("journal=".length())));
            return identity.text().equals(text) ? identity : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Makes the identity durable in a directory that has none. */
    void write(Disk disk, Path folder) throws IOException {
        DiskIo.replace(disk, folder, FILE, StandardCharsets.UTF_8.encode(text()));
    }

    private String text() {
        String facts = TITLE + "\nnode=" + node + "\njournal=" + journal + "\n";
        CRC32C checksum = new CRC32C();
        checksum.update(facts.getBytes(StandardCharsets.UTF_8));
        return facts + String.format(Locale.ROOT, "crc32c=%08x\n", checksum.getValue());
    }
}
