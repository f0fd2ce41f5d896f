package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines which events of a corrupt journal can no longer be read.
 *
 * <p>It reads every intact record, including those after the corruption. It cannot detect the loss of events that no
 * intact record refers to, so the most recent events may be lost without being listed. It changes no file.
 */
public final class CorruptionScan {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptionScan.class);
    private static final int RANGES_MAX = 10;

    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Integer, Long> highest = new TreeMap<>();
    private final Map<Integer, Long> deletedTo = new HashMap<>();
    private final Map<Integer, List<Run>> runs = new HashMap<>();
    private final Finds finds;

    /** Receives what a survey finds. */
    interface Finds {

        /** For callers that only need the lost ranges. */
        Finds IGNORED = new Finds() {};

        /** Called when a segment with a valid header is opened. */
        default void opened(SegmentReader reader) {}

        /** Called for each intact record. Its body is valid only during the call, and its position must not change. */
        default void record(SegmentReader reader, SegmentReader.Found found) {}

        /** Called for an unreadable range, which extends from {@code from} to the record {@code next}. */
        default void hole(SegmentReader reader, long from, SegmentReader.Found next) {}

        /** Called when a segment cannot be opened, or one of its records is malformed. */
        default void refused(DamagedJournalException why) {}
    }

    /**
     * Events that intact records refer to, but that no intact record holds.
     *
     * @param from the first sequence number
     * @param to the last sequence number
     */
    public record Lost(String name, long from, long to) {}

    /** Events that can be read: those above {@code previous} up to {@code last}. */
    private record Run(long previous, long last) {}

    private CorruptionScan(Finds finds) {
        this.finds = finds;
    }

    /** Surveys the given segments. */
    static CorruptionScan of(SegmentWriter.Place place, SortedSet<Long> numbers) {
        return of(place, numbers, Finds.IGNORED);
    }

    /** Surveys the given segments and reports each finding to {@code finds}. */
    public static CorruptionScan of(SegmentWriter.Place place, SortedSet<Long> numbers, Finds finds) {
        CorruptionScan survey = new CorruptionScan(finds);
        for (long number : numbers) {
            survey.readWhatCanBeRead(place, number);
        }
        return survey;
    }

    private void readWhatCanBeRead(SegmentWriter.Place place, long number) {
        try (SegmentReader reader = SegmentReader.open(place, number)) {
            read(reader);
        } catch (IOException | DamagedJournalException e) {
            if (e instanceof DamagedJournalException damage) {
                finds.refused(damage);
            }
            LOG.debug("[journal] cannot read the rest of segment {}; treating it as lost ({})", number, e.toString());
        }
    }

    private void read(SegmentReader reader) throws IOException {
        finds.opened(reader);
        long end = SegmentHeader.BYTES;
        for (long at = end; at < reader.size(); ) {
            SegmentReader.Found found = wellFormedAt(reader, at);
            if (found == null) {
                at += RecordFrame.ALIGNMENT;
            } else {
                if (at > end) {
                    finds.hole(reader, end, found);
                }
                finds.record(reader, found);
                take(found.kind(), found.body());
                at = found.next();
                end = at;
            }
        }
    }

    private SegmentReader.@Nullable Found wellFormedAt(SegmentReader reader, long position) throws IOException {
        try {
            return reader.at(position);
        } catch (DamagedJournalException malformed) {
            finds.refused(malformed);
            return null;
        }
    }

    private void take(RecordKind kind, ByteBuffer body) {
        switch (kind) {
            case CHECKPOINT -> {
                for (Checkpoint.Stream stream : Checkpoint.decode(body).streams()) {
                    names.put(stream.id(), stream.persistenceId());
                    highest.merge(stream.id(), stream.highest(), Math::max);
                    deletedTo.merge(stream.id(), stream.deletedTo(), Math::max);
                }
            }
            case STREAM -> names.put(body.getInt(), Checkpoint.readName(body));
            case EVENTS, COPIED -> takeEvents(EventsBody.read(body));
            case DELETED -> deletedTo.merge(body.getInt(), body.getLong(), Math::max);
            case SEALED -> {}
        }
    }

    private void takeEvents(EventsBody events) {
        highest.merge(events.stream(), events.last(), Math::max);
        List<Run> known = runs.computeIfAbsent(events.stream(), any -> new ArrayList<>());
        int end = known.size() - 1;
        if (end >= 0 && known.get(end).last == events.previous()) {
            known.set(end, new Run(known.get(end).previous, events.last()));
        } else {
            known.add(new Run(events.previous(), events.last()));
        }
    }

    /** Returns the lost ranges, ordered by persistence id and sequence number. */
    public List<Lost> lost() {
        List<Lost> lost = new ArrayList<>();
        highest.forEach((id, top) -> addLost(id, top, lost));
        return lost;
    }

    /** Describes the lost ranges in one sentence. */
    String sentence() {
        List<String> lost = lost().stream()
                .map(each -> each.name() + " " + each.from() + " to " + each.to())
                .toList();
        if (lost.isEmpty()) {
            return "All events that intact records refer to can be read; the most recent writes may be lost.";
        }
        int more = lost.size() - RANGES_MAX;
        return "Events that cannot be read: "
                + String.join(", ", lost.subList(0, Math.min(RANGES_MAX, lost.size())))
                + (more > 0 ? " and " + more + " more ranges" : "") + "; the most recent writes may also be lost.";
    }

    private void addLost(int id, long top, List<Lost> lost) {
        List<Run> known = new ArrayList<>(runs.getOrDefault(id, List.of()));
        known.sort(Comparator.comparingLong(Run::previous));
        long covered = deletedTo.getOrDefault(id, 0L);
        String name = names.getOrDefault(id, "persistence id number " + id);
        for (Run run : known) {
            if (run.previous > covered) {
                lost.add(new Lost(name, covered + 1, run.previous));
            }
            covered = Math.max(covered, run.last);
        }
        if (covered < top) {
            lost.add(new Lost(name, covered + 1, top));
        }
    }
}
