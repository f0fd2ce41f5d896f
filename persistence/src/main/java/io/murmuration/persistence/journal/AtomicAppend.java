package io.murmuration.persistence.journal;

import java.util.List;

/**
 * Events of one persistence id that are stored atomically.
 *
 * @param first the sequence number of the first event; the others are consecutive
 * @param events the events, at least one
 */
public record AtomicAppend(String persistenceId, long first, List<EventBytes> events) {

    /** The largest atomic write: 128 MiB, which is written from one buffer. */
    public static final long BYTES_MAX = 128L << 20;

    /** Writes above this size are exceptions to the limits of the queue and of replays. */
    public static final long LARGE_BYTES = 1 << 20;

    public AtomicAppend {
        if (events.isEmpty() || first < 1) {
            throw new IllegalArgumentException("An atomic write of " + persistenceId
                    + " needs at least one event and sequence numbers from 1, not " + events.size() + " events from "
                    + first + ".");
        }
    }

    long last() {
        return first + events.size() - 1;
    }

    /** The size of the record's body. */
    public long bodyBytes() {
        long bytes = EventsBody.HEAD_BYTES;
        for (EventBytes event : events) {
            bytes += Integer.BYTES + event.size();
        }
        return bytes;
    }
}
