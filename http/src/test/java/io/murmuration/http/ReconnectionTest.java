package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the HTML standard's EventSource needs in order to reconnect at the right place. */
final class ReconnectionTest {
    private static final String BROWSER = "Accept: text/event-stream";
    private static final String PATH = "/value-of/events?name=reconnecting";

    @Test
    void anOverloadIsAStreamThatKeepsTheIdAndThatAnotherOriginMayRead() throws IOException {
        try (HttpServer server = TestNode.api("waiters-max = 1, origins = [\"http://localhost:1\"]")
                        .bind();
                EventReader only = new EventReader(server, PATH)) {
            only.next("message");
            Wire.Reply reply =
                    Wire.get(server.port(), PATH, BROWSER, "Last-Event-ID: a_b", "Origin: http://localhost:1");

            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.headers())
                    .containsEntry("Content-Type", "text/event-stream")
                    .containsEntry("Cache-Control", "no-store")
                    .containsEntry("Access-Control-Allow-Origin", "http://localhost:1");
            assertThat(reply.body()).matches("retry: 1\\d{3}\nid: a_b\nevent: problem\ndata: \\{.*:overloaded.*}\n\n");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/broken/events?name=a | text/event-stream | 200",
                "/broken/events?name=a | */*, Text/Event-Stream;q=0.5 | 200",
                "/broken/events?name=a | text/event-stream;q=0, */* | 500",
                "/broken/events?name=a | text/event-stream, application/problem+json | 500",
                "/broken/events?name=a | */* | 500",
                "/broken?name=a | text/event-stream | 500",
                "/broken/events | text/event-stream | 400"
            })
    void onlyAServerErrorOfARequestedStreamChangesItsStatus(String path, String accept, int status) throws IOException {
        try (HttpServer server = TestNode.api("").bind()) {
            assertThat(Wire.get(server.port(), path, "Accept: " + accept).status())
                    .isEqualTo(status);
        }
    }

    @Test
    void aResumedQueryRepeatsItsIdBeforeTheFirstBlankLine() throws IOException {
        try (HttpServer server = TestNode.api("").bind();
                EventReader first = new EventReader(server, PATH);
                Wire second = new Wire(server.port())) {
            first.next("message");
            second.send("GET", PATH, "", BROWSER, "Last-Event-ID: " + first.lastId)
                    .receive();
            assertThat(second.event()).isEqualTo("id: " + first.lastId + "\n:\n\n");
        }
    }
}
