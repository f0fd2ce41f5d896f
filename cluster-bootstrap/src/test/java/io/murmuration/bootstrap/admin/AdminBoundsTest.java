package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import io.murmuration.DeclinedException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests that clients cannot make a node hold backups or operations without bound. */
final class AdminBoundsTest {
    private static final ActorSystem SYSTEM = ActorSystem.create("bounds");

    private record Endless(BackupInfo info, Source<ByteString, NotUsed> source) implements Backup {
        Endless() {
            this(new BackupInfo("g", "id", 1, Instant.EPOCH, Long.MAX_VALUE), Source.repeat(ByteString.fromInts(1)));
        }
    }

    @AfterAll
    static void terminate() {
        SYSTEM.terminate();
    }

    private static String take(Backups backups) {
        return backups.take(() -> CompletableFuture.completedStage(new Endless()))
                .toCompletableFuture()
                .join()
                .backup();
    }

    @Test
    void refusesABackupWhileTooManyAreHeldButNotAfterFailures() {
        Backups backups = new Backups(SYSTEM, Duration.ofMinutes(1));
        for (int i = 0; i <= Backups.HELD_MAX; i++) {
            assertThat(backups.take(() -> CompletableFuture.failedStage(new DeclinedException("no"))))
                    .isCompletedExceptionally();
        }
        String first = take(backups);
        take(backups);

        assertThatThrownBy(() -> take(backups)).hasMessageContaining("2 backups are in progress");

        backups.download(first).entity().getDataBytes().runWith(Sink.head(), SYSTEM);
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> !take(backups).isEmpty());
        assertThatThrownBy(() -> backups.download(first)).hasMessageContaining("can be downloaded once");
    }

    @Test
    void dropsABackupWhoseDownloadNeverStartsOrStalls() {
        Backups backups = new Backups(SYSTEM, Duration.ofSeconds(1));
        backups.download(take(backups));
        backups.download(take(backups)).entity().getDataBytes().runWith(Sink.never(), SYSTEM);

        // These two keep their slots, so each needs one of the two above.
        for (int i = 0; i < Backups.HELD_MAX; i++) {
            String id =
                    await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> take(backups), taken -> true);
            backups.download(id)
                    .entity()
                    .getDataBytes()
                    .throttle(100, Duration.ofSeconds(1))
                    .runWith(Sink.ignore(), SYSTEM);
        }
    }

    @Test
    void boundsOperationsAndForgetsOnlyFinishedOnes() {
        Operations operations = new Operations(SYSTEM);
        String running = operations.start(() -> work(new CompletableFuture<>()));
        String finished = operations.start(() -> work(CompletableFuture.completedFuture(Documents.object())));
        for (int i = 0; i < 300; i++) {
            operations.start(() -> work(CompletableFuture.completedFuture(Documents.object())));
        }
        for (int i = 1; i < 64; i++) {
            operations.start(() -> work(new CompletableFuture<>()));
        }

        assertThatThrownBy(() -> operations.start(() -> work(new CompletableFuture<>())))
                .hasMessageContaining("64 admin requests are running");
        assertThatThrownBy(() -> operations.await(finished, Duration.ZERO)).hasMessageContaining("does not know");
        assertThat(operations.await(running, Duration.ZERO))
                .succeedsWithin(Duration.ofSeconds(30))
                .matches(response -> response.status().intValue() == 202);
    }

    private static Operations.Work work(CompletableFuture<ObjectNode> result) {
        return new Operations.Work(result, () -> CompletableFuture.completedStage("Working."));
    }
}
