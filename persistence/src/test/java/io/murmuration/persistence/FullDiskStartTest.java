package io.murmuration.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.JournalFixture;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A start on a file system of limited size. */
final class FullDiskStartTest {
    private static final int BLOCK = 4096;
    private static final String EVENT = "x".repeat(50_000);

    /** With the rules of Windows, because Jimfs cannot fsync a directory. */
    private final FileSystem volume = Jimfs.newFileSystem(Configuration.windows().toBuilder()
            .setBlockSize(BLOCK)
            .setMaxSize(4 << 20)
            .build());

    private final Path folder = volume.getPath("n1").toAbsolutePath();
    private final Path ballast = volume.getPath("ballast").toAbsolutePath();
    private final Disk disk = new LocalDisk();

    @AfterEach
    void close() throws IOException {
        volume.close();
    }

    @Test
    void aFailedStartLeavesNothingBehindAndNamesTheSpaceWithWhichItSucceeds() throws Exception {
        write(2 << 20, 10);
        leaveFree(25 * BLOCK);
        List<String> before = disk.list(folder.resolve("journal"));

        String message = catchThrowableOfType(StorageException.class, () -> open(2 << 20))
                .getMessage();

        assertThat(disk.list(folder.resolve("journal"))).isEqualTo(before);
        assertThat(disk.usableBytes(folder)).isEqualTo(25 * BLOCK);
        assertThat(message).contains("its disk is full", "102,400 bytes (0.1 MiB) are available");
        long needed = Long.parseLong(
                message.replaceAll(".*needs ([\\d,]+) bytes.*", "$1").replace(",", ""));
        assertThat(needed).isBetween(500_000L, 600_000L);
        leaveFree(needed);
        try (Storage storage = open(2 << 20)) {
            assertThat(JournalFixture.events(storage, "a")).hasSize(10);
        }
    }

    @Test
    void firstStartOnAFullDiskReportsTheSpaceThatItNeeds() throws Exception {
        leaveFree(0);

        assertThatThrownBy(() -> open(2 << 20)).hasMessageContainingAll("The start needs", "and 0 bytes");

        assertThat(disk.list(folder.resolve("journal"))).isEmpty();
    }

    @Test
    void spareSegmentsGiveWayWhenSpaceIsShort() throws Exception {
        write(200_000, 11);
        try (Storage storage = open(200_000)) {
            JournalFixture.delete(storage, "a", 10);
        }
        assertThat(disk.list(folder.resolve("journal"))).anyMatch(name -> name.endsWith(".spare"));
        leaveFree(0);

        try (Storage storage = open(200_000)) {
            assertThat(JournalFixture.events(storage, "a")).hasSize(1);
        }
    }

    private void write(long segmentBytes, int events) throws Exception {
        try (Storage storage = open(segmentBytes)) {
            for (int i = 1; i <= events; i++) {
                JournalFixture.write(storage, "a", i, EVENT);
            }
        }
    }

    private void leaveFree(long bytes) throws IOException {
        Files.deleteIfExists(ballast);
        long free = disk.usableBytes(ballast.getParent());
        Files.write(ballast, new byte[(int) (free - bytes) / BLOCK * BLOCK]);
    }

    private Storage open(long segmentBytes) {
        return Storage.open(disk, folder, "n1", JournalFixture.settings(segmentBytes));
    }
}
