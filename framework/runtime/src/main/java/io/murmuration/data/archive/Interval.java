package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** A time span that an archive can restore: a chain of segments without a hole, in which a base is usable. */
public final class Interval {
    private final String name;
    private final Timeline timeline;

    /** Each follows the one before. Only usable bases are in it. */
    final List<Link> links;

    Interval(String name, Timeline timeline, List<Link> links) {
        this.name = name;
        this.timeline = timeline;
        this.links = links;
    }

    /** The timeline's id, with a suffix if copies of it have been continued differently. */
    public String name() {
        return name;
    }

    public Timeline timeline() {
        return timeline;
    }

    /** The first time to print. An earlier cut can have commands from up to this time. */
    public Instant from() {
        return Instant.ofEpochMilli(Math.min(links.get(firstBase()).endedMillis(), until().toEpochMilli()));
    }

    /** The earliest time that is accepted. It is {@link #from} and {@link #until} while there is one checkpoint. */
    public Instant earliest() {
        return Instant.ofEpochMilli(links.get(firstBase()).beganMillis());
    }

    /** The latest restorable time. */
    public Instant until() {
        return Instant.ofEpochMilli(links.get(lastCheckpoint()).beganMillis());
    }

    public boolean covers(Instant time) {
        return !time.isBefore(earliest()) && !time.isAfter(until());
    }

    boolean overlaps(Interval other) {
        return !earliest().isAfter(other.until()) && !other.earliest().isAfter(until());
    }

    /** The newest base that was usable at a time, or else the oldest. */
    public Base baseAt(Instant time) {
        int usable = last(links.size() - 1, link -> link.base() != null && link.endedMillis() <= time.toEpochMilli());
        return baseOf(links.get(usable < 0 ? firstBase() : usable));
    }

    /** Like {@link #baseAt}, but also taken before that time by the nodes' clocks. */
    public Base baseBefore(Instant time) {
        int usable = last(
                links.size() - 1,
                link -> link.base() != null
                        && link.endedMillis() <= time.toEpochMilli()
                        && link.base().groups().stream()
                                .allMatch(info -> info.taken().isBefore(time)));
        return baseOf(links.get(usable < 0 ? firstBase() : usable));
    }

    private static Base baseOf(Link link) {
        Segment.Base base = Objects.requireNonNull(link.base());
        return new Base(ArchivePaths.base(link.file().timeline(), base.id()), base.groups());
    }

    /**
     * The files from which a replay begins.
     *
     * @param groups one for each log, and then any placement group
     */
    public record Base(Path directory, List<BackupInfo> groups) {
        public Path file(int log) {
            return ArchivePaths.backup(directory, groups.get(log).group());
        }
    }

    /** Reads one log after an index, up to the end of the chain. */
    public LogCursor read(int log, long after) throws IOException {
        return new LogCursor(this, log, after);
    }

    /** The last index of each log in the chain, which may be after its last checkpoint. */
    public List<Long> lastIndices() throws IOException {
        return links.get(links.size() - 1).file().describe().parts().stream()
                .map(part -> part.last().index())
                .toList();
    }

    int firstBase() {
        return first(0, link -> link.base() != null);
    }

    int lastCheckpoint() {
        return last(links.size() - 1, Link::isCheckpoint);
    }

    /** The first matching position from one on, or -1. */
    int first(int from, Predicate<Link> matches) {
        for (int at = from; at < links.size(); at++) {
            if (matches.test(links.get(at))) {
                return at;
            }
        }
        return -1;
    }

    /** The last matching position up to one, or -1. */
    int last(int until, Predicate<Link> matches) {
        for (int at = until; at >= 0; at--) {
            if (matches.test(links.get(at))) {
                return at;
            }
        }
        return -1;
    }

    @Override
    public String toString() {
        return "from " + from() + " to " + until() + " in timeline " + name;
    }
}
