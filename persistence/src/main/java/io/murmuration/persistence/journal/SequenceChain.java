package io.murmuration.persistence.journal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects missing records during recovery.
 *
 * <p>Each record names the preceding sequence number. Consecutive records form a run, and a new run begins after a
 * deletion or where records were copied. Sequence numbers that no run covers must have been deleted, which can be
 * checked only once all records are read.
 */
final class SequenceChain {

    private final Map<StreamIndex, Runs> streams = new HashMap<>();

    /** Consecutive records, covering the sequence numbers above {@code previous} up to {@code last}. */
    private static final class Run {
        private final long previous;
        private final long first;
        private final Path file;
        private final long offset;
        private long last;

        Run(EventsBody events, Path file, long offset) {
            this.previous = events.previous();
            this.first = events.first();
            this.file = file;
            this.offset = offset;
            this.last = events.last();
        }
    }

    /** The runs of one persistence id. Copies form separate runs, because they follow newer records. */
    private static final class Runs {
        private final List<Run> all = new ArrayList<>();
        private @Nullable Run written;
        private @Nullable Run copied;
        private @Nullable Run backwards;

        void read(EventsBody events, boolean copy, Path file, long offset) {
            Run current = copy ? copied : written;
            boolean falls =
                    events.first() <= events.previous() || (!copy && current != null && events.first() <= current.last);
            if (falls && backwards == null) {
                backwards = new Run(events, file, offset);
            }
            if (current != null && events.previous() == current.last) {
                current.last = events.last();
                return;
            }
            Run next = new Run(events, file, offset);
            all.add(next);
            if (copy) {
                copied = next;
            } else {
                written = next;
            }
        }
    }

    /** Adds a record. Call it in log order. */
    void read(StreamIndex stream, EventsBody events, boolean copied, Path file, long offset) {
        streams.computeIfAbsent(stream, any -> new Runs()).read(events, copied, file, offset);
    }

    /** Returns the first gap that no deletion explains, or null. */
    @Nullable
    Gap firstGap(Iterable<StreamIndex> all) {
        for (StreamIndex stream : all) {
            Gap gap = gapOf(stream, streams.getOrDefault(stream, new Runs()));
            if (gap != null) {
                return gap;
            }
        }
        return null;
    }

    private static @Nullable Gap gapOf(StreamIndex stream, Runs runs) {
        if (runs.backwards != null) {
            return gapBefore(stream, runs.backwards);
        }
        long covered = stream.deletedTo();
        List<Run> ordered = new ArrayList<>(runs.all);
        ordered.sort(Comparator.comparingLong(run -> run.previous));
        for (Run run : ordered) {
            if (run.last > covered) {
                if (run.previous > covered) {
                    return gapBefore(stream, run);
                }
                covered = run.last;
            }
        }
        if (covered < stream.highest()) {
            return new Gap(
                    null,
                    0,
                    "the events of " + stream.persistenceId() + " after sequence number " + covered + " up to "
                            + stream.highest() + " are missing");
        }
        return null;
    }

    private static Gap gapBefore(StreamIndex stream, Run run) {
        return new Gap(
                run.file,
                run.offset,
                "the events of " + stream.persistenceId() + " before sequence number " + run.first
                        + " are missing or out of order");
    }

    /** The location and description of a gap. The file is null if the end of a stream is missing. */
    record Gap(@Nullable Path file, long offset, String finding) {}
}
