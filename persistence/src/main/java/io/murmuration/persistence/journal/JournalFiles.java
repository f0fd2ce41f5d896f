package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.VolumeEntries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The files in the journal directory, by kind.
 *
 * @param unfinished files that never got their final name, so nothing depends on their content
 * @param spares former segments that are kept for reuse
 * @param foreign files that are neither the journal's nor {@linkplain VolumeEntries the volume's}
 */
public record JournalFiles(SortedSet<Long> numbers, List<Path> unfinished, List<Path> spares, List<Path> foreign) {

    /** Lists the directory, and throws if it contains a foreign file. */
    public static JournalFiles list(Disk disk, Path folder) throws IOException {
        JournalFiles files = listAll(disk, folder);
        if (!files.foreign.isEmpty()) {
            throw DamagedJournalException.foreignFile(files.foreign.get(0));
        }
        return files;
    }

    /** Lists the directory, including foreign files. */
    public static JournalFiles listAll(Disk disk, Path folder) throws IOException {
        SortedSet<Long> numbers = new TreeSet<>();
        List<Path> unfinished = new ArrayList<>();
        List<Path> spares = new ArrayList<>();
        List<Path> foreign = new ArrayList<>();
        for (String name : VolumeEntries.listWithout(disk, folder)) {
            boolean isUnfinished = name.endsWith(SegmentId.UNFINISHED_SUFFIX);
            boolean isSpare = name.endsWith(SegmentId.SPARE_SUFFIX);
            long number = SegmentId.numberOf(isUnfinished || isSpare ? name.substring(0, name.lastIndexOf('.')) : name);
            if (number < 1) {
                foreign.add(folder.resolve(name));
            } else if (isUnfinished) {
                unfinished.add(folder.resolve(name));
            } else if (isSpare) {
                spares.add(folder.resolve(name));
            } else {
                numbers.add(number);
            }
        }
        return new JournalFiles(numbers, unfinished, spares, foreign);
    }

    /**
     * Returns whether the journal was certainly never used. That is so if there is no spare, and either no segment or
     * only a first one with nothing after its checkpoint, which a crash during the first start leaves.
     */
    public boolean isUnused(Disk disk, Path folder) throws IOException {
        if (numbers.isEmpty() || !spares.isEmpty()) {
            return spares.isEmpty();
        }
        if (numbers.size() > 1 || numbers.last() != 1) {
            return false;
        }
        try (Disk.File file = disk.openForReading(folder.resolve(SegmentId.fileName(1)))) {
            int checkpointBytes =
                    new Checkpoint(0, List.of(), List.of()).encode().remaining();
            int emptyBytes = SegmentHeader.BYTES + (int) RecordFrame.framedBytes(checkpointBytes);
            ByteBuffer next = ByteBuffer.allocate(RecordFrame.HEADER_BYTES);
            DiskIo.readFully(file, next, emptyBytes);
            return next.flip().mismatch(ByteBuffer.allocate(next.limit())) < 0;
        }
    }
}
