package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the interval from which a time is restored, or explains why there is not exactly one. */
public final class Intervals {
    private static final int PROBLEMS_MAX = 3;

    private final Archive archive;
    private final List<Interval> candidates;

    /** Considers only one timeline if that is named. */
    public Intervals(Archive archive, @Nullable String timeline) throws NotRestorable {
        this.archive = archive;
        List<Interval> all = archive.intervals();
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

    /** The interval that ends last. */
    public Interval latest() throws NotRestorable {
        Interval latest =
                candidates.stream().max(Comparator.comparing(Interval::until)).orElseThrow();
        List<Interval> rivals = candidates.stream().filter(latest::overlaps).toList();
        if (rivals.size() > 1) {
            throw ambiguous("The latest time", rivals);
        }
        return latest;
    }

    /** Like {@link #latest}, unless that would silently lose data that the archive has. */
    public Interval latestWithoutLoss() throws IOException {
        Interval latest = latest();
        if (candidates.size() == archive.intervals().size()
                && archive.continuesAfter(latest.until())
                && !archive.problems().isEmpty()) {
            throw refusal("The archive has later commands than it can restore. To do without them, pass --until "
                    + latest.until() + ".");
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

    public Interval covering(Instant time) throws NotRestorable {
        List<Interval> covering =
                candidates.stream().filter(each -> each.covers(time)).toList();
        if (covering.isEmpty()) {
            throw refusal(whyUncovered(time));
        }
        // Branches agree about the times before their fork.
        long ends = covering.stream()
                .map(each ->
                        each.links.get(Cut.checkpointAfter(each, time)).file().hash())
                .distinct()
                .count();
        if (ends > 1) {
            throw ambiguous(time.toString(), covering);
        }
        return covering.stream().max(Comparator.comparing(Interval::until)).orElseThrow();
    }

    private String whyUncovered(Instant time) {
        Interval before = candidates.stream()
                .filter(each -> each.until().isBefore(time))
                .max(Comparator.comparing(Interval::until))
                .orElse(null);
        Interval after = candidates.stream()
                .filter(each -> each.from().isAfter(time))
                .min(Comparator.comparing(Interval::from))
                .orElse(null);
        if (before != null && after != null) {
            return time + " is in a gap of the archive, between " + before.until() + " and " + after.from() + "."
                    + (before.timeline().equals(after.timeline())
                            ? ""
                            : " " + after.timeline().cause())
                    + " Restore one of these two times instead.";
        } else if (before != null) {
            return time + " is after the newest restorable time, " + before.until() + ". Pass --until latest. If"
                    + " murmuration backup --follow is still writing the archive, you can also wait for it.";
        }
        return time + " is before the oldest restorable time, "
                + candidates.get(0).from() + ". Choose a later time, or an older copy of the archive.";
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
