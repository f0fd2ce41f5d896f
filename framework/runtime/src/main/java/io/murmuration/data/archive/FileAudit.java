package io.murmuration.data.archive;

import io.murmuration.data.archive.StoredTimeline.NamedBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files that a timeline's newest time needs, over and over and in the background: a base, and the segments
 * since. A file that cannot be read counts as damaged, because a restore would fail on it too. Only the archiver's
 * thread may call it.
 */
final class FileAudit {
    /** Bounds the average cost of all passes except the first after a start. */
    static final long BYTES_PER_SECOND = 4 << 20;

    /** What opening a file costs, and what listing it does. */
    private static final long FILE_BYTES = 64 << 10;

    private static final long NAME_BYTES = 256;
    private static final long SAVED_BYTES_MAX = 300 * BYTES_PER_SECOND;

    /** No base whose segments begin at or before {@code sequence} restores a later time. It is 0 for a base's file. */
    record Damage(long sequence, String text) {}

    private final StoredTimeline timeline;
    private final NamedBase named;
    private final Archiver.Host host;
    private CompletableFuture<@Nullable Damage> batch = CompletableFuture.completedFuture(null);
    private long creditedAt;
    private volatile boolean trusted;
    private volatile boolean cancelled;

    // A running batch owns the remaining fields.
    private long creditBytes;

    /** A pass follows the hashes back from the newest segment, as a restore does, and then reads the base. */
    private @Nullable SegmentFile nextSegment;

    private int nextGroup;

    /** The files are trusted from the beginning if this process has written them all. */
    FileAudit(StoredTimeline timeline, NamedBase named, boolean trusted, Archiver.Host host) {
        this.timeline = timeline;
        this.named = named;
        this.trusted = trusted;
        this.host = host;
        this.creditedAt = host.nanos().getAsLong();
        this.nextGroup = named.base().groups().size();
    }

    StoredTimeline timeline() {
        return timeline;
    }

    NamedBase base() {
        return named;
    }

    /** Whether each file has been written or read by this process. */
    boolean isTrusted() {
        return trusted;
    }

    /** Continues reading, and returns what has been found. After that, the audit is over. */
    @Nullable
    Damage proceed() throws IOException {
        if (!timeline.bases().contains(named)) {
            cancel();
            return new Damage(0, timeline.filesOf(named).directory() + " is not usable.");
        } else if (batch.isDone() && found() == null) {
            long now = host.nanos().getAsLong();
            long earned = (long) ((now - creditedAt) / 1e9 * BYTES_PER_SECOND);
            creditBytes = Math.min(SAVED_BYTES_MAX, creditBytes + earned);
            creditedAt = now;
            SegmentFile newest = new SegmentFile(timeline.path(), timeline.nextSequence() - 1, timeline.lastHash());
            if (!trusted || creditBytes > 0) {
                batch = CompletableFuture.supplyAsync(() -> read(newest), host.checks());
            }
        }
        return batch.isDone() ? found() : null;
    }

    private @Nullable Damage found() throws IOException {
        Lanes.await(batch);
        return batch.join();
    }

    void cancel() {
        cancelled = true;
    }

    /** Reads until the credit is spent or a pass ends. A large file overdraws it. */
    private @Nullable Damage read(SegmentFile newest) {
        int groups = named.base().groups().size();
        if (nextGroup == groups) {
            nextSegment = newest;
            nextGroup = 0;
        }
        Damage damage = findMissing(newest.sequence());
        do {
            damage = damage != null ? damage : nextSegment != null ? readSegment(nextSegment) : readBackup();
        } while (damage == null && nextGroup < groups && !cancelled && (!trusted || creditBytes > 0));
        if (damage == null && !trusted && !cancelled) {
            creditBytes = 0;
            trusted = true;
        }
        return damage;
    }

    /** A pass over a large archive takes hours, but a deleted file shows at once. */
    private @Nullable Damage findMissing(long newest) {
        try {
            Set<Long> present = new HashSet<>();
            ArchivePaths.segments(timeline.path()).forEach(file -> present.add(file.sequence()));
            creditBytes -= NAME_BYTES * (present.size() + named.base().groups().size());
            for (long sequence = newest; sequence >= named.base().firstSegment(); sequence--) {
                if (!present.contains(sequence)) {
                    return new Damage(sequence, "Segment " + sequence + " of " + timeline.path() + " is missing.");
                }
            }
            return timeline.hasBackups(named.base())
                    ? null
                    : new Damage(0, "A file of " + timeline.filesOf(named).directory() + " is missing or incomplete.");
        } catch (IOException unreadable) {
            return new Damage(newest, describe(timeline.path(), unreadable));
        }
    }

    private @Nullable Damage readSegment(SegmentFile file) {
        try {
            Segment segment = file.describe();
            file.verifyEntries(segment);
            creditBytes -= Math.max(FILE_BYTES, Files.size(file.path()));
            if (file.sequence() == named.sequence() && !named.base().equals(segment.base())) {
                return new Damage(0, timeline.filesOf(named).directory() + " belongs to another copy of the archive.");
            }
            nextSegment = file.sequence() > named.base().firstSegment()
                    ? new SegmentFile(file.timeline(), file.sequence() - 1, segment.previous())
                    : null;
            return null;
        } catch (IOException unusable) {
            return new Damage(file.sequence(), describe(file.path(), unusable));
        }
    }

    private @Nullable Damage readBackup() {
        Interval.Base base = timeline.filesOf(named);
        int group = nextGroup++;
        creditBytes -= Math.max(FILE_BYTES, base.groups().get(group).bytes());
        try {
            LogReplay.check(base, group);
            return null;
        } catch (IOException unusable) {
            return new Damage(0, base.file(group) + " is corrupt or cannot be read.");
        }
    }

    private static String describe(Path file, IOException failure) {
        return failure instanceof DamagedFile
                ? String.valueOf(failure.getMessage())
                : file + " cannot be read (" + failure.getMessage() + ").";
    }
}
