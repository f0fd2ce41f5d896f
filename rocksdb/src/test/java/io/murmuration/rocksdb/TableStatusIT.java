package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Entities;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the metrics and the admin API report about a table on disk. */
@Tag("extended")
@Tag("parallel")
final class TableStatusIT {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String GROUP = "accounts";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final int port = FreePorts.take(1).get(0);
    private LocalCluster cluster;
    private Replica<Entities<Account>> replica;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = new LocalCluster(folder, 1);
        startNode();
        for (int n = 0; n < 20; n++) {
            join(replica.ask(new Account.Deposit("a" + n, 1, "note"), LONG));
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startNode() {
        replica = cluster.start(
                        1,
                        "disk",
                        "-Dmurmuration.bootstrap.management=on",
                        "-Dpekko.management.http.hostname=127.0.0.1",
                        "-Dpekko.management.http.port=" + port)
                .start(Group.of(GROUP, Account.machine()));
    }

    @Test
    void reportsTheSizeAndTheCacheHits() throws IOException {
        assertThat(view().at("/entities/unwrittenBytes").asLong()).isPositive();
        join(replica.admin().snapshot(LONG));
        await().atMost(LONG).until(() -> view().at("/entities/unwrittenBytes").asLong() == 0);
        cluster.stop(1); // empties the heap, so that the reads reach RocksDB
        startNode();
        for (int n = 0; n < 20; n++) {
            assertThat(join(replica.query(new Account.Balance("a" + n), LONG))).isEqualTo(1);
        }

        // The scan after a start counts as cache hits and misses too.
        await().atMost(LONG).until(() -> json("explain").required("scanning").isEmpty());
        JsonNode table = view().get("entities");
        assertThat(table.get("storage").asText()).isEqualTo("disk");
        assertThat(table.get("count").asLong()).isEqualTo(20);
        assertThat(view().get("summary").asText()).contains("on disk holds 20 entities", "cache has served");
        await().atMost(LONG).untilAsserted(() -> {
            String metrics = get("/metrics").body();
            assertThat(metrics).contains("storage=\"disk\"} 20");
            assertExported(metrics, "entity_bytes{", table.get("bytes"));
            assertExported(metrics, "entity_disk_bytes{", table.get("diskBytes"));
            assertExported(metrics, "disk_used_bytes{node=\"n1\",store=\"tables\"", table.get("diskBytes"));
            assertExported(metrics, "entity_cache_hits_total{", table.at("/cache/hits"));
            assertExported(metrics, "entity_cache_misses_total{", table.at("/cache/misses"));
            assertExported(metrics, "entity_cache_bytes{", view().at("/entities/cache/bytes"));
        });
    }

    private static void assertExported(String metrics, String series, JsonNode expected) {
        Matcher sample = Pattern.compile("(?m)^murmuration_" + Pattern.quote(series) + ".* (\\S+)$")
                .matcher(metrics);
        assertThat(sample.find()).as(series).isTrue();
        assertThat(Double.parseDouble(sample.group(1))).as(series).isPositive().isEqualTo(expected.asDouble());
    }

    @Test
    void aDiskThatRefusesTheTableIsNamedAsTheCause() throws IOException {
        Path tables = Files.createDirectories(cluster.dataDirectory(1).resolve("tables"));
        Files.writeString(tables.resolve(GROUP), "not a directory");

        awaitProblem(replica.admin()::requestSnapshot, "The table of entities cannot use the disk");
    }

    @Test
    void aTableThatIsCorruptAtTheStartIsNamedAsTheCause() throws IOException {
        join(replica.admin().snapshot(LONG));
        // The next write makes the compaction durable, so the log cannot replace the snapshot.
        await().atMost(LONG).until(() -> join(replica.status()).snapshot() > 0);
        join(replica.ask(new Account.Deposit("last", 1, ""), LONG));
        cluster.stop(1);
        for (Path checkpoint : cluster.tableEntries(1, GROUP, ".checkpoint")) {
            Files.delete(checkpoint.resolve("CURRENT"));
        }

        startNode();

        awaitProblem(() -> {}, "The table of entities is corrupt");
    }

    private void awaitProblem(Runnable provoke, String cause) {
        await().atMost(LONG).untilAsserted(() -> {
            provoke.run();
            JsonNode view = view();
            assertThat(view.get("healthy").asBoolean()).isFalse();
            assertThat(view.get("why").asText()).contains(cause);
            assertThat(view.findValuesAsText("sentence")).anyMatch(sentence -> sentence.contains(cause));
            assertThat(view.has("entities")).isFalse();
            assertThat(get("/ready").statusCode()).isEqualTo(500);
        });
    }

    private JsonNode view() throws IOException {
        return json("groups/" + GROUP + "/view");
    }

    private JsonNode json(String path) throws IOException {
        return new ObjectMapper().readTree(get("/murmuration/" + path).body());
    }

    private HttpResponse<String> get(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(LONG)
                .build();
        return join(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
