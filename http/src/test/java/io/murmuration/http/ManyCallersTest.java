package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** More callers than the server has connections, none of which closes its own. */
final class ManyCallersTest {
    private static final int CONNECTIONS_MAX = 16;
    private static final int REQUESTS_MAX = 4;

    private final List<Wire> wires = new ArrayList<>();
    private final ActorSystem system = ActorSystem.create(
            "callers",
            ConfigFactory.parseString(
                    "pekko.actor.provider = local, pekko.http.server.max-connections = " + CONNECTIONS_MAX));

    @AfterEach
    void stop() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        system.terminate();
    }

    @Test
    void idleConnectionsKeepNoCallerFromItsAnswerOrRefusal() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Semaphore asked = new Semaphore(0);
        Spy slowCommands = new Spy(TestNode.COUNTERS, (method, result) -> {
            if (!method.equals("ask")) {
                return result;
            }
            asked.release();
            return released.thenCompose(now -> result);
        });
        try (HttpServer server = HttpApi.of(system, slowCommands.client())
                .configured(ConfigFactory.parseString("port = 0, waiters-max = 1, requests-max = " + REQUESTS_MAX))
                .command(Counters.Add.class)
                .query(Counters.ValueOf.class)
                .bind()) {
            for (int caller = 0; caller < 2 * CONNECTIONS_MAX; caller++) {
                assertThat(read(connect(server)).status()).isEqualTo(200);
            }
            assertThat(read(wires.get(0)).status())
                    .as("on a connection that was kept")
                    .isEqualTo(200);
            for (int caller = 0; caller < REQUESTS_MAX; caller++) {
                connect(server).send("POST", "/add", Wire.add("many", 1));
            }
            asked.acquire(REQUESTS_MAX);

            for (int caller = 0; caller < CONNECTIONS_MAX; caller++) {
                Wire.Reply refused = read(connect(server));
                assertThat(refused.summary()).isEqualTo("503 overloaded not-applied");
                assertThat(refused.headers()).containsEntry("Retry-After", "1");
            }
            released.complete(null);
        }
    }

    private Wire connect(HttpServer server) throws IOException {
        Wire wire = new Wire(server.port());
        wires.add(wire);
        return wire;
    }

    private static Wire.Reply read(Wire wire) throws IOException {
        return wire.send("GET", "/value-of?name=many", "").receive();
    }
}
