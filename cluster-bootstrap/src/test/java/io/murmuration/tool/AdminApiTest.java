package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Backup;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the admin API and the commands against one node with several groups. */
final class AdminApiTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static AdminNodes nodes;
    private static MurmurationNode node;
    private static Replica<Long> sums;
    private static Replica<Long> other;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        nodes = new AdminNodes(root, "n1");
        node = nodes.start("n1", "-Dmurmuration.election-timeout=200ms");
        sums = node.start(counter("sums"));
        other = node.start(counter("other"));
        nodes.run("n1", "status --wait").exits(0);
        await().atMost(AdminNodes.LONG).until(() -> result(sums.status()).featureLevel() >= 5);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static HttpResponse<String> send(String method, String path, String body, String type) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nodes.url("n1") + "/murmuration/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!method.equals("GET")) {
            request.header("Authorization", "Bearer " + AdminNodes.TOKEN).header("Content-Type", type);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode json(String method, String path, String body, int status) throws Exception {
        HttpResponse<String> response = send(method, path, body, "application/json");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/json");
        return new ObjectMapper().readTree(response.body());
    }

    @Test
    void reportsStatusAndExplanationsWithoutCredentials() throws Exception {
        assertThat(json("GET", "groups", "", 200).path("groups").findValuesAsText("group"))
                .containsExactly("other", "sums");
        assertThat(json("GET", "groups/", "", 200).path("healthy").asBoolean()).isTrue();
        assertThat(json("GET", "groups/sums", "", 200).path("role").asText()).isEqualTo("leader");
        assertThat(json("GET", "groups/sums/explain", "", 200).path("summary").asText())
                .startsWith("n1 is the leader");
        assertThat(nodes.run("n1", "explain").exits(0).out()).contains("other/n1: ", "sums/n1: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET    | groups/nope                 | ''                     | 404 | runs no replica
            GET    | groups/%22%1B/explain       | ''                     | 404 | runs no replica
            GET    | groups/sums/snapshot        | ''                     | 405 | only POST
            GET    | drain                       | ''                     | 405 | only POST
            GET    | operations/1                | ''                     | 401 | admin token
            DELETE | groups/sums                 | ''                     | 405 | only GET
            GET    | services/nope               | ''                     | 404 | no sharded service
            POST   | drain                       | {"node": "n2"}         | 400 | send the request to that node
            POST   | drain                       | {"replicas": 1}        | 400 | true or false
            POST   | groups/sums/nope            | ''                     | 404 | no route
            GET    | groups/sums/log/entries     | ''                     | 405 | only POST
            POST   | groups/sums/log/entries     | {"after": -1}          | 400 | not negative
            POST   | groups/nope/log/position    | ''                     | 404 | runs no replica
            POST   | archive/pin                 | {"timeline": "x"}      | 400 | id of a timeline
            POST   | archive/nope                | ''                     | 404 | no route
            POST   | backups/1                   | ''                     | 404 | holds no backup
            POST   | groups/sums/snapshot?wait=x | ''                     | 400 | whole number
            POST   | groups/sums/snapshot        | {"timeoutMillis": 0}   | 400 | an integer from 1
            POST   | groups/sums/snapshot        | {                      | 400 | not valid JSON
            POST   | groups/sums/snapshot        | []                     | 400 | a JSON object
            POST   | groups/sums/transfer        | {"node": "n2"}         | 400 | is not a field
            POST   | groups/sums/members/add     | {"nodes": []}          | 400 | one or more
            POST   | groups/sums/members/add     | {"nodes": ["a\\nb"]}   | 400 | node names
            POST   | groups/sums/erase           | {"force": "yes"}       | 400 | true or false
            POST   | groups/sums/erase           | ''                     | 409 | is a member
            POST   | groups/sums/reseed          | ''                     | 409 | only member
            POST   | groups/sums/transfer        | {"to": "n9"}           | 409 | not a voter
            GET    | groups/sums/timers?limit=0  | ''                     | 400 | 1 to 1000
            GET    | groups/sums/timers?limit=x  | ''                     | 400 | 1 to 1000
            GET    | groups/sums/effects?after=1 | ''                     | 400 | previous page
            GET    | groups/sums/timers/discard  | ''                     | 405 | only POST
            POST   | groups/sums/timers/retry    | ''                     | 400 | either
            POST   | groups/sums/timers/retry    | {"id": "a", "all": true} | 400 | either
            POST   | groups/sums/timers/retry    | {"all": true}          | 409 | No timer is set aside
            POST   | groups/sums/timers/discard  | {"all": true}          | 400 | is not a field
            POST   | groups/sums/timers/discard  | {"id": 1}              | 400 | a listed item
            POST   | groups/sums/timers/discard  | {"id": "a b"}          | 400 | not the id of a timer
            POST   | groups/sums/timers/discard  | {"id": "%FF"}          | 400 | not the id of a timer
            POST   | groups/sums/timers/discard  | {"id": "100%"}         | 400 | not the id of a timer
            POST   | groups/sums/timers/discard  | {"id": "a%20b"}        | 409 | No timer with this id
            POST   | groups/sums/effects/retry   | {"id": "1-2-3-4-5"}    | 400 | not the id of an effect
            POST   | groups/sums/members/remove  | {"nodes": ["n1"]}      | 409 | all voters
            """)
    void refusesWithAReason(String method, String path, String body, int status, String reason) throws Exception {
        assertThat(json(method, path, body, status).path("error").asText()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"gzip, 415", "'identity, br', 415", "identity, 200", "UTF-8, 200"})
    void refusesABodyWithAContentEncoding(String coding, int status) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(nodes.url("n1") + "/murmuration/undrain"))
                .headers("Authorization", "Bearer " + AdminNodes.TOKEN, "Content-Type", "application/json")
                .header("Content-Encoding", coding)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();

        assertThat(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(status);
    }

    @Test
    void aDownloadWithConnectionCloseMayTakeHours() {
        assertThat(node.system().settings().config().getDuration("pekko.http.server.linger-timeout"))
                .isGreaterThan(Duration.ofHours(1));
    }

    @Test
    void refusesLargeBodiesAndForms() throws Exception {
        json("POST", "groups/sums/snapshot", " ".repeat(70_000), 413);
        assertThat(send("POST", "groups/sums/snapshot", "{}", "text/plain").statusCode())
                .isEqualTo(415);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "snapshot",
                "verify",
                "drain",
                "transfer",
                "reseed",
                "members add n2",
                "timers retry --all",
                "effects discard 1 --confirm sums"
            })
    void needsTheTokenForEverythingButReports(String command) throws IOException {
        Path wrong = Files.writeString(directory.resolve("wrong"), "guess");
        String line = command + " --json --group sums --url " + nodes.url("n1") + " --token-file " + wrong;

        CommandRun run = CommandRun.of((Object[]) line.split(" ")).exits(4);

        assertThat(run.json().path("code").asText()).isEqualTo("unauthorized");
        String anonymous = command + " --group sums --url " + nodes.url("n1");
        assertThat(CommandRun.of((Object[]) anonymous.split(" ")).exits(4).err())
                .contains("--token-file");
    }

    @Test
    void followsWorkThatOutlastsTheServersRequestAndIdleTimeouts() throws IOException {
        // Its own node, because these timeouts would cut the requests of the other tests short.
        try (AdminNodes hasty = new AdminNodes(directory, "n1")) {
            result(hasty.start(
                            "n1",
                            "-Dmurmuration.election-timeout=200ms",
                            "-Dpekko.http.server.request-timeout=2s",
                            "-Dpekko.http.server.idle-timeout=3s")
                    .start(counter("other"))
                    .ask(new AdminNodes.Add(1), AdminNodes.LONG));

            // The leader gives up on the silent node after 20 election timeouts.
            CommandRun run =
                    hasty.run("n1", "members add n4 --group other --json").exits(1);

            assertThat(run.json().path("error").asText()).contains("did not answer the request to join");
            assertThat(run.err()).contains("Waiting for a reply from");
        }
    }

    @Test
    void reportsAnUnknownOutcomeAtTheTimeout() {
        nodes.run("n1", "members add n4 --group sums --timeout 500ms").exits(5);
        nodes.run("n1", "members remove n4 --group sums").exits(0);
    }

    @Test
    void needsTheGroupIfThereAreSeveral() {
        assertThat(nodes.run("n1", "snapshot").exits(2).err()).contains("2 groups (other, sums)", "--group");
        assertThat(nodes.run("n1", "status --group nope").exits(2).err()).contains("[other, sums]");
    }

    @Test
    void returnsFromASnapshotOnceItIsDurable() {
        result(sums.ask(new AdminNodes.Add(1)));
        long applied = result(sums.status()).applied();

        nodes.run("n1", "snapshot --group sums").exits(0);

        assertThat(result(sums.status()).snapshot()).isGreaterThanOrEqualTo(applied);
    }

    @Test
    void reportsTheLeadershipOfAnOnlyVoterAsLeft() {
        JsonNode result = nodes.run("n1", "drain --json").exits(1).json();

        assertThat(result.path("remaining").findValuesAsText("why"))
                .hasSize(2)
                .allMatch(why -> why.contains("only voter"));
        assertThat(nodes.run("n1", "status").exits(0).out()).contains("ok,drained");
        nodes.run("n1", "drain --cancel").exits(0);
        assertThat(nodes.run("n1", "status").out()).doesNotContain("drained");
    }

    @Test
    void replacesAFileWithAPrivateBackupMoreOftenThanThereAreSlots() throws IOException {
        Path file = Files.writeString(directory.resolve("sums.backup"), "old");
        for (int i = 0; i < 3; i++) {
            result(sums.ask(new AdminNodes.Add(1)));
            long acknowledged = result(sums.status()).applied();

            nodes.run("n1", "backup --group sums --timeout 10s --out", file).exits(0);

            assertThat(Backup.check(file).index()).isGreaterThanOrEqualTo(acknowledged);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(directory.toFile().list()).containsExactly("sums.backup");
    }

    @Test
    void exportsTheAgeOfABackupOnceItIsStored() throws Exception {
        result(other.admin().backup(AdminNodes.LONG));
        json("POST", "groups/other/backup/stored", "{\"taken\":\"yesterday\"}", 400);
        json("POST", "groups/other/backup/stored", "{\"taken\":\"9999-01-01T00:00:00Z\"}", 400);
        assertThat(backupAges("other")).isEmpty();

        String hourAgo = "{\"taken\":\"" + Instant.now().minusSeconds(3600) + "\"}";
        json("POST", "groups/other/backup/stored", hourAgo, 200);
        await().atMost(AdminNodes.LONG)
                .untilAsserted(
                        () -> assertThat(backupAges("other")).singleElement().matches(age -> age >= 3600));

        nodes.run("n1", "backup --group other --out", directory.resolve("b")).exits(0);
        json("POST", "groups/other/backup/stored", hourAgo, 200);
        await().atMost(AdminNodes.LONG)
                .untilAsserted(
                        () -> assertThat(backupAges("other")).singleElement().matches(age -> age < 60));
    }

    private static List<Double> backupAges(String group) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(nodes.url("n1") + "/metrics")).build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith("murmuration_backup_age_seconds{group=\"" + group + "\""))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    @Test
    void deletesAGroupOnlyWhenConfirmed() {
        Replica<Long> doomed = node.start(counter("doomed"));
        await().atMost(AdminNodes.LONG).until(() -> result(doomed.status()).featureLevel() >= 2);

        nodes.run("n1", "delete-group --group doomed --confirm sums").exits(2);
        nodes.run("n1", "delete-group --group doomed --confirm doomed").exits(0);

        await().atMost(AdminNodes.LONG)
                .until(() -> nodes.run("n1", "status --group doomed").code() == 2);
    }

    @Test
    void reportsWhyASnapshotFailedAndAcceptsAClientCertificate() throws IOException {
        TestAuthority authority = new TestAuthority("ca");
        TestAuthority.Identity client = authority.issue(directory, "client");
        List<String> options = new ArrayList<>(authority.issue(directory, "n2").options());
        options.add("-Dmurmuration.snapshot-bytes-max=1MiB");
        try (AdminNodes secure = new AdminNodes(directory, "n2")) {
            StateMachine<String> large = StateMachine.startingFrom("x".repeat(2 << 20))
                    .on(AdminNodes.Add.class, (text, add, meta) -> Applied.of(text, 0L))
                    .covering(AdminNodes.Add.class);
            result(secure.start("n2", options.toArray(String[]::new))
                    .start(Group.of("large", large))
                    .ask(new AdminNodes.Add(1), AdminNodes.LONG));
            String url = secure.url("n2").replace("http:", "https:");

            assertThat(secure.run("n2", "status").exits(3).err()).contains("https://");
            assertThat(CommandRun.of("status", "--url", url).exits(3).err()).contains("--tls-ca");
            CommandRun.of("status", "--url", url, "--tls-ca", client.ca()).exits(4);
            CommandRun run = CommandRun.of(
                    "snapshot",
                    "--url=" + url,
                    "--tls-ca=" + client.ca(),
                    "--tls-certificate=" + client.certificate(),
                    "--tls-key=" + client.key());
            assertThat(run.exits(1).err()).contains("exceeds murmuration.snapshot-bytes-max");
        }
    }
}
