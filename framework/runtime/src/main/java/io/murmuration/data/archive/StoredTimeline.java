package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What an archiver must know of a timeline's files to continue and to prune it. A week has 60,000 segments, so it reads
 * only the last ones and those near a base. Not thread-safe.
 */
final class StoredTimeline {
    private static final Pattern BASE = Pattern.compile(ArchivePaths.BASE_PREFIX + "([0-9]{10})-[0-9a-f]{8}");

    /** A base with the sequence number of the segment that names it, and the time from which it restores. */
    record NamedBase(Segment.Base base, long sequence, Instant usableFrom) {}

    private final Path path;

    /** Oldest first, and without those that are known to be incomplete. */
    private final List<NamedBase> bases = new ArrayList<>();

    private final List<Path> unnamedBases = new ArrayList<>();
    private @Nullable Segment last;
    private long lastHash;
    private Segment.@Nullable Checkpoint checkpoint;

    /** No segment or base is older than this. */
    private long firstSequence = 1;

    /** A segment before this one is missing or damaged. */
    private long unbrokenFrom = 1;

    StoredTimeline(Path path) {
        this.path = path;
    }

    /** The id of a base says where to look for the segment that names it. */
    static String baseId(long firstSegment, int random) {
        return String.format(Locale.ROOT, "%010d-%08x", firstSegment, random);
    }

    /** Changes nothing. */
    static StoredTimeline read(Path path, Consumer<String> warnings) throws IOException {
        StoredTimeline timeline = new StoredTimeline(path);
        List<SegmentFile> files = ArchivePaths.segments(path);
        timeline.firstSequence = files.isEmpty() ? 1 : files.get(0).sequence();
        timeline.readEnd(files, warnings);
        files = files.stream()
                .filter(file -> file.sequence() < timeline.nextSequence())
                .toList();
        long expected = 0;
        for (SegmentFile file : files) {
            timeline.unbrokenFrom = file.sequence() > expected ? file.sequence() : timeline.unbrokenFrom;
            expected = file.sequence() + 1;
        }
        for (Path base : timeline.baseDirectories()) {
            timeline.findName(base, files);
            timeline.firstSequence = Math.min(timeline.firstSequence, firstSegmentOf(base));
        }
        return timeline;
    }

    private void readEnd(List<SegmentFile> files, Consumer<String> warnings) throws IOException {
        for (int at = files.size() - 1; at >= 0 && checkpoint == null; at--) {
            SegmentFile file = files.get(at);
            try {
                Segment segment = file.describe();
                if (last == null) {
                    last = segment;
                    lastHash = file.hash();
                }
                checkpoint = segment.checkpoint();
            } catch (DamagedFile damaged) {
                warnings.accept(damaged.getMessage() + " Run murmuration check-backup to see what can be restored.");
            }
        }
    }

    /** A base begins only after the previous one was named or given up, so the next name is its own or it has none. */
    private void findName(Path directory, List<SegmentFile> files) throws IOException {
        long first = firstSegmentOf(directory);
        // A damaged or missing file may name it, and may yet be replaced from a copy of the archive.
        boolean certain = first >= unbrokenFrom
                && files.size() == ArchivePaths.segments(path).size();
        for (SegmentFile file : files) {
            try {
                Segment segment = file.sequence() < first ? null : file.describe();
                Segment.Base base = segment == null ? null : segment.base();
                if (segment != null && base != null) {
                    if (!ArchivePaths.base(path, base.id()).equals(directory)) {
                        break;
                    }
                    NamedBase named = new NamedBase(
                            base,
                            segment.sequence(),
                            Objects.requireNonNull(segment.checkpoint()).began());
                    if (hasBackups(base)) {
                        bases.add(named);
                    }
                    return;
                }
            } catch (DamagedFile damaged) {
                certain = false;
                unbrokenFrom = Math.max(unbrokenFrom, file.sequence() + 1);
            }
        }
        if (certain) {
            unnamedBases.add(directory);
        }
    }

    private List<Path> baseDirectories() throws IOException {
        return OwnerFiles.list(path).stream()
                .filter(each -> BASE.matcher(each.getFileName().toString()).matches())
                .toList();
    }

    private static long firstSegmentOf(Path base) {
        Matcher name = BASE.matcher(base.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(1)) : 0;
    }

    /** Any thread may call this. */
    boolean hasBackups(Segment.Base base) throws IOException {
        for (BackupInfo info : base.groups()) {
            Path file = ArchivePaths.backup(ArchivePaths.base(path, base.id()), info.group());
            if (!Files.isRegularFile(file) || Files.size(file) != info.bytes()) {
                return false;
            }
        }
        return true;
    }

    /** Deletes unfinished files and bases, and the directory if that leaves it empty. */
    void deleteLeftovers() throws IOException {
        for (Path base : unnamedBases) {
            OwnerFiles.deleteDirectory(base);
        }
        unnamedBases.clear();
        for (Path file : OwnerFiles.list(path)) {
            if (file.getFileName().toString().endsWith(SegmentWriter.PARTIAL)) {
                Files.deleteIfExists(file);
            }
        }
        if (OwnerFiles.list(path).isEmpty()) {
            Files.delete(path);
        }
    }

    Path path() {
        return path;
    }

    String id() {
        return path.getFileName().toString().substring(ArchivePaths.TIMELINE_PREFIX.length());
    }

    /** The newest segment with an intact description. */
    @Nullable
    Segment last() {
        return last;
    }

    long lastHash() {
        return lastHash;
    }

    long nextSequence() {
        return last == null ? 1 : last.sequence() + 1;
    }

    Segment.@Nullable Checkpoint lastCheckpoint() {
        return checkpoint;
    }

    void added(Segment segment, SegmentFile file) {
        last = segment;
        lastHash = file.hash();
        if (segment.checkpoint() != null) {
            checkpoint = segment.checkpoint();
            if (segment.base() != null) {
                bases.add(new NamedBase(segment.base(), segment.sequence(), checkpoint.began()));
            }
        }
    }

    /** Oldest first. */
    List<NamedBase> bases() {
        return List.copyOf(bases);
    }

    /** Any thread may call this. */
    Interval.Base filesOf(NamedBase named) {
        return new Interval.Base(
                ArchivePaths.base(path, named.base().id()), named.base().groups());
    }

    /** A damaged base replaces no other. Its files go when a later one replaces them. */
    void forget(NamedBase damaged) {
        bases.remove(damaged);
    }

    /** Whether a base still has its backups, and the segments that make it usable. */
    boolean hasFiles(NamedBase named) throws IOException {
        long first = named.base().firstSegment();
        long present = ArchivePaths.segments(path).stream()
                .mapToLong(SegmentFile::sequence)
                .filter(sequence -> sequence >= first && sequence <= named.sequence())
                .distinct()
                .count();
        return present == named.sequence() - first + 1 && hasBackups(named.base());
    }

    boolean hasFilesBefore(NamedBase kept) {
        return firstSequence < kept.base().firstSegment();
    }

    void deleteBefore(NamedBase kept) throws IOException {
        deleteBefore(kept.base().firstSegment());
    }

    void delete() throws IOException {
        deleteBefore(Long.MAX_VALUE);
        OwnerFiles.deleteDirectory(path);
    }

    /** The segments go first, from the oldest on, so that a reader never takes the rest for damaged. */
    private void deleteBefore(long sequence) throws IOException {
        for (SegmentFile file : ArchivePaths.segments(path)) {
            if (file.sequence() < sequence) {
                Files.deleteIfExists(file.path());
            }
        }
        for (Path base : baseDirectories()) {
            if (firstSegmentOf(base) < sequence) {
                OwnerFiles.deleteDirectory(base);
            }
        }
        bases.removeIf(named -> named.base().firstSegment() < sequence);
        firstSequence = sequence;
    }
}
