package io.murmuration.data.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The layout of an archive's directory.
 *
 * <pre>
 *  timeline-ID/SEQUENCE-HASH.segment
 *  timeline-ID/base-ID/GROUP.backup
 * </pre>
 */
public final class ArchivePaths {
    static final String TIMELINE_PREFIX = "timeline-";
    static final String BASE_PREFIX = "base-";

    private ArchivePaths() {}

    public static Path timeline(Path archive, String id) {
        return archive.resolve(TIMELINE_PREFIX + id);
    }

    public static Path base(Path timeline, String id) {
        return timeline.resolve(BASE_PREFIX + id);
    }

    public static Path backup(Path base, String group) {
        return base.resolve(group + ".backup");
    }

    /** The directories of the timelines, oldest first. Empty if the path is no archive. */
    public static List<Path> timelines(Path archive) throws IOException {
        if (!Files.isDirectory(archive)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(archive)) {
            return entries.filter(each -> each.getFileName().toString().matches(TIMELINE_PREFIX + Timeline.ID))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }

    /** The segments of a timeline by sequence number. Empty if it has just been pruned. */
    public static List<SegmentFile> segments(Path timeline) throws IOException {
        try (Stream<Path> entries = Files.list(timeline)) {
            return entries.map(file -> SegmentFile.of(timeline.resolve(file.getFileName())))
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparingLong(SegmentFile::sequence).thenComparingLong(SegmentFile::hash))
                    .toList();
        } catch (NoSuchFileException pruned) {
            return List.of();
        }
    }
}
