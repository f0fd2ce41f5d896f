package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.codec.cbor.Parsers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.OutgoingConnectionBuilder;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/**
 * Fetches another node's view from its management port, for when remoting does not reach it. With TLS it presents this
 * node's certificate. It never sends the admin token and follows no redirect. Thread-safe.
 *
 * <p>Each request has its own connection, which closes with it. Pekko's connection pool would queue and retry requests
 * for a node that is paused.
 */
final class ViewClient {
    private static final Logger LOG = LoggerFactory.getLogger(ViewClient.class);
    private static final ObjectMapper JSON = new ObjectMapper(Parsers.json());
    private static final int RESPONSE_BYTES_MAX = 256 * 1024;
    private static final int CONNECTIONS_MAX = 32;
    private static final int NODES_MAX = 1_024;

    private final ActorSystem system;
    private final boolean tls;
    private final Duration timeout;
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    /** The most recently announced last; at most {@link #NODES_MAX}. */
    private final Map<String, URI> urls = new LinkedHashMap<>();

    ViewClient(ActorSystem system, Duration timeout) {
        this.system = system;
        this.tls = TlsSettings.from(system.settings().config()).isPresent();
        this.timeout = timeout;
    }

    /** Records the URL of a node's {@code /murmuration}, or with null that it has none. */
    synchronized void nodeIsAt(String node, @Nullable String url) {
        urls.remove(node);
        if (url == null) {
            return;
        }
        try {
            URI parsed = new URI(url);
            if ((tls ? "https" : "http").equals(parsed.getScheme()) && parsed.getHost() != null) {
                urls.put(node, parsed);
            }
        } catch (URISyntaxException unusable) {
            LOG.debug("Ignored the management URL of {}.", node, unusable);
        }
        if (urls.size() > NODES_MAX) {
            urls.remove(urls.keySet().iterator().next());
        }
    }

    synchronized @Nullable URI urlOf(String node) {
        return urls.get(node);
    }

    /** Fails within the timeout unless that node returns its view of that group. */
    CompletionStage<JsonNode> fetch(String node, String group) {
        URI url = urlOf(node);
        if (url == null || !connections.tryAcquire()) {
            return CompletableFuture.failedStage(new IOException("No connection to " + node + " can be opened."));
        }
        return CompletableFuture.completedStage(url.getRawPath() + "/groups/" + group + "/view")
                .thenCompose(path -> Source.single(HttpRequest.GET(path))
                        .via(connection(url))
                        .mapAsync(1, this::body)
                        .completionTimeout(timeout)
                        .runWith(Sink.head(), system))
                .thenApply(body -> parse(body, node, group))
                .whenComplete((view, failure) -> connections.release());
    }

    /** Not {@code toStrict}, which refuses a large body without cancelling it, so that the connection stays open. */
    private CompletionStage<ByteString> body(HttpResponse response) {
        return response.entity()
                .withSizeLimit(RESPONSE_BYTES_MAX)
                .getDataBytes()
                .runFold(ByteString.emptyByteString(), ByteString::concat, system);
    }

    private Flow<HttpRequest, HttpResponse, CompletionStage<OutgoingConnection>> connection(URI url) {
        FiniteDuration limit = FiniteDuration.fromNanos(timeout.toNanos());
        ClientConnectionSettings settings = ClientConnectionSettings.create(system)
                .withConnectingTimeout(limit)
                .withIdleTimeout(limit);
        OutgoingConnectionBuilder builder =
                Http.get(system).connectionTo(url.getHost()).withClientConnectionSettings(settings);
        if (url.getPort() > 0) {
            builder = builder.toPort(url.getPort());
        }
        return tls
                ? builder.withCustomHttpsConnectionContext(
                                ConnectionContext.httpsClient(NodeTls.get(system)::clientEngine))
                        .https()
                : builder.http();
    }

    /** Checks the names, because a URL such as that of localhost can lead to another node than the one that sent it. */
    private static JsonNode parse(ByteString body, String node, String group) {
        JsonNode view;
        try {
            view = JSON.readTree(body.utf8String());
        } catch (JsonProcessingException malformed) {
            throw new UncheckedIOException(malformed);
        }
        if (!view.path("node").asText().equals(node)
                || !view.path("group").asText().equals(group)) {
            throw new IllegalStateException("The response is not the view of " + node + ".");
        }
        return view;
    }
}
