package io.murmuration.bootstrap;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.actor.node.DiscoveredNodes;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.codec.cbor.Parsers;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.OptionConverters;

/**
 * Finds the addresses that the Pekko cluster cannot supply. Cluster Bootstrap ends once a node has joined, a cluster
 * with an unreachable member readmits no node, and two clusters never merge. Groups must serve in all these cases. So
 * while this node lacks an address, this actor repeats the lookup and asks each contact point for its
 * {@linkplain IdentityRoute identity}. In a healthy cluster it sends nothing.
 */
final class NodeLocator extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLocator.class);
    private static final ObjectMapper JSON = new ObjectMapper(Parsers.json());
    private static final int TARGETS_MAX = 256;
    private static final int RESPONSE_BYTES_MAX = 4_096;
    /** Nodes start at different times, so a lookup that finds no other node is reported only if that persists. */
    private static final int FAILURES_BEFORE_WARNING = 10;

    private record Tick() {}

    /** Ends a round. The problems are empty if another node has answered, or if there is no other contact point. */
    private record Finished(List<String> problems) {}

    private record Found(String node, String address) {}

    private final ActorSystem system = getContext().getSystem();
    private final ActorRef self = getSelf();
    private final String node = system.settings().config().getString("murmuration.node");
    private final String method = system.settings().config().getString(DiscoveryConfig.METHOD);
    private final DiscoveredNodes directory = DiscoveredNodes.get(system);
    private final ClusterBootstrapSettings settings =
            ClusterBootstrap.get(system).settings();
    private final ServiceDiscovery discovery;
    private final Optional<HttpsConnectionContext> https;
    private final Lookup lookup = new Lookup(
            settings.getContactPointDiscoveryEffectiveName(system),
            OptionConverters.toScala(settings.getContactPointDiscoveryPortName()),
            OptionConverters.toScala(settings.getContactPointDiscoveryProtocol()));
    /** The last logged address of each node; at most {@link #TARGETS_MAX}. */
    private final Map<String, String> logged = new HashMap<>();

    private int failures;

    private NodeLocator(ServiceDiscovery discovery) {
        this.discovery = discovery;
        this.https = TlsSettings.from(system.settings().config())
                .map(on -> ConnectionContext.httpsClient(NodeTls.get(system)::clientEngine));
    }

    /**
     * Starts Cluster Bootstrap and this actor, if the node uses discovery. Pekko Management must be running.
     *
     * @throws NodeStartException if the discovery method cannot be loaded
     */
    static void start(ActorSystem system) {
        if (!DiscoveryConfig.isEnabled(system.settings().config())) {
            return;
        }
        ServiceDiscovery discovery = load(system);
        ClusterBootstrap.get(system).start();
        ((ExtendedActorSystem) system)
                .systemActorOf(
                        Props.create(NodeLocator.class, () -> new NodeLocator(discovery)), "murmuration-locator");
    }

    private static ServiceDiscovery load(ActorSystem system) {
        String method = system.settings().config().getString(DiscoveryConfig.METHOD);
        try {
            return Discovery.get(system).loadServiceDiscovery(method);
        } catch (Exception failure) { // Scala throws checked exceptions without declaring them.
            throw new NodeStartException(
                    "The discovery method \"" + method + "\" cannot be loaded (" + failure
                            + "); check the settings under pekko.discovery." + method + ", or change "
                            + DiscoveryConfig.METHOD + ".",
                    failure);
        }
    }

    @Override
    public void preStart() {
        LOG.info("[{}] discovering nodes method={} service={}", node, method, lookup.serviceName());
        self.tell(new Tick(), self);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tick.class, tick -> onTick())
                .match(Found.class, this::onFound)
                .match(Finished.class, this::onFinished)
                .build();
    }

    private void onTick() {
        // A client that has not joined may not know any name whose address it could ask for.
        if (!directory.takeRequest() && Cluster.get(system).state().members().nonEmpty()) {
            onFinished(new Finished(List.of()));
            return;
        }
        Duration timeout = settings.getContactPointDiscoveryResolveTimeout();
        CompletionStage<Finished> round = within(timeout, discovery.lookup(lookup, timeout))
                .thenCompose(resolved -> probeAll(resolved.getAddresses()))
                .exceptionally(failure -> new Finished(List.of("the lookup failed: " + describe(failure))));
        Patterns.pipe(round, getContext().getDispatcher()).to(self);
    }

    private void onFound(Found found) {
        directory.found(found.node(), found.address());
        if (logged.size() >= TARGETS_MAX) {
            logged.clear();
        }
        if (!found.address().equals(logged.put(found.node(), found.address()))) {
            LOG.info("[{}] discovered a node name={} at={}", node, found.node(), found.address());
        }
    }

    private void onFinished(Finished round) {
        failures = round.problems().isEmpty() ? 0 : failures + 1;
        if (failures == FAILURES_BEFORE_WARNING) {
            LOG.warn(
                    "[{}] discovery finds no other node ({}) method={} service={}; check that the service lists the"
                            + " management ports of running nodes, also before they are ready",
                    node,
                    String.join("; ", round.problems()),
                    method,
                    lookup.serviceName());
        }
        getTimers().startSingleTimer(Tick.class, new Tick(), settings.getContactPointDiscoveryInterval());
    }

    /** Runs outside the actor, like all methods below. */
    private CompletionStage<Finished> probeAll(List<ResolvedTarget> targets) {
        if (targets.isEmpty()) {
            return CompletableFuture.completedFuture(new Finished(List.of("the lookup returned nothing")));
        }
        List<CompletableFuture<String>> probes = targets.stream()
                .filter(target -> isManagementPort(target, targets))
                .map(this::uri)
                .distinct()
                .limit(TARGETS_MAX)
                .map(uri -> probe(uri).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    List<String> problems = probes.stream()
                            .map(CompletableFuture::join)
                            .filter(problem -> !problem.isEmpty())
                            .toList();
                    return new Finished(probes.size() > problems.size() ? List.of() : problems);
                });
    }

    /** Cluster Bootstrap's rule for a service that lists several unnamed ports of one host. */
    private boolean isManagementPort(ResolvedTarget target, List<ResolvedTarget> all) {
        return lookup.portName().isDefined()
                || !settings.contactPoint().filterOnFallbackPort()
                || port(target) == settings.getContactPointFallbackPort()
                || all.stream()
                                .filter(other -> other.host().equals(target.host()))
                                .count()
                        == 1;
    }

    private int port(ResolvedTarget target) {
        return target.getPort().map(Integer.class::cast).orElse(settings.getContactPointFallbackPort());
    }

    private String uri(ResolvedTarget target) {
        // An SRV record names a host, whose old address the JVM may have cached.
        String host = target.getAddress()
                .filter(address -> DiscoveryConfig.usesDns(system.settings().config()))
                .map(InetAddress::getHostAddress)
                .orElse(target.host());
        boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
        return (https.isPresent() ? "https://" : "http://") + (bareIpv6 ? "[" + host + "]" : host) + ":" + port(target)
                + "/" + settings.getManagementBasePath().map(base -> base + "/").orElse("") + IdentityRoute.PATH;
    }

    /** Reports a node as soon as it answers. Returns why the probe found no other node, or an empty string. */
    private CompletionStage<String> probe(String uri) {
        Duration timeout = settings.getContactPointProbingFailureTimeout();
        CompletionStage<Found> answer = CompletableFuture.completedStage(uri)
                .thenCompose(this::get)
                .thenCompose(response -> response.toStrict(timeout.toMillis(), RESPONSE_BYTES_MAX, system))
                .thenApply(NodeLocator::parse);
        return within(timeout, answer).handle((found, failure) -> {
            if (failure != null) {
                return uri + ": " + describe(failure);
            }
            if (found.node().equals(node)) {
                return uri + ": this node itself";
            }
            self.tell(found, self);
            return "";
        });
    }

    private CompletionStage<HttpResponse> get(String uri) {
        Http http = Http.get(system);
        HttpRequest request = HttpRequest.GET(uri);
        return https.isPresent() ? http.singleRequest(request, https.get()) : http.singleRequest(request);
    }

    private static Found parse(HttpResponse response) {
        if (response.status().isFailure()) {
            throw new IllegalStateException(response.status().toString());
        }
        try {
            JsonNode identity = JSON.readTree(
                    ((HttpEntity.Strict) response.entity()).getData().utf8String());
            return new Found(
                    identity.required(IdentityRoute.NODE).asText(),
                    identity.required(IdentityRoute.ADDRESS).asText());
        } catch (JsonProcessingException | IllegalArgumentException e) {
            throw new IllegalStateException("the response is not from a Murmuration node", e);
        }
    }

    private static <T> CompletionStage<T> within(Duration timeout, CompletionStage<T> stage) {
        return stage.toCompletableFuture().copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause == null || cause instanceof TimeoutException
                ? "timed out"
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
