package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupClient;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller can shorten the timeout of its commands and queries. */
final class RequestTimeoutTest {
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final HttpServer server = TestNode.api(recording(), "").bind();

    /** Records each call's timeout, and then allows it enough time. */
    private GroupClient recording() {
        return (GroupClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().matches("ask|query|await.*")) {
                        int last = arguments.length - 1;
                        boolean timed = arguments[last] instanceof Duration;
                        calls.add(method.getName() + " " + (timed ? arguments[last] : "default"));
                        arguments[last] = timed ? Gate.LONG : arguments[last];
                    }
                    return method.invoke(TestNode.COUNTERS, arguments);
                });
    }

    @AfterEach
    void stop() {
        server.stop().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource({"2, PT2S, PT2S", "0.25, PT0.25S, PT0.25S", "0.0019, PT0.001S, PT0.001S", "999999999, default, PT10S"})
    void theHeaderShortensEachCallButNoWait(String seconds, String call, String read) throws IOException {
        String header = "Request-Timeout: " + seconds;
        int port = server.port();

        Wire.post(port, "/add", Wire.add("timed", 1), header);
        Wire.post(port, "/add", Wire.add("timed", 1), header, "Idempotency-Key: timed" + seconds);
        Wire.get(port, "/value-of?name=timed", header);
        Wire.get(port, "/value-of?name=timed&wait=0", header);
        Wire.get(port, "/reached?name=timed&goal=1&wait=20", header);

        assertThat(calls)
                .containsExactly("ask " + call, "ask " + call, "query " + call, "awaitChange " + read, "await PT20S");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0",
                "0.0001",
                "-1",
                "2s",
                "1e3",
                "NaN",
                "1,2",
                "99999999999999999999",
                "1\r\nRequest-Timeout: 1"
            })
    void anInvalidValueIsRefusedBeforeAnyCall(String value) throws IOException {
        Wire.Reply reply = Wire.post(server.port(), "/add", Wire.add("untimed", 1), "Request-Timeout: " + value);

        assertThat(reply.summary()).isEqualTo("400 invalid not-applied");
        assertThat(reply.body()).contains("Request-Timeout");
        assertThat(calls).isEmpty();
    }

    @Test
    void aCommandThatRunsOutOfTimeIsNeverDeniedIfItIsApplied() throws IOException {
        HttpServer real = TestNode.api("").bind();
        int answered = 0;
        int unknown = 0;
        for (int sent = 0; sent < 30; sent++) {
            int status = Wire.post(real.port(), "/add", Wire.add("hurried", 1), "Request-Timeout: 0.001")
                    .status();
            assertThat(status).isIn(200, 503, 504);
            answered += status == 200 ? 1 : 0;
            unknown += status == 504 ? 1 : 0;
        }
        real.stop().toCompletableFuture().join();

        TestNode.add("hurried", 0);
        assertThat(TestNode.valueOf("hurried")).isBetween((long) answered, (long) answered + unknown);
    }

    @Test
    void theDocumentDescribesTheHeader() throws IOException {
        assertThat(Wire.get(server.port(), "/openapi.json")
                        .json()
                        .at("/components/parameters/RequestTimeout/name")
                        .asText())
                .isEqualTo("Request-Timeout");
    }
}
