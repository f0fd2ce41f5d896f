package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all segments and builds the index.
 *
 * <p>It changes no file. It ignores a torn tail in the last segment, and throws on any other corruption. The recovered
 * records may exist only in the page cache, so {@link SegmentWriter#replacing} makes them durable before they are used.
 */
public final class Recovery {

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final SegmentWriter.Place place;
    private final JournalIndex index = new JournalIndex();
    private final SequenceChain chain = new SequenceChain();
    private final Map<StreamIndex, CopiedPlaces> copies = new HashMap<>();
    private boolean torn;
    private @Nullable DamagedJournalException lostEnd;

    private Recovery(SegmentWriter.Place place) {
        this.place = place;
    }

    /**
     * The result of a recovery.
     *
     * @param last the last segment, or null if there is none
     * @param superseded the segment that the last one has rewritten, which must be deleted; 0 if none
     * @param torn whether an incomplete, unacknowledged write follows the last segment's records
     * @param lostEnd the evidence that durable records followed them, or null
     */
    public record Recovered(
            JournalIndex index,
            @Nullable Segment last,
            long superseded,
            boolean torn,
            @Nullable DamagedJournalException lostEnd) {}

    /** Reads the segments, logs a warning for a torn tail, and adds the lost ranges to any corruption error. */
    static Recovered run(
            SegmentWriter.Place place, SortedSet<Long> numbers, @Nullable DurableMark mark, boolean lossAccepted)
            throws IOException {
        try {
            Recovered recovered = read(place, numbers, mark, lossAccepted);
            if (recovered.lostEnd() != null && !lossAccepted) {
                throw recovered.lostEnd();
            }
            Segment last = recovered.last();
            if (last != null && recovered.torn()) {
                LOG.warn(
                        "[journal] truncated a torn tail (an incomplete write that was never acknowledged) file={}"
                                + " offset={}",
                        last.id().in(place.folder()),
                        last.end());
            }
            return recovered;
        } catch (DamagedJournalException e) {
            throw e.withExtent(CorruptionScan.of(place, numbers).sentence());
        }
    }

    /**
     * Reads the segments without logging. Once the end is lost, earlier events may be missing too, because their copies
     * or the records that deleted them were lost with it.
     */
    public static Recovered read(
            SegmentWriter.Place place, SortedSet<Long> numbers, @Nullable DurableMark mark, boolean lossAccepted)
            throws IOException {
        return new Recovery(place).run(numbers, mark, lossAccepted);
    }

    private Recovered run(SortedSet<Long> numbers, @Nullable DurableMark mark, boolean lossAccepted)
            throws IOException {
        if (numbers.isEmpty()) {
            return new Recovered(index, null, 0, false, null);
        }
        long newest = numbers.last();
        Checkpoint facts = newestCheckpoint(newest);
        Map<Long, Checkpoint.Earlier> expected = new HashMap<>();
        facts.earlier().forEach(earlier -> expected.put(earlier.id().number(), earlier));
        TreeSet<Long> earlier = new TreeSet<>(numbers.headSet(newest));
        long superseded = earlier.remove(facts.replaced()) ? facts.replaced() : 0;
        for (long number : earlier) {
            Checkpoint.Earlier listed = expected.remove(number);
            if (listed == null) {
                throw new DamagedJournalException(
                        pathOf(number),
                        0,
                        "the newest segment does not list this file; it is not part of the journal.");
            }
            readEarlier(listed);
        }
        Segment last = readLast(newest);
        copies.forEach(index::merge);
        if (lostEnd == null) {
            lostEnd = LostEnd.before(mark, place, last);
        }
        if (lostEnd == null && !lossAccepted) {
            refuseGaps(new ArrayList<>(new TreeSet<>(expected.keySet())), last);
        }
        refuseImpossibleStreams(last);
        return new Recovered(index, last, superseded, torn && lostEnd == null, lostEnd);
    }

    private Checkpoint newestCheckpoint(long number) throws IOException {
        try (SegmentReader reader = SegmentReader.open(place, number)) {
            return Checkpoint.decode(checkpointRecord(reader).body());
        }
    }

    private void readEarlier(Checkpoint.Earlier listed) throws IOException {
        long number = listed.id().number();
        try (SegmentReader reader = SegmentReader.open(place, number)) {
            if (!reader.header().id().equals(listed.id())) {
                throw new DamagedJournalException(
                        reader.path(), 0, "the file is not the segment of this number that the newest segment lists.");
            }
            Segment segment = new Segment(listed.id(), listed.end());
            index.add(segment);
            long end = readRecords(reader, segment, listed.end());
            if (end != listed.end()) {
                throw new DamagedJournalException(
                        reader.path(),
                        end,
                        "no intact record begins here, but the segment was complete up to offset " + listed.end()
                                + ".");
            }
        }
    }

    private Segment readLast(long number) throws IOException {
        try (SegmentReader reader = SegmentReader.open(place, number)) {
            Segment segment = new Segment(reader.header().id(), 0);
            index.add(segment);
            long end = readRecords(reader, segment, Long.MAX_VALUE);
            long durableTo = reader.header().durableTo();
            torn = TailRule.isTorn(reader, end, durableTo);
            if (end < durableTo) {
                lostEnd = LostEnd.at(reader.path(), end, TailRule.beforeCreatedEnd(durableTo));
            } else if (reader.at(end) != null) {
                lostEnd = LostEnd.at(
                        reader.path(),
                        end,
                        "the segment is sealed, so a later one must exist, but the directory has none.");
            }
            segment.extendTo(end);
            return segment;
        }
    }

    /** Indexes all intact records before {@code limit} or the seal, and returns where the last one ends. */
    private long readRecords(SegmentReader reader, Segment segment, long limit) throws IOException {
        SegmentReader.Found found = checkpointRecord(reader);
        takeCheckpoint(reader, Checkpoint.decode(found.body()));
        segment.beginAt(found.next());
        long end = found.next();
        while (end < limit) {
            found = reader.at(end);
            if (found == null || found.kind() == RecordKind.SEALED) {
                return end;
            }
            take(reader, segment, found);
            end = found.next();
        }
        return end;
    }

    private void take(SegmentReader reader, Segment segment, SegmentReader.Found found) {
        ByteBuffer body = found.body();
        switch (found.kind()) {
            case STREAM -> addStream(reader, found.position(), body.getInt(), Checkpoint.readName(body));
            case EVENTS, COPIED -> takeEvents(reader, segment, found);
            case DELETED -> index.deleteTo(streamOf(reader, found.position(), body.getInt()), body.getLong());
            case SEALED -> throw new IllegalStateException("A seal ends the records of its segment.");
            case CHECKPOINT ->
                throw new DamagedJournalException(
                        reader.path(), found.position(), "there is a second checkpoint in the middle of the segment.");
        }
    }

    private void takeEvents(SegmentReader reader, Segment segment, SegmentReader.Found found) {
        EventsBody events = EventsBody.read(found.body());
        StreamIndex stream = streamOf(reader, found.position(), events.stream());
        boolean copied = found.kind() == RecordKind.COPIED;
        chain.read(stream, events, copied, reader.path(), found.position());
        long place = StreamIndex.place(segment.id().number(), found.position());
        int bytes = (int) (found.next() - found.position());
        if (!copied) {
            index.addRecord(stream, events.last(), place, bytes);
        } else if (events.last() > stream.deletedTo()) {
            copies.computeIfAbsent(stream, any -> new CopiedPlaces()).add(events.last(), place, bytes);
        }
    }

    private void takeCheckpoint(SegmentReader reader, Checkpoint facts) {
        for (Checkpoint.Stream fact : facts.streams()) {
            StreamIndex stream = index.stream(fact.id());
            if (stream == null) {
                stream = addStream(reader, SegmentHeader.BYTES, fact.id(), fact.persistenceId());
            } else if (!stream.persistenceId().equals(fact.persistenceId())) {
                throw new DamagedJournalException(
                        reader.path(),
                        SegmentHeader.BYTES,
                        "number " + fact.id() + " stands for " + fact.persistenceId() + " here and for "
                                + stream.persistenceId() + " in an earlier segment.");
            }
            stream.raiseHighest(fact.highest());
            index.deleteTo(stream, fact.deletedTo());
        }
    }

    private StreamIndex addStream(SegmentReader reader, long offset, int id, String persistenceId) {
        if (index.stream(id) != null || index.stream(persistenceId) != null) {
            throw new DamagedJournalException(
                    reader.path(), offset, "the persistence id " + persistenceId + " is introduced a second time.");
        }
        StreamIndex stream = new StreamIndex(id, persistenceId);
        index.add(stream);
        return stream;
    }

    private StreamIndex streamOf(SegmentReader reader, long offset, int id) {
        StreamIndex stream = index.stream(id);
        if (stream == null) {
            throw new DamagedJournalException(
                    reader.path(), offset, "no persistence id was introduced as number " + id + ".");
        }
        return stream;
    }

    private void refuseGaps(List<Long> missing, Segment last) {
        SequenceChain.Gap gap = chain.firstGap(index.streams());
        if (gap == null) {
            return;
        }
        Path file = gap.file() == null ? last.id().in(place.folder()) : gap.file();
        String lacking = missing.isEmpty()
                ? "."
                : "; missing from the directory: "
                        + String.join(
                                ", ", missing.stream().map(SegmentId::fileName).toList()) + ".";
        throw new DamagedJournalException(file, gap.offset(), gap.finding() + lacking);
    }

    /** Rejects states that would lose later writes: a stream number assigned twice, or a deletion of future events. */
    private void refuseImpossibleStreams(Segment last) {
        for (StreamIndex stream : index.streams()) {
            if (stream.id() >= index.nextStreamId() || stream.deletedTo() > stream.highest()) {
                throw new DamagedJournalException(
                        last.id().in(place.folder()),
                        0,
                        "the records of " + stream.persistenceId() + " contradict each other: it has number "
                                + stream.id() + " of " + index.streams().size()
                                + ", and is deleted up to sequence number " + stream.deletedTo() + " of "
                                + stream.highest() + ".");
            }
        }
    }

    private static SegmentReader.Found checkpointRecord(SegmentReader reader) throws IOException {
        SegmentReader.Found found = reader.at(SegmentHeader.BYTES);
        if (found == null || found.kind() != RecordKind.CHECKPOINT) {
            throw new DamagedJournalException(
                    reader.path(), SegmentHeader.BYTES, "the segment does not begin with an intact checkpoint.");
        }
        return found;
    }

    private Path pathOf(long number) {
        return place.folder().resolve(SegmentId.fileName(number));
    }
}
