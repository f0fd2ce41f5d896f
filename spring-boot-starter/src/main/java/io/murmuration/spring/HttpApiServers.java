package io.murmuration.spring;

import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.SmartLifecycle;

/**
 * Binds each {@link HttpApi} bean once the context has started, and drains it together with Spring's web server.
 * Thread-safe.
 */
public final class HttpApiServers implements SmartLifecycle {
    /** That of the web server's graceful shutdown, whose constant is in another package in each Spring Boot version. */
    private static final int PHASE = DEFAULT_PHASE - 1024;

    private final Map<String, HttpApi> apis;
    private final Map<String, HttpServer> servers = new ConcurrentHashMap<>();

    HttpApiServers(Map<String, HttpApi> apis) {
        this.apis = apis;
    }

    /**
     * Returns a running server, for example to learn its port in a test.
     *
     * @param beanName the name of the {@code HttpApi} bean
     * @return its server
     * @throws IllegalStateException if there is no such bean, or the context is not running
     */
    public HttpServer get(String beanName) {
        HttpServer server = servers.get(beanName);
        if (server == null) {
            throw new IllegalStateException("No HTTP API is running for the bean " + beanName
                    + "; the running ones are " + servers.keySet() + ".");
        }
        return server;
    }

    @Override
    public synchronized void start() {
        apis.forEach((name, api) -> servers.computeIfAbsent(name, unbound -> bind(name, api)));
    }

    private HttpServer bind(String name, HttpApi api) {
        try {
            return api.bind();
        } catch (IllegalStateException failed) {
            String others = apis.size() == 1
                    ? "Spring's web server also uses the port 8080 by default."
                    : "Each of the beans " + apis.keySet() + " needs its own port; set it with HttpApi#configured.";
            throw new IllegalStateException(
                    "The bean " + name + " cannot start. " + failed.getMessage() + " " + others, failed);
        }
    }

    @Override
    public synchronized void stop() {
        CompletableFuture.allOf(servers.values().stream()
                        .map(server -> server.stop().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        servers.clear();
    }

    @Override
    public boolean isRunning() {
        return !servers.isEmpty();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
