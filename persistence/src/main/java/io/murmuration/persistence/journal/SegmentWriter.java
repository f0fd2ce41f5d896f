package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a segment and appends write groups to it.
 *
 * <p>A segment gets its final name only when its beginning is durable. After any failure the writer must not be used
 * again: a second fsync may report success although the first one lost the data (ATC'20).
 */
public final class SegmentWriter implements Closeable {

    private static final int COPY_BYTES = 1 << 20;
    private static final int PAGE = 4096;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    private final JournalSettings settings;
    private final SpaceRetry space;
    private final Disk.File file;
    private final Segment segment;
    private long allocated;

    private SegmentWriter(Place place, Disk.File file, Segment segment, long allocated) {
        this.settings = place.settings();
        this.space = place.space();
        this.file = file;
        this.segment = segment;
        this.allocated = allocated;
    }

    /** The location, identity and settings of a journal. */
    public record Place(Disk disk, Path folder, UUID journal, JournalSettings settings, SpaceRetry space) {
        public Place(Disk disk, Path folder, UUID journal, JournalSettings settings) {
            this(disk, folder, journal, settings, new SpaceRetry(disk, folder));
        }
    }

    /** A new or reused file for a segment, under a temporary name that recovery ignores. */
    private record Blank(Disk.File file, Path name, boolean recycled) {

        /**
         * A segment that rewrites another never gets a reused file. An earlier attempt that a power failure undid had
         * the same number, so its leftover records would validate after those of this attempt.
         */
        static Blank take(Place place, JournalIndex index, Path path, boolean repeats) throws IOException {
            Disk disk = place.disk();
            Path spare = repeats ? null : index.takeSpare();
            if (spare != null) {
                return new Blank(disk.openForWriting(spare), spare, true);
            }
            Path unfinished = path.resolveSibling(path.getFileName() + SegmentId.UNFINISHED_SUFFIX);
            return new Blank(place.space().call(() -> disk.create(unfinished)), unfinished, false);
        }
    }

    /** Creates an empty segment after all others and adds it to the index. */
    static SegmentWriter following(Place place, JournalIndex index, long number) throws IOException {
        return create(place, index, number, 0);
    }

    /**
     * Creates a segment that rewrites the live records of the last one, which may exist only in the page cache.
     *
     * <p>On return they are durable. The old segment is no longer in the index and may be deleted.
     */
    static SegmentWriter replacing(Place place, JournalIndex index, Segment last) throws IOException {
        return create(place, index, last.id().number() + 1, last.id().number());
    }

    /** An upper bound on the size of the segment that a start writes; {@code last} is null at the first start. */
    public static long bytesToStart(JournalSettings settings, JournalIndex index, @Nullable Segment last) {
        long checkpoint = RecordFrame.framedBytes(index.checkpoint(0).encode().remaining());
        return SegmentHeader.BYTES + checkpoint + (last == null ? 0 : last.liveBytes()) + settings.preallocatedBytes();
    }

    private static SegmentWriter create(Place place, JournalIndex index, long number, long replaced)
            throws IOException {
        JournalSettings settings = place.settings();
        SegmentId id = SegmentId.of(number, settings.salts().getAsLong());
        Path path = id.in(place.folder());
        Blank blank = Blank.take(place, index, path, replaced != 0);
        Disk.File file = blank.file();
        boolean recycled = blank.recycled();
        try {
            GroupBuffer buffer = new GroupBuffer(settings);
            ByteBuffer facts = index.checkpoint(replaced).encode();
            buffer.begin(id, SegmentHeader.BYTES, SegmentHeader.BYTES);
            buffer.beginRecord(facts.remaining()).put(facts);
            buffer.endRecord(RecordKind.CHECKPOINT);
            Segment segment = new Segment(id, SegmentHeader.BYTES + (long) buffer.bytes());
            segment.beginAt(segment.end());
            index.add(segment);
            long size = recycled ? file.size() : 0;
            long allocated = place.space().call(() -> {
                DiskIo.writeFully(file, buffer.content(), SegmentHeader.BYTES);
                if (replaced != 0) {
                    // This cannot be repeated, but a start never waits for space.
                    copyLiveRecords(place, index, index.segment(replaced), file, segment, buffer);
                }
                long prepared = size > segment.end()
                        ? endMark(file, segment.end(), size)
                        : zeroes(file, segment.end(), segment, settings);
                SegmentHeader header = new SegmentHeader(id, place.journal(), segment.end(), recycled);
                DiskIo.writeFully(file, header.encode(settings.checksums().get()), 0);
                return prepared;
            });
            file.force(allocated > size);
            place.space().run(() -> place.disk().rename(blank.name(), path));
            place.disk().forceFolder(place.folder());
            return new SegmentWriter(place, file, segment, allocated);
        } catch (IOException | RuntimeException e) {
            DiskIo.closeAfter(e, file);
            if (!recycled) {
                DiskIo.deleteAfter(e, place.disk(), blank.name());
            }
            throw e;
        }
    }

    private static void copyLiveRecords(
            Place place, JournalIndex index, Segment old, Disk.File file, Segment target, GroupBuffer buffer)
            throws IOException {
        try (SegmentReader reader = SegmentReader.open(place, old.id().number())) {
            buffer.begin(target.id(), target.end(), SegmentHeader.BYTES);
            for (long at = old.begin(); at < old.end(); ) {
                SegmentReader.Found found = reader.at(at);
                if (found == null) {
                    throw new DamagedJournalException(
                            reader.path(), at, "the record here was intact during recovery, but is now corrupt.");
                }
                if (found.kind().holdsEvents()) {
                    copyIfLive(index, old, found, target, buffer);
                }
                if (buffer.bytes() >= COPY_BYTES) {
                    flush(file, target, buffer);
                }
                at = found.next();
            }
            flush(file, target, buffer);
        }
        index.remove(old);
    }

    private static void copyIfLive(
            JournalIndex index, Segment old, SegmentReader.Found found, Segment target, GroupBuffer buffer) {
        EventsBody events = EventsBody.read(found.body().duplicate());
        StreamIndex stream = index.stream(events.stream());
        if (stream == null) {
            throw new IllegalStateException("The index has no persistence id with number " + events.stream() + ".");
        }
        long from = StreamIndex.place(old.id().number(), found.position());
        if (stream.isAt(events.last(), from)) {
            buffer.beginRecord(found.body().remaining()).put(found.body());
            long to = StreamIndex.place(target.id().number(), buffer.endRecord(found.kind()));
            index.move(stream, events.last(), from, to);
        }
    }

    private static void flush(Disk.File file, Segment target, GroupBuffer buffer) throws IOException {
        DiskIo.writeFully(file, buffer.content(), target.end());
        target.extendTo(target.end() + buffer.bytes());
        buffer.begin(target.id(), target.end(), SegmentHeader.BYTES);
    }

    Segment segment() {
        return segment;
    }

    /** Where the next write group begins. */
    long end() {
        return segment.end();
    }

    /** Whether a write group of this size needs a new segment. */
    boolean isFullFor(long bytes) {
        return segment.end() + bytes > bytesMax(segment, settings) && segment.end() > segment.begin();
    }

    /**
     * Returns the segment's size limit, which leaves at least as much room for records as the checkpoint takes. With
     * very many persistence ids, each write group would otherwise begin a new segment and rewrite the checkpoint.
     */
    private static long bytesMax(Segment segment, JournalSettings settings) {
        long twice = Math.min(2 * segment.begin(), JournalSettings.SEGMENT_BYTES_MAX);
        return Math.max(settings.segmentBytes(), twice);
    }

    /**
     * Writes a write group and makes it durable.
     *
     * <p>Within the preallocated zeros the file size does not change, so {@code force(false)} is enough, at half the
     * cost. A group that goes past them preallocates more, and fsyncs the size too.
     *
     * @return the duration of the fsync in nanoseconds
     */
    long append(GroupBuffer group) throws IOException {
        long end = segment.end() + group.bytes();
        boolean grows = end > allocated;
        space.run(() -> {
            DiskIo.writeFully(file, group.contentAndZeros(zeroesAfter(end)), segment.end());
            if (grows) {
                allocated = zeroes(file, end, segment, settings);
            }
        });
        long began = System.nanoTime();
        file.force(grows);
        segment.extendTo(end);
        return System.nanoTime() - began;
    }

    /**
     * Returns how many zeros to write after a write group. They cover at least a record header, or after a crash the
     * old records of a reused file would look like a torn write. They extend to the end of the page, because the kernel
     * first reads a partly written page from disk unless it is cached.
     */
    private int zeroesAfter(long end) {
        long pages = (end + RecordFrame.HEADER_BYTES + PAGE - 1) / PAGE;
        return (int) Math.max(0, Math.min(pages * PAGE, allocated) - end);
    }

    /** Appends the final {@link RecordKind#SEALED} record in a write group of its own, and closes the file. */
    void seal(GroupBuffer buffer) throws IOException {
        long end = segment.end();
        buffer.begin(segment.id(), end, end);
        buffer.beginRecord(0);
        buffer.endRecord(RecordKind.SEALED);
        space.run(() -> DiskIo.writeFully(file, buffer.content(), end));
        file.force(true);
        file.close();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Marks the end of the log in a reused file, and returns the file's allocated size. */
    private static long endMark(Disk.File file, long end, long size) throws IOException {
        DiskIo.writeFully(file, ZEROS.slice(0, (int) Math.min(RecordFrame.HEADER_BYTES, size - end)), end);
        return size;
    }

    /** Preallocates zeros after the end of the log, and returns the file's allocated size. */
    private static long zeroes(Disk.File file, long end, Segment segment, JournalSettings settings) throws IOException {
        long target = Math.max(end, Math.min(end + settings.preallocatedBytes(), bytesMax(segment, settings)));
        long at = end;
        while (at < target) {
            int count = (int) Math.min(ZEROS.capacity(), target - at);
            DiskIo.writeFully(file, ZEROS.slice(0, count), at);
            at += count;
        }
        return target;
    }
}
