package io.murmuration.data.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.murmuration.core.model.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.Stream;

/** Runs an archiver on one thread, with clocks that the test moves. */
final class ArchiverRig implements Archiver.Listener, Closeable {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    final ScriptedCluster cluster;
    final Path out;
    final List<String> events = new ArrayList<>();
    final Queue<Runnable> downloads = new ArrayDeque<>();
    final Queue<Runnable> checks = new ArrayDeque<>();
    Archiver.Settings settings = new Archiver.Settings("s", INTERVAL, Duration.ofDays(1), Duration.ofDays(7), 1 << 20);
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    String progress = "";
    boolean downloadsWait;
    boolean checksWait;
    private Archiver archiver;
    private long nanos;
    private int ids;

    /** Writes below the build's directory. */
    ArchiverRig(ScriptedCluster cluster) {
        this(cluster, Path.of("target", "archives", UUID.randomUUID().toString()));
        assertDoesNotThrow(() -> Files.createDirectories(out));
    }

    ArchiverRig(ScriptedCluster cluster, Path out) {
        this.cluster = cluster;
        cluster.clock = () -> now;
        this.out = out;
    }

    Archiver archiver() throws IOException {
        if (archiver == null) {
            archiver = Archiver.open(
                    out,
                    settings,
                    new Archiver.Host(
                            cluster,
                            () -> now,
                            () -> nanos,
                            () -> ++ids,
                            Runnable::run,
                            downloads::add,
                            this::check,
                            this));
        }
        return archiver;
    }

    private void check(Runnable task) {
        if (checksWait) {
            checks.add(task);
        } else {
            task.run();
        }
    }

    /** Runs a step after each interval. */
    void rounds(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            var _ = stepAfter(INTERVAL);
        }
    }

    Duration stepAfter(Duration time) throws IOException {
        now = now.plus(time);
        nanos += time.toNanos();
        Duration wait = archiver().step();
        while (!downloadsWait && !downloads.isEmpty()) {
            downloads.remove().run();
        }
        return wait;
    }

    Archive archive() throws IOException {
        return Archive.read(out, line -> {});
    }

    List<Segment> segments(int timeline) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (SegmentFile file :
                ArchivePaths.segments(ArchivePaths.timelines(out).get(timeline))) {
            segments.add(file.describe());
        }
        return segments;
    }

    /** Checks that the newest timeline restores the present, and has exactly the cluster's entries. */
    void assertCurrent() throws IOException {
        List<Interval> intervals = archive().intervals();
        assertThat(intervals).isNotEmpty();
        assertThat(intervals).extracting(Interval::until).contains(now);
        assertThat(archiver().restorable()).isEqualTo(now);
        List<Path> timelines = ArchivePaths.timelines(out);
        for (int log = 0; log < 2; log++) {
            List<Entry> copied = new ArrayList<>();
            long last = 0;
            for (SegmentFile file : ArchivePaths.segments(timelines.get(timelines.size() - 1))) {
                Segment.Part part = file.describe().parts().get(log);
                last = part.last().index();
                for (Segment.Chunk chunk : part.chunks()) {
                    copied.addAll(file.entries(chunk));
                }
            }
            List<Entry> all = (log == 0 ? cluster.first : cluster.second).entries;
            assertThat(last).isEqualTo(all.size());
            assertThat(copied).isEqualTo(all.subList(all.size() - copied.size(), all.size()));
        }
    }

    /** The files and directories whose names match. */
    List<Path> files(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(out)) {
            return all.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    /** Copies the directory as a SIGKILL would leave it. */
    void copyTo(Path copy) throws IOException {
        for (Path file : files("[^.].*")) {
            Files.copy(file, copy.resolve(out.relativize(file).toString()));
        }
    }

    @Override
    public void event(String text) {
        events.add(text);
    }

    @Override
    public void progress(String text) {
        progress = text;
    }

    /** The next step restarts it. */
    @Override
    public void close() throws IOException {
        if (archiver != null) {
            archiver.close();
            archiver = null;
        }
    }
}
