package io.murmuration.persistence.journal;

import io.murmuration.persistence.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs group commit: it stores a batch of requests with one write and one fsync, then answers them in order.
 *
 * <p>This is a hot path, used by the writer thread only. Any exception fails the journal permanently.
 */
final class JournalWriter {

    /** How many dead segments are kept for reuse, which avoids preallocating new files. Others are deleted. */
    static final int SPARES_MAX = 2;

    private final SegmentWriter.Place place;
    private final JournalIndex index;
    private final RunningReplays replays;

    /** For each dead segment, the last replay that may have found it in the index. */
    private final Map<SegmentId, Long> lastReaders = new HashMap<>();

    private final GroupBuffer buffer;
    private final List<Stored> stored = new ArrayList<>();
    private final List<Removed> removed = new ArrayList<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final Map<String, StreamIndex> introduced = new HashMap<>();
    private final Map<StreamIndex, Long> pendingHighest = new HashMap<>();
    private final CopyForward copies;
    private final Scrubber scrubber = new Scrubber();
    private final List<JournalRequest.Scrub> scrubs = new ArrayList<>();
    private SegmentWriter segment;
    private volatile DurableMark durable;
    private final AtomicLong appendedBytes = new AtomicLong();
    private final AtomicLong copiedBytes = new AtomicLong();
    private volatile LongConsumer fsyncListener = nanos -> {};

    /** A record that becomes visible when its group is durable. */
    private record Stored(StreamIndex stream, long last, long place, int bytes) {}

    /** A deletion that takes effect when its group is durable. */
    private record Removed(StreamIndex stream, long toSequenceNr) {}

    JournalWriter(SegmentWriter.Place place, JournalIndex index, SegmentWriter segment, RunningReplays replays) {
        this.place = place;
        this.index = index;
        this.segment = segment;
        this.replays = replays;
        this.buffer = new GroupBuffer(place.settings());
        this.copies = new CopyForward(place, index, scrubber);
        this.durable = endOf(place, segment);
    }

    /** Carries out a group of requests and answers them. */
    void write(List<JournalRequest> group) throws IOException {
        long bytes = 0;
        for (JournalRequest request : group) {
            bytes += request.bytes();
            if (request instanceof JournalRequest.Scrub scrub) {
                scrubs.add(scrub);
            }
        }
        beginScrubs();
        boolean scrubbing = !scrubs.isEmpty() && scrubber.nextSource(index) != null;
        if ((bytes > 0 || scrubbing) && segment.isFullFor(bytes)) {
            roll();
        }
        buffer.begin(segment.segment().id(), segment.end(), segment.end());
        for (JournalRequest request : group) {
            prepare(request);
        }
        int appended = buffer.bytes();
        if (appended > 0 || scrubbing) {
            copies.addTo(buffer, segment.segment().id());
        }
        if (buffer.bytes() > 0) {
            long fsyncNanos = segment.append(buffer);
            durable = endOf(place, segment);
            fsyncListener.accept(fsyncNanos);
        }
        publish();
        appendedBytes.addAndGet(appended);
        copiedBytes.addAndGet(buffer.bytes() - appended);
        answers.forEach(Runnable::run);
        answers.clear();
        if (!scrubs.isEmpty()) {
            removeDeadSegments();
            scrubs.forEach(scrub -> scrub.answer().complete(scrubber.progress(scrub.id(), index)));
            scrubs.clear();
        }
    }

    /** Continues in a new file, because a reused one still holds the records of its former segment. */
    private void beginScrubs() throws IOException {
        List<UUID> ids = scrubs.isEmpty()
                ? List.of()
                : scrubs.stream()
                        .map(JournalRequest.Scrub::id)
                        .filter(id -> !scrubber.hasBegun(id))
                        .toList();
        if (!ids.isEmpty()) {
            ids.forEach(id -> scrubber.begin(id, segment.segment().id().number() + 1));
            for (Path spare = index.takeSpare(); spare != null; spare = index.takeSpare()) {
                delete(spare);
            }
            roll();
        }
    }

    /** The position up to which the journal is fsynced. May be called on any thread. */
    DurableMark durable() {
        return durable;
    }

    private static DurableMark endOf(SegmentWriter.Place place, SegmentWriter segment) {
        return new DurableMark(place.journal(), segment.segment().id(), segment.end());
    }

    /** Removes segments without a live record, unless a replay may still read them. */
    void removeDeadSegments() throws IOException {
        List<Segment> dead = unreadDeadSegments();
        if (dead.isEmpty()) {
            return;
        }
        int spares = index.spareCount();
        List<Path> renamed = new ArrayList<>();
        for (Segment segment : dead) {
            Path file = segment.id().in(place.folder());
            if (spares + renamed.size() < SPARES_MAX && !scrubber.condemns(segment)) {
                Path spare = file.resolveSibling(file.getFileName() + SegmentId.SPARE_SUFFIX);
                place.space().run(() -> place.disk().rename(file, spare));
                renamed.add(spare);
            } else {
                delete(file);
            }
            index.remove(segment);
            lastReaders.remove(segment.id());
        }
        place.disk().forceFolder(place.folder());
        // Reuse only after the fsync. Otherwise a power failure could restore the old name with the new content.
        renamed.forEach(index::addSpare);
    }

    /** A copy-on-write file system needs space even for this. */
    private void delete(Path file) throws IOException {
        place.space().run(() -> place.disk().delete(file));
    }

    private List<Segment> unreadDeadSegments() {
        List<Segment> unread = new ArrayList<>();
        for (Segment dead : index.dead()) {
            if (replays.haveEndedUpTo(lastReaders.computeIfAbsent(dead.id(), id -> replays.latest()))) {
                unread.add(dead);
            }
        }
        return unread;
    }

    /** Sets the listener for the duration of each write group's fsync. May be called on any thread. */
    void onFsync(LongConsumer listener) {
        fsyncListener = listener;
    }

    /** The bytes written for requests, excluding copies. */
    long appendedBytes() {
        return appendedBytes.get();
    }

    /** The bytes copied forward to reclaim mostly dead segments. */
    long copiedBytes() {
        return copiedBytes.get();
    }

    void close() throws IOException {
        try (copies) {
            segment.close();
        }
    }

    /** Rolls to a new segment. The old one is sealed afterwards, or a crash in between would look like data loss. */
    private void roll() throws IOException {
        SegmentWriter next =
                SegmentWriter.following(place, index, segment.segment().id().number() + 1);
        segment.seal(buffer);
        segment = next;
        durable = endOf(place, next);
        copies.look();
        removeDeadSegments();
    }

    private void prepare(JournalRequest request) {
        if (request instanceof JournalRequest.Append append) {
            prepareAppend(append);
        } else if (request instanceof JournalRequest.Delete delete) {
            prepareDelete(delete);
        } else if (request instanceof JournalRequest.Highest highest) {
            StreamIndex stream = known(highest.persistenceId());
            long answer = stream == null ? 0 : highestOf(stream);
            answers.add(() -> highest.answer().complete(answer));
        }
    }

    private void prepareAppend(JournalRequest.Append append) {
        StorageException wrong = outOfOrder(append.writes());
        CompletableFuture<Void> answer = append.answer();
        if (wrong != null) {
            answers.add(() -> answer.completeExceptionally(wrong));
            return;
        }
        for (AtomicAppend write : append.writes()) {
            StreamIndex stream = knownOrIntroduced(write.persistenceId());
            EventsBody.write(buffer.beginRecord(write.bodyBytes()), stream.id(), highestOf(stream), write);
            long at = StreamIndex.place(segment.segment().id().number(), buffer.endRecord(RecordKind.EVENTS));
            stored.add(new Stored(stream, write.last(), at, (int) RecordFrame.framedBytes(write.bodyBytes())));
            pendingHighest.put(stream, write.last());
        }
        answers.add(() -> answer.complete(null));
    }

    private void prepareDelete(JournalRequest.Delete delete) {
        CompletableFuture<Void> answer = delete.answer();
        answers.add(() -> answer.complete(null));
        StreamIndex stream = known(delete.persistenceId());
        if (stream == null) {
            return;
        }
        // Cap the deletion at the highest sequence number, or it would also delete future events.
        long to = Math.min(delete.toSequenceNr(), highestOf(stream));
        if (to > stream.deletedTo()) {
            buffer.beginRecord(JournalRequest.Delete.BODY_BYTES)
                    .putInt(stream.id())
                    .putLong(to);
            buffer.endRecord(RecordKind.DELETED);
            removed.add(new Removed(stream, to));
        }
    }

    /** Detects a write whose sequence number does not increase, which means a second writer of the persistence id. */
    private @Nullable StorageException outOfOrder(List<AtomicAppend> writes) {
        Map<String, Long> ends = writes.size() == 1 ? Map.of() : new HashMap<>();
        for (AtomicAppend write : writes) {
            Long end = ends.get(write.persistenceId());
            if (end == null) {
                StreamIndex stream = known(write.persistenceId());
                end = stream == null ? 0 : highestOf(stream);
            }
            if (write.first() <= end) {
                return new StorageException("An event of " + write.persistenceId() + " has sequence number "
                        + write.first() + " although " + end
                        + " is already stored; two actors with this persistence id are running. Stop one of them.");
            }
            if (writes.size() > 1) {
                ends.put(write.persistenceId(), write.last());
            }
        }
        return null;
    }

    private long highestOf(StreamIndex stream) {
        Long pending = pendingHighest.get(stream);
        return pending == null ? stream.highest() : pending;
    }

    private @Nullable StreamIndex known(String persistenceId) {
        StreamIndex stream = index.stream(persistenceId);
        return stream == null ? introduced.get(persistenceId) : stream;
    }

    private StreamIndex knownOrIntroduced(String persistenceId) {
        StreamIndex stream = known(persistenceId);
        if (stream != null) {
            return stream;
        }
        StreamIndex created = new StreamIndex(index.nextStreamId() + introduced.size(), persistenceId);
        introduced.put(persistenceId, created);
        byte[] name = persistenceId.getBytes(StandardCharsets.UTF_8);
        Checkpoint.putName(buffer.beginRecord(2L * Integer.BYTES + name.length).putInt(created.id()), name);
        buffer.endRecord(RecordKind.STREAM);
        return created;
    }

    /** Adds the records and deletions that have just become durable to the index. */
    private void publish() {
        introduced.values().forEach(index::add);
        for (Stored record : stored) {
            index.addRecord(record.stream(), record.last(), record.place(), record.bytes());
        }
        copies.publish();
        for (Removed deletion : removed) {
            index.deleteTo(deletion.stream(), deletion.toSequenceNr());
            copies.look();
        }
        introduced.clear();
        pendingHighest.clear();
        stored.clear();
        removed.clear();
    }
}
