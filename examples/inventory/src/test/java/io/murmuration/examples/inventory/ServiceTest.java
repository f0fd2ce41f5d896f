package io.murmuration.examples.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.examples.inventory.demo.Warehouse;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API and the webhook, on one real node. */
final class ServiceTest {
    private static final Duration LONG = Duration.ofSeconds(45);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int PORT = FreePorts.take(1).get(0);
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    private static Warehouse warehouse;
    private static MurmurationNode node;
    private static Replica<Inventory> inventory;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        int[] statuses = {500, 302, 404, 204};
        warehouse = new Warehouse(0, (effectId, ship) -> {
            CALLS.add(effectId + " " + ship);
            return statuses[Math.min(CALLS.size(), statuses.length) - 1];
        });
        node = MurmurationNode.start(NodeConfig.load(
                "-Dmurmuration.node=n1",
                "-Dmurmuration.addresses.n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.data-dir=" + data,
                "-Dinventory.http.port=" + PORT,
                "-Dinventory.webhook=" + warehouse.url()));
        inventory = Service.start(node);
        await().atMost(LONG)
                .until(() -> post("/items/nut/restock?quantity=1", "first").startsWith("200 "));
    }

    @AfterAll
    static void stop() {
        node.close();
        warehouse.close();
    }

    @Test
    void appliesEachKeyOnceAndRetriesTheWebhookUntilItSucceeds() throws Exception {
        assertThat(post("/items/bolt/restock?quantity=5", "k1")).isEqualTo("200 {\"available\":5}");
        String reserved = post("/items/bolt/reserve?quantity=3&seconds=600", "k2");
        assertThat(post("/items/bolt/reserve?seconds=600&quantity=3", "k2")).isEqualTo(reserved);
        assertThat(post("/items/bolt/reserve?seconds=600&quantity=3", "\"k2\"")).isEqualTo(reserved);
        assertThat(post("/items/bolt/reserve?quantity=1&seconds=600", "k2")).startsWith("422 ");
        assertThat(post("/items/bolt/reserve?quantity=3&seconds=600", "k3"))
                .isEqualTo("409 {\"error\":\"Only 2 available.\"}");

        String reservation = "/reservations/" + reserved.split("\"", -1)[3];
        assertThat(send("GET", reservation)).isEqualTo("200 {\"item\":\"bolt\",\"quantity\":3,\"confirmed\":false}");
        assertThat(post(reservation + "/confirm", "k4")).isEqualTo("200 {\"confirmed\":true}");
        await().atMost(LONG).until(() -> send("GET", reservation).startsWith("404 "));

        assertThat(CALLS).hasSize(4);
        assertThat(Set.copyOf(CALLS)).singleElement().asString().endsWith("item=bolt, quantity=3]");
        assertThat(post(reservation + "/confirm", "k4")).isEqualTo("200 {\"confirmed\":true}");
        assertThat(post(reservation + "/confirm", "k5")).startsWith("409 ");
        assertThat(send("GET", "/items/bolt")).isEqualTo("200 {\"available\":2}");
    }

    @Test
    void explainsBadInputAndChangesNothing() throws Exception {
        String restock = "/items/nut/restock?quantity=";
        for (String quantity : List.of("", "0", "-1", "1.5", "x", "1000001", "99999999999", "1&quantity=2")) {
            assertThat(post(restock + quantity, "bad")).startsWith("400 ").contains("quantity", "1 to 1000000");
        }
        for (String[] keys : new String[][] {{}, {""}, {"k".repeat(257)}, {"a", "b"}}) {
            assertThat(send("POST", restock + 1, keys)).startsWith("400 ").contains("Idempotency-Key");
        }
        assertThat(post("/items/nut/reserve?quantity=1", "bad"))
                .startsWith("400 ")
                .contains("seconds is missing");
        assertThat(post("/reservations/1-1-1-1-1/confirm", "bad"))
                .startsWith("400 ")
                .contains("1-1-1-1-1");
        assertThat(send("GET", "/items/a%22b")).startsWith("400 ").contains("a\\\"b");
        assertThat(send("GET", restock + 1)).startsWith("404 ").contains("POST /items/ITEM/restock");
        assertThat(send("HEAD", "/")).isEqualTo("404 ");
        assertThat(send("HEAD", restock + 1, "head")).isEqualTo("404 ");
        assertThat(send("HEAD", "/reservations/1")).isEqualTo("400 ");
        assertThat(send("HEAD", "/items/nut")).isEqualTo("200 ");
        assertThat(send("GET", "/items/nut")).isEqualTo("200 {\"available\":1}");
    }

    @Test
    void readsRequestsAsTheJdksServerDid() throws Exception {
        for (String path : List.of("/items/pin/restock/", "/items//pin/restock", "/items/pin//restock")) {
            assertThat(post(path + "?quantity=1", "path")).startsWith("404 {\"error\":\"Use GET /items/ITEM,");
        }
        assertThat(send("GET", "/items/a+b%2Bc")).contains("a+b+c");
        assertThat(post("/items/pin/restock?quantity", "path")).contains("quantity is missing");
        assertThat(post("/items/p%69n/restock?x=a=b&quantity=%31", "path")).isEqualTo("200 {\"available\":1}");
        assertThat(sendRaw("GET /items/pin HTTP/1.0")).contains(" 200 ", "{\"available\":1}");

        inventory
                .ask("\u00c3\u00a9", new Inventory.Restock("pin", 1))
                .toCompletableFuture()
                .join();
        assertThat(sendRaw("POST /items/pin/restock?quantity=1 HTTP/1.0\r\nIdempotency-Key: \u00e9"))
                .contains("{\"available\":2}");
    }

    @Test
    @Tag("slow")
    void aCommandThatOutlastsPekkosTimeoutHasAnUnknownOutcome() throws Exception {
        Supplier<CompletableFuture<?>> late = () -> CompletableFuture.runAsync(
                () -> {
                    throw new OutcomeUnknownException("No quorum.");
                },
                CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS));

        assertThat(restock(late).statusCode()).isEqualTo(504);
    }

    @Test
    void anOverloadedGroupAsksForARetry() throws Exception {
        var refused = restock(() ->
                CompletableFuture.failedFuture(new NotAppliedException.Overloaded("Full.", Duration.ofMillis(50))));

        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.headers().firstValue("Retry-After")).hasValue("1");
    }

    @SuppressWarnings("unchecked") // the proxy has no state
    private HttpResponse<Void> restock(Supplier<CompletableFuture<?>> outcome) throws Exception {
        Replica<Inventory> replica = (Replica<Inventory>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) -> outcome.get());
        ServerBinding server = Http.get(node.system())
                .newServerAt("127.0.0.1", 0)
                .withSettings(ServerSettings.create(ConfigFactory.parseString("pekko.http.server.request-timeout = 1s")
                        .withFallback(node.system().settings().config())))
                .bind(new ItemRoutes(replica).route())
                .toCompletableFuture()
                .join();
        URI uri = URI.create("http://127.0.0.1:" + server.localAddress().getPort() + "/items/a/restock?quantity=1");
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Idempotency-Key", "late")
                .POST(BodyPublishers.noBody())
                .build();

        return HTTP.send(request, BodyHandlers.discarding());
    }

    @Test
    void takesItsAddressFromTheKeysOfTheGeneratedApiToo() {
        Config config = NodeConfig.load(
                "--node",
                "n1",
                "--data-dir",
                "unused",
                "-Dmurmuration.http.port=9000",
                "-Dmurmuration.http.host=localhost");

        assertThat(config.getInt("inventory.http.port")).isEqualTo(9000);
        assertThat(config.getString("inventory.http.host")).isEqualTo("localhost");
    }

    @Test
    void theGeneratedApiChecksItsInputAndKeepsTheTimersCommandPrivate() throws Exception {
        String screws = "{\"item\":\"screw\",\"quantity\":%d,\"hold\":\"%s\"}";

        assertThat(postJson("/restock", "{\"item\":\"screw\",\"quantity\":2}")).isEqualTo("200 \"2\"");
        assertThat(postJson("/reserve", screws.formatted(3, "PT1M"))).contains("409 ", "{\"available\":\"2\"}");
        assertThat(postJson("/reserve", screws.formatted(-1, "PT1M"))).contains("400 ", "1 to 1000000");
        assertThat(postJson("/reserve", screws.formatted(1, "P9999999D"))).contains("400 ", "PT24H");
        String id = postJson("/reserve", screws.formatted(1, "PT1H")).split("\"", -1)[1];
        assertThat(postJson("/expire", "{\"id\":\"" + id + "\"}")).startsWith("404 ");
        assertThat(send("GET", "/reservation-of?id=" + id)).contains("200 ", "\"confirmed\":false");
        assertThat(send("GET", "/available?item=screw")).isEqualTo("200 \"1\"");
        assertThat(send("GET", "/openapi.json")).contains("Shortage").doesNotContain("Expire", "Shipped");
    }

    @Test
    void refusesAWebhookThatIsNoHttpUrl() {
        for (String url : List.of("", "127.0.0.1:1", "ftp://127.0.0.1", "http://")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new Webhook(url))
                    .withMessageContaining("-Dinventory.webhook=");
        }
    }

    private static String post(String path, String key) throws Exception {
        return send("POST", path, key);
    }

    private static String sendRaw(String head) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORT)) {
            socket.setSoTimeout((int) LONG.toMillis());
            socket.getOutputStream().write((head + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String postJson(String path, String json) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORT + path))
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(json))
                        .build(),
                BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String send(String method, String path, String... keys) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORT + path))
                .method(method, BodyPublishers.noBody());
        for (String key : keys) {
            request.header("Idempotency-Key", key);
        }
        HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
