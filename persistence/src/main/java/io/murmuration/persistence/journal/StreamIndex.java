package io.murmuration.persistence.journal;

import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Indexes the locations of one persistence id's records.
 *
 * <p>It holds no record content, and takes 20 bytes per record, up to 40 just after its arrays have grown, and up to 80
 * after a deletion. Every indexed record is durable. Only the writer thread changes it; any thread may read it.
 */
public final class StreamIndex {

    private static final int CAPACITY_MIN = 16;

    private final int id;
    private final String persistenceId;
    private long[] lasts = new long[CAPACITY_MIN];
    private long[] places = new long[CAPACITY_MIN];
    private int[] sizes = new int[CAPACITY_MIN];
    private int from;
    private int to;
    private long highest;
    private long deletedTo;

    /** Called for each record that a segment loses or gains. */
    @FunctionalInterface
    interface Change {
        void of(long segment, int bytes);
    }

    StreamIndex(int id, String persistenceId) {
        this.id = id;
        this.persistenceId = persistenceId;
    }

    /** Packs a segment number and an offset below 2^31 into a <em>place</em>, the location of a record. */
    static long place(long segment, long offset) {
        return segment << 31 | offset;
    }

    static long segmentOf(long place) {
        return place >>> 31;
    }

    static long offsetOf(long place) {
        return place & 0x7FFF_FFFFL;
    }

    int id() {
        return id;
    }

    public String persistenceId() {
        return persistenceId;
    }

    public synchronized long highest() {
        return highest;
    }

    public synchronized long deletedTo() {
        return deletedTo;
    }

    /** How many records are not deleted. */
    public synchronized int liveRecords() {
        return to - from;
    }

    /** The size on disk of the records that are not deleted. */
    public synchronized long liveBytes() {
        return Arrays.stream(sizes, from, to).asLongStream().sum();
    }

    /** The memory that the index arrays take. */
    synchronized long indexBytes() {
        return lasts.length * (2L * Long.BYTES + Integer.BYTES);
    }

    synchronized Checkpoint.Stream checkpoint() {
        return new Checkpoint.Stream(id, highest, deletedTo, persistenceId);
    }

    /** Appends a record whose last event has this sequence number. */
    synchronized void add(long last, long place, int bytes) {
        if (to == lasts.length) {
            resize(to - from > lasts.length / 2 ? lasts.length * 2 : lasts.length);
        }
        lasts[to] = last;
        places[to] = place;
        sizes[to++] = bytes;
        raiseHighest(last);
    }

    /** Moves the live records to the start of new arrays. */
    private void resize(int capacity) {
        lasts = Arrays.copyOfRange(lasts, from, from + capacity);
        places = Arrays.copyOfRange(places, from, from + capacity);
        sizes = Arrays.copyOfRange(sizes, from, from + capacity);
        to -= from;
        from = 0;
    }

    /** Merges in the places of copies. Each copy replaces its original. */
    synchronized void merge(CopiedPlaces copies, Change lost, Change gained) {
        int capacity = Math.max(CAPACITY_MIN, to - from + copies.size());
        StreamIndex merged = new StreamIndex(id, persistenceId);
        merged.lasts = new long[capacity];
        merged.places = new long[capacity];
        merged.sizes = new int[capacity];
        copies.sort();
        int own = from;
        for (int i = 0; i < copies.size(); i++) {
            long last = copies.last(i);
            boolean repeatedLater = i + 1 < copies.size() && copies.last(i + 1) == last;
            if (repeatedLater || last <= deletedTo) {
                continue;
            }
            for (; own < to && lasts[own] < last; own++) {
                merged.add(lasts[own], places[own], sizes[own]);
            }
            if (own < to && lasts[own] == last) {
                lost.of(segmentOf(places[own]), sizes[own]);
                own++;
            }
            gained.of(segmentOf(copies.place(i)), copies.bytes(i));
            merged.add(last, copies.place(i), copies.bytes(i));
        }
        for (; own < to; own++) {
            merged.add(lasts[own], places[own], sizes[own]);
        }
        lasts = merged.lasts;
        places = merged.places;
        sizes = merged.sizes;
        from = 0;
        to = merged.to;
        raiseHighest(merged.highest);
    }

    synchronized void raiseHighest(long sequenceNr) {
        highest = Math.max(highest, sequenceNr);
    }

    /** Removes the records entirely at or below a sequence number, and reports each to {@code freed}. */
    synchronized void deleteTo(long sequenceNr, Change freed) {
        deletedTo = Math.max(deletedTo, sequenceNr);
        for (; from < to && lasts[from] <= deletedTo; from++) {
            freed.of(segmentOf(places[from]), sizes[from]);
        }
        // The index of a stopped or deleted group stays, and would keep the size of the longest log that it had.
        int needed = Math.max(CAPACITY_MIN, 2 * (to - from));
        if (lasts.length > 2 * needed) {
            resize(needed);
        }
    }

    /** Whether the live record that ends with this sequence number is at this place. */
    synchronized boolean isAt(long last, long place) {
        int found = Arrays.binarySearch(lasts, from, to, last);
        return found >= 0 && places[found] == place;
    }

    /**
     * Updates a record's place.
     *
     * @return its size, or -1 if it is no longer live at the old place
     */
    synchronized int move(long last, long place, long newPlace) {
        int found = Arrays.binarySearch(lasts, from, to, last);
        if (found < 0 || places[found] != place) {
            return -1;
        }
        places[found] = newPlace;
        return sizes[found];
    }

    /** Passes the places of the live records in a segment to the sink. */
    synchronized void placesIn(long segment, LongConsumer sink) {
        for (int i = from; i < to; i++) {
            if (segmentOf(places[i]) == segment) {
                sink.accept(places[i]);
            }
        }
    }

    /** The places of the live records that may hold events of the range, in order. */
    synchronized long[] places(long fromSequenceNr, long toSequenceNr) {
        int begin = Arrays.binarySearch(lasts, from, to, fromSequenceNr);
        begin = begin < 0 ? -begin - 1 : begin;
        int end = Arrays.binarySearch(lasts, from, to, toSequenceNr);
        end = end < 0 ? Math.min(-end, to) : end + 1;
        return begin < end ? Arrays.copyOfRange(places, begin, end) : new long[0];
    }
}
