package io.murmuration.persistence.directory;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The file that keeps a node from starting between the acceptance of a journal's lost end and the replacement of its
 * last replica. It lists the ids of the groups that were recovered since, so damage to it makes no replica look safe.
 */
public final class AcceptedLoss {

    public static final String FILE = "recover.incomplete";

    private final Disk disk;
    private final Path folder;

    public AcceptedLoss(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
    }

    public boolean exists() throws IOException {
        return disk.exists(folder.resolve(FILE));
    }

    /** Why no node may start while the file exists. */
    public DamagedJournalException refusal() {
        return new DamagedJournalException(
                folder.resolve(FILE),
                0,
                "the journal has lost its end, and not every replica in it has been recovered or erased since.",
                "Run \"murmuration recover --data-dir " + folder + " --group NAME --accept-loss\" again,"
                        + " which lists the remaining groups. Do not delete"
                        + " this file: their replicas would vote although they have lost data.");
    }

    /** Must be durable before the journal is rewritten, which removes all other evidence of the loss. */
    void begin() throws IOException {
        store(recoveredGroups());
    }

    /** The ids of the groups that were created after the loss. */
    public List<String> recoveredGroups() throws IOException {
        if (!exists()) {
            return List.of();
        }
        try (Disk.File file = disk.openForReading(folder.resolve(FILE))) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            DiskIo.readFully(file, content, 0);
            return StandardCharsets.UTF_8
                    .decode(content.flip())
                    .toString()
                    .lines()
                    .toList();
        }
    }

    /** The caller holds the directory's lock. */
    public void addRecovered(UUID group) throws IOException {
        List<String> groups = new ArrayList<>(recoveredGroups());
        groups.add(group.toString());
        store(groups);
    }

    /** Lets nodes start again. The caller holds the directory's lock. */
    public void complete() throws IOException {
        disk.delete(folder.resolve(FILE));
        disk.forceFolder(folder);
    }

    private void store(List<String> groups) throws IOException {
        DiskIo.replace(disk, folder, FILE, StandardCharsets.UTF_8.encode(String.join("\n", groups)));
    }
}
