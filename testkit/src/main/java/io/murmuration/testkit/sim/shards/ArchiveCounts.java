package io.murmuration.testkit.sim.shards;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;

/** Counts what runs with an archive have exercised. Thread-safe. */
public final class ArchiveCounts {
    /** What is counted. */
    public enum Counted {
        RESTORES("restores"),
        HELD_BACK("cuts that a dependency held back"),
        IN_FLIGHT("cuts with commands in flight"),
        AFTER_REWRITE("cuts after a recovery, rollback or restore"),
        ADVISED("times that an error or a warning has named"),
        ENDS("cuts after the last checkpoint"),
        DAMAGED("damaged files"),
        DISCARDED("cuts that are marked as discarded"),
        POSSIBLY_DISCARDED("as possibly discarded"),
        STATES("states compared"),
        OUTCOMES("listed outcomes compared"),
        UNKNOWN_OUTCOMES("unknown ones"),
        HELD_LISTS("lists that end with a hold"),
        STARTS("services started from a cut"),
        TIMELINES("timelines ended"),
        GAPS("of them by a gap"),
        MOVES("moves of archived replicas"),
        PRUNED("pruned archives"),
        CRASHES("crashes of the archiver"),
        HARMED("files harmed"),
        SHARED_RESTARTS("restarts under two archivers"),
        OUTRUN("stalled archivers outrun by writers");

        private final String text;

        Counted(String text) {
            this.text = text;
        }
    }

    private final AtomicLongArray counts = new AtomicLongArray(Counted.values().length);

    @SuppressWarnings("EnumOrdinal") // never stored
    void addIf(boolean happened, Counted what) {
        counts.addAndGet(what.ordinal(), happened ? 1 : 0);
    }

    void add(Counted what) {
        addIf(true, what);
    }

    @SuppressWarnings("EnumOrdinal") // never stored
    public long of(Counted what) {
        return counts.get(what.ordinal());
    }

    public boolean isEmpty() {
        return Arrays.stream(Counted.values()).allMatch(what -> of(what) == 0);
    }

    @Override
    public String toString() {
        return Arrays.stream(Counted.values())
                .map(what -> String.format(Locale.ROOT, "%,d %s", of(what), what.text))
                .collect(Collectors.joining(", ", "Archive: ", ""));
    }
}
