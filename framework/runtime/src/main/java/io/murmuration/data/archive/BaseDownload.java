package io.murmuration.data.archive;

import io.murmuration.data.archive.ArchiveSource.Download;
import io.murmuration.data.archive.ArchiveSource.Replica;
import io.murmuration.data.archive.ArchiveSource.Unavailable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a base in the background, one group at a time, so that the service barely notices. An attempt skips the
 * groups that are unavailable, and the next one fetches only those. Only the archiver's thread may call it.
 */
final class BaseDownload {
    private static final int DOUBLINGS_MAX = 5;

    private final String id;
    private final long firstSegment;
    private final Path directory;
    private final List<String> groups;
    private final ArchiveSource source;
    private final Map<String, Download> done = new ConcurrentHashMap<>();
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(true);
    private int attempts;
    private int roundsToWait;
    private volatile boolean discarded;
    private volatile @Nullable String problem;

    BaseDownload(StoredTimeline timeline, int random, List<String> groups, ArchiveSource source) throws IOException {
        this.firstSegment = timeline.nextSequence();
        this.id = StoredTimeline.baseId(firstSegment, random);
        this.directory = OwnerFiles.createDirectory(ArchivePaths.base(timeline.path(), id));
        this.groups = groups;
        this.source = source;
    }

    /** Starts an attempt if one is due. Each costs the replicas a snapshot, so they become rarer. */
    void proceed(Supplier<Replicas> replicas, Executor executor) throws IOException {
        if (attempt.isDone() && !isComplete() && roundsToWait-- <= 0) {
            roundsToWait = (1 << Math.min(attempts++, DOUBLINGS_MAX)) - 1;
            problem = null;
            attempt = CompletableFuture.runAsync(() -> downloadMissing(replicas), executor);
        }
    }

    /** Whether all files are durable. Throws what has ended an attempt. */
    boolean isComplete() throws IOException {
        if (!attempt.isDone()) {
            return false;
        }
        Lanes.await(attempt);
        return done.size() == groups.size();
    }

    private void downloadMissing(Supplier<Replicas> replicas) {
        try {
            for (String group : groups) {
                if (!discarded && !done.containsKey(group)) {
                    download(group, replicas.get());
                }
            }
            SegmentWriter.forceDirectory(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void download(String group, Replicas replicas) throws IOException {
        List<String> failures = new ArrayList<>();
        for (Replica replica : replicas.serving(group, null)) {
            Path partial = Files.createTempFile(directory, "", SegmentWriter.PARTIAL);
            try {
                Download download = source.backup(replica, partial);
                Files.move(partial, ArchivePaths.backup(directory, group), StandardCopyOption.ATOMIC_MOVE);
                done.put(group, download);
                return;
            } catch (Unavailable failure) {
                failures.add(String.valueOf(failure.getMessage()));
            } finally {
                Files.deleteIfExists(partial);
            }
        }
        problem = replicas.unavailable(group, failures).getMessage();
    }

    long firstSegment() {
        return firstSegment;
    }

    Download of(String group) {
        return Objects.requireNonNull(done.get(group));
    }

    Segment.Base describe() {
        return new Segment.Base(
                id, firstSegment, groups.stream().map(group -> of(group).info()).toList());
    }

    /** Why the last attempt has left out a group, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    String progress() {
        return String.format(
                Locale.ROOT,
                "A base has %,d of %,d groups, %,d bytes.",
                done.size(),
                groups.size(),
                done.values().stream().mapToLong(each -> each.info().bytes()).sum());
    }

    /** Deletes the files once the current download has ended. If that fails, the next start deletes them. */
    void discard() {
        discarded = true;
        var _ = attempt.whenComplete((ended, failure) -> {
            try {
                OwnerFiles.deleteDirectory(directory);
            } catch (IOException undeletable) {
                throw new UncheckedIOException(undeletable);
            }
        });
    }
}
