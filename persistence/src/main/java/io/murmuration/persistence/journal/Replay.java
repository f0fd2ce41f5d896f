package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the live events of one persistence id in order, opening one segment at a time. */
public final class Replay {
    /**
     * In place of a number of events, asks for the records that fit into {@link AtomicAppend#LARGE_BYTES}, which may be
     * none. Pekko's request has no limit in bytes, and its replay filter holds a hundred events at a time.
     */
    public static final long ONE_PAGE = Long.MAX_VALUE - 1;

    /** Decoding a record takes three times its size, so the replays that share a heap take turns with large ones. */
    private static final Object LARGE_RECORD = new Object();

    private final SegmentWriter.Place place;
    private final String persistenceId;
    private final long from;
    private final long to;
    private final Journal.EventSink sink;
    private long left;
    private long bytesLeft;

    public Replay(
            SegmentWriter.Place place, String persistenceId, long from, long to, long max, Journal.EventSink sink) {
        this.place = place;
        this.persistenceId = persistenceId;
        this.from = from;
        this.to = to;
        this.left = max;
        this.bytesLeft = max == ONE_PAGE ? AtomicAppend.LARGE_BYTES : Long.MAX_VALUE;
        this.sink = sink;
    }

    public void run(@Nullable StreamIndex stream) throws IOException {
        if (stream == null || from > to || left <= 0) {
            return;
        }
        long first = Math.max(from, stream.deletedTo() + 1);
        long[] places = stream.places(first, to);
        int next = 0;
        while (next < places.length && left > 0) {
            next = readSegment(places, next, first);
        }
    }

    private int readSegment(long[] places, int begin, long first) throws IOException {
        long number = StreamIndex.segmentOf(places[begin]);
        int next = begin;
        try (SegmentReader reader = SegmentReader.open(place, number)) {
            while (next < places.length && left > 0 && StreamIndex.segmentOf(places[next]) == number) {
                long offset = StreamIndex.offsetOf(places[next++]);
                long bytes = reader.claimedBytes(offset);
                bytesLeft -= Math.max(0, bytes);
                if (bytesLeft < 0) {
                    left = 0;
                } else if (bytes > AtomicAppend.LARGE_BYTES) {
                    synchronized (LARGE_RECORD) {
                        readRecord(reader, offset, first);
                    }
                } else {
                    readRecord(reader, offset, first);
                }
            }
        }
        return next;
    }

    private void readRecord(SegmentReader reader, long offset, long first) throws IOException {
        SegmentReader.Found found = reader.at(offset);
        if (found == null) {
            throw new DamagedJournalException(
                    reader.path(),
                    offset,
                    "the record of " + persistenceId + " here was intact when the node started, but is now corrupt.");
        }
        handOver(found.body(), first);
    }

    private void handOver(ByteBuffer body, long first) {
        EventsBody events = EventsBody.read(body);
        for (int i = 0; i < events.count() && left > 0; i++) {
            ByteBuffer event = EventsBody.nextEvent(body);
            long sequenceNr = events.first() + i;
            if (sequenceNr >= first && sequenceNr <= to) {
                sink.event(sequenceNr, event);
                left--;
            }
        }
    }
}
