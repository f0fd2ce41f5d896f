package io.murmuration.persistence.journal;

import static io.murmuration.persistence.journal.JournalFixture.FOLDER;
import static io.murmuration.persistence.journal.JournalFixture.endOf;
import static io.murmuration.persistence.journal.JournalFixture.open;
import static io.murmuration.persistence.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.persistence.DiskImage.Outage;
import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.GatedDisk;
import io.murmuration.persistence.directory.Storage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The mark follows the journal in the background. */
final class MarkWriterTest {
    private static final long LARGE = 1 << 20;

    private final FaultyDisk disk = JournalScript.emptyDisk();

    @Test
    void theMarkCatchesUpWithAnIdleJournalAndIsThenLeftAlone() throws Exception {
        JournalSettings defaults = JournalSettings.of(4096, LARGE);
        assertThat(defaults.markIntervalMillis()).isLessThan(1000);
        try (Storage storage = Storage.open(disk, FOLDER, "n1", defaults)) {
            write(storage, "a", 1, "event");

            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            LostEndTest.markedEnd(disk.afterPowerFailure(Outage.DROP_UNFORCED, 0)) == endOf(disk, 1));

            List<String> before = disk.operations();
            storage.journal().updateMark();
            assertThat(disk.operations()).isEqualTo(before);
        }
    }

    @Test
    void writesTakeOneFsyncEachAndDoNotWaitForTheMark() throws Exception {
        GatedDisk gated = new GatedDisk(disk);
        try (Storage storage = open(gated, LARGE)) {
            write(storage, "a", 1, "event");
            CountDownLatch held = gated.holdForces();
            CompletableFuture<Void> update = CompletableFuture.runAsync(storage.journal()::updateMark);
            gated.awaitHeldForce();
            gated.holdForces().countDown(); // lets later fsyncs pass
            int before = gated.forces();

            for (int i = 2; i <= 11; i++) {
                write(storage, "a", i, "event");
            }

            assertThat(gated.forces()).isEqualTo(before + 10);
            assertThat(update).isNotDone();
            held.countDown();
            update.join();
        }
    }
}
