package io.murmuration.tool.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.journal.ReplicaFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline tools read a log whose entries exceed their heap, even without the commands. */
@Tag("slow")
final class LongLogToolsTest {
    private static final int ENTRIES = 600_000;
    private static final int BATCH = 2_000;
    private static final int TAIL = 10;

    @Test
    void onlyTheEntriesAfterTheSnapshotAreLoaded(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        Path output = folder.resolve("output");
        write(data);

        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process tool = new ProcessBuilder(
                        java,
                        "-Xmx24m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        data.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(tool.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            tool.destroyForcibly();
        }
        assertThat(Files.readAllLines(output))
                .contains("[TermRun[term=1, first=1, last=" + ENTRIES + "]]", "tail " + TAIL);
    }

    public static void main(String[] arguments) {
        try (JournalInspection inspection = JournalInspection.of(Path.of(arguments[0]))) {
            System.out.println(ReplicaFacts.choose(inspection, "g", "n1").log());
            Survivor survivor = Survivor.read(inspection, "g", new ByteProgress(line -> {}));
            System.out.println("tail "
                    + SuccessorRecords.tail(survivor.journal(), survivor.snapshot())
                            .size());
        }
    }

    private static void write(Path data) throws IOException {
        try (OfflineStorage storage = OfflineStorage.create(data, "n1")) {
            SuccessorWriter writer = new SuccessorWriter(storage, "g", "n1");
            Members members = Members.voting(List.of(writer.self()));
            writer.append(List.of(
                    new StoreRecord.Prepared(writer.self().incarnation()),
                    new StoreRecord.Founded(new UUID(1, 2), members),
                    new StoreRecord.BallotCast(new Ballot(1, null))));
            for (long last = BATCH; last <= ENTRIES; last += BATCH) {
                List<Entry> entries = LongStream.rangeClosed(last - BATCH + 1, last)
                        .mapToObj(index -> new Entry(new EntryId(index, 1), 0, new Payload.NoOp()))
                        .toList();
                writer.append(List.of(new StoreRecord.EntriesAppended(entries), new StoreRecord.CommitNoted(last)));
            }
            RestorePoint point = new RestorePoint(
                    1, new EntryId(ENTRIES - TAIL, 1), List.of("n1"), FeatureLevel.LATEST, members.predecessors());
            writer.saveSnapshot(point, List.of(), PreviousSnapshot.NONE);
            storage.complete();
        }
    }
}
