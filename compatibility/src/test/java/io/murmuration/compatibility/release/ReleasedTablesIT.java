package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.RowPage;
import io.murmuration.projection.Projection;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build shows the kinds, tables and feeds of a release as that release did, finishes its index builds and answers,
 * continues at its offsets and positions, and reads and writes its exports.
 */
@Tag("extended")
@Tag("parallel")
final class ReleasedTablesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Holds the pending requests and answers back until the state has been compared. */
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();

    private final List<Opened> opened = new ArrayList<>();

    @AutoClose
    private final ProjectionTarget target = new ProjectionTarget();

    @TempDir
    Path directory;

    /** A group or service, with a consumer on each node. {@code handled} is what its projection has received. */
    private record Opened(
            GroupClient client,
            List<FeedConsumer<Library.Event>> consumers,
            LibraryRecording recorded,
            Projection projection,
            List<Object> handled) {}

    static List<Release> releases() {
        return ReleasedData.TABLES.releases();
    }

    static List<Release> earlierReleases() {
        return ReleasedData.TABLES.earlierReleases();
    }

    @OnNewestRelease
    void continuesFromTheDataDirectories(Release release) throws Exception {
        requireContinued(ReleasedData.TABLES.extract(release, directory), EntitiesWriter.STORAGE);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void continuesFromTheDataDirectoriesOfEarlierReleases(Release release) throws Exception {
        continuesFromTheDataDirectories(release);
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void convertsTheTablesBetweenHeapAndDisk(Release release) throws Exception {
        requireContinued(ReleasedData.TABLES.extract(release, directory), ReopenedCluster.OTHER_STORAGE);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void exportsAndImportsLikeEarlierReleases(Release release) throws Exception {
        exportsAndImportsLikeTheRelease(release);
    }

    @OnNewestRelease
    void exportsAndImportsLikeTheRelease(Release release) throws Exception {
        Path backups = ReleasedData.TABLES.extract(release, directory).resolve(ServicesWriter.BACKUPS);
        TablesWriter.EXPORTED.forEach((name, definition) -> {
            Path released = backups.resolve(name + TablesWriter.EXPORT);
            Path export = directory.resolve(name + TablesWriter.EXPORT);
            murmuration("check-release", backups.resolve(name), definition);
            murmuration("export", backups.resolve(name), "--out=" + export, definition);

            assertThat(comparable(release, export)).isEqualTo(comparable(release, released));
            Path again = TablesWriter.importAndExport(name, released, directory);
            requireFloor(directory.resolve(name));
            assertThat(lines(release, again, false))
                    .isEqualTo(lines(release, backups.resolve(name + TablesWriter.SECOND_EXPORT), false));
            // The import of 0.4.0 lost the records of projections.
            assertThat(lines(release, again, true)).isEqualTo(lines(release, released, true));
        });
    }

    /** Checks a backup that a tool has built from older data. A placement group's may be a plain copy. */
    static void requireFloor(Path backup) {
        try (Stream<Path> files = Files.walk(backup)) {
            assertThat(files.filter(Files::isRegularFile)
                            .filter(file -> !file.endsWith(BackupManifest.FILE))
                            .filter(file -> !file.getFileName().toString().contains("-placement")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(BackupSource.check(file, new ByteProgress(line -> {}))
                                    .head()
                                    .members()
                                    .featureLevel())
                            .isGreaterThanOrEqualTo(FeatureLevel.FLOOR));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An export of 0.4.0 does not state the routing, and has no checksum. */
    private static List<String> comparable(Release release, Path export) {
        List<String> lines = TablesWriter.comparable(export);
        return release != Release.V0_4_0
                ? lines
                : lines.stream()
                        .map(line -> line.startsWith("{\"record\":\"end\"") ? "end" : line)
                        .map(line -> line.replace(",\"ownRouting\":false", ""))
                        .toList();
    }

    private static List<String> lines(Release release, Path export, boolean ofProjections) {
        return comparable(release, export).stream()
                .filter(line -> line.startsWith("{\"record\":\"projection\"") == ofProjections)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void continuesFromTheBackups(Release release) throws Exception {
        requireContinuedAfterRestore(release, false);
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("slow")
    void continuesFromTheExports(Release release) throws Exception {
        requireContinuedAfterRestore(release, true);
    }

    private void requireContinuedAfterRestore(Release release, boolean imported) throws Exception {
        Path backups = ReleasedData.TABLES.extract(release, directory).resolve(ServicesWriter.BACKUPS);
        if (imported) {
            TablesWriter.EXPORTED.forEach((name, definition) -> murmuration(
                    "import",
                    backups.resolve(name + TablesWriter.EXPORT),
                    "--out=" + directory.resolve(name),
                    definition));
        }
        Path source = imported ? directory : backups;
        Path data = Files.createDirectory(directory.resolve("restored"));
        ReopenedCluster.restore(data, source.resolve(Library.SERVICE), source.resolve(Turnstile.GROUP));
        target.load(backups);

        try (ReopenedCluster cluster = new ReopenedCluster(data, EntitiesWriter.STORAGE)) {
            Opened library = openService(cluster, backups, Library.SERVICE);
            open(cluster, backups, node -> node.start(Turnstile.group()));
            requireRecordedAndFinished(cluster);
            requireBuiltIndex(library);
            cluster.requireIntact();
        }
    }

    private void requireContinued(Path data, Map<String, String> storage) throws Exception {
        assertThat(filesWith(TablesWriter.UNPURGED, data)).isNotEmpty();
        target.load(data);
        try (ReopenedCluster cluster = new ReopenedCluster(data, storage)) {
            Opened library = openService(cluster, data, Library.SERVICE);
            Opened imported = openService(cluster, data, Library.IMPORTED);
            Opened resharded = openService(cluster, data, Library.RESHARDED);
            Opened turnstile = open(cluster, data, node -> node.start(Turnstile.group()));
            open(cluster, data, node -> node.start(Library.group(delivered)));

            requireRecordedAndFinished(cluster);
            List.of(library, imported, resharded).forEach(ReleasedTablesIT::requireBuiltIndex);
            List.of(resharded, turnstile).forEach(ReleasedTablesIT::requireTrimmedStart);
            try (Projection retired = target.start(
                    ProjectionTarget.RETIRED, resharded.consumers.get(0).feed(), handled -> {})) {
                assertThat(join(retired.status()))
                        .allMatch(shard -> shard.failure().contains("number of shards"));
            }
            cluster.requireIntact();
            join(cluster.nodes.replicas(Library.GROUP).get(0).admin().purge(TIMEOUT));
        }
        assertThat(filesWith(TablesWriter.UNPURGED, data)).isEmpty();
    }

    private Opened openService(ReopenedCluster cluster, Path recordings, String name) throws IOException {
        return open(cluster, recordings, node -> node.start(Library.service(name, Library.machine(), delivered)));
    }

    private Opened open(ReopenedCluster cluster, Path recordings, Function<MurmurationNode, GroupClient> start)
            throws IOException {
        List<GroupClient> clients = cluster.nodes.onEach(start);
        List<FeedConsumer<Library.Event>> consumers = IntStream.range(0, NAMES.size())
                .mapToObj(at -> new FeedConsumer<>(
                        Feed.of(clients.get(at), Library.Event.class), cluster.nodes.node(NAMES.get(at))))
                .toList();
        List<Object> handled = new CopyOnWriteArrayList<>();
        Opened one = new Opened(
                clients.get(0),
                consumers,
                LibraryRecording.read(recordings, clients.get(0).group()),
                target.start(ProjectionTarget.NAME, consumers.get(1).feed(), handled::add),
                handled);
        opened.add(one);
        return one;
    }

    private void requireRecordedAndFinished(ReopenedCluster cluster) {
        awaitReplicas(cluster, status -> status.problem() == null && status.featureLevel() == FeatureLevel.LATEST);
        opened.forEach(ReleasedTablesIT::requireRecorded);
        delivered.complete(null);
        for (Opened each : opened) {
            eventually().untilAsserted(() -> assertThat(newEvents(each)).containsAll(each.recorded.pending()));
        }
        awaitReplicas(cluster, status -> status.effects() == 0);
        for (Opened each : opened) {
            assertThat(newEvents(each))
                    .as("the requests and answers of %s", each.client.group())
                    .containsExactlyInAnyOrderElementsOf(each.recorded.pending());
            ProjectionTarget.awaitCurrent(each.projection);
            each.projection.close();
            assertThat(each.handled)
                    .as("what the projection of %s has received", each.client.group())
                    .containsExactlyInAnyOrderElementsOf(each.consumers.get(0).after(each.recorded.projected()::get));
        }
    }

    /** Reads on every node, because a comparison of replicas leaves out their events. */
    private static void requireRecorded(Opened each) {
        for (FeedConsumer<Library.Event> consumer : each.consumers) {
            assertThat(LibraryRecording.shardsOf(consumer))
                    .as("the state and the events of %s", each.client.group())
                    .zipSatisfy(each.recorded.shards(), (shard, recorded) -> {
                        assertThat(shard.events()).isEqualTo(recorded.events());
                        assertThat(shard.state()).isEqualTo(recorded.state());
                    });
        }
        for (LibraryRecording.SavedPage page : each.recorded.pages()) {
            assertThat(join(each.client.query(page.listing().at(Optional.ofNullable(page.position()))))
                            .lines())
                    .as("%s of %s at %s", page.listing(), each.client.group(), page.position())
                    .isEqualTo(page.lines());
        }
    }

    private static List<Library.Event> newEvents(Opened each) {
        return each
                .consumers
                .get(1)
                .after(shard -> each.recorded.shards().get(shard).state().end())
                .stream()
                .map(Feed.Event::value)
                .toList();
    }

    private static void requireBuiltIndex(Opened library) {
        List<RowPage.Entry<Integer>> rows = shelved(library, false);
        rows.sort(Comparator.comparing(RowPage.Entry::value));
        List<RowPage.Entry<Integer>> indexed = eventually()
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof NotAppliedException.QueryFailed)
                .until(() -> shelved(library, true), Objects::nonNull);
        assertThat(indexed).hasSizeGreaterThan(TablesWriter.COLLECTED).isEqualTo(rows);
    }

    private static List<RowPage.Entry<Integer>> shelved(Opened library, boolean indexed) {
        List<RowPage.Entry<Integer>> rows = new ArrayList<>();
        Optional<String> position = Optional.empty();
        do {
            RowPage<Integer> page = join(library.client.query(new Library.Shelved(indexed, position)));
            rows.addAll(page.entries());
            position = page.next();
        } while (position.isPresent());
        return rows;
    }

    private static void requireTrimmedStart(Opened each) {
        assertThatThrownBy(() -> each.consumers.get(0).after(shard -> Feed.START))
                .cause()
                .isInstanceOfSatisfying(
                        FeedException.class, gap -> assertThat(gap.reason()).isEqualTo(FeedException.Reason.TRIMMED));
    }

    private void awaitReplicas(ReopenedCluster cluster, Predicate<Status> condition) {
        for (Opened each : opened) {
            for (String group : AccountsScript.groupsOf(each.client)) {
                eventually()
                        .untilAsserted(() -> assertThat(cluster.nodes.statuses(group))
                                .hasSameSizeAs(NAMES)
                                .allMatch(condition));
            }
        }
    }

    private static List<Path> filesWith(String text, Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> Files.isRegularFile(file)
                            && contentOf(file.toFile(), ISO_8859_1).contains(text))
                    .toList();
        }
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO);
    }
}
