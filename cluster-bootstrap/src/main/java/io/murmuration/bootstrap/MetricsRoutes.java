package io.murmuration.bootstrap;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.encodeResponse;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.head;
import static org.apache.pekko.http.javadsl.server.Directives.path;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.sharding.Sharding;
import io.murmuration.sharding.metrics.ShardMetrics;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.management.javadsl.ManagementRouteProvider;
import org.apache.pekko.management.javadsl.ManagementRouteProviderSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the metrics of the node and its JVM in Prometheus' text format at {@code /metrics} on the management port. */
public final class MetricsRoutes implements ManagementRouteProvider {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoutes.class);
    private static final ContentType TEXT_FORMAT = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

    /** After this time a scrape returns the gauges of the previous sample. */
    private static final long SAMPLE_WAIT_MILLIS = 1_000;

    private final ExtendedActorSystem system;
    private final NodeMetrics metrics;
    private final ShardMetrics shards;
    private final Executor executor;

    /**
     * Creates the provider. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public MetricsRoutes(ExtendedActorSystem system) {
        this.system = system;
        this.metrics = NodeMetrics.of(Adapter.toTyped(system));
        this.shards = new ShardMetrics(Adapter.toTyped(system), Sharding.get(Adapter.toTyped(system))::services);
        this.executor = system.dispatcher();
    }

    @Override
    public Route routes(ManagementRouteProviderSettings settings) {
        Supplier<Route> response = response();
        return path("metrics", () -> concat(get(response), head(response)));
    }

    private Supplier<Route> response() {
        if (!metrics.isEnabled()) {
            return () -> complete(
                    StatusCodes.NOT_FOUND,
                    "Metrics are off on this node; set " + NodeMetrics.ENABLED + " = on and restart it.\n");
        }
        try {
            Supplier<String> text = Prometheus.bind(system, metrics, shards);
            return () -> encodeResponse(() -> completeWithFuture(scrape(text)));
        } catch (LinkageError incompatible) {
            // The application's dependency management chooses the version, and that must not stop the node.
            String why = "/metrics needs micrometer-core and micrometer-registry-prometheus in the same version, 1.13"
                    + " or newer (" + incompatible + "). Import io.micrometer:micrometer-bom in dependencyManagement;"
                    + " with the Spring Boot parent, set the property micrometer.version.";
            LOG.warn("{}", why);
            return () -> complete(StatusCodes.NOT_IMPLEMENTED, why + "\n");
        }
    }

    private CompletionStage<HttpResponse> scrape(Supplier<String> text) {
        // A new stage, because concurrent scrapes share these.
        return CompletableFuture.allOf(
                        metrics.refresh().toCompletableFuture(),
                        shards.refresh().toCompletableFuture())
                .completeOnTimeout(null, SAMPLE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApplyAsync(
                        sampled -> HttpResponse.create()
                                .withEntity(TEXT_FORMAT, text.get().getBytes(StandardCharsets.UTF_8)),
                        executor);
    }

    /** A separate class, so that the provider can be loaded without the Prometheus registry. */
    private static final class Prometheus {
        private Prometheus() {}

        static Supplier<String> bind(ExtendedActorSystem system, NodeMetrics metrics, ShardMetrics shards) {
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            metrics.bindOnDemand(registry);
            shards.bindOnDemand(registry);
            if (TlsSettings.from(system.settings().config()).isPresent()) {
                NodeTls.get(system).bindTo(registry);
            }
            JvmMetrics jvm = new JvmMetrics(system, registry);
            return () -> {
                jvm.bind();
                return registry.scrape();
            };
        }
    }
}
