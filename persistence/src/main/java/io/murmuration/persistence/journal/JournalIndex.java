package io.murmuration.persistence.journal;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The journal's in-memory index: its segments, and its persistence ids with the locations of their records.
 *
 * <p>Any thread may look up a stream by persistence id, or list those ids. Everything else is confined to the
 * recovering thread, and afterwards to the writer thread.
 */
public final class JournalIndex {

    private final Map<String, StreamIndex> byName = new ConcurrentHashMap<>();
    private final Map<Integer, StreamIndex> byId = new TreeMap<>();
    private final TreeMap<Long, Segment> segments = new TreeMap<>();
    private final ArrayDeque<Path> spares = new ArrayDeque<>();
    /** Whether a segment may have died since {@link #dead} was last empty. Avoids a scan after each write. */
    private boolean someMayBeDead;

    @Nullable
    public StreamIndex stream(String persistenceId) {
        return byName.get(persistenceId);
    }

    List<String> persistenceIds(String prefix) {
        return byName.keySet().stream().filter(id -> id.startsWith(prefix)).toList();
    }

    @Nullable
    StreamIndex stream(int id) {
        return byId.get(id);
    }

    public Collection<StreamIndex> streams() {
        return byId.values();
    }

    int nextStreamId() {
        return byId.size() + 1;
    }

    void add(StreamIndex stream) {
        byId.put(stream.id(), stream);
        byName.put(stream.persistenceId(), stream);
    }

    void add(Segment segment) {
        segments.put(segment.id().number(), segment);
        // The previous newest segment may have no live records.
        someMayBeDead = true;
    }

    /** The segment of that number, which must exist. */
    Segment segment(long number) {
        Segment segment = segments.get(number);
        if (segment == null) {
            throw new IllegalStateException("The index names segment " + number + ", which does not exist.");
        }
        return segment;
    }

    void remove(Segment segment) {
        segments.remove(segment.id().number());
    }

    /** The segments from the oldest to the newest. */
    List<Segment> segments() {
        return new ArrayList<>(segments.values());
    }

    /** The segments without a live record, except the newest, which is written to. */
    List<Segment> dead() {
        if (!someMayBeDead) {
            return List.of();
        }
        List<Segment> dead = segments.headMap(segments.lastKey()).values().stream()
                .filter(Segment::isDead)
                .toList();
        someMayBeDead = !dead.isEmpty();
        return dead;
    }

    /** The closed segment with the fewest live bytes among those worth copying forward, or null if there is none. */
    @Nullable
    Segment mostlyDead() {
        return segments.headMap(segments.lastKey()).values().stream()
                .filter(segment -> !segment.isDead() && segment.isMostlyDead())
                .min(Comparator.comparingLong(Segment::liveBytes))
                .orElse(null);
    }

    /** Adds a durable record of a stream. */
    void addRecord(StreamIndex stream, long last, long place, int bytes) {
        stream.add(last, place, bytes);
        segment(StreamIndex.segmentOf(place)).gainLive(bytes);
    }

    /** Adds the copies found during recovery. Each replaces its original. */
    void merge(StreamIndex stream, CopiedPlaces copies) {
        stream.merge(copies, this::lose, (number, bytes) -> segment(number).gainLive(bytes));
    }

    /** Updates a record's location, unless the record was deleted meanwhile. */
    void move(StreamIndex stream, long last, long from, long to) {
        int bytes = stream.move(last, from, to);
        if (bytes >= 0) {
            lose(StreamIndex.segmentOf(from), bytes);
            segment(StreamIndex.segmentOf(to)).gainLive(bytes);
        }
    }

    /** Deletes a stream's records up to a sequence number. */
    void deleteTo(StreamIndex stream, long sequenceNr) {
        stream.deleteTo(sequenceNr, this::lose);
    }

    private void lose(long number, int bytes) {
        Segment segment = segment(number);
        segment.loseLive(bytes);
        someMayBeDead |= segment.isDead();
    }

    /** Returns the locations of a segment's live records, in file order. Scans all live records of the journal. */
    long[] livePlacesIn(Segment segment) {
        LongStream.Builder places = LongStream.builder();
        for (StreamIndex stream : byId.values()) {
            stream.placesIn(segment.id().number(), places);
        }
        return places.build().sorted().toArray();
    }

    /** Adds a dead segment's file for reuse. Its rename must already be durable. */
    void addSpare(Path file) {
        spares.add(file);
    }

    /** Takes a file for reuse; null if there is none. */
    @Nullable
    Path takeSpare() {
        return spares.poll();
    }

    int spareCount() {
        return spares.size();
    }

    /** Creates the checkpoint for a new segment. */
    Checkpoint checkpoint(long replaced) {
        List<Checkpoint.Earlier> earlier = segments.values().stream()
                .filter(segment -> segment.id().number() != replaced)
                .map(Segment::earlier)
                .toList();
        List<Checkpoint.Stream> facts =
                byId.values().stream().map(StreamIndex::checkpoint).toList();
        return new Checkpoint(replaced, earlier, facts);
    }
}
