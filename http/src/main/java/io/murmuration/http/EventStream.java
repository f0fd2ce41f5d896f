package io.murmuration.http;

import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.http.json.StrictJson;
import io.murmuration.machine.Query;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Sends a query's answer, and then each change of it, as server-sent events. The next wait starts when the connection
 * has room for an event, so a slow caller skips answers instead of filling a queue.
 */
final class EventStream {
    static final String LAST_ID = "Last-Event-ID";

    /** Shorter than the idle timeouts of common proxies. */
    private static final int KEEP_ALIVE_SECONDS = 15;

    private static final int START_SECONDS_MAX = 10;
    private static final ByteString KEEP_ALIVE = ByteString.fromString(":\n\n");

    /** {@code version} is that of the last answer, or null if the stream has ended. */
    private record Position(@Nullable String version) {}

    private final Definition api;
    private final Operation operation;
    private final Exchange exchange;
    private final Failures failures;
    private final HttpRequest request;

    EventStream(Definition api, Operation operation, Exchange exchange, Failures failures, HttpRequest request) {
        this.api = api;
        this.operation = operation;
        this.exchange = exchange;
        this.failures = failures;
        this.request = request;
    }

    static Exchange.Options options(HttpRequest request, HttpSettings settings) {
        Duration timeout = Duration.ofSeconds(Math.min(KEEP_ALIVE_SECONDS, settings.waitSecondsMax()));
        return new Exchange.Options(null, timeout, true, Headers.single(request, LAST_ID));
    }

    /** Reads the first answer before it responds, so that a failure has its own status. */
    void start(CompletionStage<Object> accepted) {
        var unused = accepted.thenCompose(value -> {
                    Query<?> query = (Query<?>) value;
                    return exchange.awaitChange(query, null)
                            .thenAcceptAsync(
                                    first -> respond(query, first), api.system().dispatcher());
                })
                .exceptionally(failure -> {
                    exchange.finish(problem(failure).toResponse());
                    return null;
                });
    }

    private void respond(Query<?> query, Versioned<?> first) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Source<ByteString, NotUsed> events = Source.single(
                        first.version().equals(exchange.knownVersion()) ? KEEP_ALIVE : event(first))
                .concat(Source.unfoldAsync(new Position(first.version()), position -> next(query, position)))
                .watchTermination((source, ended) -> {
                    started.complete(true);
                    var unused = ended.whenComplete((done, failure) -> end());
                    return source;
                });
        // Pekko HTTP drops a response without running its stream if the connection has closed.
        var unused = started.completeOnTimeout(false, START_SECONDS_MAX, TimeUnit.SECONDS)
                .thenAccept(running -> {
                    if (!running) {
                        end();
                    }
                });
        exchange.response()
                .complete(Endpoint.UNCACHED.withEntity(
                        HttpEntities.createChunked(ContentTypes.create(MediaTypes.TEXT_EVENT_STREAM), events)));
    }

    private void end() {
        exchange.interrupt();
        exchange.finished().complete(null);
    }

    private CompletionStage<Optional<Pair<Position, ByteString>>> next(Query<?> query, Position position) {
        if (position.version() == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return exchange.awaitChange(query, position.version())
                .handleAsync(
                        (answer, failure) -> Optional.of(step(query, position, answer, failure)),
                        api.system().dispatcher());
    }

    private Pair<Position, ByteString> step(
            Query<?> query, Position position, @Nullable Versioned<?> answer, @Nullable Throwable failure) {
        try {
            // A revoked token must not keep its stream.
            String caller = api.access().authenticate(request);
            operation.forEachRequest(query, each -> api.access().authorize(caller, each));
            if (answer != null) {
                return Pair.create(new Position(answer.version()), event(answer));
            }
        } catch (RuntimeException refused) {
            return Pair.create(new Position(null), event(refused));
        }
        Throwable cause = Failures.cause(Objects.requireNonNull(failure));
        if (cause instanceof TimeoutException) {
            return Pair.create(position, KEEP_ALIVE);
        }
        // Without a leader, a browser's attempt to reconnect would get 503, after which it gives up.
        return Pair.create(cause instanceof NotAppliedException.NoLeader ? position : new Position(null), event(cause));
    }

    private ByteString event(Versioned<?> answer) {
        Operation.Output reply = operation.reply();
        try {
            String json = reply == null
                    ? "null"
                    : new String(StrictJson.write(reply.shape(), answer.value()), StandardCharsets.UTF_8);
            return ByteString.fromString("id: " + answer.version() + "\ndata: " + json + "\n\n");
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    private ByteString event(Throwable failure) {
        return ByteString.fromString("event: problem\ndata: " + problem(failure).toJson() + "\n\n");
    }

    private Problem problem(Throwable failure) {
        return failures.toProblem(failure, operation, Problem.Outcome.NOT_APPLIED);
    }
}
