package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.time.Duration;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Bodies that count toward the {@link BodyBudget}, over real connections. */
@Isolated
final class LargeBodiesTest {
    record Write(String text) implements Command<String> {}

    record Repeated(int times) implements Query<String> {}

    private static final String LARGE = "é".repeat(30_000);
    private static final String FULL = "503 overloaded not-applied";
    private static final long EVERYTHING = Runtime.getRuntime().maxMemory() / 8;
    private static final BodyBudget BUDGET =
            BodyBudget.of(TestNode.NODE.system().classicSystem());
    private static final Replica<String> BOARD = TestNode.NODE.start(Group.of(
            "board",
            StateMachine.startingFrom("")
                    .on(Write.class, (text, write, meta) -> Applied.of(write.text(), text))
                    .answering(Repeated.class, (text, asked) -> text.repeat(asked.times()))
                    .covering(Write.class, Repeated.class)));

    private final HttpServer server =
            TestNode.empty(BOARD, "").command(Write.class).query(Repeated.class).bind();
    private final int port = server.port();

    @AfterEach
    void nothingStaysHeld() {
        try (server) {
            awaitEmptyBudget();
        }
    }

    private static void awaitEmptyBudget() {
        await().atMost(Duration.ofSeconds(30)).until(BUDGET::held, held -> held == 0);
    }

    private static String body(String text) {
        return "{\"text\":\"" + text + "\"}";
    }

    private String write(String text) throws IOException {
        return Wire.post(port, "/write", body(text)).summary();
    }

    private String writeChunked(String text) throws IOException {
        String chunks = Integer.toHexString(body(text).getBytes(UTF_8).length) + "\r\n" + body(text) + "\r\n0\r\n\r\n";
        return Wire.post(port, "/write", chunks, "Transfer-Encoding: chunked").summary();
    }

    private static String nextData(Wire stream) throws IOException {
        StringBuilder events = new StringBuilder();
        while (events.indexOf("\"\n\n") < 0) {
            events.append(stream.event());
        }
        return events.substring(events.indexOf("data: \"") + 7, events.length() - 3);
    }

    @Test
    void largeBodiesArriveWhole() throws IOException {
        write(LARGE);

        assertThat(writeChunked(LARGE)).isEqualTo("200 \"" + LARGE + "\"");
        assertThat(Wire.get(port, "/repeated?times=3").json().asText()).isEqualTo(LARGE.repeat(3));
        assertThat(Wire.get(port, "/repeated?times=2&wait=1").json().asText()).isEqualTo(LARGE.repeat(2));
        try (Wire head = new Wire(port)) {
            assertThat(head.send("HEAD", "/repeated?times=1", "", "Connection: close")
                            .receive()
                            .headers())
                    .containsEntry("Content-Length", "60002");
        }
    }

    @Test
    void aFullBudgetRefusesLargeRequestsAndAnswersButNoReply() throws IOException {
        write(LARGE);
        awaitEmptyBudget();
        BUDGET.reserve(EVERYTHING);
        try {
            assertThat(write(LARGE + 1)).isEqualTo(FULL);
            assertThat(writeChunked(LARGE + 2)).isEqualTo(FULL);
            assertThat(Wire.get(port, "/repeated?times=1").summary()).isEqualTo(FULL);
            assertThat(Wire.get(port, "/repeated/events?times=1").summary()).isEqualTo(FULL);
            assertThat(write("small")).isEqualTo("200 \"" + LARGE + "\"");
            assertThat(Wire.get(port, "/repeated?times=1").summary()).isEqualTo("200 \"small\"");
        } finally {
            BUDGET.release(EVERYTHING);
        }
    }

    @Test
    void aStreamWaitsForRoomAndThenSendsTheAnswer() throws IOException {
        write("a");
        try (Wire stream = new Wire(port)) {
            stream.send("GET", "/repeated/events?times=50000", "").receive();
            assertThat(nextData(stream)).isEqualTo("a".repeat(50_000));
            BUDGET.reserve(EVERYTHING);
            try {
                write("b");
                assertThat(stream.event()).isEqualTo(":\n\n");
            } finally {
                BUDGET.release(EVERYTHING);
            }

            assertThat(nextData(stream)).isEqualTo("b".repeat(50_000));
        }
    }

    @Test
    void aDirectiveAroundTheRouteGetsAStrictEntity() throws Exception {
        write(LARGE);

        HttpResponse response = TestNode.empty(BOARD, "")
                .query(Repeated.class)
                .route()
                .handler(TestNode.NODE.system())
                .apply(HttpRequest.GET("http://localhost/repeated?times=1"))
                .toCompletableFuture()
                .join();

        assertThat(((HttpEntity.Strict) response.entity()).getData().utf8String())
                .contains(LARGE);
    }
}
