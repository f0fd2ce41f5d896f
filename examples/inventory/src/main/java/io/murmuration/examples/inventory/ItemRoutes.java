package io.murmuration.examples.inventory;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.examples.inventory.Inventory.Confirm;
import io.murmuration.examples.inventory.Inventory.Reserve;
import io.murmuration.examples.inventory.Inventory.Restock;
import io.murmuration.examples.inventory.Inventory.Shortage;
import io.murmuration.machine.Keys;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RetryAfter;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Hand-written routes, for callers that predate the generated API. They have none of its checks. */
final class ItemRoutes {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern PATH = Pattern.compile("/(\\w+)/([^/]+)(/\\w+)?");
    private static final String ROUTES = "Use GET /items/ITEM, POST /items/ITEM/restock?quantity=N,"
            + " POST /items/ITEM/reserve?quantity=N&seconds=N, GET /reservations/ID or POST /reservations/ID/confirm.";

    private final Replica<Inventory> inventory;

    private record Response(int status, Object body) {}

    ItemRoutes(Replica<Inventory> inventory) {
        this.inventory = inventory;
    }

    Route route() {
        Route routes =
                Directives.extractActorSystem(system -> Directives.handle(request -> request.discardEntityBytes(system)
                        .completionStage()
                        .thenCompose(discarded -> answer(request))
                        .exceptionally(failure -> failed(Objects.requireNonNullElse(failure.getCause(), failure)))
                        .thenApply(response -> HttpResponse.create()
                                .withStatus(response.status())
                                .addHeaders(response.status() >= 503 ? List.of(RetryAfter.create(1L)) : List.of())
                                .withEntity(ContentTypes.APPLICATION_JSON, JSON.valueToTree(response.body()) + "\n"))));
        // Pekko's own timeout would answer 503, although the command may be applied.
        return Directives.withoutRequestTimeout(() -> routes);
    }

    private CompletionStage<Response> answer(HttpRequest request) {
        Matcher path = PATH.matcher(
                URLDecoder.decode(request.getUri().getPathString().replace("+", "%2B"), StandardCharsets.UTF_8));
        if (!path.matches()) {
            return CompletableFuture.completedFuture(error(404, ROUTES));
        }
        String name = path.group(2);
        return switch (request.method().value() + " " + path.group(1) + Objects.toString(path.group(3), "")) {
            case "GET items", "HEAD items" -> available(Limits.item(name));
            case "GET reservations", "HEAD reservations" -> reservation(id(name));
            case "POST items/restock" ->
                inventory
                        .ask(
                                key(request),
                                new Restock(Limits.item(name), number(request, "quantity", Limits.QUANTITY_MAX)))
                        .thenApply(available -> ok("available", available));
            case "POST items/reserve" -> reserve(request, Limits.item(name));
            case "POST reservations/confirm" ->
                inventory.ask(key(request), new Confirm(id(name))).thenApply(none -> ok("confirmed", true));
            default -> CompletableFuture.completedFuture(error(404, ROUTES));
        };
    }

    private CompletionStage<Response> reserve(HttpRequest request, String item) {
        int quantity = number(request, "quantity", Limits.QUANTITY_MAX);
        Duration hold = Duration.ofSeconds(number(request, "seconds", Limits.HOLD_SECONDS_MAX));
        // sample ask begins
        CompletionStage<UUID> reserved = inventory.ask(key(request), new Reserve(item, quantity, hold));
        // sample ask ends
        return reserved.thenApply(id -> ok("id", id));
    }

    private CompletionStage<Response> available(String item) {
        return inventory.read(state -> ok("available", state.available(item)));
    }

    private CompletionStage<Response> reservation(UUID id) {
        return inventory.read(state -> Optional.ofNullable(state.reservations().get(id))
                .map(open -> new Response(200, open))
                .orElseGet(() -> error(404, "The reservation has expired, has shipped, or never existed.")));
    }

    private static Response failed(Throwable failure) {
        if (failure instanceof IllegalArgumentException) {
            return error(400, String.valueOf(failure.getMessage()));
        }
        if (failure instanceof NotAppliedException.KeyReused) {
            return error(422, "This Idempotency-Key was already used. Check what that request did.");
        }
        if (failure instanceof NotAppliedException.FoldThrew) {
            return error(500, "The request failed and changed nothing. The leader's log has the cause.");
        }
        if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return error(410, "The request was applied, but its reply is no longer available. Do not retry.");
        }
        if (failure instanceof NotAppliedException.Rejected rejected) {
            return rejected.value(Shortage.class)
                    .map(shortage -> error(409, "Only " + shortage.available() + " available."))
                    .orElseGet(() -> error(409, rejected.reason()));
        }
        // Not applied, or the outcome is unknown. Either way, the caller retries with the same key.
        return error(failure instanceof NotAppliedException ? 503 : 504, String.valueOf(failure.getMessage()));
    }

    private static String key(HttpRequest request) {
        List<String> keys = StreamSupport.stream(request.getHeaders().spliterator(), false)
                .filter(header -> header.is("idempotency-key"))
                .map(ItemRoutes::storedKey)
                .toList();
        if (keys.size() != 1 || Keys.spellings(keys.get(0)).isEmpty()) {
            throw new IllegalArgumentException("Send one Idempotency-Key header of 1 to " + Keys.LENGTH_MAX
                    + " characters. Choose a new key for each request, and keep it for retries.");
        }
        return Keys.anyOf(Keys.spellings(keys.get(0)));
    }

    /** Keys are stored with one character for each byte of the header, which Pekko HTTP has decoded as UTF-8. */
    private static String storedKey(HttpHeader header) {
        return new String(header.value().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static UUID id(String text) {
        if (!text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw new IllegalArgumentException(
                    "The reservation id \"" + text + "\" is invalid; use the UUID that reserve returned.");
        }
        return UUID.fromString(text);
    }

    private static int number(HttpRequest request, String name, int max) {
        List<String> values = Pattern.compile("&")
                .splitAsStream(
                        request.getUri().queryString(StandardCharsets.UTF_8).orElse(""))
                .filter(parameter -> parameter.startsWith(name + "="))
                .map(parameter -> parameter.substring(name.length() + 1))
                .toList();
        int value = values.size() == 1 && values.get(0).matches("\\d{1,9}") ? Integer.parseInt(values.get(0)) : 0;
        if (value < 1 || value > max) {
            throw new IllegalArgumentException("The query parameter " + name + " is "
                    + (values.isEmpty() ? "missing" : values) + "; give one whole number from 1 to " + max + ".");
        }
        return value;
    }

    private static Response ok(String field, Object value) {
        return new Response(200, Map.of(field, value));
    }

    private static Response error(int status, String message) {
        return new Response(status, Map.of("error", message));
    }
}
