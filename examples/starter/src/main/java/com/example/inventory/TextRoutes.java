package com.example.inventory;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.machine.Keys;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedService;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RetryAfter;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Hand-written routes in plain text, for callers that predate the generated API. They have none of its checks. */
final class TextRoutes {
    private static final Pattern READ = Pattern.compile("GET /items/([^/]+)");
    private static final Pattern CHANGE = Pattern.compile("POST /items/([^/]+)/(restock|reserve)/(-?\\d{1,18})");
    private static final String ROUTES =
            "Use GET /leader, GET /items/ITEM, POST /items/ITEM/restock/N or POST /items/ITEM/reserve/N.";

    private TextRoutes() {}

    static Route of(ShardedService inventory) {
        Route routes =
                Directives.extractActorSystem(system -> Directives.handle(request -> request.discardEntityBytes(system)
                        .completionStage()
                        .thenCompose(discarded -> route(inventory, request))
                        .exceptionally(failure -> failed(Objects.requireNonNullElse(failure.getCause(), failure)))));
        // Pekko's own timeout would answer 503, although the command may be applied.
        return Directives.withoutRequestTimeout(() -> routes);
    }

    private static CompletionStage<HttpResponse> route(ShardedService inventory, HttpRequest request) {
        String path = URLDecoder.decode(request.getUri().getPathString().replace("+", "%2B"), StandardCharsets.UTF_8);
        String line = request.method().value().replace("HEAD", "GET") + " " + path;
        Matcher change = CHANGE.matcher(line);
        if (change.matches()) {
            long quantity = Long.parseLong(change.group(3));
            Inventory.Change command = change.group(2).equals("restock")
                    ? new Inventory.Restock(change.group(1), quantity)
                    : new Inventory.Reserve(change.group(1), quantity);
            Optional<String> key = request.getHeader("Idempotency-Key")
                    .map(TextRoutes::storedKey)
                    .map(Keys::spellings)
                    .map(Keys::anyOf);
            return ok(key.isEmpty() ? inventory.ask(command) : inventory.ask(key.get(), command));
        }
        Matcher read = READ.matcher(line);
        if (read.matches()) {
            return ok(inventory.query(new Inventory.StockOf(read.group(1))));
        }
        if (line.equals("GET /leader")) {
            return ok(leader(inventory));
        }
        return CompletableFuture.completedFuture(text(404, ROUTES));
    }

    /** Each shard has its own leader, so this names the node that leads the most, or "none" if that is unknown. */
    private static CompletionStage<String> leader(ShardedService inventory) {
        return inventory
                .admin()
                .placement(Duration.ofSeconds(2))
                .thenApply(placement -> placement.nodes().stream()
                        .filter(node -> node.leaders() > 0)
                        .max(Comparator.comparingInt(Placement.Node::leaders))
                        .map(Placement.Node::name)
                        .orElse("none"))
                .exceptionally(unavailable -> "none");
    }

    /** Keys are stored with one character for each byte of the header, which Pekko HTTP has decoded as UTF-8. */
    private static String storedKey(HttpHeader header) {
        return new String(header.value().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static CompletionStage<HttpResponse> ok(CompletionStage<?> result) {
        return result.thenApply(value -> text(200, String.valueOf(value)));
    }

    private static HttpResponse failed(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof IllegalArgumentException) {
            return text(400, message);
        } else if (failure instanceof NotAppliedException.FoldThrew) {
            return text(500, "The request failed and changed nothing. The leader's log has the cause.");
        } else if (failure instanceof NotAppliedException.KeyReused) {
            return text(422, message);
        } else if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return text(410, message);
        } else if (failure instanceof NotAppliedException.Rejected) {
            return text(409, message);
        }
        return text(failure instanceof NotAppliedException ? 503 : 504, message).addHeader(RetryAfter.create(1L));
    }

    private static HttpResponse text(int status, String body) {
        return HttpResponse.create().withStatus(status).withEntity(body + "\n");
    }
}
