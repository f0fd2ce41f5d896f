package io.murmuration.tool.data;

import io.murmuration.core.model.Entry;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.data.archive.Tail;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code --until}.
 *
 * @param time null for {@code latest} and {@code end}
 */
record RestoreTarget(@Nullable Instant time, boolean isEnd) {
    private static final long SKEW_MILLIS = 60_000;

    static RestoreTarget parse(String until) {
        boolean isEnd = until.strip().equalsIgnoreCase("end");
        boolean isWord = isEnd || until.strip().equalsIgnoreCase("latest");
        return new RestoreTarget(isWord ? null : ArchiveTimes.parse("--until", until), isEnd);
    }

    Cut cutIn(Archive archive, @Nullable String timeline) throws IOException {
        Intervals intervals = new Intervals(archive, timeline);
        if (time != null) {
            return Cut.at(intervals.covering(time), time);
        }
        return isEnd ? Cut.end(intervals.latestWithoutLoss()) : Cut.latest(intervals.latestWithoutLoss());
    }

    /** What the cut brings back, or leaves out, although the operator may not expect that. */
    List<String> warnings(Archive archive, Cut cut) throws IOException {
        Intervals intervals = new Intervals(archive, null);
        Interval interval = cut.interval();
        List<String> warnings = new ArrayList<>();
        String revival = intervals.revival(cut);
        if (revival != null) {
            warnings.add("This backup " + revival + ".");
        }
        if (isEnd) {
            Tail tail = Tail.of(interval);
            if (tail.restorable() > 0) {
                warnings.add(String.format(
                        Locale.ROOT,
                        "The backup also has %,d commands after that time, so its shards stop at different times.",
                        tail.restorable()));
            }
            if (tail.dependent() > 0) {
                warnings.add(String.format(
                        Locale.ROOT,
                        "The backup lacks %,d archived commands, which follow an entry that is not archived.",
                        tail.dependent()));
            }
        } else if (cut.time().equals(interval.until())) {
            String tail = intervals.tailOf(interval);
            if (!tail.isEmpty()) {
                warnings.add("The backup lacks archived commands." + tail);
            }
        }
        if (cut.time().isBefore(interval.from())) {
            warnings.add("The backup can have commands from up to " + ArchiveTimes.format(interval.from())
                    + ", because the archive has no earlier state.");
        }
        if (time != null) {
            addIfClocksDiffer(cut, warnings);
        }
        return warnings;
    }

    /** The cut follows the archiver's clock, but the operator may have the time from another. */
    private static void addIfClocksDiffer(Cut cut, List<String> warnings) throws IOException {
        for (int log = 0; log < cut.indices().size(); log++) {
            List<Entry> next = cut.interval().read(log, cut.indices().get(log)).next();
            if (!next.isEmpty() && next.get(0).timeMillis() < cut.time().toEpochMilli() - SKEW_MILLIS) {
                warnings.add(cut.interval().timeline().logs().get(log).group() + " ends before an entry with the"
                        + " timestamp "
                        + ArchiveTimes.format(next.get(0).timeMillis()) + ", because the clocks of a"
                        + " leader and the archiver differed. Take the time from entity history,"
                        + " which allows for that.");
                return;
            }
        }
    }
}
