package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The storage engine under the journal plugin: one write-ahead log for all persistence ids of a node.
 *
 * <p>An append or a deletion is acknowledged only when it is durable. The first I/O error is final: all pending and
 * later requests fail, and {@link #failed()} completes. The exception is {@link #waitWhenFull}. Thread-safe; only
 * {@link #open}, {@link #keepMarkIn} and {@link #close} block.
 */
public final class Journal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private static final long CLOSE_MILLIS_MAX = 8_000;

    private final SegmentWriter.Place place;
    private final JournalIndex index;
    private final JournalQueue queue;
    private final JournalWriter writer;
    private final Thread thread;
    private final RunningReplays replays = new RunningReplays();
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    /** Once closed, another instance may own the directory and remove files that a replay here is still reading. */
    private volatile boolean closed;

    private final CountDownLatch writerStopped = new CountDownLatch(1);
    private volatile @Nullable MarkWriter marks;

    /** Receives replayed events. The buffer is valid only during the call. */
    @FunctionalInterface
    public interface EventSink {

        /** Called once per event in the order of the sequence numbers. */
        void event(long sequenceNr, ByteBuffer event);
    }

    private Journal(SegmentWriter.Place place, JournalIndex index, SegmentWriter segment) {
        this.place = place;
        this.index = index;
        this.queue = new JournalQueue(place.settings().queueBytes());
        this.writer = new JournalWriter(place, index, segment, replays);
        this.thread = new Thread(this::run, "murmuration-journal-writer");
        this.thread.setDaemon(true);
    }

    /**
     * Recovers the journal in a directory and makes the recovered records durable.
     *
     * @param mark how far it is known to have been durable, or null
     * @param acceptLoss whether to continue with what is left if it has lost its end
     * @throws DamagedJournalException if there is any corruption other than a torn tail
     */
    public static Journal open(
            Disk disk, Path folder, UUID id, JournalSettings settings, @Nullable DurableMark mark, boolean acceptLoss)
            throws IOException {
        SegmentWriter.Place place = new SegmentWriter.Place(disk, folder, id, settings);
        // A rename by the previous process may not be durable yet. Fsync before deleting anything because of it.
        disk.forceFolder(folder);
        JournalFiles files = JournalFiles.list(disk, folder);
        Recovery.Recovered recovered = Recovery.run(place, files.numbers(), mark, acceptLoss);
        // The numbers of lost segments are used again, so the old records in a spare file could become valid.
        int sparesKept = acceptLoss ? 0 : JournalWriter.SPARES_MAX;
        deleteAll(disk, folder, leftovers(folder, files, recovered.superseded(), sparesKept));
        JournalIndex index = recovered.index();
        Segment last = recovered.last();
        List<Path> spares = files.spares().stream().limit(sparesKept).toList();
        SegmentWriter segment = writeFirstSegment(place, index, last, spares);
        try {
            if (last != null) {
                deleteAll(disk, folder, List.of(last.id().in(folder)));
            }
            Journal journal = new Journal(place, index, segment);
            journal.writer.removeDeadSegments();
            journal.thread.start();
            return journal;
        } catch (IOException | RuntimeException e) {
            DiskIo.closeAfter(e, segment);
            throw e;
        }
    }

    /** Writes the segment that this process appends to. Spare files hold no data, and are deleted if space is short. */
    private static SegmentWriter writeFirstSegment(
            SegmentWriter.Place place, JournalIndex index, @Nullable Segment last, List<Path> spares)
            throws IOException {
        long bytes = SegmentWriter.bytesToStart(place.settings(), index, last);
        if (DiskSpace.isShort(place.disk(), place.folder(), bytes)) {
            deleteAll(place.disk(), place.folder(), spares);
        } else {
            spares.forEach(index::addSpare);
        }
        try {
            return last == null
                    ? SegmentWriter.following(place, index, 1)
                    : SegmentWriter.replacing(place, index, last);
        } catch (IOException e) {
            DiskSpace.refuseIfFull(place.disk(), place.folder(), bytes, e);
            throw e;
        }
    }

    /** Stores the {@link DurableMark}, and keeps it current on a thread of its own, so that no write waits for it. */
    public void keepMarkIn(Path dataFolder) throws IOException {
        marks = new MarkWriter(place.disk(), place.space(), dataFolder, writer::durable);
        Thread marker = new Thread(this::updateMarkPeriodically, "murmuration-journal-mark");
        marker.setDaemon(true);
        marker.start();
    }

    /** From now on, a write that finds no disk space waits for it. A start and an offline tool fail instead. */
    public void waitWhenFull() {
        place.space().enable();
    }

    /** Whether a write has waited for disk space within this period. */
    public boolean wasFullWithin(Duration period) {
        return place.space().hasWaitedWithin(period);
    }

    private void updateMarkPeriodically() {
        try {
            while (!writerStopped.await(place.settings().markIntervalMillis(), TimeUnit.MILLISECONDS)) {
                updateMark();
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            fail("writing " + DurableMark.FILE, e);
        }
    }

    /** One periodic update. */
    void updateMark() {
        MarkWriter current = marks;
        try {
            if (current != null && !failed.isDone()) {
                current.update();
            }
        } catch (IOException e) {
            fail("writing " + DurableMark.FILE, e);
        }
    }

    /** Stores atomic writes. The result acknowledges either all of them or none. */
    public CompletionStage<Void> append(List<AtomicAppend> writes) {
        JournalRequest.Append request = JournalRequest.Append.of(writes);
        queue.offer(request);
        return request.answer();
    }

    /** Like {@link #append}, but the write may wait for {@link #flush}, so that the next ones share its fsync. */
    public CompletionStage<Void> appendUnflushed(List<AtomicAppend> writes) {
        JournalRequest.Append request = JournalRequest.Append.of(writes);
        queue.offer(request, false);
        return request.answer();
    }

    /** Starts the writes of {@link #appendUnflushed}, without waiting for them. */
    public void flush() {
        queue.wake();
    }

    /** Whether the queue is empty, so that a new request would be the next to be written. */
    public boolean writesNext() {
        return queue.isEmpty();
    }

    /** Deletes events up to a sequence number, inclusive; at most up to the highest one. */
    public CompletionStage<Void> deleteTo(String persistenceId, long toSequenceNr) {
        JournalRequest.Delete request =
                new JournalRequest.Delete(persistenceId, toSequenceNr, new CompletableFuture<>());
        queue.offer(request);
        return request.answer();
    }

    /**
     * Rewrites the journal between other writes, until no file holds a record whose deletion was acknowledged before
     * the first call with this id. Completes with false if it must be called again, because a replay still reads such a
     * file.
     */
    public CompletionStage<Boolean> scrub(UUID id) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        continueScrub(id, done);
        return done;
    }

    private void continueScrub(UUID id, CompletableFuture<Boolean> done) {
        JournalRequest.Scrub step = new JournalRequest.Scrub(id, new CompletableFuture<>());
        var _ = step.answer().whenComplete((progress, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (progress == Scrubber.Progress.COPYING) {
                continueScrub(id, done);
            } else {
                done.complete(progress == Scrubber.Progress.DONE);
            }
        });
        queue.offer(step);
    }

    /** Returns the highest sequence number ever stored, after all writes in flight; 0 if there is none. */
    public CompletionStage<Long> highestSequenceNr(String persistenceId) {
        JournalRequest.Highest request = new JournalRequest.Highest(persistenceId, new CompletableFuture<>());
        queue.offer(request);
        return request.answer();
    }

    /** Like {@link #highestSequenceNr}, without waiting for the writes in flight. */
    public long storedSequenceNr(String persistenceId) {
        var stream = index.stream(persistenceId);
        return stream == null ? 0 : stream.highest();
    }

    /** The persistence ids that begin with a prefix, without waiting for the writes in flight. */
    public List<String> persistenceIds(String prefix) {
        return index.persistenceIds(prefix);
    }

    /** Passes at most {@code max} live events of a range to the sink, on a thread of the executor. */
    public CompletionStage<Void> replay(
            String persistenceId, long from, long to, long max, EventSink sink, Executor executor) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        Replay replay = new Replay(place, persistenceId, from, to, max, sink);
        executor.execute(() -> {
            long number = replays.begin();
            try {
                replay.run(index.stream(persistenceId));
                answer.complete(null);
            } catch (IOException | DamagedJournalException e) {
                answer.completeExceptionally(closed ? e : fail("reading " + persistenceId, e));
            } catch (RuntimeException | Error e) {
                answer.completeExceptionally(e);
            } finally {
                replays.end(number);
            }
        });
        return answer;
    }

    /** The bytes written for requests since the journal was opened, excluding copies. */
    long appendedBytes() {
        return writer.appendedBytes();
    }

    /** The bytes of live records that were copied forward, since the journal was opened. */
    public long copiedBytes() {
        return writer.copiedBytes();
    }

    /** The bytes of the requests that the writer thread has not taken yet. */
    public long queuedBytes() {
        return queue.bytes();
    }

    /** Sets the listener for the duration of each write group's fsync, in nanoseconds. */
    public void onFsync(LongConsumer listener) {
        writer.onFsync(listener);
    }

    /** Completes with the reason when the journal has failed permanently. */
    public CompletionStage<Throwable> failed() {
        return failed;
    }

    /** The reason if the journal has failed permanently, otherwise null. */
    public @Nullable Throwable failure() {
        return failed.getNow(null);
    }

    /**
     * Finishes the pending writes, or fails them if the disk is full, then closes the file.
     *
     * @throws IOException if the disk does not respond within 8 s; the file then stays open until the process exits
     */
    @Override
    public void close() throws IOException {
        closed = true;
        queue.close();
        place.space().close();
        try {
            thread.join(CLOSE_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            throw new IOException("the disk did not finish the pending writes within " + CLOSE_MILLIS_MAX + " ms");
        }
        MarkWriter current = marks;
        try (current) {
            writer.close();
        }
    }

    private void run() {
        List<JournalRequest> group = new ArrayList<>();
        try {
            while (queue.take(group, place.settings().groupBytes())) {
                writer.write(group);
                writer.removeDeadSegments();
                group.clear();
            }
            MarkWriter current = marks;
            if (current != null && !failed.isDone()) {
                current.finish();
            }
        } catch (Throwable e) {
            StorageException reason = fail("writing", e);
            group.forEach(request -> request.fail(reason));
            if (e instanceof VirtualMachineError error) {
                throw error;
            }
        } finally {
            writerStopped.countDown();
        }
    }

    /** Fails the journal permanently. {@link #failed()} keeps the first reason. */
    private StorageException fail(String doing, Throwable cause) {
        if (cause instanceof SpaceRetry.Abandoned) {
            // The node is already stopping, and must not be halted as if its disk had failed.
            StorageException unwritten = new StorageException(String.valueOf(cause.getMessage()), cause);
            queue.fail(unwritten);
            return unwritten;
        }
        StorageException reason = new StorageException(
                "The journal in " + place.folder() + " failed while " + doing + " (" + cause
                        + ") and accepts no more requests in this process; repair the disk or free some space, then"
                        + " start the node again.",
                cause);
        if (failed.complete(reason)) {
            LOG.error("[journal] {}", reason.getMessage(), cause);
        }
        queue.fail(reason);
        return reason;
    }

    private static List<Path> leftovers(Path folder, JournalFiles files, long superseded, int sparesKept) {
        List<Path> leftovers = new ArrayList<>(files.unfinished());
        files.spares().stream().skip(sparesKept).forEach(leftovers::add);
        if (superseded != 0) {
            leftovers.add(folder.resolve(SegmentId.fileName(superseded)));
        }
        return leftovers;
    }

    private static void deleteAll(Disk disk, Path folder, List<Path> files) throws IOException {
        for (Path file : files) {
            disk.delete(file);
        }
        if (!files.isEmpty()) {
            disk.forceFolder(folder);
        }
    }
}
