package com.example.inventory;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the inventory as plain text with the JDK's HTTP server. Any node accepts any request. */
final class HttpApi {
    private static final int THREADS = 32;
    private static final Pattern READ = Pattern.compile("GET /items/([^/]+)");
    private static final Pattern CHANGE = Pattern.compile("POST /items/([^/]+)/(restock|reserve)/(-?\\d{1,18})");
    private static final String ROUTES =
            "Use GET /leader, GET /items/ITEM, POST /items/ITEM/restock/N or POST /items/ITEM/reserve/N.";

    private final Replica<Inventory> inventory;

    private record Response(int status, String body) {}

    private HttpApi(Replica<Inventory> inventory) {
        this.inventory = inventory;
    }

    static void serve(Replica<Inventory> inventory, InetSocketAddress address) {
        try {
            HttpServer server = HttpServer.create(address, 0);
            server.createContext("/", new HttpApi(inventory)::handle);
            server.setExecutor(Executors.newFixedThreadPool(THREADS));
            server.start();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot listen on " + address + ": " + e.getMessage(), e);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean head = exchange.getRequestMethod().equals("HEAD");
            Response response = route(
                    (head ? "GET" : exchange.getRequestMethod()) + " "
                            + exchange.getRequestURI().getPath(),
                    exchange.getRequestHeaders().getFirst("Idempotency-Key"));
            byte[] body = (response.body() + "\n").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(response.status(), head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Response route(String request, @Nullable String key) {
        Matcher change = CHANGE.matcher(request);
        if (change.matches()) {
            return change(change.group(2), change.group(1), Long.parseLong(change.group(3)), key);
        }
        Matcher read = READ.matcher(request);
        if (read.matches()) {
            String item = read.group(1);
            return await(inventory.read(state -> state.stockOf(item))); // linearizable
        }
        if (request.equals("GET /leader")) {
            return await(inventory.status().thenApply(status -> Objects.requireNonNullElse(status.leader(), "none")));
        }
        return new Response(404, ROUTES);
    }

    private Response change(String action, String item, long quantity, @Nullable String key) {
        try {
            Inventory.Change command = action.equals("restock")
                    ? new Inventory.Restock(item, quantity)
                    : new Inventory.Reserve(item, quantity);
            // With a key, a repeated request gets the first reply instead of being applied again.
            return await(key == null ? inventory.ask(command) : inventory.ask(key, command));
        } catch (IllegalArgumentException invalid) {
            return new Response(400, String.valueOf(invalid.getMessage()));
        }
    }

    /** Waits at most murmuration.ask-timeout. */
    private static Response await(CompletionStage<?> result) {
        try {
            return new Response(200, String.valueOf(result.toCompletableFuture().join()));
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            if (cause instanceof NotAppliedException.FoldThrew) {
                return new Response(500, "The request failed and changed nothing. The leader's log has the cause.");
            }
            return new Response(statusOf(cause), String.valueOf(cause.getMessage()));
        }
    }

    private static int statusOf(Throwable failure) {
        if (failure instanceof NotAppliedException.KeyReused) {
            return 422; // The key was already used, perhaps by this request before a redeployment.
        }
        if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return 410; // The command was applied, but its reply is not available. Do not retry.
        }
        if (failure instanceof NotAppliedException.Rejected) {
            return 409; // The fold rejected the command.
        }
        if (failure instanceof NotAppliedException) {
            return 503; // Nothing changed, so a retry is safe.
        }
        return 504; // OutcomeUnknownException: the command may have been applied. Retry with the same key.
    }
}
