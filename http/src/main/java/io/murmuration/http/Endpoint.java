package io.murmuration.http;

import io.micrometer.observation.Observation;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.http.json.PathValues;
import io.murmuration.http.json.QueryParameters;
import io.murmuration.http.json.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.TimeoutAccess;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of one API. A request passes the origin guard, authentication and admission before its body is
 * read, and the application's checks and authorization before it reaches the group. Thread-safe.
 */
final class Endpoint {
    /** No record can have a component of this name. */
    static final String WAIT = "wait";

    static final String EVENTS = "/events";

    static final HttpResponse UNCACHED = HttpResponse.create()
            .addHeader(RawHeader.create("Cache-Control", "no-store"))
            .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"));

    private static final int QUEUED_ANSWERS_MAX = 8;

    private final Definition api;
    private final Router router;
    private final Map<ExposedFeed, List<SharedShard>> feeds = new HashMap<>();
    private final OriginGuard guard;
    private final Cors cors;
    private final Admission admission;
    private final Bodies bodies;
    private final Responses responses;
    private final Failures failures;
    private final DocsPage docs;
    private final RequestObservations observations;
    private final Executor dispatcher;
    private final Semaphore queuedAnswers = new Semaphore(QUEUED_ANSWERS_MAX);

    /** {@code asRoute} if the application's directives see the responses. */
    Endpoint(Definition api, boolean asRoute) {
        this.api = api;
        api.catalog().verifySupported(api.client());
        api.access().verify(api.client(), api.catalog());
        router = new Router(api.catalog());
        guard = new OriginGuard(api.settings());
        cors = new Cors(api.settings());
        admission = new Admission(
                api.settings(),
                api.client(),
                BodyBudget.of(api.system()),
                api.system().dispatcher());
        bodies = new Bodies(api.system(), api.settings().bodyBytesMax());
        responses = new Responses(BodyBudget.of(api.system()), asRoute);
        failures = new Failures(api.client().group());
        docs = new DocsPage(api);
        observations = new RequestObservations(api);
        dispatcher = api.system().dispatcher();
        // A test's mock has no name, and no feed.
        for (ExposedFeed exposed : api.client().group() == null
                ? List.<ExposedFeed>of()
                : api.catalog().feeds()) {
            ClientFeed<?> feed = ClientFeed.of(api.client(), exposed.type());
            if (exposed.withState()) {
                feed.requireState();
            }
            feeds.put(exposed, SharedShard.allOf(api, feed));
        }
    }

    /** The route drains its requests before the ActorSystem stops its groups. */
    Route asRoute() {
        CoordinatedShutdown.get(api.system())
                .addTask(
                        CoordinatedShutdown.PhaseServiceRequestsDone(),
                        "murmuration-http-route",
                        () -> drain().thenApply(drained -> Done.getInstance()));
        return Directives.extractRequestContext(context -> {
            String path = context.getUnmatchedPath();
            return serves(path)
                    ? Directives.completeWithFuture(handle(context.getRequest(), path))
                    : Directives.reject();
        });
    }

    /** Leaves a quarter of the shutdown's phase for sending the last responses. */
    Duration grace() {
        return Duration.ofNanos(CoordinatedShutdown.get(api.system())
                        .timeout(CoordinatedShutdown.PhaseServiceRequestsDone())
                        .toNanos()
                / 4
                * 3);
    }

    CompletableFuture<Void> drain() {
        long end = System.nanoTime() + grace().toNanos();
        return admission
                .drain(grace())
                .thenCompose(answered ->
                        responses.sent().completeOnTimeout(null, end - System.nanoTime(), TimeUnit.NANOSECONDS));
    }

    boolean serves(String path) {
        return router.find(path) != null || docs.serves(path);
    }

    /** Answers a request for any path. The stage does not fail. */
    CompletionStage<HttpResponse> handle(HttpRequest request, String path) {
        return cors.share(request, respond(request, path));
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request, String path) {
        Router.Resource resource = router.find(path);
        if (resource == null || cors.isPreflight(request)) {
            return bodies.skip(request).thenCompose(skipped -> serveOther(request, path, resource));
        }
        Observation observation = observations.start(request, resource.path().text());
        Router.Target target = resource.targets().get(request.method().value());
        boolean events = target != null && target.streamsTo(request);
        CompletionStage<HttpResponse> response;
        if (target == null) {
            response = bodies.skip(request).thenCompose(skipped -> serveOther(request, path, resource));
        } else if (target.source() instanceof Operation operation) {
            response = serve(request, operation, resource.path().valuesIn(path), events, observation);
        } else {
            response = serveFeed(request, (ExposedFeed) target.source());
        }
        // Metrics and traces keep the status of the problem.
        CompletionStage<HttpResponse> observed =
                observation == null ? response : observations.stopAt(response, observation);
        return events && Reconnection.isExpectedBy(request)
                ? observed.thenApply(answer -> Reconnection.insteadOfError(request, answer))
                : observed;
    }

    /** Its 503 would end an EventSource, and deny a command that may be applied. Each step here has a deadline. */
    private static void disablePekkosTimeout(HttpRequest request) {
        request.getHeader(TimeoutAccess.class)
                .ifPresent(header -> header.timeoutAccess().updateTimeout(scala.concurrent.duration.Duration.Inf()));
    }

    private CompletionStage<HttpResponse> serveFeed(HttpRequest request, ExposedFeed exposed) {
        disablePekkosTimeout(request);
        return bodies.skip(request)
                .thenCompose(skipped -> {
                    guard.checkHost(request);
                    List<SharedShard> shards = feeds.get(exposed);
                    if (shards == null) {
                        throw new Refusal(Problem.Code.NOT_FOUND, "A mocked group has no feed.");
                    }
                    FeedStream stream = new FeedStream(api, exposed, shards, failures, request);
                    admission.admit(stream.exchange());
                    Connection.interruptOnClose(request, stream.exchange());
                    stream.start();
                    return stream.exchange().response();
                })
                .exceptionally(refused -> failures.toProblem(refused, exposed, Problem.Outcome.NOT_APPLIED)
                        .toResponse());
    }

    private CompletionStage<HttpResponse> serveOther(
            HttpRequest request, String path, Router.@Nullable Resource resource) {
        try {
            guard.checkHost(request);
            Set<String> methods =
                    resource == null ? Set.of() : resource.targets().keySet();
            if (serves(path) && cors.isPreflight(request)) {
                return CompletableFuture.completedFuture(Cors.preflightResponse(methods));
            }
            if (resource != null) {
                throw wrongMethod(String.join(", ", methods));
            }
            if (!docs.serves(path)) {
                String hint = api.settings().docs() ? " The page /docs/ lists the operations." : "";
                throw new Refusal(Problem.Code.NOT_FOUND, "This service has no such path." + hint);
            }
            if (!isRead(request)) {
                throw wrongMethod("GET, HEAD");
            }
            return docs.serve(request, path);
        } catch (Refusal refusal) {
            return CompletableFuture.completedFuture(refusal.problem().toResponse());
        }
    }

    /** Every request for an operation passes through here. */
    private CompletionStage<HttpResponse> serve(
            HttpRequest request,
            Operation operation,
            Map<String, String> segments,
            boolean events,
            @Nullable Observation observation) {
        String caller;
        QueryParameters parameters;
        Exchange exchange;
        try {
            guard.checkHost(request);
            if (operation.kind().isCommand()) {
                guard.checkWrite(request);
            }
            caller = api.access().authenticate(request);
            parameters = new QueryParameters(request.getUri().rawQueryString().orElse(""));
            Exchange.Options options = events
                    ? EventStream.options(request, api.settings())
                    : options(request, operation.kind(), caller, parameters);
            exchange = new Exchange(
                    api.client(),
                    new Caller(api.access(), request, caller),
                    options,
                    CallTimeout.of(request, api),
                    observation);
            admission.admit(exchange);
        } catch (RuntimeException refused) {
            Problem problem = failures.toProblem(refused, operation, Problem.Outcome.NOT_APPLIED);
            return bodies.skip(request).thenApply(skipped -> problem.toResponse());
        }
        disablePekkosTimeout(request);
        if (operation.kind() != Operation.Kind.COMMAND) {
            Connection.interruptOnClose(request, exchange);
        }
        CompletionStage<Object> accepted = receive(request, operation, segments, parameters, exchange)
                .thenApply(value -> accept(exchange, operation, value));
        if (events) {
            new EventStream(api, operation, exchange, responses, failures, request).start(accepted);
        } else {
            // A reply can be large, so it is encoded off the threads that complete the group's calls. But waiters end
            // all at once, and each one's copy of the answer would stay in the dispatcher's queue.
            Executor encoder = exchange.waits() ? Runnable::run : this::encode;
            var _ = accepted.thenCompose(value -> operation
                            .call()
                            .run(exchange, value)
                            .thenApplyAsync(answer -> success(operation, request, value, answer), encoder))
                    .exceptionallyAsync(
                            failure -> failures.toProblem(failure, operation, exchange.outcome())
                                    .toResponse(),
                            dispatcher)
                    .thenAccept(exchange::finish);
        }
        return exchange.response();
    }

    /** Equal queries share their answer's bytes. That keeps the query, which no budget counts, so it must be small. */
    private static Object sharingKey(HttpRequest request, Object query) {
        return request.entity().getContentLengthOption().orElse(Long.MAX_VALUE) <= BodyBudget.SMALL_BYTES
                ? query
                : new Object();
    }

    /** No budget counts a queued answer. Beyond a few, the group's thread encodes them, which slows its reads. */
    private void encode(Runnable encoding) {
        if (queuedAnswers.tryAcquire()) {
            dispatcher.execute(() -> {
                queuedAnswers.release();
                encoding.run();
            });
        } else {
            encoding.run();
        }
    }

    private static boolean hasBody(HttpRequest request) {
        return DeclaredPath.hasBody(request.method().value());
    }

    private static boolean isRead(HttpRequest request) {
        return request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
    }

    private static Refusal wrongMethod(String methods) {
        return new Refusal(Problem.of(Problem.Code.WRONG_METHOD, "This path accepts only " + methods + ".")
                .withHeader("Allow", methods));
    }

    private Exchange.Options options(
            HttpRequest request, Operation.Kind kind, String caller, QueryParameters parameters) {
        int max = api.settings().waitSecondsMax();
        OptionalInt wait = kind == Operation.Kind.COMMAND ? OptionalInt.empty() : parameters.takeNumber(WAIT, max);
        Duration timeout = Duration.ofSeconds(wait.orElse(kind.hasCondition() ? max : 0));
        if (hasBody(request)) {
            parameters.requireNone(request.method().value());
            bodies.check(request);
        } else if (kind.isCommand() && !request.entity().isKnownEmpty()) {
            throw new Refusal(Problem.Code.INVALID, "A DELETE has no body. Send its fields as parameters of the URL.");
        }
        if (kind.isCommand()) {
            String key = Headers.single(request, IdempotencyKeys.HEADER);
            if (key == null && kind.needsKey()) {
                throw new Refusal(
                        Problem.Code.INVALID,
                        "This operation needs an Idempotency-Key header, because its wait can fail after the command"
                                + " is applied. Send a new value for each command, and keep it for retries.");
            }
            return new Exchange.Options(
                    key == null ? null : IdempotencyKeys.scoped(caller, key), timeout, false, KnownVersions.NONE);
        }
        KnownVersions known = kind == Operation.Kind.QUERY ? KnownVersions.ifNoneMatch(request) : KnownVersions.NONE;
        return new Exchange.Options(null, timeout, wait.isPresent() || !known.equals(KnownVersions.NONE), known);
    }

    private CompletionStage<Object> receive(
            HttpRequest request,
            Operation operation,
            Map<String, String> segments,
            QueryParameters parameters,
            Exchange exchange) {
        if (hasBody(request)) {
            return bodies.receive(request, exchange)
                    .thenApply(body ->
                            PathValues.read(operation.request(), segments, StrictJson.parse(body.asByteBuffer())));
        }
        return bodies.skip(request).thenApply(skipped -> parameters.read(operation.request(), segments));
    }

    private Object accept(Exchange exchange, Operation operation, Object request) {
        operation.forEachRequest(request, each -> {
            api.catalog().check(each);
            exchange.authorize(each);
        });
        return request;
    }

    private HttpResponse success(Operation operation, HttpRequest request, Object value, Calls.Answer answer) {
        try {
            return responses.success(operation, sharingKey(request, value), answer, Headers.prefersUnquoted(request));
        } catch (IOException unwritable) {
            throw new CompletionException(unwritable);
        }
    }
}
