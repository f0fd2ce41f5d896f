package io.murmuration.testkit.sim.shards;

import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.Discarded;
import io.murmuration.data.archive.Discarded.Fate;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.data.archive.NotRestorable;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.shards.ArchiveChecker.Checked;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores each time that is reported as restorable, with the options that an operator would copy from the text, and
 * checks what is said about discarded commands. Not thread-safe.
 */
final class ReportedTimes {
    private static final Pattern OPTIONS =
            Pattern.compile("--until (end|[-0-9T:.]+Z)(?: --timeline ([0-9TZ]+-[0-9a-f]{8}(?:\\.[0-9a-f]{8})?))?");
    private static final String HIDDEN = "hidden";

    private final ArchiveChecker checker;
    private final Archive archive;
    private final ArchiveCounts counts;
    private final @Nullable Checked present;
    private final Map<String, Checked> restored = new TreeMap<>();

    /** {@code present} is the end of the newest timeline, if that has a base. */
    ReportedTimes(ArchiveChecker checker, ArchiveCounts counts, @Nullable Checked present) {
        this.checker = checker;
        this.archive = checker.archive();
        this.counts = counts;
        this.present = present;
    }

    /** The ends of each interval, the times in the errors just outside them, and the archiver's last report. */
    void restoreAll(List<ArchiverProcess.Promise> promises) throws IOException {
        if (checker.isEmpty()) {
            return;
        }
        Intervals all = new Intervals(archive, null);
        for (Interval interval : all.all()) {
            follow(all.options(interval, interval.earliest()));
            follow(all.options(interval, interval.from()));
            follow(all.options(interval, interval.until()));
            follow(all.tailOf(interval));
            for (Instant outside :
                    List.of(interval.earliest().minusMillis(1), interval.until().plusMillis(1))) {
                try {
                    var _ = all.covering(outside);
                } catch (NotRestorable refused) {
                    follow(String.valueOf(refused.getMessage()));
                }
            }
            if (!promises.isEmpty()
                    && interval.covers(promises.get(promises.size() - 1).restorable())) {
                follow(all.options(interval, promises.get(promises.size() - 1).restorable()));
            }
            Instant kept = archive.discardedOf(interval).keptUntil();
            if (kept != null && all.revival(restore(all.options(interval, kept)).cut()) != null) {
                throw Invariant.RESTORABLE.violatedBy(kept + " is named as the last time without discarded commands.");
            }
        }
        try {
            var _ = all.latestWithoutLoss();
        } catch (NotRestorable refused) {
            follow(String.valueOf(refused.getMessage()));
        }
    }

    /** Judges the restored times again without the timelines' epochs, which an earlier release does not write. */
    void requireTrueFatesWithoutEpochs(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(file -> file.endsWith("start.epochs")).toList();
        }
        for (Path file : files) {
            Files.move(file, file.resolveSibling(HIDDEN));
        }
        for (Checked checked : restored.values()) {
            requireTrueFate(checked);
        }
        for (Path file : files) {
            Files.move(file.resolveSibling(HIDDEN), file);
        }
    }

    private void follow(String text) throws IOException {
        for (Matcher options = OPTIONS.matcher(text); options.find(); ) {
            var _ = restore(options.group());
            counts.addIf(!text.startsWith("--"), Counted.ADVISED);
        }
    }

    private Checked restore(String text) throws IOException {
        Checked checked = restored.get(text);
        if (checked == null) {
            Matcher options = OPTIONS.matcher(text);
            if (!options.matches()) {
                throw Invariant.RESTORABLE.violatedBy(text + " are not the options of a restore.");
            }
            checked = options.group(1).equals("end")
                    ? checker.restoreEnd(options.group(2))
                    : checker.restore(Instant.parse(options.group(1)), options.group(2));
            restored.put(text, checked);
            requireTrueFate(checked);
        }
        return checked;
    }

    /** A state is kept exactly if the commands that have led to it have also led to the present one. */
    void requireTrueFate(Checked checked) throws IOException {
        Cut cut = checked.cut();
        if (present == null
                || cut.interval().timeline().equals(present.cut().interval().timeline())) {
            return;
        }
        Discarded discarded = archive.discardedOf(cut.interval());
        for (int log = 0; log < cut.indices().size(); log++) {
            long index = cut.indices().get(log);
            Fate fate = discarded.of(log, index);
            History own = checked.shards().get(log).history();
            History now = present.shards().get(log).history();
            // Entries after the last command may be discarded without changing the history.
            boolean isLogged = own.index
                    > cut.interval().baseAt(Instant.EPOCH).groups().get(log).index();
            if (now.startsWith(own) ? isLogged && discarded.of(log, own.index) == Fate.DISCARDED : fate == Fate.KEPT) {
                throw Invariant.RESTORABLE.violatedBy("Index " + index + " of log " + log + " in the interval "
                        + cut.interval() + " counts as " + fate + ". It has " + own + ", and the present " + now + ".");
            }
        }
        counts.addIf(discarded.of(cut) == Fate.DISCARDED, Counted.DISCARDED);
        counts.addIf(discarded.of(cut) == Fate.POSSIBLY_DISCARDED, Counted.POSSIBLY_DISCARDED);
    }
}
