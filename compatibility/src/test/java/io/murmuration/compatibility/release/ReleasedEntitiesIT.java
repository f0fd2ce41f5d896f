package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.Status;
import io.murmuration.core.model.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build reads the tables of entities that a release left in its data directories and backups, finishes their
 * pending work exactly once, and recognizes the retries of HTTP requests.
 */
@Tag("extended")
@Tag("parallel")
final class ReleasedEntitiesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    static List<Release> releases() {
        return ReleasedData.ENTITIES.releases();
    }

    static List<Release> earlierReleases() {
        return ReleasedData.ENTITIES.earlierReleases();
    }

    @OnNewestRelease
    void finishesTheWorkInTheDataDirectories(Release release) throws Exception {
        Path data = ReleasedData.ENTITIES.extract(release, directory);

        requireFinished(data, data, EntitiesWriter.STORAGE);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void finishesTheWorkInTheDataDirectoriesOfEarlierReleases(Release release) throws Exception {
        finishesTheWorkInTheDataDirectories(release);
    }

    /** {@link ReleasedTablesIT} converts those of the newest release. */
    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void convertsTheTablesBetweenHeapAndDisk(Release release) throws Exception {
        Path data = ReleasedData.ENTITIES.extract(release, directory);

        requireFinished(data, data, ReopenedCluster.OTHER_STORAGE);
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void finishesTheWorkInTheBackups(Release release) throws Exception {
        Path backups = ReleasedData.ENTITIES.extract(release, directory).resolve(ServicesWriter.BACKUPS);
        requireFinishedAfterRestore(backups, backups);
    }

    /** Only 0.3.0 keeps pending work outside its tables. {@link ReleasedTablesIT} exports the later releases. */
    @Test
    @Tag("slow")
    void finishesTheWorkAfterAnExportAndImportOfTheBackups() throws Exception {
        Path backups = ReleasedData.ENTITIES.extract(Release.V0_3_0, directory).resolve(ServicesWriter.BACKUPS);
        Path imported = Files.createDirectory(directory.resolve("imported"));
        Path export = directory.resolve("export");
        String definition = "--definition=" + Card.class.getName() + ".machine";
        for (String backup : List.of(Card.GROUP + ".backup", Card.SERVICE)) {
            murmuration("export", backups.resolve(backup), "--out=" + export, definition);
            murmuration("import", export, "--out=" + imported.resolve(backup), definition);
        }
        requireFinishedAfterRestore(imported, backups);
    }

    private void requireFinishedAfterRestore(Path backups, Path recordings) throws Exception {
        Path data = Files.createDirectory(directory.resolve("restored"));
        ReopenedCluster.restore(data, backups.resolve(Card.GROUP + ".backup"), backups.resolve(Card.SERVICE));

        requireFinished(data, recordings, EntitiesWriter.STORAGE);
    }

    @Test
    @Tag("slow")
    void failsIfANodeCannotReadATableThatItsPeersCanReplace() throws Exception {
        Path data = ReleasedData.ENTITIES.extract(Release.NEWEST, directory);
        Files.move(data.resolve("n3/tables").resolve(Card.GROUP), directory.resolve("elsewhere"));

        assertThatThrownBy(() -> requireFinished(data, data, EntitiesWriter.STORAGE))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(ReopenedCluster.FETCHED);
    }

    private static void requireFinished(Path data, Path recordings, Map<String, String> storage) throws IOException {
        try (ReopenedCluster reopened = new ReopenedCluster(data, storage)) {
            FixtureCluster cluster = reopened.nodes;
            List<GroupClient> groups = cluster.onEach(node -> node.start(Card.group(Card::deliver)));
            List<GroupClient> services = cluster.onEach(node -> node.start(Card.service(NAMES.size(), Card::deliver)));
            awaitIdle(cluster);

            for (List<GroupClient> clients : List.of(groups, services)) {
                CardsRecording recorded =
                        CardsRecording.read(recordings, clients.get(0).group());
                requireRetriesToMatch(CardsRecording.serve(cluster.node("n2"), clients.get(1)), recorded);
                clients.forEach(client -> requireCards(CardsRecording.cardsOf(client), recorded));
            }
            reopened.requireIntact();
        }
    }

    private static void awaitIdle(FixtureCluster cluster) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(EntitiesWriter.tables(cluster))
                        .hasSize(NAMES.size() * (Card.SHARDS + 1))
                        .allSatisfy(replica -> assertThat(join(replica.status()))
                                .returns(null, Status::problem)
                                .returns(FeatureLevel.LATEST, Status::featureLevel)
                                .returns(0, Status::effects)
                                .returns(0, Status::timers)));
    }

    private static void requireRetriesToMatch(URI server, CardsRecording recorded) throws IOException {
        assertThat(recorded.calls()).map(CardsRecording.Call::header).contains("bare-first-0", "\"quoted-first-0\"");
        for (CardsRecording.Call call : recorded.calls()) {
            assertThat(CardsRecording.call(server, call.header(), call.body())).isEqualTo(call);
            if (!call.header().contains("escaped")) {
                String header = call.header();
                String respelled = header.startsWith("\"") ? header.replace("\"", "") : '"' + header + '"';
                CardsRecording.Call retry = CardsRecording.call(server, respelled, call.body());
                assertThat(retry.outcome()).as(respelled).isEqualTo(call.outcome());
            }
            assertThat(CardsRecording.call(server, call.header(), call.body().replace("call", "other"))
                            .outcome())
                    .contains("key-reused");
        }
    }

    private static void requireCards(Map<String, Card> cards, CardsRecording recorded) {
        Map<String, Card> expected = new TreeMap<>(recorded.cards());
        recorded.pending()
                .forEach(book -> expected.compute(book.card(), (key, card) -> card.with(book.note(), book.amount())));

        assertThat(cards).containsOnlyKeys(expected.keySet());
        cards.forEach((key, card) -> {
            assertThat(card.balance())
                    .as("the balance of %s", key)
                    .isEqualTo(expected.get(key).balance());
            assertThat(card.notes())
                    .as("the commands of %s", key)
                    .startsWith(recorded.cards().get(key).notes().toArray(String[]::new))
                    .containsExactlyInAnyOrderElementsOf(expected.get(key).notes());
        });
    }
}
