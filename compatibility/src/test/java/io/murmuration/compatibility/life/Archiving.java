package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs {@code backup --follow} beside a life. Only a move of the data may begin a timeline, and each has one base. */
final class Archiving {
    final Path directory;

    private final Cluster cluster;
    private Thread thread;
    private CompletableFuture<ToolRun> run;

    /** The data directories whose base is complete, and the timelines up to theirs. */
    private Path data;

    private List<Path> timelines;

    Archiving(Cluster cluster) {
        this.cluster = cluster;
        this.directory = cluster.newPath("archive");
    }

    void start() {
        String line = "backup --follow --interval 1s --service " + Application.NAME + " --out " + directory;
        run = CompletableFuture.supplyAsync(() -> cluster.admin(line), task -> {
            thread = new Thread(task, "archiver");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Returns all that the archiver has printed. */
    String stop() {
        if (thread == null) {
            return "";
        }
        thread.interrupt();
        return join(run).printed();
    }

    void restart() {
        finish();
        start();
    }

    private void finish() {
        requireRunning();
        stop();
        join(run).succeeds();
    }

    /** Waits for the base after a move, so that all later steps are in the log that a restore replays. */
    void keepUp() throws IOException {
        requireRunning();
        if (!cluster.data().equals(data)) {
            awaitRestorable(Instant.now());
            data = cluster.data();
            timelines = ArchivePaths.timelines(directory);
        }
        assertThat(ArchivePaths.timelines(directory)).as("timelines").isEqualTo(timelines);
    }

    void awaitRestorable(Instant time) {
        eventually(() -> {
            requireRunning();
            assertThat(Archive.read(directory, progress -> {}).intervals())
                    .as("an interval that reaches %s", time)
                    .anyMatch(interval -> !interval.until().isBefore(time));
        });
    }

    private void requireRunning() {
        if (run.isDone()) {
            throw new IllegalStateException(
                    "The archiver has exited with " + join(run).exitCode());
        }
    }

    void finishAndCheck() {
        finish();
        ToolRun.of("check-backup " + directory).succeeds();
    }
}
