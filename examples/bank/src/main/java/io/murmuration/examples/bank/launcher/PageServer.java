package io.murmuration.examples.bank.launcher;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.examples.bank.fleet.Faults;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.http.OriginGuard;
import io.murmuration.examples.bank.http.PageFiles;
import io.murmuration.examples.bank.http.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Serves the page with its fault buttons. It listens only on 127.0.0.1, because anyone who reaches it can kill nodes.
 * It uses the JDK's server, so that the launcher needs no ActorSystem.
 */
public final class PageServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int THREADS = 32;
    private static final int QUEUED_MAX = 256;

    private final HttpServer server;
    private final OriginGuard guard;
    private final NodeStates states;
    private final ApiForwarder api;
    private final ViewCollector views;
    private final FaultRoutes faults;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(QUEUED_MAX));

    private PageServer(HttpServer server, Fleet fleet, List<String> origins, Consumer<String> log) {
        this.server = server;
        this.guard = new OriginGuard(HOST, origins).onLoopback();
        this.states = new NodeStates(fleet.dir());
        this.api = new ApiForwarder(fleet.urls(), states, fleet.shards() > 0);
        this.views = new ViewCollector(fleet);
        this.faults = new FaultRoutes(new Faults(fleet.dir()), states, log);
    }

    /**
     * Starts the server.
     *
     * @param fleet the nodes
     * @param port the port, or 0 for a free one
     * @param origins the origins that may write, besides the server's own
     * @param log receives a sentence for each injected fault
     * @return the running server
     * @throws FleetException if the port cannot be bound
     */
    public static PageServer start(Fleet fleet, int port, List<String> origins, Consumer<String> log) {
        // The server writes headers and body separately, so Nagle's algorithm would add 40 ms to each response.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server;
        try {
            server = HttpServer.create(
                    new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
        } catch (IOException | IllegalArgumentException e) {
            throw new FleetException("Port " + port + " (the page) on " + HOST + " cannot be bound (" + e.getMessage()
                    + "); change it with --page-port.");
        }
        PageServer page = new PageServer(server, fleet, origins, log);
        page.threads.allowCoreThreadTimeOut(true);
        server.setExecutor(page.threads);
        server.createContext("/", page::handle);
        server.start();
        return page;
    }

    /**
     * Returns the page's address.
     *
     * @return a URL that ends with a slash
     */
    public URI url() {
        return URI.create("http://" + HOST + ":" + server.getAddress().getPort() + "/");
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response;
            try {
                response = respond(exchange);
            } catch (FleetException e) {
                response = Response.of(Problem.of(500, "internal", "Internal error", String.valueOf(e.getMessage())));
            }
            send(exchange, response);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private Response respond(HttpExchange exchange) throws IOException, InterruptedException {
        String method = exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
        String path = exchange.getRequestURI().getRawPath();
        Optional<Problem> refusal = guard.refusal(method, name -> headers(exchange, name));
        if (refusal.isPresent()) {
            return Response.of(refusal.get());
        }
        if (api.handles(method, path)) {
            return api.forward(method, exchange);
        }
        if (method.equals("GET") && path.equals(ViewCollector.PATH)) {
            return Response.json(200, views.collect(states.get()));
        }
        return faults.handle(method, path)
                .or(() -> method.equals("GET") ? file(path).map(Response::of) : Optional.empty())
                .orElseGet(() -> Response.of(Problem.of(
                        404,
                        "no-such-resource",
                        "No such resource",
                        "The page's port has no " + method + " " + path + ". The full API is on the nodes' ports.")));
    }

    private static Optional<PageFiles.File> file(String path) {
        return PageFiles.find(path).or(() -> ConsoleFiles.find(path));
    }

    private static List<String> headers(HttpExchange exchange, String name) {
        List<String> values = exchange.getRequestHeaders().get(name);
        return values == null ? List.of() : values;
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        PageFiles.HEADERS.forEach(headers::set);
        headers.set("Content-Type", response.contentType());
        if (response.status() == 503) {
            headers.set("Retry-After", "1");
        }
        boolean inBody = response.status() >= 400 && headers(exchange, "prefer").contains(PageFiles.STATUS_IN_BODY);
        int status = inBody ? 200 : response.status();
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        if (exchange.getRequestMethod().equals("HEAD")) {
            headers.set("Content-Length", String.valueOf(body.length));
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        api.close();
    }
}
