package io.murmuration.examples.wallets;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.examples.wallets.Wallet.Balance;
import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("parallel")
final class ServiceIT {
    private final HttpClient http = HttpClient.newHttpClient();
    private MurmurationNode node;
    private URI api;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = MurmurationNode.start(NodeConfig.load(
                "--node",
                "n1",
                "--data-dir",
                folder.resolve("n1").toString(),
                "--addresses",
                "n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.http.port=0"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void oneGroupServesPaymentsAndPages() throws Exception {
        pay(Service.start(node));

        assertThat(send(HttpRequest.newBuilder(api.resolve("/wallets?prefix=&next=b"))))
                .isEqualTo("200 {\"entries\":[{\"key\":\"bob\",\"entity\":"
                        + "{\"owner\":\"\",\"address\":\"\",\"balance\":\"30\",\"held\":\"0\"}}],\"next\":null}");
    }

    @Test
    void shardsServeTheSamePaymentsAndPages() throws Exception {
        pay(Service.startSharded(node, 1));

        assertThat(send(HttpRequest.newBuilder(api.resolve("/wallets?prefix="))))
                .containsSubsequence("200 ", "\"ann\"", "\"bob\"", "\"next\":null");
    }

    private void pay(GroupClient wallets) throws Exception {
        api = Service.serve(node, wallets).uri();
        wallets.ready().toCompletableFuture().get(1, TimeUnit.MINUTES);

        assertThat(post("/open", "{'wallet':'ann','owner':'Ann','address':'1 High Street','deposit':'100'}"))
                .isEqualTo("204 ");
        assertThat(post("/pay", "{'wallet':'ann','to':'bob','amount':'30'}")).isEqualTo("200 \"70\"");
        assertThat(post("/pay", "{'wallet':'ann','to':'bob','amount':'71'}"))
                .startsWith("409 ")
                .contains("\"balance\":\"70\"");
        wallets.await(new Balance("bob"), balance -> balance > 0, Duration.ofMinutes(1))
                .join();
        assertThat(send(HttpRequest.newBuilder(api.resolve("/balance?wallet=bob"))))
                .isEqualTo("200 \"30\"");
    }

    private String post(String path, String json) throws Exception {
        return send(HttpRequest.newBuilder(api.resolve(path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
