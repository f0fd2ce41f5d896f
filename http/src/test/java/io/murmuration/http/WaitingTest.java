package io.murmuration.http;

import static io.murmuration.http.Wire.add;
import static io.murmuration.http.Wire.get;
import static io.murmuration.http.Wire.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.murmuration.NotAppliedException;
import io.murmuration.http.Counters.Add;
import io.murmuration.http.Counters.Clear;
import io.murmuration.http.Counters.Reached;
import io.murmuration.http.Counters.ValueOf;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Long polls, blocking commands and event streams, and what ends them. */
final class WaitingTest {
    private final Spy spy = new Spy(TestNode.COUNTERS);

    /** Clear waits for a positive value, and Add for the value 2. */
    private static HttpServer blocking(Spy spy, String settings) {
        HttpApi api = TestNode.empty(spy.client(), settings)
                .query(ValueOf.class)
                .queryUntil(Reached.class, Optional::isPresent)
                .commandWhen(Clear.class, clear -> new ValueOf(clear.name()), value -> value > 0);
        api.commandThenAwait(Add.class, Reached.class, (add, sum) -> new Reached(add.name(), 2), Optional::isPresent);
        return api.bind();
    }

    @Test
    void aBlockingTakeGetsTheNextJobAndItsRetryTheSame() throws IOException {
        try (HttpServer server = JobQueue.serve(TestNode.NODE);
                Wire worker = new Wire(server.port())) {
            assertThat(post(server.port(), "/take?wait=0", "").summary()).isEqualTo("200 null");
            worker.send("POST", "/take", "", "Idempotency-Key: take-1");

            String id =
                    post(server.port(), "/submit", "{\"payload\":\"resize\"}").body();

            String job = "200 {\"id\":" + id + ",\"payload\":\"resize\"}";
            assertThat(worker.receive().summary()).isEqualTo(job);
            assertThat(post(server.port(), "/take?wait=0", "{}", "Idempotency-Key: take-1")
                            .summary())
                    .isEqualTo(job);
            assertThat(get(server.port(), "/length").summary()).isEqualTo("200 0");
        }
    }

    @Test
    void aLongPollEndsWithTheNextAnswer() throws IOException {
        try (HttpServer server = blocking(spy, "");
                Wire poll = new Wire(server.port())) {
            String tag =
                    get(server.port(), "/value-of?name=poll&wait=30").headers().get("ETag");
            String known = "If-None-Match: " + tag;
            assertThat(get(server.port(), "/value-of?name=poll", known).summary())
                    .isEqualTo("304");
            poll.send("GET", "/value-of?name=poll&wait=30", "", known);
            spy.awaitWaiters(1);

            TestNode.add("another", 1);
            TestNode.add("poll", 5);

            Wire.Reply changed = poll.receive();
            assertThat(changed.summary()).isEqualTo("200 \"5\"");
            assertThat(changed.headers().get("ETag")).isNotNull().isNotEqualTo(tag);
            assertThat(get(server.port(), "/value-of?name=poll&wait=31").body()).contains("400", "0 to 30");
        }
    }

    @Test
    void aLongPollTakesAListOfTagsOrTheWildcard() throws IOException {
        String path = "/value-of?name=list";
        try (HttpServer server = blocking(spy, "");
                Wire poll = new Wire(server.port())) {
            int port = server.port();
            String tag = get(port, path + "&wait=0").headers().get("ETag");
            for (String known :
                    new String[] {"*", "\"a,b\", W/" + tag, ",\"\" ,," + tag + ",", "\"a\"\r\nIf-None-Match: " + tag}) {
                Wire.Reply same = get(port, path, "If-None-Match: " + known);
                assertThat(same.summary()).as(known).isEqualTo("304");
                assertThat(same.headers()).containsEntry("ETag", tag);
            }
            assertThat(get(port, path + "&wait=30", "If-None-Match: \"a\", \"b\"")
                            .summary())
                    .isEqualTo("200 \"0\"");
            assertThat(get(port, path, "If-None-Match: " + tag + ", b").body()).contains("400", "with their quotes");

            poll.send("POST", "/value-of?wait=30", "{\"name\":\"list\"}", "If-None-Match: \"a\", " + tag);
            spy.awaitWaiters(1);
            TestNode.add("list", 5);
            assertThat(poll.receive().summary()).isEqualTo("200 \"5\"");
        }
    }

    @Test
    void aCommandThatAwaitsIsAppliedOnceHoweverOftenItWaits() throws IOException {
        String key = "Idempotency-Key: join";
        try (HttpServer server = blocking(spy, "");
                Wire caller = new Wire(server.port());
                Wire reader = new Wire(server.port())) {
            assertThat(post(server.port(), "/add?wait=0", add("line", 1), key).summary())
                    .isEqualTo("504 outcome-unknown unknown");
            caller.send("POST", "/add", add("line", 1), key);
            reader.send("GET", "/reached?name=line&goal=3", "");
            spy.awaitWaiters(2);

            TestNode.add("line", 10);

            assertThat(caller.receive().summary()).isEqualTo("200 \"11\"");
            assertThat(reader.receive().summary()).isEqualTo("200 \"11\"");
        }
    }

    @Test
    void aFailedWaitDoesNotHideThatItsCommandWasApplied() throws IOException {
        Spy failing = new Spy(
                TestNode.COUNTERS,
                (method, result) -> method.equals("ask")
                        ? result
                        : CompletableFuture.failedFuture(new NotAppliedException.NoLeader("")));
        try (HttpServer server = blocking(failing, "")) {
            assertThat(post(server.port(), "/add", add("unheard", 2)).body())
                    .contains("400", "needs an Idempotency-Key");
            assertThat(TestNode.valueOf("unheard")).isZero();
            assertThat(post(server.port(), "/add", add("unheard", 2), "Idempotency-Key: unheard")
                            .summary())
                    .isEqualTo("503 unavailable applied");
            assertThat(post(server.port(), "/clear", "{\"name\":\"unheard\"}").summary())
                    .isEqualTo("503 unavailable not-applied");
            assertThat(TestNode.valueOf("unheard")).isEqualTo(2);
        }
    }

    @Test
    void aShortWaitThatEndsBeforeItsFirstAnswerContinuesLikeNoWait() throws IOException {
        AtomicBoolean electing = new AtomicBoolean();
        Spy late = new Spy(
                TestNode.COUNTERS,
                (method, result) -> method.startsWith("await") && electing.getAndSet(false)
                        ? CompletableFuture.failedFuture(new NotAppliedException.NoLeader(""))
                        : result);
        try (HttpServer server = blocking(late, "")) {
            int port = server.port();
            String known = "If-None-Match: "
                    + get(port, "/value-of?name=short&wait=0").headers().get("ETag");

            electing.set(true);
            assertThat(post(port, "/add?wait=1", add("short", 2), "Idempotency-Key: short")
                            .summary())
                    .isEqualTo("200 \"2\"");
            electing.set(true);
            assertThat(get(port, "/reached?name=short&goal=3&wait=1").summary()).isEqualTo("200 null");
            electing.set(true);
            assertThat(get(port, "/value-of?name=short&wait=1", known).summary())
                    .isEqualTo("200 \"2\"");
            electing.set(true);
            assertThat(post(port, "/clear?wait=1", "{\"name\":\"short\"}").summary())
                    .isEqualTo("204");
            assertThat(TestNode.valueOf("short")).isZero();
        }
    }

    @Test
    void noStatusAsksToCorrectACommandThatWasApplied() throws IOException {
        Spy failing = new Spy(
                TestNode.COUNTERS,
                (method, result) -> method.equals("ask")
                        ? result
                        : CompletableFuture.failedFuture(new NotAppliedException.Unsupported("")));
        try (HttpServer server = blocking(failing, "")) {
            assertThat(post(server.port(), "/add", add("unanswered", 2), "Idempotency-Key: unanswered")
                            .summary())
                    .isEqualTo("500 failed applied");
            assertThat(get(server.port(), "/openapi.json").json().at("/paths/~1add/post/parameters/0/required"))
                    .hasToString("true");
        }
    }

    @Test
    void anAbortInvitesNoRetryOfACommandThatWasAppliedWithoutAKey() {
        Exchange exchange = new Exchange(
                TestNode.COUNTERS,
                Caller.of(Access.OPEN, HttpRequest.create()),
                new Exchange.Options(null, Duration.ZERO, false, KnownVersions.NONE),
                new CallTimeout(Duration.ofSeconds(5), false),
                null);
        exchange.ask(new Add("aborted", 1)).toCompletableFuture().join();

        exchange.abort();

        assertThat(exchange.response().join().status().intValue()).isEqualTo(410);
    }

    @Test
    void aValueThatTheAwaitedQueryRefusesIsTheCallersError() throws IOException {
        TestNode.add("unasked", 1);
        HttpApi api = TestNode.empty(TestNode.COUNTERS, "");
        api.<Clear, Long>commandWhen(
                Clear.class,
                clear -> {
                    throw new IllegalArgumentException("No such counter.");
                },
                value -> value > 0);
        try (HttpServer server = api.bind()) {
            for (String path : new String[] {"/clear", "/clear?wait=0"}) {
                assertThat(post(server.port(), path, "{\"name\":\"unasked\"}").body())
                        .contains("400", "No such counter.");
            }
        }
        assertThat(TestNode.valueOf("unasked")).isOne();
    }

    @Test
    void eachKindOfWaitAnswersAtItsTimeout() throws IOException {
        try (HttpServer server = blocking(spy, "wait-max = 1 s");
                Wire poll = new Wire(server.port());
                Wire until = new Wire(server.port());
                Wire when = new Wire(server.port());
                Wire then = new Wire(server.port());
                Wire events = new Wire(server.port())) {
            String tag =
                    get(server.port(), "/value-of?name=idle&wait=0").headers().get("ETag");
            poll.send("GET", "/value-of?name=idle&wait=1", "", "If-None-Match: W/" + tag);
            until.send("GET", "/reached?name=idle&goal=1", "");
            when.send("POST", "/clear", "{\"name\":\"idle\"}");
            then.send("POST", "/add", add("lonely", 1), "Idempotency-Key: lonely");
            events.send("GET", "/value-of/events?name=idle", "").receive();

            assertThat(poll.receive().summary()).isEqualTo("304");
            assertThat(until.receive().summary()).isEqualTo("200 null");
            assertThat(when.receive().summary()).isEqualTo("204");
            assertThat(then.receive().summary()).isEqualTo("504 outcome-unknown unknown");
            assertThat(events.event()).contains("data: ");
            assertThat(events.event()).isEqualTo(":\n\n");
        }
    }

    @Test
    void anEventStreamSendsEachAnswerAndResumesAfterTheLast() throws IOException {
        String path = "/value-of/events?name=stream";
        try (HttpServer server = blocking(spy, "");
                Wire first = new Wire(server.port());
                Wire second = new Wire(server.port())) {
            assertThat(first.send("GET", path, "").receive().headers())
                    .containsEntry("Content-Type", "text/event-stream");
            assertThat(first.event()).matches("id: \\w+\ndata: \"0\"\n\n");
            TestNode.add("stream", 1);
            String event = first.event();
            assertThat(event).endsWith("data: \"1\"\n\n");

            second.send("GET", path, "", "Last-Event-ID: " + event.substring(4, event.indexOf('\n')))
                    .receive();
            assertThat(second.event()).isEqualTo(":\n\n");
            TestNode.add("stream", 1);
            assertThat(second.event()).endsWith("data: \"2\"\n\n");
            assertThat(get(server.port(), "/value-of/events").summary()).isEqualTo("400 invalid not-applied");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET|/reached?name=gone&goal=99|''",
                "GET|/value-of/events?name=gone|''",
                "POST|/clear|{\"name\":\"gone\"}",
                "POST|/add|{\"name\":\"gone\",\"amount\":\"0\"}"
            })
    void waitersAreBoundedAndADisconnectFreesOne(String method, String path, String body) throws IOException {
        String another = "/reached?name=gone&goal=0";
        try (HttpServer server = blocking(spy, "waiters-max = 1")) {
            try (Wire leaving = new Wire(server.port())) {
                leaving.send(method, path, body, "Idempotency-Key: gone" + path);
                spy.awaitWaiters(1);

                Wire.Reply refused = get(server.port(), another);
                assertThat(refused.summary()).isEqualTo("503 overloaded not-applied");
                assertThat(refused.headers()).containsKey("Retry-After");
                assertThat(get(server.port(), "/value-of?name=gone").status()).isEqualTo(200);
            }

            spy.awaitWaiters(0);
            // Less than wait-max, which ends any wait.
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> get(server.port(), another).status() == 200);
        }
    }

    @Test
    void aCallerThatHasLeftTakesNothing() throws IOException {
        try (HttpServer server = blocking(spy, "")) {
            try (Wire leaving = new Wire(server.port())) {
                leaving.send("POST", "/clear", "{\"name\":\"kept\"}");
                spy.awaitWaiters(1);
            }
            spy.awaitWaiters(0);

            TestNode.add("kept", 1);
        }
        assertThat(TestNode.valueOf("kept")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1"})
    void theLastRequestOfAConnectionWaitsForItsAnswer(String version) throws IOException {
        String name = "last" + version;
        try (HttpServer server = blocking(spy, "");
                Wire then = new Wire(server.port());
                Wire until = new Wire(server.port());
                Wire when = new Wire(server.port());
                Wire events = new Wire(server.port())) {
            then.sendLast(version, "POST", "/add", add(name, 0));
            until.sendLast(version, "POST", "/reached", "{\"name\":\"" + name + "\",\"goal\":2}");
            when.sendLast(version, "POST", "/clear", "{\"name\":\"job-" + name + "\"}");
            events.send(
                            "GET",
                            "/value-of/events?name=" + name,
                            "0\r\n\r\n",
                            "Connection: close",
                            "Transfer-Encoding: chunked")
                    .receive();
            events.event();
            spy.awaitWaiters(4);

            TestNode.add(name, 2);
            TestNode.add("job-" + name, 1);

            assertThat(then.receive().summary()).isEqualTo("200 \"2\"");
            assertThat(until.receive().summary()).isEqualTo("200 \"2\"");
            assertThat(when.receive().summary()).isEqualTo("204");
            assertThat(events.event()).endsWith("data: \"2\"\n\n");
            assertThatIOException().isThrownBy(then::receive).withMessageContaining("has closed");
        }
    }

    @Test
    void aCallerThatLeavesAfterItsLastRequestTakesNothing() throws IOException {
        try (HttpServer server = blocking(spy, "")) {
            try (Wire leaving = new Wire(server.port())) {
                leaving.sendLast("1.1", "POST", "/clear", "{\"name\":\"left\"}");
                spy.awaitWaiters(1);
            }
            spy.awaitWaiters(0);

            TestNode.add("left", 1);
        }
        assertThat(TestNode.valueOf("left")).isOne();
    }

    @Test
    void aCallerThatClosesItsHalfGetsTheCurrentAnswerOrTheCause() throws IOException {
        try (HttpServer server = blocking(spy, "");
                Wire then = new Wire(server.port());
                Wire poll = new Wire(server.port());
                Wire when = new Wire(server.port());
                Wire events = new Wire(server.port())) {
            then.sendLast("1.0", "POST", "/add", add("half", 1));
            assertThat(then.halfClose().receive().summary()).isEqualTo("504 outcome-unknown unknown");

            String path = "/value-of?name=half&wait=30";
            poll.send(
                    "GET",
                    path,
                    "",
                    "If-None-Match: " + get(server.port(), path).headers().get("ETag"));
            assertThat(poll.halfClose().receive().summary()).isEqualTo("304");

            when.send("POST", "/clear", "{\"name\":\"no-job\"}");
            assertThat(when.halfClose().receive().body()).contains("not-applied", "closed its half");

            events.send("GET", "/value-of/events?name=half", "").receive();
            events.event();
            assertThat(events.halfClose().event()).contains("event: problem", "closed its half");
        }
    }

    @Test
    @Tag("extended")
    void anOwnRouteSeesItsCallerAndGets504IfItOutlastsTheShutdown() throws IOException {
        CompletableFuture<RemoteAddress> caller = new CompletableFuture<>();
        HttpServer server = TestNode.api("").bind(Directives.extractClientIP(address -> {
            caller.complete(address);
            return Directives.completeWithFuture(new CompletableFuture<>());
        }));
        try (Wire own = new Wire(server.port())) {
            own.send("GET", "/own", "");
            assertThat(caller.join().getAddress()).contains(InetAddress.getLoopbackAddress());

            server.close();

            assertThat(own.receive().status()).isEqualTo(504);
        }
    }

    @RepeatedTest(5)
    void stoppingEndsWaitsAndLetsCommandsFinish() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        CountDownLatch asked = new CountDownLatch(1);
        Spy slow = holdingCommands(release, asked);
        HttpServer server = TestNode.api(slow.client(), "requests-max = 1").bind();
        try (Wire command = new Wire(server.port());
                Wire waiter = new Wire(server.port());
                Wire events = new Wire(server.port())) {
            command.send("POST", "/add", add("draining", 1));
            waiter.send("GET", "/reached?name=never&goal=1", "");
            events.send("GET", "/value-of/events?name=never", "").receive();
            events.event();
            asked.await();
            slow.awaitWaiters(2);
            assertThat(get(server.port(), "/value-of?name=a").summary()).isEqualTo("503 overloaded not-applied");

            CompletionStage<?> stopped = server.stop();

            assertThat(waiter.receive().summary()).isEqualTo("503 unavailable not-applied");
            assertThat(events.event()).startsWith("event: problem");
            release.complete(null);
            assertThat(command.receive().summary()).startsWith("200 ");
            stopped.toCompletableFuture().join();
        }
        assertThatIOException().isThrownBy(() -> get(server.port(), "/docs"));
    }

    @Test
    void stoppingAlsoEndsTheWaitsOfAnotherApiOnThePort() throws IOException {
        HttpServer server = TestNode.empty(TestNode.COUNTERS, "")
                .query(ValueOf.class)
                .bind(TestNode.api(spy.client(), "").route());
        try (Wire waiter = new Wire(server.port())) {
            waiter.send("GET", "/reached?name=never&goal=1", "");
            spy.awaitWaiters(1);

            server.close();

            assertThat(waiter.receive().summary()).isEqualTo("503 unavailable not-applied");
        }
    }

    @Test
    @Tag("slow")
    void aCommandThatOutlastsTheShutdownHasAnUnknownOutcome() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        HttpServer server = TestNode.api(
                        holdingCommands(new CompletableFuture<>(), asked).client(), "")
                .bind();
        try (Wire command = new Wire(server.port())) {
            command.send("POST", "/add", add("stuck", 1));
            asked.await();

            server.close();

            assertThat(command.receive().summary()).isEqualTo("504 outcome-unknown unknown");
        }
    }

    private static Spy holdingCommands(CompletableFuture<Void> release, CountDownLatch asked) {
        return new Spy(TestNode.COUNTERS, (method, result) -> {
            if (!method.equals("ask")) {
                return result;
            }
            asked.countDown();
            return release.thenCompose(released -> result);
        });
    }
}
