package io.murmuration.persistence.journal;

import static io.murmuration.persistence.journal.JournalFixture.FOLDER;
import static io.murmuration.persistence.journal.JournalFixture.endOf;
import static io.murmuration.persistence.journal.JournalFixture.events;
import static io.murmuration.persistence.journal.JournalFixture.open;
import static io.murmuration.persistence.journal.JournalFixture.segment;
import static io.murmuration.persistence.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.DiskImage.Outage;
import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.FaultyDisk.Fault;
import io.murmuration.persistence.directory.AcceptedLoss;
import io.murmuration.persistence.directory.Identity;
import io.murmuration.persistence.directory.Storage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A journal that has lost durable records is refused, and one whose last write was torn is not. */
final class LostEndTest {
    private static final long LARGE = 1 << 20;
    private static final Path MARK = FOLDER.resolve(DurableMark.FILE);

    private final FaultyDisk disk = JournalScript.emptyDisk();

    @Test
    void aCutAtAnyByteIsRefusedUntilTheCopyIsCompleted() throws Exception {
        run(disk, LARGE, 1, 2);
        run(disk, LARGE, 3, 5);
        byte[] whole = disk.content(segment(2));
        int end = endOf(disk, 2);

        for (int cut = 0; cut < end; cut++) {
            for (int size : new int[] {cut, whole.length}) {
                byte[] left = Arrays.copyOf(Arrays.copyOf(whole, cut), size);
                if (!Arrays.equals(left, whole)) {
                    disk.put(segment(2), left);
                    assertRefused(disk, segment(2).toString());
                }
            }
        }

        disk.put(segment(2), whole);
        assertHolds(disk, 5);
    }

    @Test
    void theJournalOfAnEarlierRunOrOfAnotherCopyIsRefused() throws Exception {
        run(disk, LARGE, 1, 2);
        FaultyDisk copy = disk.afterKill();
        run(disk, LARGE, 3, 3);

        disk.remove(segment(2));
        assertRefused(disk, "all its segments are gone");
        disk.put(segment(1), copy.content(segment(1)));
        assertRefused(disk, "the file is missing");
        try (Storage storage = Storage.open(copy, FOLDER, "n1", JournalSettings.of(LARGE, LARGE))) {
            write(storage, "a", 3, "a longer event of another history");
        }
        disk.put(segment(2), copy.content(segment(2)));
        assertRefused(disk, "from another copy");
    }

    @Test
    void aDirectoryWithNothingButTheMarkIsNotNew() throws Exception {
        run(disk, LARGE, 1, 2);
        disk.remove(segment(1));
        disk.remove(FOLDER.resolve(Identity.FILE));

        assertRefused(disk, "a node has run here");
    }

    @Test
    void aPowerFailureAtAnyOperationNeedsNoOperator() throws Exception {
        JournalScript script = new JournalScript(5, 3);
        script.run(disk);
        assertThat(disk.operations())
                .filteredOn("force durable.mark false"::equals)
                .hasSizeGreaterThan(2);

        for (int at = 0; at < disk.operations().size(); at++) {
            FaultyDisk dying = JournalScript.emptyDisk().at(at, Fault.CRASH_BEFORE);
            assertThat(script.run(dying).allowed())
                    .contains(script.reopenAndGoOn(dying.afterPowerFailure(Outage.DROP_UNFORCED, 0)));
        }
    }

    @Test
    void aTornUpdateLeavesThePreviousMark() throws Exception {
        List<Long> ends = new ArrayList<>();
        List<Long> marks = new ArrayList<>();
        try (Storage storage = open(disk, LARGE)) {
            for (int slot = 0; slot < DurableMark.SLOTS; slot++) {
                write(storage, "a", slot + 1, "event");
                storage.journal().updateMark();
                ends.add((long) endOf(disk, 1));
            }
            assertThat(markedEnd(disk)).isEqualTo(ends.get(1));
            for (int slot = 0; slot < DurableMark.SLOTS; slot++) {
                FaultyDisk torn = disk.afterPowerFailure(Outage.DROP_UNFORCED, 0);
                byte[] content = torn.content(MARK);
                content[slot * DurableMark.SLOT_BYTES + 48] ^= 1;
                torn.put(MARK, content);
                marks.add(markedEnd(torn));
            }
        }

        assertThat(marks).containsExactlyInAnyOrderElementsOf(ends);
    }

    @Test
    void aMarkThatIsMissingCorruptOutdatedOrForeignIsReplaced() throws Exception {
        FaultyDisk other = JournalScript.emptyDisk();
        run(other, 200, 1, 40);
        run(disk, LARGE, 1, 9);
        // A release without the mark leaves this one, whose offset is beyond the end of the later segments.
        byte[] outdated = disk.content(MARK);
        run(disk, 200, 10, 10);
        byte[] current = disk.content(MARK);

        for (byte[] mark : List.of(
                outdated, other.content(MARK), new byte[0], new byte[current.length], Arrays.copyOf(current, 50))) {
            disk.put(MARK, mark);
            assertHolds(disk, 10);
        }
        disk.remove(MARK);
        assertHolds(disk, 10);
    }

    @Test
    void noNodeStartsWhereverTheAcceptanceOfALossStops() throws Exception {
        run(disk, LARGE, 1, 5);
        disk.put(segment(1), Arrays.copyOf(disk.content(segment(1)), endOf(disk, 1) - 10));
        FaultyDisk whole = disk.afterKill();
        accept(whole);

        for (int at = 0; at < whole.operations().size(); at++) {
            FaultyDisk dying = disk.afterKill().at(at, Fault.CRASH_AFTER);
            assertThatThrownBy(() -> accept(dying)).isInstanceOf(FaultyDisk.Crashed.class);
            for (Outage outage : Outage.values()) {
                FaultyDisk left = dying.afterPowerFailure(outage, at);
                assertRefused(left, "--accept-loss");
                accept(left);
                new AcceptedLoss(left, FOLDER).complete();
                assertHolds(left, 4);
            }
        }
    }

    private static void accept(FaultyDisk disk) throws Exception {
        Storage.open(disk, FOLDER, "n1", JournalFixture.settings(LARGE), true).close();
    }

    private static void run(FaultyDisk disk, long segmentBytes, int first, int last) throws Exception {
        try (Storage storage = open(disk, segmentBytes)) {
            for (int i = first; i <= last; i++) {
                write(storage, "a", i, "event");
            }
        }
    }

    static long markedEnd(FaultyDisk disk) throws Exception {
        return Objects.requireNonNull(DurableMark.read(disk, FOLDER)).end();
    }

    private static void assertRefused(FaultyDisk disk, String finding) {
        FaultyDisk copy = disk.afterKill();
        assertThatThrownBy(() -> open(copy, LARGE))
                .isInstanceOf(DamagedJournalException.class)
                .hasMessageContaining(finding);
        assertThat(copy.operations()).noneMatch(operation -> operation.matches("(create|write|rename|delete) .*"));
    }

    private static void assertHolds(FaultyDisk disk, int count) throws Exception {
        try (Storage storage = open(disk, LARGE)) {
            assertThat(events(storage, "a")).hasSize(count);
            List<Long> segments = JournalFixture.segments(disk);
            assertThat(markedEnd(disk)).isEqualTo(endOf(disk, segments.get(segments.size() - 1)));
        }
    }
}
