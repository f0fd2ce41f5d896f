package io.murmuration.tool.backup;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.data.archive.ArchiveRefused;
import io.murmuration.data.archive.Archiver;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Archiver} for {@code backup --follow}, until a signal or an interrupt stops it. */
final class ContinuousBackup implements Archiver.Listener {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final Duration PROGRESS_REPEAT = Duration.ofMinutes(1);
    private static final long EXIT_WAIT_SECONDS = 20;

    /** What is archived, and the nodes that were known at the start. */
    private record Subject(String name, boolean sharded, List<NodeClient> nodes) {}

    private final BackupTaker command;
    private final FollowOptions options;
    private final Path out;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Archiver running;
    private String lastProgress = "";
    private Duration lastProgressAt = Duration.ZERO;

    ContinuousBackup(BackupTaker command, FollowOptions options, Path out) {
        this.command = command;
        this.options = options;
        this.out = out;
    }

    void run() {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // On SIGINT and SIGTERM, the JVM waits until the unfinished files are discarded.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopped.countDown();
            Archiver archiver = running;
            if (archiver != null) {
                archiver.stop();
            }
            ended.completeOnTimeout(false, EXIT_WAIT_SECONDS, TimeUnit.SECONDS).join();
        }));
        String warning = options.warning();
        if (warning != null) {
            event("Warning: " + warning);
        }
        try {
            Subject subject = awaitSubject();
            if (subject != null) {
                follow(subject);
            }
        } catch (ArchiveRefused refused) {
            throw CommandException.unusable(String.valueOf(refused.getMessage()));
        } catch (IOException failure) {
            throw CommandException.unusable("The archive " + out + " cannot be written (" + failure + "). What it"
                    + " holds stays valid. Check the directory, and run the command again. If its disk is full,"
                    + " enlarge that, or move the directory elsewhere, so that a new archive begins. A lower"
                    + " --retention frees only what is older than an existing base backup.");
        } finally {
            ended.complete(true);
        }
    }

    /** A first run reports wrong arguments at once. A later one may begin during an outage, so it waits. */
    private @Nullable Subject awaitSubject() throws IOException {
        while (true) {
            try {
                return findSubject();
            } catch (CommandException failure) {
                if (RemoteCommand.isFinal(failure)
                        || ArchivePaths.timelines(out).isEmpty()) {
                    throw failure;
                }
                progress("Waiting: " + failure.getMessage());
            }
            if (stopsWithin(RETRY_PAUSE)) {
                return null;
            }
        }
    }

    private Subject findSubject() {
        List<NodeClient> listed = command.connection.listed();
        List<NodeClient> nodes = command.connection.discovers() ? new MemberDiscovery(listed).known() : listed;
        String service = command.chosenService(nodes);
        if (service != null) {
            return RemoteCommand.firstAnswer(nodes, node -> {
                List<String> names = node.get("services", ServiceList.class, RemoteCommand.STATUS_TIMEOUT)
                        .names();
                if (!names.contains(service)) {
                    throw CommandException.unknown(
                            "unknown_service",
                            node.url() + " runs no sharded service named " + service + "; it has "
                                    + (names.isEmpty() ? "none" : String.join(", ", names)) + ".");
                }
                return new Subject(service, true, nodes);
            });
        }
        RemoteCommand.Target target = command.locate(nodes);
        if (target.status().service() != null) {
            throw CommandException.unusable("Group " + target.group() + " is part of a sharded service, and cannot be"
                    + " restored alone. Use --service " + target.status().service() + ".");
        }
        return new Subject(target.group(), false, nodes);
    }

    private void follow(Subject subject) throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "murmuration-archiver");
            thread.setDaemon(true);
            return thread;
        });
        HttpArchiveSource source = new HttpArchiveSource(
                command.connection, subject.nodes(), subject.name(), subject.sharded(), command.timeout(), threads);
        Archiver.Host host = new Archiver.Host(
                source,
                InstantSource.system(),
                System::nanoTime,
                new SecureRandom()::nextInt,
                threads,
                threads,
                threads,
                this);
        Instant restorable;
        try (Archiver archiver = Archiver.open(out, options.settings(subject.name()), host)) {
            running = archiver;
            try {
                Duration wait = Duration.ZERO;
                while (!stopsWithin(wait)) {
                    wait = archiver.step();
                }
            } catch (ClosedByInterruptException interrupted) {
                Thread.interrupted();
            } finally {
                running = null;
                stop(threads);
            }
            restorable = archiver.restorable();
        }
        if (restorable != null) {
            command.output.line("%s restores until %s.", out, restorable);
        }
        command.output.document(Output.object()
                .put("directory", out.toString())
                .put("name", subject.name())
                .put("restorableUntil", Objects.toString(restorable, null)));
        // This also flushes the result, which the JVM would not wait for after a signal.
        event("Stopped.");
    }

    private boolean stopsWithin(Duration time) {
        try {
            return stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            return true;
        }
    }

    /** Waits, so that no download creates a file after the directory is unlocked. */
    private static void stop(ExecutorService threads) {
        threads.shutdownNow();
        try {
            var _ = threads.awaitTermination(RemoteCommand.STATUS_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void event(String text) {
        command.output.progress("[" + Instant.now().truncatedTo(ChronoUnit.SECONDS) + "] " + text);
    }

    /** The command runs for months, so a line in which only numbers have changed appears once a minute. */
    @Override
    public void progress(String text) {
        String wording = text.replaceAll("\\d[\\d,.]*", "0");
        if (!wording.equals(lastProgress)
                || command.elapsed().minus(lastProgressAt).compareTo(PROGRESS_REPEAT) >= 0) {
            lastProgress = wording;
            lastProgressAt = command.elapsed();
            event(text);
        }
    }
}
