package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.core.model.Predecessors;
import io.murmuration.data.archive.ArchiveSource.Mark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a directory of {@code backup --follow} can restore. It may be a partial copy, a merge of several copies,
 * or still be written, so only the hashes that chain its segments are trusted. Not thread-safe.
 */
public final class Archive {
    private final Path directory;

    /** The intact segments of each timeline, by sequence number. */
    private final Map<Timeline, List<Link>> segments = new HashMap<>();

    private final List<String> damage = new ArrayList<>();
    private final Map<String, Long> highestIndices = new HashMap<>();

    /** For each log of a timeline, by term, the last entry with which a segment ends. */
    private final Map<Timeline, List<NavigableMap<Long, Mark>>> epochs = new HashMap<>();

    private @Nullable Map<UUID, Predecessors> predecessors;

    private Archive(Path directory) {
        this.directory = directory;
    }

    /** Whether a path is such a directory. */
    public static boolean isArchive(Path path) throws IOException {
        return !ArchivePaths.timelines(path).isEmpty();
    }

    /** Reads the description of each segment, and the size of each base. Their contents are checked when read. */
    public static Archive read(Path directory, Consumer<String> progress) throws IOException {
        Archive archive = new Archive(directory);
        for (Path timeline : ArchivePaths.timelines(directory)) {
            List<SegmentFile> files = ArchivePaths.segments(timeline);
            for (int at = 0; at < files.size(); at++) {
                progress.accept(String.format(Locale.ROOT, "Listing %s: %,d of %,d.", timeline, at, files.size()));
                archive.add(files.get(at));
            }
        }
        return archive;
    }

    private void add(SegmentFile file) throws IOException {
        try {
            Segment segment = file.describe();
            Link link = Link.of(file, segment);
            Segment.Base base = segment.base();
            segments.computeIfAbsent(segment.timeline(), first -> new ArrayList<>())
                    .add(base == null || isPresent(file, base) ? link : link.withoutBase());
            List<NavigableMap<Long, Mark>> terms =
                    epochs.computeIfAbsent(segment.timeline(), first -> new ArrayList<>());
            for (int log = 0; log < segment.parts().size(); log++) {
                if (log == terms.size()) {
                    terms.add(new TreeMap<>());
                }
                Mark end = endOf(segment.parts().get(log));
                terms.get(log).put(end.term(), end);
                highestIndices.merge(
                        segment.timeline().logs().get(log).group(),
                        segment.parts().get(log).last().index(),
                        Math::max);
            }
        } catch (DamagedFile damaged) {
            // A file that is gone since the listing has been pruned. If it was needed, the chain shows that.
            if (Files.exists(file.path())) {
                damage.add(String.valueOf(damaged.getMessage()));
            }
        }
    }

    private static Mark endOf(Segment.Part part) {
        return new Mark(part.last().index(), part.last().term(), part.nonce());
    }

    private boolean isPresent(SegmentFile namer, Segment.Base base) {
        Path files = ArchivePaths.base(namer.timeline(), base.id());
        if (!Files.isDirectory(files) && isPruned(namer.timeline(), base)) {
            return false;
        }
        for (BackupInfo info : base.groups()) {
            Path file = ArchivePaths.backup(files, info.group());
            if (!Files.exists(file) || file.toFile().length() != info.bytes()) {
                damage.add(file + (Files.exists(file) ? " is incomplete." : " is missing."));
                return false;
            }
        }
        return true;
    }

    /** Pruning deletes from the beginning, so a base without its first segment is not expected to exist. */
    private boolean isPruned(Path timeline, Segment.Base base) {
        return segments.values().stream()
                .filter(links ->
                        !links.isEmpty() && links.get(0).file().timeline().equals(timeline))
                .allMatch(links -> links.get(0).file().sequence() > base.firstSegment());
    }

    /** Continues as if a segment, or the base with that file, were not there. Returns false if it was not used. */
    public boolean exclude(DamagedFile damaged) {
        Path file = damaged.file();
        boolean found = false;
        for (List<Link> links : segments.values()) {
            found |= links.removeIf(link -> link.file().path().equals(file));
            for (int at = 0; at < links.size(); at++) {
                Link link = links.get(at);
                Segment.Base base = link.base();
                if (base != null
                        && file.startsWith(ArchivePaths.base(link.file().timeline(), base.id()))) {
                    links.set(at, link.withoutBase());
                    found = true;
                }
            }
        }
        if (found) {
            damage.add(String.valueOf(damaged.getMessage()));
            segments.values().removeIf(List::isEmpty);
            predecessors = null;
        }
        return found;
    }

    /** Whether its timeline has segments after an interval. */
    public boolean continuesAfter(Interval interval) {
        List<Link> links = linksOf(interval.timeline());
        return links.get(links.size() - 1).file().sequence()
                > interval.links.get(interval.links.size() - 1).file().sequence();
    }

    /** Finds what later timelines have discarded of an interval. */
    public Discarded discardedOf(Interval interval) throws IOException {
        return new Discarded(this, interval);
    }

    Map<UUID, Predecessors> predecessors() {
        if (predecessors == null) {
            predecessors = Ancestors.read(this);
        }
        return predecessors;
    }

    NavigableMap<Long, Mark> epochsOf(Timeline timeline, int log) {
        return Objects.requireNonNull(epochs.get(timeline)).get(log);
    }

    /** The entry with which the oldest segment of a timeline ends. */
    Mark startOf(Timeline timeline, int log) throws IOException {
        return endOf(linksOf(timeline).get(0).file().describe().parts().get(log));
    }

    Path directoryOf(Timeline timeline) {
        return linksOf(timeline).get(0).file().timeline();
    }

    public Path directory() {
        return directory;
    }

    /** The timelines that have an intact segment, oldest first. */
    public List<Timeline> timelines() {
        return segments.keySet().stream()
                .sorted(Comparator.comparing(Timeline::id))
                .toList();
    }

    /** All intact segments. */
    public List<SegmentFile> files() {
        return timelines().stream()
                .flatMap(timeline -> linksOf(timeline).stream())
                .map(Link::file)
                .toList();
    }

    /** All bases that are present. */
    public List<Interval.Base> bases() {
        List<Interval.Base> bases = new ArrayList<>();
        for (Timeline timeline : timelines()) {
            for (Link link : linksOf(timeline)) {
                Segment.Base base = link.base();
                if (base != null) {
                    bases.add(new Interval.Base(ArchivePaths.base(link.file().timeline(), base.id()), base.groups()));
                }
            }
        }
        return bases;
    }

    private List<Link> linksOf(Timeline timeline) {
        return segments.getOrDefault(timeline, List.of());
    }

    /** The highest index that a group is known to have used. Other shard counts may have held its entities. */
    public long highestIndex(Timeline timeline, int log) {
        Set<String> siblings = new HashSet<>();
        timeline.logs().forEach(each -> siblings.add(each.group()));
        siblings.remove(timeline.logs().get(log).group());
        return highestIndices.entrySet().stream()
                .filter(each -> !siblings.contains(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    /** A sentence for each file that is known to be damaged, and for each hole in a timeline. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>(damage);
        for (Timeline timeline : timelines()) {
            List<Link> links = linksOf(timeline);
            for (List<Link> chain : chainsOf(links)) {
                SegmentFile first = chain.get(0).file();
                long needed = chain.stream()
                        .mapToLong(link -> link.base() == null
                                ? first.sequence()
                                : link.base().firstSegment())
                        .min()
                        .orElseThrow();
                boolean hole =
                        first.sequence() > Math.min(needed, links.get(0).file().sequence());
                Path missing = new SegmentFile(
                                first.timeline(),
                                first.sequence() - 1,
                                chain.get(0).previous())
                        .path();
                if (hole && problems.stream().noneMatch(known -> known.startsWith(missing.toString()))) {
                    problems.add(missing + " is missing, and possibly segments before it.");
                }
            }
        }
        return problems;
    }

    /**
     * What can be restored, in the order of writing. That is not the order of time if the archiver's clock went back.
     */
    public List<Interval> intervals() {
        List<Interval> all = new ArrayList<>();
        for (Timeline timeline : timelines()) {
            List<Interval> own = chainsOf(linksOf(timeline)).stream()
                    .map(chain -> new Interval(timeline.id(), timeline, withUsableBases(chain)))
                    .filter(interval -> interval.firstBase() >= 0)
                    .toList();
            own.forEach(interval -> all.add(distinguished(interval, own)));
        }
        all.sort(Comparator.comparing((Interval each) -> each.timeline().id())
                .thenComparing(Interval::from)
                .thenComparing(Interval::name));
        return all;
    }

    /** The longest chain that ends with each segment that has no successor. */
    private static List<List<Link>> chainsOf(List<Link> links) {
        Map<Long, Link> byHash = new HashMap<>();
        Set<Long> continued = new HashSet<>();
        for (Link link : links) {
            byHash.put(link.file().hash(), link);
            continued.add(link.previous());
        }
        List<List<Link>> chains = new ArrayList<>();
        for (Link last : links) {
            if (!continued.contains(last.file().hash())) {
                List<Link> chain = new ArrayList<>();
                for (@Nullable Link link = last; link != null; link = byHash.get(link.previous())) {
                    chain.add(link);
                }
                Collections.reverse(chain);
                chains.add(chain);
            }
        }
        return chains;
    }

    private static List<Link> withUsableBases(List<Link> chain) {
        long first = chain.get(0).file().sequence();
        return chain.stream()
                .map(link -> link.base() != null && link.base().firstSegment() < first ? link.withoutBase() : link)
                .toList();
    }

    /** Names a branch of a timeline after its first own segment, which stays the same as it grows. */
    private static Interval distinguished(Interval interval, List<Interval> all) {
        Set<Long> shared = new HashSet<>();
        for (Interval other : all) {
            if (!other.equals(interval) && other.overlaps(interval)) {
                other.links.forEach(link -> shared.add(link.file().hash()));
            }
        }
        if (shared.isEmpty()) {
            return interval;
        }
        Link own = interval.links.get(
                interval.first(0, link -> !shared.contains(link.file().hash())));
        String suffix = String.format(Locale.ROOT, ".%08x", own.file().hash() >>> 32);
        return new Interval(interval.name() + suffix, interval.timeline(), interval.links);
    }
}
