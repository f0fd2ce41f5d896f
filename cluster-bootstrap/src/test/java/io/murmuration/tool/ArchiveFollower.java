package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.data.archive.Archive;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Runs {@code backup --follow} on a thread of the test's JVM. */
final class ArchiveFollower {
    private final Path archive;
    private final FutureTask<CommandRun> task;
    private final Thread thread;

    ArchiveFollower(AdminNodes nodes, String names, Path archive, Object... options) {
        this.archive = archive;
        task = new FutureTask<>(() -> nodes.run(names, "backup --follow --interval 200ms --out " + archive, options));
        thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until the archive restores the present. */
    void awaitNow() {
        Instant now = Instant.now();
        await().atMost(LONG)
                .until(() -> task.isDone()
                        || Archive.read(archive, line -> {}).intervals().stream()
                                .anyMatch(each -> each.until().isAfter(now)
                                        && each.until().isAfter(each.from())));
        if (task.isDone()) {
            assertThat(task).succeedsWithin(LONG).isNull();
        }
    }

    CommandRun stop() throws Exception {
        thread.interrupt();
        return task.get(LONG.toSeconds(), TimeUnit.SECONDS).exits(0);
    }
}
