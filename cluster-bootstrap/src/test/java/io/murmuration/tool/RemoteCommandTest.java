package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the commands handle bad arguments, and servers that misbehave. */
final class RemoteCommandTest {
    private static final String GROUPS = """
            {"node": "n1", "healthy": true,
             "groups": [{"group": "g", "node": "n1", "leader": "n1", "healthy": true}]}""";

    @TempDir
    private Path directory;

    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void serve(String path, int status, String body) {
        String whole = status == 200 ? AdminResponses.complete(path, body) : body;
        serve(path, status, whole, whole.getBytes(StandardCharsets.UTF_8).length);
    }

    private void serve(String path, int status, String body, int announcedBytes) {
        server.createContext("/murmuration/" + path, exchange -> {
            exchange.getResponseHeaders().add("Location", url + "/elsewhere");
            exchange.sendResponseHeaders(status, announcedBytes);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            exchange.getResponseBody().close();
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status --url 127.0.0.1:7626",
                "status --url http://admin:secret@127.0.0.1",
                "status --url http://127.0.0.1:99999",
                "status --url URL --timeout soon",
                "status --url URL --group ../drain",
                "status --url URL --token-file no-such-file",
                "status --url URL --nope",
                "members add --url URL",
                "members promote n1 --url URL",
                "members replace n1 n2 --url URL",
                "drain --url URL,URL/other",
                "drain --url URL --node n2 --leaders-only",
                "shards --url URL --group g",
                "shards --url URL --service ../drain",
                "backup --url URL",
                "backup --url URL --out .",
                "backup --url URL --out no-such-directory/file",
                "nope"
            })
    void reportsBadArgumentsAsOneJsonDocument(String line) {
        CommandRun run = CommandRun.of((Object[]) (line.replace("URL", url) + " --json").split(" "))
                .exits(2);

        assertThat(run.json().path("error").asText()).isNotBlank().doesNotContain("secret");
        assertThat(run.err()).isNotBlank().doesNotContain("\tat ");
    }

    @Test
    void listsShardsInTheOrderOfTheirNumbers() {
        serve("groups", 200, """
                {"node": "n1", "healthy": true, "groups": [
                 {"group": "s-1-of-12", "node": "n1", "leader": "n1", "healthy": true},
                 {"group": "s-10-of-12", "node": "n1", "leader": "n1", "healthy": true},
                 {"group": "s-2-of-12", "node": "n1", "leader": "n1", "healthy": true}]}""");

        assertThat(CommandRun.of("status", "--url", url).exits(0).out())
                .containsSubsequence("s-1-of-12", "s-2-of-12", "s-10-of-12");
    }

    @Test
    void tellsAnUnreachableNodeFromAnUnhealthyCluster() {
        serve("groups", 200, GROUPS);
        String down = "http://127.0.0.1:" + FreePorts.take(1).get(0);

        assertThat(CommandRun.of("transfer", "--url", down).exits(3).err()).contains(down, "cannot connect");
        CommandRun.of("status", "--url", down, "--wait", "--timeout", "600ms").exits(3);
        assertThat(CommandRun.of("status", "--url", down + "," + url).exits(1).out())
                .contains("n1", "cannot connect");
        CommandRun.of("members", "--url", down, "--url", url).exits(0);
    }

    @Test
    void givesUpOnANodeThatNeverResponds() {
        server.createContext("/", exchange -> {});

        assertThat(CommandRun.of("status", "--url", url, "--timeout", "200ms")
                        .exits(3)
                        .err())
                .contains("no response within 200 ms");
    }

    @Test
    void recognizesAnApplicationsOwnPort() {
        serve("groups", 404, "{\"code\": \"not_found\"}");

        assertThat(CommandRun.of("status", "--url", url).exits(3).err()).contains("use the management port");
    }

    @Test
    void showsMovesAndWhyAServiceIsNotBalanced() {
        serve("services", 200, "{\"services\": [{\"service\": \"s\"}]}");
        serve("services/s", 200, """
                {"service": "s", "balanced": false, "why": "n2 is down.", "shards": [],
                 "nodes": [{"name": "n2", "zone": "", "state": "DEAD", "replicas": 7, "leaders": 0},
                           {"name": "n3", "zone": "", "state": "UP", "replicas": 7, "leaders": 0, "unfitToLead": true}],
                 "moves": [{"group": "s-0-of-1", "kind": "REPAIR", "from": null, "to": "n3",
                            "started": "2026-01-01T00:00:00.123Z", "failure": "The disk is full."}]}""");

        CommandRun run = CommandRun.of("shards", "--url", url, "--wait", "--timeout", "2s")
                .exits(1);

        assertThat(run.out().replaceAll(" +", " "))
                .contains(
                        "n2 - dead 7 0",
                        "n3 is unfit to lead.",
                        "s-0-of-1 repair - n3 2026-01-01T00:00:00Z",
                        "The disk is full.",
                        "s is not balanced. n2 is down.");
    }

    @Test
    void tellsANodeWithoutServicesFromAnUnavailablePlacement() {
        serve("groups", 200, GROUPS);
        serve("services", 200, "{\"node\": \"n1\", \"services\": []}");
        serve("services/s", 503, "{\"code\": \"placement_unavailable\", \"error\": \"No quorum.\"}");

        assertThat(CommandRun.of("shards", "--url", url).exits(2).err()).contains("n1 runs no sharded service");
        assertThat(CommandRun.of("drain", "--url", url, "--node", "n2").exits(2).err())
                .contains("n1 runs none");
        CommandRun.of("shards", "--url", url, "--service", "s").exits(1);
    }

    @Test
    void sendsAnOlderNodeNoFieldThatItWouldRefuse() {
        serve("groups", 200, GROUPS);
        CompletableFuture<String> body = new CompletableFuture<>();
        server.createContext("/murmuration/drain", exchange -> {
            body.complete(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, 0);
            String result = AdminResponses.complete("drain", "{\"complete\": true}");
            exchange.getResponseBody().write(result.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });

        CommandRun.of("drain", "--url", url).exits(0);

        assertThat(body).isCompletedWithValue("{\"timeoutMillis\":120000}");
    }

    @Test
    void namesARequiredFieldThatIsMissing() {
        String groups = AdminResponses.complete("groups", GROUPS).replace("\"term\"", "\"trem\"");
        serve("groups", 200, groups, groups.length());

        assertThat(CommandRun.of("status", "--url", url).exits(3).err()).contains(url, "/groups/0/term is missing");
    }

    @Test
    void reportsAnUnreadableResultAsAnUnknownOutcome() {
        serve("groups", 200, GROUPS);
        serve("groups/g/transfer", 200, "{}", 2);

        assertThat(CommandRun.of("transfer", "--url", url, "--json").exits(5).err())
                .contains("/group is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "explain", "shards --service s", "timers", "projections"})
    void showsTheUnknownStatesAndFieldsOfANewerNode(String command) {
        String newer = "'role': 'novel', 'state': 'novel', 'kind': 'novel', 'extra': [1.50]";
        String figures = "'published': 1, 'events': 1, 'bytes': 1, 'bytesMax': 1, 'capped': false, 'ageMillis': 1";
        String lag = "'name': 'p', 'lag': 1, 'lagMillis': 1, 'retentionUsed': 0.5, NEWER";

        Map<String, String> routes = Map.of(
                "groups", "{'groups': [{'group': 'g', NEWER}]}",
                "explain", "{'groups': [{'group': 'g', 'findings': [{NEWER}]}]}",
                "services/s", "{'nodes': [{NEWER}], 'moves': [{NEWER}]}",
                "groups/g/timers", "{'why': 'Down.', 'items': [{NEWER}]}",
                "feeds",
                        "{'feeds': [{'name': 'g', 'shards': ["
                                + "{NEWER, 'shard': 0, 'error': 'Down.'}, {'shard': 1, %s, 'projections': [{%s}]}"
                                        .formatted(figures, lag)
                                + "]}]}");
        routes.forEach(
                (path, body) -> serve(path, 200, body.replace("NEWER", newer).replace('\'', '"')));
        String line = command + " --url " + url;

        assertThat(CommandRun.of((Object[]) line.split(" ")).exits(1).out()).contains("novel");
        assertThat(CommandRun.of((Object[]) (line + " --json").split(" "))
                        .exits(1)
                        .out())
                .contains("\"extra\"");
    }

    @Test
    void followsNoRedirect() {
        AtomicInteger followed = new AtomicInteger();
        server.createContext("/elsewhere", exchange -> {
            followed.incrementAndGet();
            exchange.close();
        });
        serve("groups", 307, "moved");

        assertThat(CommandRun.of("status", "--url", url).exits(3).err()).contains("HTTP 307");
        assertThat(followed).hasValue(0);
    }

    @Test
    void printsNoControlCharacterOfAServer() {
        String text = "\\u001b[2J\\u009b\\r";
        serve("groups", 200, GROUPS.replace("true}", "false, \"role\": \"" + text + "\"}"));
        serve("groups/g/transfer", 409, "{\"code\": \"declined\", \"error\": \"" + text + "\"}");

        assertThat(CommandRun.of("status", "--url", url).out()).contains("\\u001b[2J\\u009b\\u000d");
        CommandRun run = CommandRun.of("transfer", "--url", url, "--json").exits(1);
        assertThat(run.out() + run.err()).doesNotContain("\u001b", "\u009b");
        assertThat(run.json().path("error").asText()).isEqualTo("\u001b[2J\u009b\r");
    }

    @Test
    void reportsALostResponseAsAnUnknownOutcome() {
        serve("groups", 200, GROUPS);
        serve("groups/g/transfer", 200, "{", 100);

        CommandRun.of("transfer", "--url", url).exits(5);
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "100, 3"})
    void keepsTheExistingFileIfADownloadIsCorruptOrCutOff(int announcedBytes, int code) throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "the last good one");
        serve("groups", 200, GROUPS);
        serve("groups/g/backup", 200, "{\"backup\": \"1\", \"bytes\": 8}");
        serve("backups/1", 200, "MURMBKUP", announcedBytes);

        CommandRun.of("backup", "--url", url, "--out", file).exits(code);

        assertThat(file).hasContent("the last good one");
        assertThat(directory.toFile().list()).containsExactly("backup");
    }

    @Test
    void namesAnUnknownOptionInsteadOfItsValue() {
        assertThat(CommandRun.of("timers", "--store", "shop", "--url", url)
                        .exits(2)
                        .err())
                .startsWith("Unknown option: '--store'");
    }
}
