package io.murmuration.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link HttpApi} that listens on its own port. The ActorSystem's shutdown stops it before the groups. Thread-safe.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final String PEKKO = "pekko.http.server.";
    private static final String RECEIVE_BUFFER = "socket-options.so-receive-buffer-size";
    private static final String SEND_BUFFER = "socket-options.so-send-buffer-size";
    private static final String URI_MODE = "parsing.uri-parsing-mode";
    private static final long RECEIVE_BYTES_MIN = 16 << 10;
    private static final long SEND_BYTES = 128 << 10;

    /** For sending the responses of the requests that the end of the grace period has aborted. */
    private static final Duration LAST_WRITES = Duration.ofMillis(250);

    private final Endpoint endpoint;
    private final Connections connections = new Connections();
    private final Listener listener;

    /** The responses that the application's own routes still owe. */
    private final Set<CompletableFuture<HttpResponse>> unanswered = ConcurrentHashMap.newKeySet();

    private final URI uri;
    private final Cancellable shutdownTask;
    private @Nullable CompletionStage<Done> stopped;

    private HttpServer(Definition api, @Nullable Route others) {
        endpoint = new Endpoint(api, false);
        listener = listen(api, others == null ? null : others.handler(api.system()));
        String host = api.settings().host();
        uri = URI.create((api.settings().tls().isPresent() ? "https://" : "http://")
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
                + listener.port());
        shutdownTask = CoordinatedShutdown.get(api.system())
                .addCancellableTask(CoordinatedShutdown.PhaseServiceRequestsDone(), "murmuration-http", this::drain);
    }

    private Listener listen(Definition api, @Nullable Function<HttpRequest, CompletionStage<HttpResponse>> others) {
        HttpSettings settings = api.settings();
        ServerSettings pekko = pekkoSettings(api, others != null);
        // Leaves connections for all requests in flight, and a quarter more for those that are refused.
        int keptMax = Math.max(settings.requestsMax(), pekko.getMaxConnections() - settings.requestsMax() * 5 / 4 - 1);
        Flow<HttpRequest, HttpResponse, NotUsed> handler = Flow.fromGraph(connections)
                .mapAsync(1, request -> {
                    String path = request.getUri().getPathString();
                    return others == null || endpoint.serves(path)
                            ? endpoint.handle(request, path)
                            : tracked(others.apply(request));
                })
                .map(response -> connections.closingAbove(keptMax, response));
        try {
            return new Listener(api, pekko, handler);
        } catch (CompletionException failed) {
            throw new IllegalStateException(
                    "The HTTP API cannot listen on " + settings.host() + ":" + settings.port()
                            + ". Choose a free port, and an address of this machine (murmuration.http.port and host).",
                    failed.getCause());
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
    private CompletionStage<HttpResponse> tracked(CompletionStage<HttpResponse> response) {
        CompletableFuture<HttpResponse> owed = response.toCompletableFuture().copy();
        unanswered.add(owed);
        return owed.whenComplete((sent, failure) -> unanswered.remove(owed));
    }

    static HttpServer start(Definition api, @Nullable Route others) {
        HttpServer server = new HttpServer(api, others);
        announce(api, server.uri);
        if (others != null && api.access().restricts()) {
            LOG.warn(
                    "[{}] The HTTP API's authentication and rules do not cover the other routes at {}. Make sure that"
                            + " those check their callers.",
                    api.client().group(),
                    server.uri);
        }
        return server;
    }

    private static ServerSettings pekkoSettings(Definition api, boolean hasOtherRoutes) {
        HttpSettings settings = api.settings();
        Config config = api.system().settings().config();
        Map<String, Object> own = new HashMap<>();
        own.put("pipelining-limit", 2);
        if (!config.hasPath(PEKKO + URI_MODE) && HttpSettings.isDefault(config, "pekko.http." + URI_MODE)) {
            // Browsers leave characters such as [, { and | in a query as they are, which RFC 3986 does not allow.
            own.put(URI_MODE, "relaxed");
        }
        long heapBytes = Runtime.getRuntime().maxMemory();
        int connections = settings.connectionsMax(config, heapBytes);
        own.put("max-connections", connections);
        // Pekko reads what the kernel holds before a request can be refused, and Linux holds twice this size.
        long receiveBytes = Math.max(RECEIVE_BYTES_MIN, heapBytes / 8 / connections);
        if (2 * receiveBytes < config.getBytes(HttpSettings.IO_BUFFER)
                && config.getString(PEKKO + RECEIVE_BUFFER).equals("undefined")) {
            own.put(RECEIVE_BUFFER, receiveBytes);
        }
        // Linux would take up to 4 MiB for each caller that does not read, and the node would have to produce them.
        if (config.getString(PEKKO + SEND_BUFFER).equals("undefined")) {
            own.put(SEND_BUFFER, SEND_BYTES);
        }
        own.put("backlog", Math.max(1024, config.getInt(PEKKO + "backlog")));
        // A body, a command, a wait and a query, in one request.
        String longestRequest = (2 * settings.askTimeout().toSeconds() + settings.waitSecondsMax() + 30) + " s";
        own.put("idle-timeout", longestRequest);
        // With Connection: close, this one starts at the end of the request's body.
        own.put("linger-timeout", longestRequest);
        own.put("parsing.max-uri-length", 8192);
        // The health checks of load balancers use HTTP/1.0, which needs no Host header.
        if (config.getString(PEKKO + "default-host-header").isEmpty()) {
            own.put("default-host-header", "localhost");
        }
        // These would log a caller's headers, tokens included.
        own.put("parsing.illegal-header-warnings", false);
        own.put("parsing.error-logging-verbosity", "simple");
        if (!hasOtherRoutes) {
            own.put("request-timeout", "infinite");
        }
        return ServerSettings.apply(
                ConfigFactory.parseMap(own).atPath("pekko.http.server").withFallback(config));
    }

    private static void announce(Definition api, URI uri) {
        String group = api.client().group();
        LOG.info("[{}] serving the HTTP API url={}", group, uri);
        if (OriginGuard.isLoopback(api.settings().host())) {
            return;
        }
        if (api.access().authenticator() == null) {
            LOG.warn(
                    "[{}] Anyone who can reach {} can call the HTTP API. Set murmuration.http.tokens-file.",
                    group,
                    uri);
        } else if (api.settings().tls().isEmpty()) {
            LOG.warn("[{}] Credentials reach {} in plaintext. Set murmuration.http.tls.", group, uri);
        }
    }

    /** {@return the port, which the operating system has chosen if the setting is 0} */
    public int port() {
        return listener.port();
    }

    /** {@return the scheme, the configured host and the port, such as {@code http://127.0.0.1:8080}} */
    public URI uri() {
        return uri;
    }

    /**
     * Closes the port and ends all waits with the status 503. Other requests get three quarters of the timeout of
     * Pekko's shutdown phase {@code service-requests-done} to finish. The group keeps running.
     *
     * @return a stage that completes when the connections are closed
     */
    public CompletionStage<Done> stop() {
        shutdownTask.cancel();
        return drain();
    }

    private synchronized CompletionStage<Done> drain() {
        if (stopped == null) {
            long limitMillis = endpoint.grace().plus(LAST_WRITES).toMillis();
            CompletableFuture<?> unbound = listener.unbind();
            // Pekko fails or never answers if the ActorSystem has terminated, which has closed the connections.
            // The last step has a thread of its own, because the callbacks of the caller may block.
            stopped = CompletableFuture.allOf(unbound, endpoint.drain(), connections.close())
                    .orTimeout(limitMillis, TimeUnit.MILLISECONDS)
                    .handleAsync(
                            (closed, late) -> {
                                if (late != null) {
                                    abort();
                                }
                                return Done.getInstance();
                            },
                            Thread.ofPlatform().name("murmuration-http-stop")::start)
                    .minimalCompletionStage();
        }
        return stopped;
    }

    /** Answers with 504, because a 503 would claim that the request had no effect. */
    private void abort() {
        unanswered.forEach(owed -> owed.complete(HttpResponse.create().withStatus(StatusCodes.GATEWAY_TIMEOUT)));
        CompletableFuture.delayedExecutor(LAST_WRITES.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(listener::abort);
    }

    /** Calls {@link #stop}, and waits for it. */
    @Override
    public void close() {
        stop().toCompletableFuture().join();
    }
}
