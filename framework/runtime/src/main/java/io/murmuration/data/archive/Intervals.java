package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the interval from which a time is restored, or explains why there is not exactly one. */
public final class Intervals {
    private static final int PROBLEMS_MAX = 3;

    private final Archive archive;
    private final List<Interval> all;
    private final List<Interval> candidates;
    private final boolean isNamed;

    /** Considers only one timeline if that is named. */
    public Intervals(Archive archive, @Nullable String timeline) throws NotRestorable {
        this.archive = archive;
        this.all = archive.intervals();
        this.isNamed = timeline != null;
        this.candidates = all.stream()
                .filter(each -> timeline == null
                        || each.name().equals(timeline)
                        || each.timeline().id().equals(timeline))
                .toList();
        if (all.isEmpty()) {
            throw refusal(archive.directory() + " can restore no time, because it has no complete base backup with the"
                    + " log after it. If murmuration backup --follow has just started, wait until it reports a"
                    + " restorable time.");
        } else if (candidates.isEmpty()) {
            throw refusal("--timeline is " + timeline + ", but the archive can restore only " + list(all) + ".");
        }
    }

    public List<Interval> all() {
        return candidates;
    }

    /** The interval that was written last, if it follows all others. */
    public Interval latest() throws IOException {
        Interval latest = candidates.get(candidates.size() - 1);
        List<Interval> rivals = new ArrayList<>();
        for (Interval each : candidates) {
            if (!each.until().isBefore(latest.from()) && !continues(latest, each)) {
                rivals.add(each);
            }
        }
        if (rivals.size() > 1) {
            throw ambiguous("The latest time", rivals);
        }
        return latest;
    }

    /** Whether it has everything of an earlier timeline, whatever the archiver's clock has shown. */
    private boolean continues(Interval later, Interval earlier) throws IOException {
        if (later.timeline().equals(earlier.timeline())
                || !later.timeline().logs().equals(earlier.timeline().logs())) {
            return false;
        }
        List<Long> own = Cut.indicesAt(later, later.lastCheckpoint());
        List<Long> other = Cut.indicesAt(earlier, earlier.lastCheckpoint());
        return IntStream.range(0, own.size()).allMatch(log -> own.get(log) >= other.get(log))
                && archive.discardedOf(earlier).isNothing();
    }

    /** Like {@link #latest}, unless that would silently lose data that the archive has. */
    public Interval latestWithoutLoss() throws IOException {
        Interval latest = latest();
        List<Timeline> timelines = archive.timelines();
        boolean continues = archive.continuesAfter(latest)
                || (!isNamed && !latest.timeline().equals(timelines.get(timelines.size() - 1)));
        if (continues
                && !archive.problems().isEmpty()
                && latest.name().equals(latest.timeline().id())) {
            throw refusal("The archive has later commands than it can restore. To do without them, pass "
                    + advice(latest, latest.until()) + ".");
        }
        for (Interval earlier : candidates) {
            if (startsOver(latest, earlier)) {
                throw refusal("The latest time is ambiguous, because the newest timeline does not continue an earlier"
                        + " one. Its cluster may have started empty. The archive can restore "
                        + list(List.of(earlier, latest)) + ". Choose one with --timeline.");
            }
        }
        return latest;
    }

    /** A restore, a recovery and a resharding all continue at higher indices. */
    private static boolean startsOver(Interval later, Interval earlier) throws IOException {
        int logs = later.timeline().logs().size();
        long first = later.baseAt(later.from()).groups().stream()
                .limit(logs)
                .mapToLong(BackupInfo::index)
                .max()
                .orElse(0);
        return Collections.disjoint(later.timeline().logs(), earlier.timeline().logs())
                && first <= Collections.max(Cut.indicesAt(earlier, earlier.lastCheckpoint()));
    }

    public Interval covering(Instant time) throws IOException {
        List<Interval> covering = covering(candidates, time);
        if (covering.isEmpty()) {
            throw refusal(whyUncovered(time));
        } else if (isAmbiguous(covering, time)) {
            throw ambiguous(time.toString(), covering);
        }
        return covering.stream().max(Comparator.comparing(Interval::until)).orElseThrow();
    }

    private static List<Interval> covering(List<Interval> intervals, Instant time) {
        return intervals.stream().filter(each -> each.covers(time)).toList();
    }

    /** Branches agree about the times before their fork. */
    private static boolean isAmbiguous(List<Interval> covering, Instant time) {
        return covering.size() > 1
                && covering.stream()
                                .map(each -> each.links
                                        .get(Cut.checkpointAfter(each, time))
                                        .file()
                                        .hash())
                                .distinct()
                                .count()
                        > 1;
    }

    /** Whether a restore of this time needs {@code --timeline}. */
    public boolean isAmbiguous(Instant time) {
        return isAmbiguous(covering(all, time), time);
    }

    /** Whether that is so for some time of an interval. */
    public boolean isAmbiguous(Interval interval) {
        return all.stream().filter(interval::overlaps).count() > 1;
    }

    /** The options that restore a time of an interval. */
    public String options(Interval interval, Instant time) {
        return "--until " + time + (isAmbiguous(time) ? " --timeline " + interval.name() : "");
    }

    /** Says that a cut brings back discarded commands, and which time does not. Returns null if it brings none. */
    public @Nullable String revival(Cut cut) throws IOException {
        Discarded discarded = archive.discardedOf(cut.interval());
        Discarded.Fate fate = discarded.of(cut);
        if (fate == Discarded.Fate.KEPT) {
            return null;
        }
        Instant kept = discarded.keptUntil();
        return discarded.effectOf(fate)
                + (kept == null ? "" : "; the last time without them is " + options(cut.interval(), kept));
    }

    /** No error recommends a time without saying what it brings back. */
    private String advice(Interval interval, Instant time) throws IOException {
        String revival = revival(Cut.at(interval, time));
        return options(interval, time) + (revival == null ? "" : " (which " + revival + ")");
    }

    private String whyUncovered(Instant time) throws IOException {
        Interval before = candidates.stream()
                .filter(each -> each.until().isBefore(time))
                .max(Comparator.comparing(Interval::until))
                .orElse(null);
        Interval after = candidates.stream()
                .filter(each -> each.from().isAfter(time))
                .min(Comparator.comparing(Interval::from))
                .orElse(null);
        if (before == null) {
            Interval oldest = Objects.requireNonNull(after);
            return time + " is before the oldest restorable time, " + oldest.from() + ". Choose a later time, from "
                    + advice(oldest, oldest.from()) + " on, or an older copy of the archive.";
        } else if (after == null) {
            Interval newest = candidates.get(candidates.size() - 1);
            return time + " is after the newest restorable time, " + newest.until() + ". Pass "
                    + advice(newest, newest.until()) + ". If murmuration backup --follow is still writing the archive,"
                    + " you can also wait for it." + tailOf(newest);
        }
        return time + " is in a gap of the archive, between " + before.until() + " and " + after.from() + "."
                + (before.timeline().equals(after.timeline())
                        ? ""
                        : " " + after.timeline().cause())
                + " Restore one of these two times instead: " + advice(before, before.until()) + ", or "
                + advice(after, after.from()) + "." + tailOf(before);
    }

    /** Nothing, or a space and sentences about the commands after an interval's last time, and how to keep them. */
    public String tailOf(Interval interval) throws IOException {
        long commands = archive.continuesAfter(interval) ? 0 : Tail.of(interval).restorable();
        if (commands == 0) {
            return "";
        }
        String revival = revival(Cut.end(interval));
        return String.format(
                Locale.ROOT,
                " The archive has %,d commands after %s. No later time is known to be complete, as when a shard is"
                        + " unavailable. To keep them, pass --until end%s%s.",
                commands,
                interval.until(),
                archive.timelines().size() == 1 && all.size() == 1 ? "" : " --timeline " + interval.name(),
                revival == null ? "" : " (which " + revival + ")");
    }

    private NotRestorable ambiguous(String time, List<Interval> rivals) {
        return refusal(time + " is ambiguous, because the archive has several histories of it: " + list(rivals)
                + ". Choose one with --timeline. The command entity history shows how they differ.");
    }

    private static String list(List<Interval> intervals) {
        return intervals.stream().map(Interval::toString).collect(Collectors.joining(", and "));
    }

    private NotRestorable refusal(String why) {
        List<String> problems = archive.problems();
        return new NotRestorable(why
                + (problems.isEmpty()
                        ? ""
                        : " This copy is damaged or incomplete, so copy it again if you can. "
                                + problems.stream().limit(PROBLEMS_MAX).collect(Collectors.joining(" "))));
    }
}
