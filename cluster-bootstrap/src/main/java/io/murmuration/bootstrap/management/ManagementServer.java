package io.murmuration.bootstrap.management;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.management.javadsl.PekkoManagement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts Pekko Management. With {@code murmuration.tls} set it serves HTTPS, and every route but the health checks
 * requires credentials: those of an {@linkplain AdminAccess administrator} unless the method is GET or HEAD.
 */
public final class ManagementServer {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementServer.class);

    private ManagementServer() {}

    /**
     * Starts the server. {@code MurmurationNode} calls this; with your own ActorSystem, call it instead of
     * {@code PekkoManagement.start}.
     *
     * @param system the node's ActorSystem
     * @return a stage that completes when the port is bound
     * @throws IllegalArgumentException if the admin token or the TLS settings are invalid
     */
    public static CompletionStage<Done> start(ActorSystem system) {
        Config config = system.settings().config();
        AdminAccess access = AdminAccess.of(config);
        PekkoManagement management = PekkoManagement.get(system);
        Executor callers = CompletionDispatcher.orInline(CompletionDispatcher.threads(Adapter.toTyped(system)));
        if (TlsSettings.from(config).isEmpty()) {
            return management
                    .start()
                    .whenCompleteAsync((uri, failure) -> {}, callers)
                    .thenApply(uri -> Done.done());
        }
        // PekkoManagement.start cannot guard the routes of other providers, so bind them here.
        HttpsConnectionContext https = ConnectionContext.httpsServer(NodeTls.get(system)::managementEngine);
        Route routes = management.getRoutes(settings -> settings.withHttpsConnectionContext(https));
        Set<String> open = healthCheckPaths(config);
        String api = basePath(config) + "murmuration/";
        Pattern console = Pattern.compile(Pattern.quote(api) + "(console|groups|explain)(/.*)?");
        Route guarded = Directives.extractRequest(request -> {
            String path = request.getUri().getPathString();
            if (open.contains(path)) {
                return routes;
            }
            if (!AdminAccess.isRead(request)) {
                // The admin API logs its requests itself, with their bodies.
                return path.startsWith(api) ? access.identifyAdmin(who -> routes) : access.requireAdmin(() -> routes);
            }
            return console.matcher(path).matches()
                    ? access.requireViewer(() -> routes)
                    : access.requireReader(() -> routes);
        });
        var http = management.settings();
        return Http.get(system)
                .newServerAt(http.getHttpEffectiveBindHostname(), http.getHttpEffectiveBindPort())
                .withSettings(serverSettings(config))
                .enableHttps(https)
                .bind(guarded)
                .whenCompleteAsync((binding, failure) -> {}, callers)
                .thenApply(binding -> {
                    LOG.info("Bound Pekko Management (HTTPS) endpoint to: {}", binding.localAddress());
                    return Done.done();
                });
    }

    private static ServerSettings serverSettings(Config config) {
        return ServerSettings.create(ConfigFactory.parseString("""
                pekko.http.server.remote-address-attribute = on
                pekko.http.server.parsing.ssl-session-attribute = on
                """).withFallback(config));
    }

    private static String basePath(Config config) {
        String base = config.getString("pekko.management.http.base-path");
        return base.isEmpty() ? "/" : "/" + base + "/";
    }

    private static Set<String> healthCheckPaths(Config config) {
        return Stream.of("liveness-path", "readiness-path", "startup-path")
                .map(key -> config.getString("pekko.management.health-checks." + key))
                .map(path -> basePath(config) + path)
                .collect(Collectors.toUnmodifiableSet());
    }
}
