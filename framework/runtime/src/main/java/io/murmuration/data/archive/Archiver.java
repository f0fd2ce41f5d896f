package io.murmuration.data.archive;

import io.murmuration.data.archive.ArchiveSource.Layout;
import io.murmuration.data.archive.ArchiveSource.Mark;
import io.murmuration.data.archive.ArchiveSource.Pins;
import io.murmuration.data.archive.ArchiveSource.Position;
import io.murmuration.data.archive.ArchiveSource.Replica;
import io.murmuration.data.archive.ArchiveSource.Unavailable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps bases and the committed log of a group or service in a directory. It has no thread and no clock of its own, so
 * the simulator runs it too. Its process may die at any point. Only {@link #stop} may be called from another thread.
 */
public final class Archiver implements Closeable {
    /** A clock that goes back by at most this much only delays a checkpoint. */
    static final Duration CLOCK_SLACK = Duration.ofSeconds(5);

    private static final long COPY_PAUSE_NANOS = 1_000_000_000;
    private static final long BACKOFF_NANOS_MAX = 1_800_000_000_000L;

    /**
     * The operator's choices.
     *
     * @param name that of the group or service
     * @param interval the time between checkpoints
     * @param segmentBytes the size from which a segment is completed without waiting for a checkpoint
     */
    public record Settings(String name, Duration interval, Duration baseEvery, Duration retention, long segmentBytes) {
        public static final long SEGMENT_BYTES = 64 << 20;
    }

    /**
     * The archiver's surroundings.
     *
     * @param nanos a monotonic clock
     * @param random makes ids unique
     * @param requests runs tasks for which a step waits, so it may run them on the calling thread
     * @param downloads runs the downloads of bases, for which no step waits
     */
    public record Host(
            ArchiveSource source,
            InstantSource clock,
            LongSupplier nanos,
            IntSupplier random,
            Executor requests,
            Executor downloads,
            Listener listener) {}

    /** Receives sentences for the operator, on the archiver's thread. */
    public interface Listener {
        /** Something that has happened once. */
        void event(String text);

        /** The state after a round. */
        void progress(String text);
    }

    private final Settings settings;
    private final Host host;
    private final ArchiveDirectory directory;
    private final TimelineStart start;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile @Nullable Replicas replicas;
    private volatile @Nullable String pinProblem;
    private @Nullable TimelineWriter writer;
    private @Nullable BaseDownload base;
    private String cause = "The archive was created.";
    private @Nullable Instant restorable;
    private long roundAt;
    private long timelineBeganAt;
    private long backoffNanos;

    private Archiver(ArchiveDirectory directory, Settings settings, Host host) {
        this.directory = directory;
        this.settings = settings;
        this.host = host;
        this.start = new TimelineStart(host, directory);
        this.roundAt = host.nanos().getAsLong();
        this.timelineBeganAt = roundAt;
        StoredTimeline newest = directory.newest();
        Segment last = newest == null ? null : newest.last();
        if (newest != null && last != null) {
            List<Mark> ends = last.parts().stream()
                    .map(part -> new Mark(part.last().index(), part.last().term(), part.nonce()))
                    .toList();
            writer = new TimelineWriter(last.timeline(), newest, ends, host, settings.segmentBytes());
            noteRestorable(newest);
            host.listener().event("Continuing timeline " + newest.id() + " after segment " + last.sequence() + ".");
        } else if (newest != null) {
            cause = "The previous timeline has no intact segment.";
        }
    }

    /**
     * Locks the directory, and prepares to continue its newest timeline. It contacts no node.
     *
     * @throws ArchiveRefused if the directory holds something else, or is in use
     */
    public static Archiver open(Path out, Settings settings, Host host) throws IOException {
        return new Archiver(ArchiveDirectory.open(out, settings.name(), host.listener()::event), settings, host);
    }

    /**
     * Does what is due, and returns how long to wait before the next call. After an exception, only close it.
     *
     * @throws IOException if the directory cannot be written
     * @throws ArchiveRefused if the groups cannot be archived
     */
    public Duration step() throws IOException {
        long now = host.nanos().getAsLong();
        if (now - roundAt >= 0) {
            roundAt = now + settings.interval().toNanos();
            round();
        } else if (writer != null && replicas != null) {
            copy(writer, writer.busy(), true);
            endIfBroken(writer);
        }
        long wait = Math.max(0, roundAt - host.nanos().getAsLong());
        boolean busy = writer != null && !writer.busy().isEmpty();
        return Duration.ofNanos(busy ? Math.min(wait, COPY_PAUSE_NANOS) : wait);
    }

    /** Makes the current and all later steps return soon. */
    public void stop() {
        stopping.set(true);
    }

    /** The newest time that this run knows to be restorable. */
    public @Nullable Instant restorable() {
        return restorable;
    }

    private void round() throws IOException {
        // First, because a full disk would otherwise end every run before it frees anything.
        if (directory.prune(directory.plausible(now(), settings.baseEvery()).minus(settings.retention()))) {
            host.listener().event("Deleted the bases and entries that are older than the retention needs.");
        }
        String problem;
        try {
            Replicas found = new Replicas(host.source().survey());
            replicas = found;
            problem = writer == null ? begin(found) : extend(writer, found);
        } catch (Unavailable failure) {
            problem = failure.getMessage();
        }
        if (writer != null && replicas != null && !stopping.get()) {
            pin(writer.timeline().id(), writer.storedIndices());
            if (problem == null) {
                proceedWithBase(writer.files());
            }
        }
        report(problem);
    }

    private @Nullable String begin(Replicas found) throws IOException, Unavailable {
        Layout layout = found.survey().layout();
        Instant began = now();
        List<Position> positions = start.positions(found);
        Instant ended = latest(began, now());
        List<Timeline.Log> logs = IntStream.range(0, positions.size())
                .mapToObj(at -> new Timeline.Log(
                        layout.logs().get(at), positions.get(at).groupId()))
                .toList();
        List<Mark> marks = positions.stream().map(Position::mark).toList();
        StoredTimeline files = directory.create(began, host.random().getAsInt());
        Timeline timeline = new Timeline(files.id(), settings.name(), layout.replicationFactor(), logs, cause);
        writer = new TimelineWriter(timeline, files, marks, host, settings.segmentBytes());
        writer.complete(
                new Segment.Checkpoint(
                        began, ended, marks.stream().map(Mark::index).toList()),
                null);
        timelineBeganAt = host.nanos().getAsLong();
        host.listener().event("Timeline " + files.id() + " begins. " + cause);
        return null;
    }

    /** Returns why there is no new checkpoint, or null. */
    private @Nullable String extend(TimelineWriter current, Replicas found) throws IOException {
        Layout layout = found.survey().layout();
        Timeline timeline = current.timeline();
        if (layout.replicationFactor() != timeline.replicationFactor()
                || !layout.logs()
                        .equals(timeline.logs().stream()
                                .map(Timeline.Log::group)
                                .toList())) {
            return end(current, "The service now has other shards, partitions or replicas.");
        }
        BaseDownload finished = base != null && base.isComplete() ? base : null;
        Segment.Checkpoint previous = current.files().lastCheckpoint();
        Instant began = now();
        Instant earliest = previous == null ? began : previous.ended();
        if (began.isBefore(earliest.minus(CLOCK_SLACK))) {
            return end(current, "The archiver's clock went back from " + earliest + " to " + began + ".");
        }
        current.locate(found, stopping);
        Instant ended = latest(began, now());
        if (current.ended() == null) {
            copy(current, current.incomplete(), false);
        }
        if (endIfBroken(current)) {
            return cause;
        }
        if (stopping.get() || !current.incomplete().isEmpty() || began.isBefore(earliest)) {
            if (current.hasUnstoredEntries()) {
                current.complete(null, null);
            }
            return stopping.get() ? null : Objects.requireNonNullElse(current.problem(), "The clock has gone back.");
        }
        checkpoint(current, new Segment.Checkpoint(began, ended, current.indices()), finished);
        return null;
    }

    private void checkpoint(TimelineWriter current, Segment.Checkpoint checkpoint, @Nullable BaseDownload finished)
            throws IOException {
        Segment.Base named = finished != null && current.contains(finished) ? finished.describe() : null;
        if (finished != null) {
            // From here on, a durable segment may name it, so a failure must not delete it.
            base = null;
            if (named == null) {
                finished.discard();
                host.listener().event("A group was rolled back while a base was taken, so another one follows.");
            }
        }
        current.complete(checkpoint, named);
        noteRestorable(current.files());
        if (named != null) {
            host.listener().event("Base " + named.id() + " is complete, and restores from " + checkpoint.began() + ".");
        }
    }

    private void copy(TimelineWriter current, Collection<LogCopier> logs, boolean ahead) throws IOException {
        Collection<LogCopier> left = logs;
        while (!left.isEmpty() && current.ended() == null && !stopping.get()) {
            left = current.copy(left, ahead, Objects.requireNonNull(replicas), stopping);
            if (current.isSegmentDue() && (ahead || !left.isEmpty())) {
                current.complete(null, null);
                pin(current.timeline().id(), current.storedIndices());
            }
        }
    }

    private boolean endIfBroken(TimelineWriter current) throws IOException {
        String why = current.ended();
        if (why != null) {
            var unused = end(current, why);
        }
        return why != null;
    }

    /** Each timeline costs the service a base, so those that end early delay the next one more and more. */
    private String end(TimelineWriter current, String why) throws IOException {
        if (current.hasUnstoredEntries()) {
            current.complete(null, null);
        }
        closeTimeline();
        cause = why;
        Map<String, Long> released = current.storedIndices();
        released.replaceAll((group, index) -> Long.MAX_VALUE);
        pin(current.timeline().id(), released);
        long now = host.nanos().getAsLong();
        long wait = now - timelineBeganAt > 2 * BACKOFF_NANOS_MAX ? 0 : backoffNanos;
        backoffNanos = Math.min(BACKOFF_NANOS_MAX, Math.max(settings.interval().toNanos(), 2 * wait));
        roundAt = now + wait;
        host.listener()
                .event("Timeline " + current.timeline().id() + " ends. " + why + " The times until the next base cannot"
                        + " be restored."
                        + (wait == 0
                                ? ""
                                : " The next timeline begins in "
                                        + Duration.ofNanos(wait).toSeconds() + " s. If gaps"
                                        + " recur, give the archiver a faster disk or link, or raise"
                                        + " murmuration.log-disk-bytes-max on the nodes."));
        return why;
    }

    private void proceedWithBase(StoredTimeline files) throws IOException {
        StoredTimeline.NamedBase newest = files.currentBase();
        if (base == null
                && (newest == null || !now().isBefore(newest.usableFrom().plus(settings.baseEvery())))) {
            List<String> groups =
                    Objects.requireNonNull(replicas).survey().layout().groups();
            base = new BaseDownload(files, host.random().getAsInt(), groups, host.source());
        }
        if (base != null) {
            base.proceed(() -> Objects.requireNonNull(replicas), host.downloads());
        }
    }

    /** Any replica may be the last one with an entry, so all get the pin. One that misses it gets the next. */
    private void pin(String timeline, Map<String, Long> indices) throws IOException {
        pinProblem = null;
        Map<String, Map<String, Long>> byNode = new LinkedHashMap<>();
        for (Replica replica : Objects.requireNonNull(replicas).survey().replicas()) {
            byNode.computeIfAbsent(replica.node(), node -> new LinkedHashMap<>())
                    .put(replica.group(), indices.getOrDefault(replica.group(), Long.MAX_VALUE));
        }
        long millis = restorable == null ? 0 : restorable.toEpochMilli();
        var unused = new Lanes(host.requests()).run(byNode.entrySet(), stopping::get, node -> {
            try {
                host.source().pin(node.getKey(), new Pins(timeline, node.getValue(), settings.interval(), millis));
            } catch (Unavailable failure) {
                pinProblem = "A node does not keep its log for the archive. " + failure.getMessage();
            }
            return false;
        });
    }

    private void noteRestorable(StoredTimeline files) {
        Segment.Checkpoint checkpoint = files.lastCheckpoint();
        if (checkpoint != null && files.currentBase() != null) {
            restorable = checkpoint.began();
        }
    }

    private void report(@Nullable String problem) {
        StringBuilder text = new StringBuilder(
                restorable == null ? "There is no new restorable time yet." : "Restorable until " + restorable + ".");
        if (writer != null) {
            text.append(String.format(Locale.ROOT, " Copied %,d bytes of entries.", writer.writtenBytes()));
        }
        if (base != null) {
            text.append(' ').append(base.progress());
        }
        if (pinProblem != null) {
            text.append(' ').append(pinProblem);
        }
        String obstacle = problem != null || base == null ? problem : base.problem();
        host.listener().progress(obstacle == null ? text.toString() : text + " Waiting: " + obstacle);
    }

    /** A segment stores milliseconds. */
    private Instant now() {
        return Instant.ofEpochMilli(host.clock().millis());
    }

    private static Instant latest(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private void closeTimeline() throws IOException {
        if (base != null) {
            base.discard();
            base = null;
        }
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    /** Discards unfinished files, and unlocks the directory. The pins stay, so that a restart finds its entries. */
    @Override
    public void close() throws IOException {
        try (directory) {
            closeTimeline();
        }
    }
}
