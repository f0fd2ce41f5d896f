package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.backup.BackupDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the backup of a sharded service against two scripted nodes, for the failures that real ones rarely show. */
@Tag("extended")
final class ServiceBackupTest {
    private static final List<String> GROUPS = List.of("s-0-of-2", "s-1-of-2", "s-placement");
    private static final UUID ID = new UUID(1, 2);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Response(int status, byte[] body) {}

    @TempDir
    private Path root;

    private final Map<String, Supplier<Response>> routes = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer server;
    private Path out;

    @BeforeEach
    void start() throws IOException {
        out = root.resolve("out");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
        for (String node : List.of("n1", "n2")) {
            serve(node + "/services", "{'services': [{'service': 's', 'shards': 2}]}");
            serve(node + "/services/s", "{'replicationFactor': 1, 'shards': [{'voters': ['n1']}, {'voters': ['n2']}]}");
            serve(node + "/services/s/pause", "{}");
            serve(node + "/services/s/resume", "{'unbroken': true}");
            for (String group : GROUPS) {
                String id = Integer.toString(GROUPS.indexOf(group));
                serve(node + "/groups/" + group, status(group, ID));
                serve(node + "/groups/" + group + "/backup", "{'backup': '" + id + "', 'index': 7}");
                routes.put(node + "/backups/" + id, () -> file(group));
            }
        }
        hosts("n1", ID, "s-0-of-2", "s-placement");
        hosts("n2", ID, "s-1-of-2");
    }

    @AfterEach
    void stop() {
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void downloadsEveryShardWithinThePauseAndReplacesOnlyItsOwnFiles() throws IOException {
        backUp().exits(0);
        assertThat(requests.subList(requests.indexOf("n1/services/s/pause"), requests.indexOf("n1/services/s/resume")))
                .contains("n1/groups/s-0-of-2/backup", "n1/backups/0", "n2/groups/s-1-of-2/backup", "n2/backups/1");
        Files.writeString(out.resolve("notes.backup"), "mine");
        Path interrupted = Files.createDirectory(out.resolve("backup-" + UUID.randomUUID()));
        Files.createFile(interrupted.resolve("s-0-of-2.backup"));

        String id = backUp("--json").exits(0).json().path("backup").asText();

        assertThat(contents().keySet())
                .containsExactlyInAnyOrder(
                        ".lock",
                        "manifest.json",
                        "notes.backup",
                        "backup-" + id + "/s-0-of-2.backup",
                        "backup-" + id + "/s-1-of-2.backup",
                        "backup-" + id + "/s-placement.backup");
    }

    @Test
    void reportsOnlyACompleteBackupAsStored() {
        serve("n1/services/s/resume", "{'unbroken': false, 'why': 'The lease expired.'}");
        backUp().exits(1);
        assertThat(requests).noneMatch(route -> route.endsWith("/stored"));

        serve("n1/services/s/resume", "{'unbroken': true}");
        routes.put("n2/groups/s-1-of-2/backup/stored", () -> json(500, "{}"));
        assertThat(backUp().exits(0).err()).containsOnlyOnce("missing from the metrics");
        assertThat(requests)
                .filteredOn(route -> route.endsWith("/stored"))
                .containsExactly(
                        "n1/groups/s-0-of-2/backup/stored",
                        "n1/groups/s-placement/backup/stored",
                        "n2/groups/s-1-of-2/backup/stored");
    }

    @Test
    void renewsTheLeaseWhileOneDownloadTakesLong() {
        routes.put("n2/backups/1", () -> {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Collections.frequency(requests, "n1/services/s/pause") >= 3);
            return file("s-1-of-2");
        });
        backUp("--lease", "1s").exits(0);
    }

    @Test
    void followsAReplicaThatMoves() {
        routes.put("n2/groups/s-1-of-2/backup", () -> {
            hosts("n1", ID, GROUPS.toArray(String[]::new));
            hosts("n2", ID);
            return json(202, "{'operation': 'a'}");
        });
        routes.remove("n2/groups/s-1-of-2");
        backUp().exits(0);
        assertThat(requests).contains("n1/backups/1");
    }

    @Test
    void downloadsAgainAfterReceivingTheWrongFile() {
        routes.put("n2/backups/1", () -> {
            routes.put("n2/backups/1", () -> file("s-1-of-2"));
            return file("s-0-of-2");
        });
        assertThat(backUp("--json").exits(0).json().path("groups").findValuesAsText("group"))
                .isEqualTo(GROUPS);
    }

    @Test
    void keepsTheEarlierBackupAndResumesAfterAnyFailure() throws IOException {
        backUp().exits(0);
        Map<String, String> earlier = contents();

        serve("n1/services/s/resume", "{'unbroken': false, 'why': 'The lease expired.'}");
        assertThat(backUp().exits(1).err()).contains("not a consistent cut. The lease expired. No backup was written.");
        assertThat(contents()).isEqualTo(earlier);

        routes.put("n2/backups/1", () -> json(401, "{'error': 'Wrong token.'}"));
        requests.clear();
        assertThat(backUp().exits(4).err()).contains("No backup was written.");
        assertThat(requests).contains("n1/services/s/resume");
        assertThat(contents()).isEqualTo(earlier);

        routes.put("n1/services/s/pause", () -> json(504, "{'error': 'No quorum.', 'code': 'outcome_unknown'}"));
        routes.put("n1/services/s/resume", () -> json(502, "gone"));
        assertThat(backUp().exits(1).err()).contains("No quorum.");
        assertThat(requests).contains("n2/services/s/resume");
        assertThat(contents()).isEqualTo(earlier);
    }

    @Test
    void stopsOnceARenewalFindsThePauseBroken() {
        routes.put("n2/groups/s-1-of-2/backup", () -> {
            routes.put("n1/services/s/pause", () -> json(409, "{'error': 'It expired.', 'code': 'declined'}"));
            return json(429, "{'error': 'Busy.', 'code': 'busy'}");
        });
        assertThat(backUp("--lease", "1s", "--json")
                        .exits(1)
                        .json()
                        .path("code")
                        .asText())
                .isEqualTo("pause_broken");
        assertThat(requests).contains("n1/services/s/resume");
        assertThat(out.resolve("manifest.json")).doesNotExist();
    }

    @Test
    void refusesBeforePausingAnything() throws IOException {
        assertThat(backUp("--service", "s", "--group", "g").exits(2).err()).contains("either");
        assertThat(backUp("--service", "../drain").exits(2).err()).contains("is invalid");
        assertThat(backUp("--lease", "10ms").exits(2).err()).contains("at least 1s");
        try (BackupDirectory running = BackupDirectory.open(out, "other")) {
            assertThat(backUp().exits(2).err()).contains("Another backup is being written");
            running.complete(new BackupManifest(
                    running.id(),
                    "other",
                    1,
                    Stream.of("other-0-of-1", "other-placement")
                            .map(group -> export(group).info())
                            .toList()));
        }
        assertThat(backUp().exits(2).err()).contains("holds a backup of the service other");
        Files.writeString(out.resolve("manifest.json"), "{\"name\": \"a web page\"}");
        assertThat(backUp().exits(2).err()).contains("is not replaced");
        out = Files.createFile(root.resolve("file"));
        assertThat(backUp().exits(2).err()).contains("name a directory");
        out = root.resolve("new");
        hosts("n2", ID);
        assertThat(backUp().exits(2).err()).contains("s-1-of-2 has its replicas on n2", "List all nodes");
        hosts("n2", new UUID(3, 4), "s-0-of-2", "s-1-of-2");
        assertThat(backUp().exits(2).err()).contains("one cluster only");
        hosts("n1", ID, "s-0-of-2", "plain");
        assertThat(backUp().exits(2).err()).contains("(s) with --service");
        assertThat(requests).noneMatch(request -> request.endsWith("pause"));
    }

    @Test
    void contactsAnUnlistedNodeOnlyWithDiscover() {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        serve("n1/nodes", "{'node': 'n1', 'others': [{'node': 'n2', 'url': '" + url + "/n2'}]}");
        serve("n2/services", "{'node': 'n2'}");

        backUp().exits(0);
        CommandRun.of("backup", "--out", out, "--url", url + "/n1").exits(2);
        assertThat(requests).doesNotContain("n1/nodes");

        CommandRun.of("backup", "--discover", "--out", out, "--url", url + "/n1")
                .exits(0);
        assertThat(requests.subList(requests.indexOf("n1/nodes"), requests.size()))
                .contains("n2/backups/1");
    }

    @Test
    void warnsAboutTheBackupOfOneShard() {
        assertThat(backUp("--group", "s-0-of-2").exits(0).err()).contains("not a consistent cut", "--service s");
        assertThat(out).isRegularFile();
    }

    @Test
    void readsAndWritesTheFirstManifestFormat() throws IOException {
        String json = ("{'format':1,'backup':'" + ID + "','service':'s','shards':1,'replicationFactor':3,'groups':["
                        + "{'group':'s-0-of-1','groupId':'a','index':7,'taken':'2026-01-02T03:04:05.006Z','bytes':9},"
                        + "{'group':'s-placement','groupId':'b','index':8,'taken':'2026-01-02T03:04:05Z','bytes':9}]}")
                .replace('\'', '"');
        Files.writeString(root.resolve("manifest.json"), json);
        assertThat(BackupManifest.read(root).json().toString()).isEqualTo(json);
    }

    private CommandRun backUp(String... options) {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        return CommandRun.of(Stream.concat(
                        Stream.of("backup", "--out", out, "--url", url + "/n1," + url + "/n2"), Stream.of(options))
                .toArray());
    }

    private Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(out)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(out.relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private void hosts(String node, UUID id, String... groups) {
        serve(
                node + "/groups",
                Stream.of(groups)
                        .map(group -> status(group, id))
                        .collect(Collectors.joining(",", "{'groups': [", "]}")));
    }

    private static String status(String group, UUID id) {
        return "{'group': '%s', 'groupId': '%s', 'healthy': true, 'role': 'leader', 'leader': 'n'}"
                .formatted(group, id);
    }

    private void serve(String route, String json) {
        routes.put(route, () -> json(200, AdminResponses.complete(route.split("/", 2)[1], json.replace('\'', '"'))));
    }

    private static Response json(int status, String json) {
        return new Response(status, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static Response file(String group) {
        return new Response(200, export(group).file().joined());
    }

    private static SnapshotsMessage.Exported export(String group) {
        Blocks state = Blocks.of(new byte[] {1, 2, 3});
        SnapshotRpc.SnapshotId id = new SnapshotRpc.SnapshotId(new Peer("n1", ID), 7, state.checksum());
        return BackupFormat.write(group, ID, new SnapshotRpc.Held(id, new EntryId(7, 1), state.size()), state, 0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String route = exchange.getRequestURI().getPath().substring(1).replace("/murmuration", "");
        requests.add(route);
        Response response = routes.getOrDefault(route, () -> json(404, "{'error': 'None.', 'code': 'unknown_group'}"))
                .get();
        exchange.sendResponseHeaders(response.status(), response.body().length);
        exchange.getResponseBody().write(response.body());
        exchange.close();
    }
}
