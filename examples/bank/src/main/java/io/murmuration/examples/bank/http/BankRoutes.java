package io.murmuration.examples.bank.http;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Replica;
import io.murmuration.examples.bank.ledger.Ledger;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.MethodRejection;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Rejection;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;

/** The bank's HTTP routes, which are the same on every node. Thread-safe. */
public final class BankRoutes extends AllDirectives {
    static final Duration BODY_WITHIN = Duration.ofSeconds(10);

    private final Backend bank;
    private final EventStream events;
    private final Duration bodyWithin;

    /**
     * Creates the routes of one node.
     *
     * @param bank this node's replica
     * @param events the source of {@code /events}
     */
    public BankRoutes(Replica<Ledger> bank, EventStream events) {
        this(bank, events, BODY_WITHIN);
    }

    BankRoutes(Replica<Ledger> bank, EventStream events, Duration bodyWithin) {
        this(new GroupBackend(bank), events, bodyWithin);
    }

    BankRoutes(Backend bank, EventStream events, Duration bodyWithin) {
        this.bank = bank;
        this.events = events;
        this.bodyWithin = bodyWithin;
    }

    /**
     * Returns all routes. Any other request gets an {@code application/problem+json} response.
     *
     * @return the route to bind
     */
    public Route route() {
        return route(new OriginGuard("localhost", List.of()), PageRoutes.withoutConsole());
    }

    Route route(OriginGuard guard, PageRoutes page) {
        ExceptionHandler failures = ExceptionHandler.newBuilder()
                .matchAny(failure -> complete(Failures.response(failure)))
                .build();
        Route api = handleRejections(
                rejections(),
                () -> handleExceptions(failures, () -> guarded(guard, () -> concat(routes(), page.route()))));
        return extractRequest(request -> headers(request, "prefer").contains(PageFiles.STATUS_IN_BODY)
                ? mapResponse(Problem::withStatusInBody, () -> api)
                : api);
    }

    /** Guards by method and not by path, so that a new route cannot be forgotten. */
    private Route guarded(OriginGuard guard, Supplier<Route> routes) {
        return extractRequest(request -> guard.refusal(request.method().value(), name -> headers(request, name))
                .<Route>map(problem -> complete(problem.response()))
                .orElseGet(routes));
    }

    static List<String> headers(HttpRequest request, String lowerCaseName) {
        List<String> values = new ArrayList<>();
        for (HttpHeader header : request.getHeaders()) {
            if (header.is(lowerCaseName)) {
                values.add(header.value());
            }
        }
        return values;
    }

    private Route routes() {
        return concat(
                path("openapi.yaml", () -> get(() -> complete(openApi()))),
                path("events", () -> get(() -> complete(events.response()))),
                path(
                        "explain",
                        () -> get(() -> completeWithFuture(bank.explain().thenApply(BankRoutes::explained)))),
                path("total", () -> get(() -> query(bank::total))),
                path("transfers", () -> post(() -> payment(List.of("from", "to", "amount"), this::transfer))),
                path("accounts", () -> get(() -> query(this::accounts))),
                path(segment("accounts").slash(segment()), this::account),
                path(
                        segment("accounts").slash(segment()).slash("deposits"),
                        id -> post(() -> payment(List.of("amount"), (body, ask) -> deposit(id, body, ask)))),
                path(
                        segment("accounts").slash(segment()).slash("withdrawals"),
                        id -> post(() -> payment(List.of("amount"), (body, ask) -> withdraw(id, body, ask)))),
                moreReads());
    }

    private Route moreReads() {
        return bank.moreReads().entrySet().stream()
                .map(read ->
                        path(PathMatchers.separateOnSlashes(read.getKey()), () -> get(() -> query(read.getValue()))))
                .reduce(reject(), Route::orElse);
    }

    private static HttpResponse explained(Explanation explanation) {
        ObjectNode json = Json.object();
        json.put("group", explanation.group()).put("node", explanation.node());
        json.put("well", explanation.isHealthy()).put("summary", explanation.summary());
        ArrayNode findings = json.putArray("findings");
        for (Finding finding : explanation.findings()) {
            findings.addObject()
                    .put("kind", finding.kind().name())
                    .put("about", finding.node())
                    .put("sentence", finding.message());
        }
        return Json.answer(200, json);
    }

    private Route account(String id) {
        return concat(
                get(() -> query(options -> bank.balance(Body.account("account", id), options))),
                put(() -> extractRequest(request -> withBody(request, bytes -> open(id, RequestOptions.of(request))))));
    }

    private Route query(Function<RequestOptions, CompletionStage<HttpResponse>> answer) {
        return extractRequest(request -> answered(() -> answer.apply(RequestOptions.of(request))));
    }

    /** What a payment needs besides its body. */
    private record Payment(String id, Duration timeout) {}

    private Route payment(List<String> fields, BiFunction<Body, Payment, CompletionStage<HttpResponse>> answer) {
        return extractRequest(request -> {
            IdempotencyKey key = IdempotencyKey.of(request);
            Function<byte[], CompletionStage<HttpResponse>> pay = bytes -> {
                Payment payment =
                        new Payment(key.paymentId(), RequestOptions.of(request).timeout());
                return answer.apply(Body.parse(bytes, fields), payment);
            };
            return respondWithHeader(key.header(), () -> withBody(request, pay));
        });
    }

    private Route withBody(HttpRequest request, Function<byte[], CompletionStage<HttpResponse>> answer) {
        return extractMaterializer(
                materializer -> answered(() -> BodyReceiver.receive(request, bodyWithin, materializer, answer)));
    }

    private Route answered(Supplier<CompletionStage<HttpResponse>> answer) {
        try {
            return completeWithFuture(answer.get().exceptionally(Failures::response));
        } catch (Problem.Thrown malformed) {
            return complete(malformed.problem().response());
        }
    }

    private CompletionStage<HttpResponse> open(String id, RequestOptions options) {
        return bank.open(Body.account("account", id), options.timeout());
    }

    private CompletionStage<HttpResponse> deposit(String id, Body body, Payment payment) {
        return bank.deposit(Body.account("account", id), body.amount(), payment.id(), payment.timeout());
    }

    private CompletionStage<HttpResponse> withdraw(String id, Body body, Payment payment) {
        return bank.withdraw(Body.account("account", id), body.amount(), payment.id(), payment.timeout());
    }

    private CompletionStage<HttpResponse> transfer(Body body, Payment payment) {
        String from = body.account("from");
        String to = body.account("to");
        if (from.equals(to)) {
            throw new Problem.Thrown(Problem.malformed("to", "The source and destination accounts must differ."));
        }
        return bank.transfer(from, to, body.amount(), payment.id(), payment.timeout());
    }

    private CompletionStage<HttpResponse> accounts(RequestOptions options) {
        return bank.accounts(Query.after(options.query("after")), Query.limit(options.query("limit")), options);
    }

    private RejectionHandler rejections() {
        return RejectionHandler.newBuilder()
                .handleAll(MethodRejection.class, this::methodNotAllowed)
                .handle(
                        Rejection.class,
                        rejection -> complete(
                                Problem.malformed("request", "The request cannot be understood: " + rejection + ".")
                                        .response()))
                .handleNotFound(extractUnmatchedPath(
                        path -> complete(Problem.notFound(path).response())))
                .build();
    }

    private Route methodNotAllowed(List<MethodRejection> rejections) {
        String allowed = rejections.stream()
                .map(rejection -> rejection.supported().name())
                .map(method -> method.equals("GET") ? "GET, HEAD" : method)
                .distinct()
                .sorted()
                .reduce((one, other) -> one + ", " + other)
                .orElse("");
        Problem problem = Problem.of(405, "method-not-allowed", "Method not allowed", "Allowed here: " + allowed + ".");
        return complete(problem.response().addHeader(RawHeader.create("Allow", allowed)));
    }

    private static HttpResponse openApi() {
        try (InputStream in = BankRoutes.class.getResourceAsStream("/openapi.yaml")) {
            if (in == null) {
                throw new IllegalStateException("The class path lacks openapi.yaml.");
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return HttpResponse.create()
                    .withEntity(
                            ContentTypes.create(MediaTypes.applicationWithOpenCharset("yaml"), HttpCharsets.UTF_8),
                            text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
