package io.murmuration.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ShopIT {
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void aCallerWaitsForTheEndOfItsOrder() throws Exception {
        try (MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "--node",
                "n1",
                "--data-dir",
                folder.resolve("n1").toString(),
                "--addresses",
                "n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.http.port=0"))) {
            GroupClient shop = node.start(Shop.service(1));
            URI api = Shop.serve(node, shop).uri();
            shop.ready().toCompletableFuture().get(1, TimeUnit.MINUTES);
            assertThat(send(api.resolve("/restock"), "{'product':'tea','price':300,'quantity':3}"))
                    .startsWith("200 ");
            // Each shard first builds the index.
            await().atMost(1, TimeUnit.MINUTES)
                    .until(() -> send(api.resolve("/orders?status=PAID"), null).startsWith("200 "));
            String order = "{'customer':'ann','items':{'tea':2},'payWithin':'PT1H'}";
            assertThat(send(api.resolve("/place"), order)).contains("UNPAID", "\"total\":\"600\"");
            assertThat(send(api.resolve("/place"), order)).contains("OUT_OF_STOCK");
            assertThat(send(api.resolve("/orders-of?customer=ann"), null))
                    .containsSubsequence("OUT_OF_STOCK", "UNPAID");
            assertThat(send(api.resolve("/orders?status=UNPAID"), null))
                    .contains("\"entity\":\"ann\"")
                    .doesNotContain("OUT_OF_STOCK");
            for (String query : List.of("/orders?status=PAID&next=x", "/orders-of?customer=ann&next=x")) {
                assertThat(send(api.resolve(query), null))
                        .startsWith("400 ")
                        .contains("position")
                        .doesNotContain("limit");
            }
        }
    }

    private String send(URI uri, String json) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (json != null) {
            request.header("Idempotency-Key", UUID.randomUUID().toString())
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void theDemoPasses() throws Exception {
        assertThat(demo(0, "--orders", "1000"))
                .containsSubsequence(
                        "Killed",
                        "PAID=",
                        "OUT_OF_STOCK=",
                        "CANCELLED=",
                        "EXPIRED=",
                        "verify --service agrees",
                        "OK: ");
    }

    @Test
    void theSalesTableEqualsTheModel() throws Exception {
        String server = System.getenv("MURMURATION_POSTGRES");
        assumeTrue(server != null, "Run this through .ci/with-postgres.");
        assertThat(demo(0, "--orders", "1000", "--report", server + "/postgres?user=murmuration&password=murmuration"))
                .containsSubsequence(
                        "the leader of shard 0", "which ran the projection", "shop_sales equals the model", "OK: ");
    }

    @Test
    void oneItemTooManyFailsTheDemo() throws Exception {
        assertThat(demo(1, "--orders", "100", "--plant-bug")).contains("The product 0 should have a stock of");
    }

    private String demo(int exitCode, String... options) throws Exception {
        Path output = folder.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "demo"));
        command.addAll(List.of(options));
        Process demo = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = demo.waitFor(8, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertThat(ended ? demo.exitValue() : -1).as(printed).isEqualTo(exitCode);
            return printed;
        } finally {
            demo.destroyForcibly();
        }
    }
}
