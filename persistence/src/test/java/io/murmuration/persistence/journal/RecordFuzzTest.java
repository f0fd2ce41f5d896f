package io.murmuration.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.EventEnvelopes;
import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.Inspections;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.directory.Identity;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.snapshot.SnapshotFile;
import io.murmuration.persistence.snapshot.SnapshotRecord;
import io.murmuration.persistence.snapshot.SnapshotState;
import io.murmuration.persistence.snapshot.StoredObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Corrupts records and their headers and then recomputes the checksum, as a writer bug or bad memory would. */
final class RecordFuzzTest {
    private static final int SEGMENT_BYTES = 400;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final List<RecordKind> KINDS = List.of(RecordKind.values());
    private static final int[] EXTREMES = {0, 1, -1, 255, 1 << 24, Integer.MAX_VALUE - 8, Integer.MIN_VALUE};

    private final long seed = Long.getLong("fuzz.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private int rounds;
    private int refused;

    /** Where a record lies. */
    private record Target(Path file, SegmentId segment, SegmentReader.Found record) {}

    @FunctionalInterface
    private interface Reading {
        void run() throws Exception;
    }

    @Test
    void journalWithACorruptRecordIsRefusedOrWorks() throws Exception {
        FaultyDisk whole = journalOfEveryKind();
        List<Target> targets = records(whole);
        assertThat(targets.stream().map(target -> target.record().kind())).contains(RecordKind.values());

        for (int i = 0; i < 2_000; i++) {
            FaultyDisk disk = whole.afterKill();
            Target target = targets.get(random.nextInt(targets.size()));
            disk.tamper(target.file(), bytes -> damageRecord(bytes, target));

            check(DamagedJournalException.class, 8 << 20, () -> inspectAndUse(disk));
        }
        requireBothOutcomes();
    }

    @Test
    void corruptEventIsParsedOrRefused() {
        ByteBuffer event = ByteBuffer.allocate(64).put((byte) 1).putLong(7);
        Checkpoint.putName(event, new byte[] {'w'});
        Checkpoint.putName(event, new byte[] {'a'});
        Checkpoint.putName(event.put((byte) 1).putInt(3), new byte[] {'m'});
        Checkpoint.putName(event, new byte[] {1, 2});
        Checkpoint.putName(event.putInt(4), new byte[] {'p'});
        assertThat(EventEnvelopes.manifest(ByteBuffer.wrap(event.array()))).isEqualTo("p");

        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = event.array().clone();
            damage(bytes, 0, bytes.length);

            check(StorageException.class, 4 << 20, () -> EventEnvelopes.manifest(ByteBuffer.wrap(bytes)));
        }
        requireBothOutcomes();
    }

    @Test
    void snapshotWithACorruptHeaderIsReadOrRefused() throws Exception {
        FaultyDisk whole = JournalScript.emptyDisk();
        StoredObject object = new StoredObject(7, "m", new byte[9]);
        try (Storage storage = JournalFixture.open(whole, SEGMENT_BYTES)) {
            storage.snapshots().save(new SnapshotRecord("a", 1, 1, object, SnapshotState.of(object)));
        }
        Path path = JournalFixture.FOLDER.resolve("snapshots").resolve("a@1.snapshot");

        for (int i = 0; i < 2_000; i++) {
            FaultyDisk disk = whole.afterKill();
            disk.tamper(path, this::damageHead);

            check(
                    SnapshotFile.CorruptSnapshotException.class,
                    2L * SnapshotFile.BLOCK_BYTES,
                    () -> SnapshotFile.read(disk.openForReading(path), path, CRC32C::new));
        }
        requireBothOutcomes();
    }

    private static FaultyDisk journalOfEveryKind() throws Exception {
        FaultyDisk disk = JournalScript.emptyDisk();
        try (Storage storage = JournalFixture.open(disk, SEGMENT_BYTES)) {
            JournalFixture.write(storage, "quiet", 1, "kept");
            for (int i = 1; i <= 14; i++) {
                JournalFixture.write(storage, "a", i, "event " + i);
            }
            JournalFixture.delete(storage, "a", 8);
            JournalFixture.write(storage, "b", 1, "one");
            JournalFixture.write(storage, "a", 15, "last");
        }
        return disk;
    }

    private static List<Target> records(FaultyDisk disk) throws IOException {
        UUID journal = Objects.requireNonNull(Identity.read(disk, JournalFixture.FOLDER))
                .journal();
        SegmentWriter.Place place =
                new SegmentWriter.Place(disk, JournalFixture.JOURNAL, journal, JournalFixture.settings(SEGMENT_BYTES));
        List<Target> targets = new ArrayList<>();
        CorruptionScan.of(place, new TreeSet<>(JournalFixture.segments(disk)), new CorruptionScan.Finds() {
            @Override
            public void record(SegmentReader reader, SegmentReader.Found found) {
                targets.add(new Target(reader.path(), reader.header().id(), found));
            }
        });
        return targets;
    }

    /** An inspection never throws and agrees with the start; a journal that opens keeps what is written to it. */
    private static void inspectAndUse(FaultyDisk disk) throws Exception {
        boolean damaged;
        try (JournalInspection inspection = Inspections.of(disk, JournalFixture.FOLDER)) {
            damaged = !inspection.damages().isEmpty();
        } catch (DamagedJournalException e) {
            throw new AssertionError("The inspection threw instead of reporting.", e);
        }
        try (Storage storage = JournalFixture.open(disk, SEGMENT_BYTES)) {
            assertThat(damaged).isFalse();
            JournalFixture.events(storage, "a");
            JournalFixture.write(storage, "new", 1, "one");
        } catch (DamagedJournalException e) {
            assertThat(damaged).isTrue();
            throw e;
        }
        try (Storage storage = JournalFixture.open(disk, SEGMENT_BYTES)) {
            assertThat(JournalFixture.events(storage, "new")).containsExactly("1one");
        } catch (DamagedJournalException e) {
            throw new AssertionError("A journal that was accepted is refused at the next start.", e);
        }
    }

    private byte[] damageRecord(byte[] original, Target target) {
        byte[] bytes = original.clone();
        int start = (int) target.record().position();
        int body = start + RecordFrame.HEADER_BYTES;
        int end = body + ByteBuffer.wrap(bytes).getInt(start);
        RecordKind kind = target.record().kind();
        if (end == body || random.nextInt(8) == 0) {
            kind = KINDS.get(random.nextInt(KINDS.size()));
        } else if (random.nextInt(8) == 0) {
            end = body + random.nextInt(end - body);
        } else {
            damage(bytes, body, end);
        }
        new RecordFrame(CRC32C::new)
                .seal(
                        ByteBuffer.wrap(bytes).position(end),
                        start,
                        kind,
                        target.segment(),
                        start,
                        target.record().groupStart());
        return bytes;
    }

    private byte[] damageHead(byte[] original) {
        byte[] bytes = original.clone();
        int length = ByteBuffer.wrap(bytes).getInt(12);
        damage(bytes, 20, 20 + length);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, 16);
        checksum.update(bytes, 20, length);
        return ByteBuffer.wrap(bytes).putInt(16, (int) checksum.getValue()).array();
    }

    private void damage(byte[] bytes, int from, int to) {
        for (int times = 1 + random.nextInt(2); times > 0; times--) {
            int at = from + random.nextInt(to - from);
            if (at + Integer.BYTES <= to && random.nextBoolean()) {
                ByteBuffer.wrap(bytes).putInt(at, EXTREMES[random.nextInt(EXTREMES.length)]);
            } else {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
            }
        }
    }

    private void check(Class<? extends Exception> refusal, long bytesMax, Reading reading) {
        String where = "-Dfuzz.seed=" + seed + " round " + rounds++;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            reading.run();
        } catch (Exception | Error e) {
            if (!refusal.isInstance(e)) {
                throw new AssertionError(where, e);
            }
            refused++;
        }
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
                .as("bytes allocated; " + where)
                .isLessThan(bytesMax);
    }

    private void requireBothOutcomes() {
        assertThat(refused).as("refusals; -Dfuzz.seed=" + seed).isBetween(rounds / 20, rounds - rounds / 20);
    }
}
