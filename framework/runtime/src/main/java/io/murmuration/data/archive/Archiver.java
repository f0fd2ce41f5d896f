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
    private static final Duration SKEW_TOLERATED = Duration.ofMinutes(1);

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
     * @param checks reads stored files, for which no step waits. It may run that on the calling thread
     */
    public record Host(
            ArchiveSource source,
            InstantSource clock,
            LongSupplier nanos,
            IntSupplier random,
            Executor requests,
            Executor downloads,
            Executor checks,
            Listener listener) {}

    /** Receives sentences for the operator, on the archiver's thread. */
    public interface Listener {
        /** Something that has happened once. */
        void event(String text);

        /** The state after a round. */
        void progress(String text);
    }

    /** When a checkpoint began, by both clocks. */
    private record Moment(Instant time, long nanos) {}

    private final Settings settings;
    private final Host host;
    private final ArchiveDirectory directory;
    private final TimelineStart start;
    private final Retention retention;
    private final Backoff timelineBackoff;
    private final Backoff baseBackoff;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile @Nullable Replicas replicas;
    private volatile @Nullable String pinProblem;
    private @Nullable TimelineWriter writer;
    private @Nullable BaseDownload base;
    private String cause = "The archive was created.";

    /** Watches the files that {@link #reached} needs. Null while no base is known to be usable. */
    private @Nullable FileAudit audit;

    private @Nullable Moment reached;
    private @Nullable String id;
    private long roundAt;
    private long baseAllowedAt;

    private Archiver(ArchiveDirectory directory, Settings settings, Host host) {
        this.directory = directory;
        this.settings = settings;
        this.host = host;
        this.start = new TimelineStart(host, directory);
        this.roundAt = host.nanos().getAsLong();
        this.baseAllowedAt = roundAt;
        this.retention = new Retention(settings, host, directory);
        this.timelineBackoff = new Backoff(settings.interval(), roundAt);
        this.baseBackoff = new Backoff(settings.interval(), roundAt);
        StoredTimeline newest = directory.newest();
        Segment last = newest == null ? null : newest.last();
        if (newest != null && last != null) {
            List<Mark> ends = last.parts().stream()
                    .map(part -> new Mark(part.last().index(), part.last().term(), part.nonce()))
                    .toList();
            writer = new TimelineWriter(last.timeline(), newest, ends, host, settings.segmentBytes());
            List<StoredTimeline.NamedBase> bases = newest.bases();
            audit = bases.isEmpty() ? null : new FileAudit(newest, bases.get(bases.size() - 1), false, host);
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

    /** The newest time that this run has archived, unless its files are still unread or turned out to be damaged. */
    public @Nullable Instant restorable() {
        Moment moment = vouched();
        return moment == null ? null : moment.time();
    }

    private @Nullable Moment vouched() {
        return audit != null && audit.isTrusted() ? reached : null;
    }

    private void round() throws IOException {
        String problem;
        String skew = null;
        try {
            Replicas found = new Replicas(host.source().survey());
            replicas = found;
            Instant nodesNow = found.survey().clock();
            skew = nodesNow == null ? null : skew(nodesNow);
            // First, because a full disk would otherwise end every run before it frees anything.
            retention.prune(now(), Objects.requireNonNullElse(nodesNow, Instant.EPOCH));
            problem = writer == null ? begin(found) : extend(writer, found);
        } catch (Unavailable failure) {
            problem = failure.getMessage();
        }
        proceedWithAudit();
        if (writer != null && replicas != null && !stopping.get()) {
            pin(writer.timeline().id(), writer.storedIndices());
            if (problem == null) {
                proceedWithBase(writer.files());
            }
        }
        report(problem, skew);
    }

    private @Nullable String skew(Instant nodesNow) {
        Duration ahead = Duration.between(nodesNow, now());
        return ahead.abs().compareTo(SKEW_TOLERATED) <= 0
                ? null
                : "Warning: this machine's clock is " + ahead.abs().toSeconds() + " s "
                        + (ahead.isNegative() ? "behind" : "ahead of")
                        + " a node's. The archive's times are by this machine's clock, so correct the one that is"
                        + " wrong.";
    }

    private void proceedWithAudit() throws IOException {
        FileAudit.Damage damage = audit == null ? null : audit.proceed();
        if (audit == null || damage == null) {
            return;
        }
        if (damage.sequence() <= audit.base().sequence()) {
            audit.timeline().forget(audit.base());
        }
        if (base != null
                && isAuditing(Objects.requireNonNull(writer).files())
                && base.firstSegment() <= damage.sequence()) {
            base.discard();
            base = null;
        }
        audit = null;
        reached = null;
        long now = host.nanos().getAsLong();
        baseAllowedAt = now + baseBackoff.failed(now);
        host.listener()
                .event("The archive is damaged. " + damage.text()
                        + " A new base follows. Run murmuration check-backup to see"
                        + " which earlier times can be restored, and check the disk.");
    }

    private boolean isAuditing(StoredTimeline files) {
        return audit != null && audit.timeline().equals(files);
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
        boolean continues = directory.newest() != null;
        StoredTimeline files = directory.create(began, host.random().getAsInt());
        Timeline timeline = new Timeline(files.id(), settings.name(), layout.replicationFactor(), logs, cause);
        writer = new TimelineWriter(timeline, files, marks, host, settings.segmentBytes());
        writer.complete(
                new Segment.Checkpoint(
                        began, ended, marks.stream().map(Mark::index).toList()),
                null);
        if (continues) {
            EpochFile.write(
                    files.path(), positions.stream().map(Position::epochs).toList());
        }
        timelineBackoff.began(host.nanos().getAsLong());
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
        long beganNanos = host.nanos().getAsLong();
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
        if (isAuditing(current.files())) {
            reached = new Moment(began, beganNanos);
        }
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
        if (named != null) {
            List<StoredTimeline.NamedBase> bases = current.files().bases();
            cancelAudit();
            audit = new FileAudit(current.files(), bases.get(bases.size() - 1), true, host);
            retention.added(audit.base());
            baseBackoff.began(host.nanos().getAsLong());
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
            var _ = end(current, why);
        }
        return why != null;
    }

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
        long wait = timelineBackoff.failed(now);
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
        boolean due = (audit != null && isAuditing(files))
                ? retention.isSuccessorDue(audit.base(), now())
                : host.nanos().getAsLong() - baseAllowedAt >= 0;
        if (base == null && due) {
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
        String archiver = id();
        Map<String, Map<String, Long>> byNode = new LinkedHashMap<>();
        for (Replica replica : Objects.requireNonNull(replicas).survey().replicas()) {
            byNode.computeIfAbsent(replica.node(), node -> new LinkedHashMap<>())
                    .put(replica.group(), indices.getOrDefault(replica.group(), Long.MAX_VALUE));
        }
        Moment moment = vouched();
        long millis = moment == null ? 0 : Math.max(0, moment.time().toEpochMilli());
        Duration age = Duration.ofNanos(moment == null ? 0 : host.nanos().getAsLong() - moment.nanos());
        var _ = new Lanes(host.requests()).run(byNode.entrySet(), stopping::get, node -> {
            try {
                host.source()
                        .pin(
                                node.getKey(),
                                new Pins(archiver, timeline, node.getValue(), settings.interval(), millis, age));
            } catch (Unavailable failure) {
                pinProblem = "A node does not keep its log for the archive. " + failure.getMessage();
            }
            return false;
        });
    }

    /** This may write a file, so it waits until the pruning has made room. */
    private String id() throws IOException {
        if (id == null) {
            id = directory.archiverId(host.random());
            host.listener().event("The nodes' metrics call this archiver " + id + ".");
        }
        return id;
    }

    private void report(@Nullable String problem, @Nullable String skew) {
        Instant restorable = restorable();
        StringBuilder text = new StringBuilder(
                restorable == null ? "There is no new restorable time yet." : "Restorable until " + restorable + ".");
        if (writer != null) {
            text.append(String.format(Locale.ROOT, " Copied %,d bytes of entries.", writer.writtenBytes()));
        }
        if (audit != null && !audit.isTrusted()) {
            text.append(" Checking the files since the newest base.");
        }
        if (skew != null) {
            text.append(' ').append(skew);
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

    private void cancelAudit() {
        if (audit != null) {
            audit.cancel();
        }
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
        cancelAudit();
        try (directory) {
            closeTimeline();
        }
    }
}
