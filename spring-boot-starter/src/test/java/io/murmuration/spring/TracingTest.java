package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.sharding.ShardedService;
import io.murmuration.spring.Accounts.Deposit;
import io.murmuration.spring.Accounts.Total;
import io.murmuration.testkit.jvm.FreePorts;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Traces the calls of a member and a client node with the OpenTelemetry SDK, without Spring. */
@Tag("slow")
final class TracingTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
    private static final ObservationRegistry REGISTRY = ObservationRegistry.create();

    private static MurmurationNode member;
    private static MurmurationNode outsider;
    private static Replica<Accounts> replica;
    private static GroupClient remote;
    private static ShardedService service;

    @BeforeAll
    static void startNodes(@TempDir Path directory) {
        Tracer otel = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(SPANS))
                .build()
                .get("test");
        OtelTracer tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), event -> {});
        OtelPropagator w3c =
                new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), otel);
        REGISTRY.observationConfig()
                .observationHandler(new ObservationHandler.FirstMatchingCompositeObservationHandler(
                        new PropagatingReceiverTracingObservationHandler<>(tracer, w3c),
                        new DefaultTracingObservationHandler(tracer)));
        List<Integer> ports = FreePorts.take(2);
        String addresses = "n1=127.0.0.1:" + ports.get(0) + ",c1=127.0.0.1:" + ports.get(1);
        member = start("n1", addresses, "-Dmurmuration.data-dir=" + directory);
        outsider = start("c1", addresses, "-Dmurmuration.bootstrap.storage=off");
        replica = member.start(Group.of("accounts", Accounts.machine()));
        service = member.start(Accounts.sharded("bank", 1));
        remote = outsider.client("accounts", Accounts.Change.class, Accounts.Question.class);
        for (GroupClient client : List.of(replica, service, remote)) {
            assertThat(client.ready()).succeedsWithin(WAIT);
        }
        assertThat(SPANS.getFinishedSpanItems())
                .as("spans of internal requests")
                .isEmpty();
    }

    private static MurmurationNode start(String name, String addresses, String storage) {
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "--node",
                name,
                "--members",
                "n1",
                "--addresses",
                addresses,
                storage,
                "-Dmurmuration.http.port=0",
                "-Dmurmuration.bootstrap.management=off"));
        ActorSystem<?> system = node.system();
        ObservationRegistry registry = REGISTRY;
        // sample observe begins
        Murmuration.get(system).observeWith(registry);
        // sample observe ends
        return node;
    }

    @AfterAll
    static void stopNodes() {
        outsider.close();
        member.close();
    }

    @BeforeEach
    void forgetSpans() {
        SPANS.reset();
    }

    /** Returns the spans of the calls, which must all be children of the request's. */
    private static List<SpanData> inRequest(Supplier<CompletionStage<?>> calls) {
        Observation request = Observation.start("request", REGISTRY);
        assertThat(request.scoped(calls).handle((reply, failure) -> true)).succeedsWithin(WAIT);
        request.stop();
        List<SpanData> spans = SPANS.getFinishedSpanItems();
        SpanData parent = spans.get(spans.size() - 1);
        List<SpanData> children = spans.subList(0, spans.size() - 1);
        assertThat(children).extracting(SpanData::getParentSpanContext).containsOnly(parent.getSpanContext());
        return children;
    }

    private static String tags(SpanData span) {
        return String.join(
                " ",
                List.of("operation", "group", "type", "outcome").stream()
                        .map(key -> span.getAttributes().get(AttributeKey.stringKey(key)))
                        .toList());
    }

    @Test
    void eachCallIsOneChildOfTheRequestEvenFromTheCallbackOfAnother() {
        List<SpanData> spans = inRequest(() -> replica.ask(new Deposit("a", 1))
                .thenCompose(reply -> replica.query(new Total("a")))
                .thenCompose(reply -> replica.read(Accounts::total))
                .thenCompose(reply -> replica.readLocal(Accounts::total))
                .thenCompose(reply -> remote.ask("key", new Deposit("a", 1)))
                .thenCompose(reply -> remote.query(new Total("a")))
                .thenCompose(reply -> service.ask(new Deposit("a", 1)))
                .thenCompose(reply -> service.query(new Total("a")))
                .thenCompose(reply -> service.queryAll(new Total("a")))
                .thenCompose(reply -> replica.await(new Total("a"), total -> total > 0, WAIT))
                .thenCompose(reply -> remote.awaitChange(new Total("a"), null, WAIT))
                .thenCompose(reply -> service.await(new Total("a"), total -> total < 0, Duration.ofMillis(300))));

        assertThat(spans)
                .extracting(TracingTest::tags)
                .containsExactly(
                        "ask accounts Deposit ok",
                        "query accounts Total ok",
                        "read accounts none ok",
                        "read_local accounts none ok",
                        "ask accounts Deposit ok",
                        "query accounts Total ok",
                        "ask bank Deposit ok",
                        "query bank Total ok",
                        "query_all bank Total ok",
                        "await accounts Total ok",
                        "await_change accounts Total ok",
                        "await bank Total timeout");
        assertThat(spans.get(0).getName()).isEqualTo("ask accounts deposit");
    }

    @Test
    void aFailureIsAnErrorButARejectionIsNotAndNeitherShowsData() {
        List<SpanData> spans = inRequest(() -> replica.ask("secret-key", new Deposit("secret-account", -1))
                .exceptionallyCompose(rejected -> replica.ask("secret-key", new Deposit("secret-account", 2)))
                .exceptionallyCompose(reused -> replica.read(accounts -> {
                    throw new IllegalStateException("secret-state");
                })));

        assertThat(spans)
                .extracting(span -> tags(span) + " " + (span.getStatus().getStatusCode() == StatusCode.ERROR))
                .containsExactly(
                        "ask accounts Deposit rejected false",
                        "ask accounts Deposit rejected false",
                        "read accounts none failed true");
        assertThat(spans.toString()).contains("IllegalStateException").doesNotContain("secret");
        assertThat(spans.get(2).getEvents().get(0).getAttributes().toString()).doesNotContain("secret");
    }

    @Test
    void aTraceparentIsTheParentOfTheHttpRequestAndThatOfItsCommand() throws Exception {
        String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
        String caller = "00f067aa0ba902b7";

        assertThat(deposit("00-" + trace + "-" + caller + "-01")).isEqualTo(200);

        List<SpanData> spans = SPANS.getFinishedSpanItems();
        assertThat(spans).extracting(SpanData::getName).containsExactly("ask bank deposit", "http post /deposit");
        assertThat(spans).extracting(SpanData::getTraceId).containsOnly(trace);
        assertThat(spans)
                .extracting(SpanData::getParentSpanId)
                .containsExactly(spans.get(1).getSpanId(), caller);
        assertThat(spans.get(1).getKind()).isEqualTo(SpanKind.SERVER);
        assertThat(spans.get(1).getAttributes().get(AttributeKey.stringKey("status")))
                .isEqualTo("200");
        assertThat(spans.toString()).doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "00-00000000000000000000000000000000-00f067aa0ba902b7-01"})
    void aMalformedTraceparentBeginsANewTrace(String header) throws Exception {
        assertThat(deposit(header)).isEqualTo(200);

        List<SpanData> spans = SPANS.getFinishedSpanItems();
        assertThat(spans).hasSize(2);
        assertThat(spans.get(0).getParentSpanId()).isEqualTo(spans.get(1).getSpanId());
        assertThat(spans.get(1).getParentSpanContext().isValid()).isFalse();
    }

    @Test
    void theLaterWaitsOfAnEventStreamStayOutOfItsRequestsTrace() throws Exception {
        String trace = "5bf92f3577b34da6a3ce929d0e0e4736";
        try (HttpServer server =
                HttpApi.of(member.system(), replica).query(Total.class).bind()) {
            HttpRequest request = HttpRequest.newBuilder(server.uri().resolve("/total/events?account=a"))
                    .header("traceparent", "00-" + trace + "-00f067aa0ba902b7-01")
                    .build();
            Iterator<String> events = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .build()
                    .send(request, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith("data:"))
                    .iterator();
            String first = events.next();
            assertThat(replica.ask(new Deposit("a", 1))).succeedsWithin(WAIT);
            assertThat(events.next()).isNotEqualTo(first);
        }

        assertThat(SPANS.getFinishedSpanItems())
                .filteredOn(span -> span.getTraceId().equals(trace))
                .extracting(SpanData::getName)
                .containsExactly("await_change accounts total", "http get /total/events");
    }

    @Test
    void aDeclaredPathIsObservedAsItsTemplate() throws Exception {
        String trace = "6bf92f3577b34da6a3ce929d0e0e4736";
        try (HttpServer server = HttpApi.of(member.system(), replica)
                .query(Total.class)
                .at(Total.class, "GET /v1/accounts/{account}")
                .bind()) {
            HttpRequest request = HttpRequest.newBuilder(server.uri().resolve("/v1/accounts/secret"))
                    .header("traceparent", "00-" + trace + "-00f067aa0ba902b7-01")
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
        }

        assertThat(SPANS.getFinishedSpanItems())
                .filteredOn(span -> span.getTraceId().equals(trace))
                .noneMatch(span -> span.getAttributes().toString().contains("secret"))
                .extracting(SpanData::getName)
                .contains("http get /v1/accounts/{account}");
    }

    private static int deposit(String traceparent) throws Exception {
        try (HttpServer server =
                HttpApi.of(member.system(), service).command(Deposit.class).bind()) {
            HttpRequest request = HttpRequest.newBuilder(server.uri().resolve("/deposit"))
                    .header("traceparent", traceparent)
                    .header("Idempotency-Key", "secret-key")
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"account\": \"secret\", \"amount\": \"1\"}"))
                    .build();
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .build()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    @Test
    void theNoopRegistryTurnsObservationOff() {
        Murmuration murmuration = Murmuration.get(member.system());
        murmuration.observeWith(ObservationRegistry.NOOP);
        try {
            assertThat(replica.ask(new Deposit("a", 1))).succeedsWithin(WAIT);
            assertThat(service.ask(new Deposit("a", 1))).succeedsWithin(WAIT);

            assertThat(murmuration.host().observer()).isNull();
            assertThat(SPANS.getFinishedSpanItems()).isEmpty();
        } finally {
            murmuration.observeWith(REGISTRY);
        }
    }
}
