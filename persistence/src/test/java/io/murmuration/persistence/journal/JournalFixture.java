package io.murmuration.persistence.journal;

import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.zip.CRC32C;

/** Helpers that write to a journal on a faulty disk and read it back. */
public final class JournalFixture {

    public static final Path FOLDER = JournalScript.FOLDER;
    public static final Path JOURNAL = JournalScript.JOURNAL;

    /** Periodic updates of the mark would make the order of disk operations random. */
    static final long NO_TIMER = Long.MAX_VALUE;

    private JournalFixture() {}

    public static JournalSettings settings(long segmentBytes) {
        long[] salt = {0x5EED};
        return new JournalSettings(
                segmentBytes, 1 << 20, 4096, 600, CRC32C::new, () -> salt[0] += 0x9E37_79B9L, NO_TIMER);
    }

    public static Storage open(Disk disk, long segmentBytes) {
        return Storage.open(disk, FOLDER, "n1", settings(segmentBytes));
    }

    static AtomicAppend event(String persistenceId, long sequenceNr, String text) {
        return new AtomicAppend(persistenceId, sequenceNr, List.of(bytes(text)));
    }

    public static EventBytes bytes(String text) {
        return new EventBytes(new byte[0], text.getBytes(StandardCharsets.UTF_8));
    }

    public static void write(Storage storage, String persistenceId, long sequenceNr, String text)
            throws ExecutionException {
        JournalScript.await(storage.journal().append(List.of(event(persistenceId, sequenceNr, text))));
    }

    public static void delete(Storage storage, String persistenceId, long to) throws ExecutionException {
        JournalScript.await(storage.journal().deleteTo(persistenceId, to));
    }

    public static long highest(Storage storage, String persistenceId) throws ExecutionException {
        return JournalScript.await(storage.journal().highestSequenceNr(persistenceId));
    }

    public static List<String> events(Storage storage, String persistenceId) throws ExecutionException {
        return events(storage, persistenceId, 1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    static List<String> events(Storage storage, String persistenceId, long from, long to, long max)
            throws ExecutionException {
        List<String> events = new ArrayList<>();
        Journal.EventSink sink = (sequenceNr, event) ->
                events.add(sequenceNr + StandardCharsets.UTF_8.decode(event).toString());
        JournalScript.await(storage.journal().replay(persistenceId, from, to, max, sink, Runnable::run));
        return events;
    }

    public static Path segment(long number) {
        return JOURNAL.resolve(SegmentId.fileName(number));
    }

    /** Moves the mark back to where a write begins, which is as far as it can be if a crash tears that write. */
    public static void markBefore(FaultyDisk disk, long offset) throws IOException {
        DurableMark mark = Objects.requireNonNull(DurableMark.read(disk, FOLDER));
        disk.put(
                FOLDER.resolve(DurableMark.FILE),
                new DurableMark(mark.journal(), mark.segment(), offset).encode().array());
    }

    /** The numbers of the segments on the disk. */
    public static List<Long> segments(FaultyDisk disk) {
        return disk.files().stream()
                .filter(file -> JOURNAL.equals(file.getParent()))
                .map(file -> SegmentId.numberOf(file.getFileName().toString()))
                .filter(number -> number > 0)
                .toList();
    }

    /** Where the content of a segment ends, that is, where only zeros follow. */
    public static int endOf(FaultyDisk disk, long number) {
        byte[] content = disk.content(segment(number));
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return (end + RecordFrame.ALIGNMENT - 1) & -RecordFrame.ALIGNMENT;
    }
}
