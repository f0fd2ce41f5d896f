package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the live records of mostly dead segments to the end of the log, so that an idle persistence id does not keep
 * old segments forever.
 *
 * <p>Apart from a {@link Scrubber}, a segment is copied only when at most a third of it is live. Each copied byte thus
 * frees at least two dead ones, and a byte dies only once: <em>the log never copies more bytes than were appended to
 * it</em>, so write amplification is at most 2. No other segment is more than two thirds dead, so apart from records in
 * flight the log takes at most three times its live records, plus one checkpoint per segment.
 *
 * <p>Copies are added to ordinary write groups and take effect only after the group's fsync. The old segment is removed
 * after that. Each write group carries one slice, so an append waits for the read of a slice but never for a whole
 * segment. Used by the writer thread only.
 */
final class CopyForward implements Closeable {

    static final long SLICE_BYTES_MIN = 128 << 10;
    private static final long SLICE_BYTES_MAX = 8 << 20;

    private final SegmentWriter.Place place;
    private final JournalIndex index;
    private final Scrubber scrubber;
    private final List<Moved> moved = new ArrayList<>();
    private boolean mayHaveWork = true;
    private @Nullable Segment source;
    private @Nullable SegmentReader reader;
    /** The locations of the records that were live when copying of the source segment began. */
    private long[] places = {};

    private int next;
    private long at;

    /** A copy that takes effect when its write group is durable. */
    private record Moved(StreamIndex stream, long last, long from, long to) {}

    CopyForward(SegmentWriter.Place place, JournalIndex index, Scrubber scrubber) {
        this.scrubber = scrubber;
        this.place = place;
        this.index = index;
    }

    /** Signals that a deletion or a segment roll may have made a segment worth copying. */
    void look() {
        mayHaveWork = true;
    }

    /**
     * Adds a slice of copies to a write group. The slice is the live records in a range twice the size of the group,
     * within bounds, so that copying keeps ahead of writing. Dead records are not read.
     */
    void addTo(GroupBuffer buffer, SegmentId target) throws IOException {
        SegmentReader from = current();
        if (from == null || source == null) {
            return;
        }
        at += Math.max(SLICE_BYTES_MIN, Math.min(2L * buffer.bytes(), SLICE_BYTES_MAX));
        for (; next < places.length && StreamIndex.offsetOf(places[next]) < at; next++) {
            long place = StreamIndex.offsetOf(places[next]);
            SegmentReader.Found found = from.at(place);
            if (found == null) {
                throw new DamagedJournalException(
                        from.path(), place, "the record here was intact when the node started, but is now corrupt.");
            }
            copyIfLive(source, found, buffer, target);
        }
        if (next == places.length) {
            close();
        }
    }

    /** Points the index at the copies that have just become durable. */
    void publish() {
        for (Moved copy : moved) {
            index.move(copy.stream, copy.last, copy.from, copy.to);
        }
        moved.clear();
    }

    /** The segment that is being copied, or the next one; null if there is none. */
    private @Nullable SegmentReader current() throws IOException {
        if (source != null && source.isDead()) {
            close();
        }
        if (reader == null && mayHaveWork) {
            Segment condemned = scrubber.nextSource(index);
            Segment chosen = condemned != null ? condemned : index.mostlyDead();
            mayHaveWork = chosen != null;
            if (chosen != null) {
                reader = SegmentReader.open(place, chosen.id().number());
                source = chosen;
                places = index.livePlacesIn(chosen);
                next = 0;
                at = chosen.begin();
            }
        }
        return reader;
    }

    private void copyIfLive(Segment old, SegmentReader.Found found, GroupBuffer buffer, SegmentId target) {
        if (!found.kind().holdsEvents()) {
            return;
        }
        EventsBody events = EventsBody.read(found.body().duplicate());
        StreamIndex stream = index.stream(events.stream());
        long from = StreamIndex.place(old.id().number(), found.position());
        if (stream == null || !stream.isAt(events.last(), from)) {
            return;
        }
        buffer.beginRecord(found.body().remaining()).put(found.body());
        long to = StreamIndex.place(target.number(), buffer.endRecord(RecordKind.COPIED));
        moved.add(new Moved(stream, events.last(), from, to));
    }

    /** Stops copying the current segment. Records that were not copied stay where they are. */
    @Override
    public void close() throws IOException {
        SegmentReader open = reader;
        reader = null;
        source = null;
        mayHaveWork = true;
        if (open != null) {
            open.close();
        }
    }
}
