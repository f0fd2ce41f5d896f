package io.murmuration.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.persistence.directory.Identity;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.directory.TableFolder;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.DurableMark;
import io.murmuration.persistence.journal.JournalFixture;
import io.murmuration.persistence.journal.SegmentId;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import io.murmuration.persistence.snapshot.SnapshotRange;
import io.murmuration.persistence.snapshot.SnapshotRecord;
import io.murmuration.persistence.snapshot.SnapshotState;
import io.murmuration.persistence.snapshot.StoredObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    private static final String ID = "00000000-0000-0000-0000-000000000001";

    private static final byte[] APPLE_DOUBLE = {0, 5, 0x16, 7, 0, 2, 0, 0};

    @TempDir
    private Path folder;

    @Test
    void entriesOfAMountedVolumeAreNeitherReportedAsCorruptionNorDeleted() throws Exception {
        List<Path> entries = mountVolumes();

        try (LogCapture log = new LogCapture(SnapshotDirectory.class)) {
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

    @Test
    void aRestoreFillsEmptyVolumesAndKeepsTheirEntriesHoweverItEnds() throws Exception {
        List<Path> entries = mountVolumes();
        List<Path> before = tree();

        restore().close();
        assertThat(tree()).as("after a failed restore").isEqualTo(before);

        try (OfflineStorage interrupted = restore()) {
            interrupted.saveSnapshot("stale", 1, 1, out -> out.write(1));
            interrupted.saveRows("stale", UUID.randomUUID(), out -> out.write(1));
            interrupted.complete();
        }
        Files.createFile(folder.resolve(Storage.INCOMPLETE_FILE));
        assertThatThrownBy(this::open).hasMessageContaining("interrupted");
        assertThatThrownBy(() -> JournalInspection.of(folder)).hasMessageContaining("interrupted");

        try (OfflineStorage repeated = restore()) {
            repeated.complete();
        }
        try (Storage storage = open()) {
            assertThat(storage.snapshots().load("a", SnapshotRange.upTo(1))).isPresent();
            assertThat(storage.snapshots().load("stale", SnapshotRange.upTo(1))).isEmpty();
        }
        assertThat(TableFolder.entries(new LocalDisk(), folder))
                .containsExactly(folder.resolve("tables/a/" + ID + ".rows"));
        assertThat(entries).allMatch(Files::exists);
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal", "tables"})
    void aFailedRestoreKeepsALinkToAVolume(String name, @TempDir Path volume) throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve(name), volume);

        restore().close();

        assertThat(tree()).containsExactly(folder, link);
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void aFailedRestoreRemovesTheTablesThatItCreated() throws Exception {
        restore().close();

        assertThat(tree()).containsExactly(folder);
    }

    @Test
    void aRestoreAcceptsWhatAnInterruptedFirstStartLeaves() throws Exception {
        open().close();
        Files.delete(folder.resolve(DurableMark.FILE));
        Files.move(folder.resolve(Identity.FILE), folder.resolve(Identity.UNFINISHED_FILE));

        try (OfflineStorage storage = restore()) {
            storage.complete();
        }

        try (Storage storage = open()) {
            assertThat(storage.snapshots().load("a", SnapshotRange.upTo(1))).isPresent();
        }
    }

    @Test
    void aRestoreRefusesAJournalVolumeWithDataThoughTheRestIsNew() throws Exception {
        try (Storage storage = open()) {
            JournalFixture.write(storage, "a", 1, "one");
        }
        Files.delete(folder.resolve(DurableMark.FILE));
        Files.delete(folder.resolve(Identity.FILE));
        List<Path> before = tree();

        assertThatThrownBy(this::restore).hasMessageContaining("not empty: it holds journal/" + SegmentId.fileName(1));
        assertThat(tree()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "notes.txt",
                "journal/notes.txt",
                "snapshots/a@1.snapshot",
                "tables/notes.txt",
                "tables/g/" + ID + ".rows",
                "tables/g/" + ID + ".checkpoint"
            })
    void aRestoreNamesTheFileThatIsInItsWay(String name) throws Exception {
        mountVolumes();
        Files.createDirectories(folder.resolve(name).getParent());
        Path file = Files.createFile(folder.resolve(name));

        assertThatThrownBy(this::restore).hasMessageContaining("not empty: it holds " + name + ".");
        assertThat(file).exists();
    }

    private OfflineStorage restore() throws IOException {
        OfflineStorage storage = OfflineStorage.create(folder, "n1");
        storage.saveSnapshot("a", 1, 1, out -> out.write(1));
        storage.saveRows("a", UUID.fromString(ID), out -> out.write(1));
        return storage;
    }

    private List<Path> tree() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.sorted().toList();
        }
    }

    private List<Path> mountVolumes() throws IOException {
        List<Path> entries = new ArrayList<>();
        for (Path volume :
                List.of(folder, folder.resolve("journal"), folder.resolve("snapshots"), folder.resolve("tables"))) {
            for (String name : DIRECTORIES) {
                entries.add(Files.createDirectories(volume.resolve(name).resolve("inside")));
            }
            for (String name : FILES) {
                entries.add(Files.write(volume.resolve(name), APPLE_DOUBLE));
            }
        }
        return entries;
    }

    private Storage open() {
        return Storage.open(new LocalDisk(), folder, "n1", JournalFixture.settings(4096));
    }
}
