package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.StoredForms;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.JournalInspection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data directories that a release wrote open without loss in this build. {@code -Dreleased-data.write} records the data
 * of each release that has none yet.
 */
final class ReleasedDataIT {
    @TempDir
    Path data;

    @BeforeAll
    static void writeOnRequest(@TempDir Path scratch) throws Exception {
        if (System.getProperty("released-data.write") != null) {
            ReleasedData.recordMissing(scratch);
        }
    }

    /** In a running group a node could recover from its peers what it cannot read; here it has only its own files. */
    @OnNewestRelease
    void readsEveryRecordAndSnapshot(Release release) throws Exception {
        ReleasedData.extract(release, data);

        assertThat(readJournals(data)).contains("EntriesAppended", "PrefixDropped", "SnapshotInstalled");
    }

    @OnNewestRelease
    void readsEveryRecordAndSnapshotOfTheServices(Release release) throws Exception {
        assertThat(readJournals(ReleasedData.extractServices(release, data)))
                .contains("CommitNoted", "LineageNoted", "Restored", "Erased")
                .contains("Tick", "EffectCompleted", "RetentionSet", "Aborted");
    }

    @OnNewestRelease
    void recoversTheStateOfTheReleaseAndContinues(Release release) throws Exception {
        ReleasedData.extract(release, data);
        List<String> expected = Files.readAllLines(data.resolve(FixtureWriter.STATE));
        String addresses = FixtureNode.freeAddresses();
        List<FixtureNode> nodes = new ArrayList<>();
        try {
            FixtureNode.NAMES.forEach(name -> nodes.add(FixtureNode.start(name, addresses, data)));

            for (FixtureNode node : nodes) {
                assertThat(node.describe()).containsExactlyElementsOf(expected);
            }

            // The bank remembers this payment from its snapshot, and does not pay it again.
            join(nodes.get(0).bank().ask(FixtureWriter.FIRST_DEPOSIT));
            long total = join(nodes.get(2).bank().read(ledger -> ledger.total().longValueExact()));
            assertThat(total).isEqualTo(FixtureWriter.FIRST_DEPOSIT.cents());
            long index = join(nodes.get(0).compacted().ask(Warehouse.command(100)));
            assertThat(nodes.get(2).describe()).anyMatch(line -> line.startsWith(index + "@") && line.contains("-100"));
        } finally {
            nodes.stream().map(node -> node.node().stop()).toList().forEach(FixtureNode::join);
        }
    }

    @OnEarlierReleases
    void readsTheFilesOfEarlierReleases(Release release) throws Exception {
        readsEveryRecordAndSnapshot(release);
    }

    @ParameterizedTest
    @MethodSource(ReleasedData.EARLIER_WITH_SERVICES)
    @Tag("slow")
    void readsTheServicesOfEarlierReleases(Release release) throws Exception {
        readsEveryRecordAndSnapshotOfTheServices(release);
    }

    @OnEarlierReleases
    void recoversTheStateOfEarlierReleases(Release release) throws Exception {
        recoversTheStateOfTheReleaseAndContinues(release);
    }

    /** Returns the kinds of all records and log entries. */
    private static Set<String> readJournals(Path nodes) {
        Set<String> kinds = new TreeSet<>();
        for (String node : FixtureNode.NAMES) {
            try (JournalInspection journal = JournalInspection.of(nodes.resolve(node))) {
                assertThat(journal.node()).isEqualTo(node);
                assertThat(journal.damages()).isEmpty();
                assertThat(journal.tornTail()).isNull();
                assertThat(journal.snapshots()).hasSizeGreaterThanOrEqualTo(2);
                assertThat(journal.streams()).hasSizeGreaterThanOrEqualTo(3);
                for (StoreRecord record : recordsOf(journal)) {
                    kinds.add(record.getClass().getSimpleName());
                    payloadsOf(record)
                            .forEach(payload -> kinds.add(payload.getClass().getSimpleName()));
                }
            }
        }
        return kinds;
    }

    /** The payloads of all log entries in a node's journal. */
    static List<Payload> payloadsOf(Path node) {
        try (JournalInspection journal = JournalInspection.of(node)) {
            return recordsOf(journal).stream()
                    .flatMap(ReleasedDataIT::payloadsOf)
                    .toList();
        }
    }

    private static Stream<Payload> payloadsOf(StoreRecord record) {
        return record instanceof StoreRecord.EntriesAppended appended
                ? appended.entries().stream().map(Entry::payload)
                : Stream.empty();
    }

    private static List<StoreRecord> recordsOf(JournalInspection journal) {
        List<StoreRecord> records = new ArrayList<>();
        for (JournalInspection.Stream stream : journal.streams()) {
            journal.events(stream.persistenceId(), 1, Long.MAX_VALUE, event -> {
                byte[] bytes = new byte[event.payload().remaining()];
                event.payload().duplicate().get(bytes);
                records.add(StoredForms.record(event.serializer(), event.manifest(), bytes));
            });
        }
        return records;
    }
}
