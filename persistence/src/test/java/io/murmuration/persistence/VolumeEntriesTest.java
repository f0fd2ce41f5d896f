package io.murmuration.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each data directory may be the root of a volume. */
final class VolumeEntriesTest {
    private static final List<String> DIRECTORIES = List.of(
            "lost+found",
            ".snapshot",
            ".zfs",
            ".Trash-1000",
            "@eaDir",
            "#recycle",
            "~snapshot",
            "$RECYCLE.BIN",
            "System Volume Information",
            "sync.tmp");
    private static final List<String> FILES = List.of(
            ".nfs000000000189806400000085",
            ".DS_Store",
            ".keep",
            "Thumbs.db",
            "desktop.ini",
            "aquota.user",
            "._0000000000000000001.wal",
            "._a@1.snapshot",
            "._unfinished.tmp");
    private static final byte[] APPLE_DOUBLE = {0, 5, 0x16, 7, 0, 2, 0, 0};

    @TempDir
    private Path folder;

    @Test
    void whatAVolumeHoldsIsNeitherCorruptionNorDeleted() throws Exception {
        List<Path> entries = new ArrayList<>();
        for (Path volume : List.of(folder, folder.resolve("journal"), folder.resolve("snapshots"))) {
            for (String name : DIRECTORIES) {
                entries.add(Files.createDirectories(volume.resolve(name).resolve("inside")));
            }
            for (String name : FILES) {
                entries.add(Files.write(volume.resolve(name), APPLE_DOUBLE));
            }
        }

        try (LogCapture log = new LogCapture(SnapshotFolder.class)) {
            try (Storage storage = open()) {
                JournalFixture.write(storage, "a", 1, "one");
            }
            try (Storage storage = open()) {
                assertThat(JournalFixture.events(storage, "a")).containsExactly("1one");
            }
            assertThat(log.messages()).isEmpty();
        }
        try (JournalInspection inspection = JournalInspection.of(folder)) {
            assertThat(inspection.damages()).isEmpty();
            assertThat(inspection.snapshots()).isEmpty();
        }
        assertThat(entries).allMatch(Files::exists);
    }

    @Test
    void aSnapshotWhosePersistenceIdBeginsWithADotIsKept() throws Exception {
        try (Storage storage = open()) {
            SnapshotState state = SnapshotState.of(new StoredObject(7, "m", new byte[1]));
            storage.snapshots().save(new SnapshotRecord("._a", 1, 1, null, state));
        }

        try (Storage storage = open()) {
            assertThat(storage.snapshots().load("._a", SnapshotRange.upTo(1))).isPresent();
        }
    }

    @Test
    void anEmptyVolumeInPlaceOfTheJournalIsStillRefused() throws Exception {
        open().close();
        Files.move(folder.resolve("journal"), folder.resolve("unmounted"));
        Files.createDirectories(folder.resolve("journal").resolve("lost+found"));

        assertThatThrownBy(this::open).hasMessageContaining("all its segments are gone");
    }

    private Storage open() {
        return Storage.open(new LocalDisk(), folder, "n1", JournalFixture.settings(4096));
    }
}
