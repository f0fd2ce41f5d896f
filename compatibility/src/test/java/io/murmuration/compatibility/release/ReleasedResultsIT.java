package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.ResultsWriter.ARCHIVE;
import static io.murmuration.compatibility.release.ResultsWriter.BACKUP;
import static io.murmuration.compatibility.release.ResultsWriter.KEPT;
import static io.murmuration.compatibility.release.ResultsWriter.TAIL;
import static io.murmuration.compatibility.release.ResultsWriter.UNDONE;
import static io.murmuration.compatibility.release.TreasuryRecording.TENANTS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.PendingWork;
import io.murmuration.Status;
import io.murmuration.compatibility.release.Treasury.Book;
import io.murmuration.compatibility.release.Treasury.Wallet;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build replays the logged results of a release, finishes the work that it has held or set aside exactly once, and
 * reads its stored schema, its archive and the backup that it has restored from that.
 */
@Tag("extended")
@Tag("parallel")
final class ReleasedResultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> ROUNDS = List.of(KEPT, UNDONE, TAIL);

    @TempDir
    Path directory;

    static List<Release> releases() {
        return ReleasedData.RESULTS.releases();
    }

    static List<Release> earlierReleases() {
        return ReleasedData.RESULTS.earlierReleases();
    }

    /** The other tests would also pass with data that lacks these entries. */
    @ParameterizedTest
    @MethodSource("releases")
    void eachJournalHasDeltasCallsCallersAndHeldTimers(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);
        for (String node : NAMES) {
            List<Payload> log = Journals.payloadsOf(data.resolve(node));

            assertThat(resultsOf(log, "deposit " + TAIL))
                    .hasSameSizeAs(TENANTS)
                    .allSatisfy(deposit -> assertThat(
                                    SourcedCommand.callerOf(((Payload.Proposed) deposit.original()).command()))
                            .hasValue(TreasuryRecording.CALLER));
            assertThat(resultsOf(log, "refund " + TAIL))
                    .hasSameSizeAs(TENANTS)
                    .allSatisfy(refund -> assertThat(new String(refund.result(), ISO_8859_1))
                            .as("a result with the calling wallet, and a delta of the called one")
                            .contains("/" + TAIL, ResultsWriter.LARGE)
                            .hasSizeLessThan(ResultsWriter.TERMS.length() / 2));
            assertThat(log)
                    .anyMatch(payload ->
                            payload instanceof Payload.Held held && held.hold() instanceof ManagedState.Parked);
        }
    }

    @OnNewestRelease
    void finishesTheWorkInTheDataDirectories(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);

        requireFinished(data, TreasuryRecording.read(data, TAIL), EntitiesWriter.STORAGE);
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void convertsTheTablesBetweenHeapAndDisk(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);

        requireFinished(data, TreasuryRecording.read(data, TAIL), ReopenedCluster.OTHER_STORAGE);
    }

    @OnNewestRelease
    void finishesTheWorkInTheBackupThatTheReleaseHasRestored(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);

        requireFinishedAfterRestore(data.resolve(BACKUP), TreasuryRecording.read(data, KEPT));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void refusesAReleaseThatDoesNotFitTheStoredSchema(Release release) throws Exception {
        String check = "check-release "
                + ReleasedData.RESULTS.extract(release, directory).resolve(BACKUP) + " ";

        ToolRun.of(check + ResultsWriter.DEFINITION).succeeds();
        ToolRun refused = ToolRun.of(check + "--definition=" + Treasury.class.getName() + ".withoutTable");
        refused.exitsWith(1);
        assertThat(refused.printed()).contains("bookings");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void listsBothTimelinesLikeTheRelease(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);

        assertThat(ArchiveListing.of(data.resolve(ARCHIVE)))
                .isEqualTo(Files.readAllLines(data.resolve(ArchiveListing.FILE)))
                .anyMatch(line -> line.endsWith(TreasuryRecording.CALLER))
                .filteredOn(line -> line.startsWith("timeline"))
                .hasSize(2);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restoresBothTimelinesLikeTheRelease(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);
        for (String round : ROUNDS) {
            assertThat(TablesWriter.comparable(ResultsWriter.exportAt(data, round, directory)))
                    .isEqualTo(TablesWriter.comparable(data.resolve(round + TablesWriter.EXPORT)));
            ReleasedTablesIT.requireFloor(directory.resolve(round));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void finishesTheWorkAtTheEndOfEachTimeline(Release release) throws Exception {
        Path data = ReleasedData.RESULTS.extract(release, directory);
        for (String round : List.of(UNDONE, TAIL)) {
            requireFinishedAfterRestore(
                    ResultsWriter.restoreAt(data, round, directory.resolve(round)),
                    TreasuryRecording.read(data, round));
        }
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void finishesTheWorkOfEarlierReleases(Release release) throws Exception {
        finishesTheWorkInTheDataDirectories(release);
        finishesTheWorkInTheBackupThatTheReleaseHasRestored(release);
    }

    /** The entries of the clients' commands that contain a text. */
    private static List<Payload.Evaluated> resultsOf(List<Payload> log, String text) {
        return log.stream()
                .filter(payload -> payload.unevaluated() instanceof Payload.Proposed proposed
                        && new String(proposed.command().bytes(), ISO_8859_1).contains(text))
                .map(Payload.Evaluated.class::cast)
                .toList();
    }

    private void requireFinishedAfterRestore(Path backup, TreasuryRecording recorded) throws IOException {
        Path data = Files.createTempDirectory(directory, "restored");
        ReopenedCluster.restore(data, backup);
        requireFinished(data, recorded, EntitiesWriter.STORAGE);
    }

    private static void requireFinished(Path data, TreasuryRecording recorded, Map<String, String> storage)
            throws IOException {
        try (ReopenedCluster reopened = new ReopenedCluster(data, storage)) {
            FixtureCluster cluster = reopened.nodes;
            GroupClient client =
                    cluster.onEach(node -> node.start(Treasury.service())).get(0);
            awaitIdle(cluster, recorded.setAside().size());
            assertThat(TreasuryRecording.timersOf(cluster))
                    .isNotEmpty()
                    .allMatch(timer -> timer.state() == PendingWork.TimerState.SET_ASIDE);
            requireBooked(client, recorded, recorded.pending());

            TreasuryRecording.workOf(cluster).forEach(work -> join(work.retryTimers(TIMEOUT)));
            awaitIdle(cluster, 0);
            URI server = TreasuryRecording.serve(cluster.node("n1"), client);
            for (CardsRecording.Call call : recorded.calls()) {
                assertThat(CardsRecording.call(server, call.header(), call.body()))
                        .isEqualTo(call);
            }
            List<Book> all = new ArrayList<>(recorded.pending());
            all.addAll(recorded.setAside());
            requireBooked(client, recorded, all);
            reopened.requireIntact();
        }
    }

    /** Waits until each node has no effects, and this many timers. */
    private static void awaitIdle(FixtureCluster cluster, int timers) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            List<Status> statuses = TreasuryRecording.shards().stream()
                    .flatMap(shard -> cluster.statuses(shard).stream())
                    .toList();
            assertThat(statuses)
                    .hasSize(NAMES.size() * Treasury.SHARDS)
                    .allSatisfy(status -> assertThat(status)
                            .returns(null, Status::problem)
                            .returns(FeatureLevel.LATEST, Status::featureLevel)
                            .returns(0, Status::effects)
                            .returns(timers / Treasury.SHARDS, Status::timers));
        });
    }

    private static void requireBooked(GroupClient client, TreasuryRecording recorded, List<Book> booked) {
        Map<String, Wallet> expected = new TreeMap<>(recorded.wallets());
        booked.forEach(book -> expected.compute(book.wallet(), (key, was) -> was.with(book.note(), book.amount())));
        Map<String, Wallet> wallets = TreasuryRecording.walletsOf(client);

        assertThat(wallets).containsOnlyKeys(expected.keySet());
        wallets.forEach((key, wallet) -> {
            assertThat(wallet)
                    .as(key)
                    .returns(expected.get(key).balance(), Wallet::balance)
                    .returns(expected.get(key).terms(), Wallet::terms);
            assertThat(wallet.notes())
                    .as("the bookings of %s", key)
                    .startsWith(recorded.wallets().get(key).notes().toArray(String[]::new))
                    .containsExactlyInAnyOrderElementsOf(expected.get(key).notes());
        });
        for (String tenant : TENANTS) {
            assertThat(join(client.query(new Treasury.Notes(tenant))).values())
                    .as("the index of %s", tenant)
                    .isEqualTo(expected.keySet().stream()
                            .filter(key -> key.startsWith(tenant + "/"))
                            .flatMap(key -> expected.get(key).notes().stream())
                            .sorted()
                            .toList());
        }
    }
}
