package io.murmuration.http;

import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Sends a query's answer, and then each change of it, as server-sent events. The next wait starts when the connection
 * has room for an event, so a slow caller skips answers instead of filling a queue.
 */
final class EventStream {
    static final String LAST_ID = "Last-Event-ID";

    /** Shorter than the idle timeouts of common proxies, and than the 10 s of a generated Java client. */
    private static final int KEEP_ALIVE_SECONDS = 7;

    /** Without this header, nginx holds events back until its buffer is full. */
    static final HttpResponse UNBUFFERED = Endpoint.UNCACHED.addHeader(RawHeader.create("X-Accel-Buffering", "no"));

    static final ContentType CONTENT_TYPE = ContentTypes.create(MediaTypes.TEXT_EVENT_STREAM);

    private static final int START_SECONDS_MAX = 10;
    static final ByteString KEEP_ALIVE = ByteString.fromString(":\n\n");

    static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private static final Executor AFTER_EVICTION =
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Runnable::run);

    /**
     * @param version that of the last answer, or null if the stream ends
     * @param rest what is still to be sent of the last event
     */
    private record Position(@Nullable String version, Iterator<ByteString> rest) {
        static Position of(@Nullable String version, ByteString text) {
            return new Position(version, List.of(text).iterator());
        }
    }

    private final Definition api;
    private final Operation operation;
    private final Exchange exchange;
    private final Responses responses;
    private final Failures failures;
    private final HttpRequest request;
    private final SharedKillSwitch connection = KillSwitches.shared("events");
    private volatile BodyBudget.@Nullable Outgoing sending;

    EventStream(
            Definition api,
            Operation operation,
            Exchange exchange,
            Responses responses,
            Failures failures,
            HttpRequest request) {
        this.api = api;
        this.operation = operation;
        this.exchange = exchange;
        this.responses = responses;
        this.failures = failures;
        this.request = request;
    }

    static Exchange.Options options(HttpRequest request, HttpSettings settings) {
        Duration timeout = Duration.ofSeconds(Math.min(KEEP_ALIVE_SECONDS, settings.waitSecondsMax()));
        return new Exchange.Options(null, timeout, true, KnownVersions.of(Headers.single(request, LAST_ID)));
    }

    /** Reads the first answer before it responds, so that a failure has its own status. */
    void start(CompletionStage<Object> accepted) {
        var _ = accepted.thenCompose(value -> {
                    Query<?> query = (Query<?>) value;
                    return exchange.awaitChange(query, null)
                            .thenApply(first -> exchange.known().contains(first.version())
                                    ? Position.of(first.version(), resumed())
                                    : event(query, first))
                            .thenAcceptAsync(
                                    first -> respond(query, first), api.system().dispatcher());
                })
                .exceptionally(failure -> {
                    exchange.finish(problem(failure).toResponse());
                    return null;
                });
    }

    private ByteString resumed() {
        return Reconnection.isExpectedBy(request)
                ? ByteString.fromString(Reconnection.lastId(request)).concat(KEEP_ALIVE)
                : KEEP_ALIVE;
    }

    private void respond(Query<?> query, Position first) {
        respond(
                exchange,
                Source.unfoldAsync(first, position -> next(query, position)),
                connection,
                this::end,
                api.system().dispatcher());
    }

    /** Responds with a stream of events. {@code end} runs when that has ended, or will never start. */
    static void respond(
            Exchange exchange,
            Source<ByteString, NotUsed> text,
            SharedKillSwitch connection,
            Runnable end,
            Executor dispatcher) {
        // A stream that is not read would never notice that it has lost its slot.
        var unusedAbort = exchange.evicted().thenAcceptAsync(connection::abort, AFTER_EVICTION);
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Source<ByteString, NotUsed> events = text.via(connection.<ByteString>flow())
                .watchTermination((source, ended) -> {
                    started.complete(true);
                    var _ = ended.whenCompleteAsync((done, failure) -> end.run(), dispatcher);
                    return source;
                });
        // Pekko HTTP drops a response without running its stream if the connection has closed.
        var _ = started.completeOnTimeout(false, START_SECONDS_MAX, TimeUnit.SECONDS)
                .thenAccept(running -> {
                    if (!running) {
                        end.run();
                    }
                });
        exchange.response().complete(UNBUFFERED.withEntity(HttpEntities.createChunked(CONTENT_TYPE, events)));
    }

    private void end() {
        exchange.interrupt();
        exchange.finished().complete(null);
        releaseEvent();
    }

    private void releaseEvent() {
        BodyBudget.Outgoing event = sending;
        if (event != null) {
            event.close();
        }
    }

    private CompletionStage<Optional<Pair<Position, ByteString>>> next(Query<?> query, Position position) {
        if (position.rest().hasNext()) {
            return CompletableFuture.completedFuture(
                    Optional.of(Pair.create(position, position.rest().next())));
        } else if (position.version() == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return exchange.awaitChange(query, position.version())
                // At once, because all streams wake together, each with its own copy of the answer.
                .thenApply(answer -> event(query, answer))
                .exceptionallyCompose(failure -> afterFailure(position.version(), Failures.cause(failure)))
                .thenComposeAsync(
                        reached -> next(query, authorized(reached)),
                        api.system().dispatcher());
    }

    /** A revoked token must not keep its stream. */
    private Position authorized(Position reached) {
        try {
            exchange.verifyAccess();
            return reached;
        } catch (RuntimeException refused) {
            return Position.of(null, event(refused));
        }
    }

    private CompletionStage<Position> afterFailure(@Nullable String version, Throwable cause) {
        if (cause instanceof Refusal && !exchange.evicted().isDone()) {
            // There is no room for the event, so the stream asks again for the latest answer. If instead the
            // caller has lost its partition, the check that follows ends the stream.
            return CompletableFuture.supplyAsync(() -> Position.of(version, KEEP_ALIVE), AFTER_A_PAUSE);
        } else if (cause instanceof TimeoutException) {
            return CompletableFuture.completedFuture(Position.of(version, KEEP_ALIVE));
        }
        // Without a leader, a new connection would fare no better.
        return CompletableFuture.completedFuture(
                Position.of(cause instanceof NotAppliedException.NoLeader ? version : null, event(cause)));
    }

    private Position event(Query<?> query, Versioned<?> answer) {
        BodyBudget.Outgoing event = responses.event(operation, query, answer, connection);
        sending = event;
        if (exchange.finished().isDone()) {
            releaseEvent();
        }
        return new Position(answer.version(), event);
    }

    private ByteString event(Throwable failure) {
        return problemEvent(problem(failure).toJson());
    }

    static ByteString problemEvent(String json) {
        return ByteString.fromString("event: problem\ndata: " + json + "\n\n");
    }

    private Problem problem(Throwable failure) {
        return failures.toProblem(failure, operation, Problem.Outcome.NOT_APPLIED);
    }
}
