package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.support.Calls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user of a tenant, who calls random nodes over HTTP and outlasts a failover. Thread-safe. */
record Caller(List<URI> nodes, String tenant, String user, String token, String accept) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration ATTEMPT = Duration.ofSeconds(60);

    record Response(int status, String body) {
        boolean ok() {
            return status / 100 == 2;
        }

        /** Throws unless the request has succeeded. */
        JsonNode json() {
            if (!ok()) {
                throw new IllegalStateException("A request has failed: " + this);
            }
            return parse(body);
        }
    }

    /** A command with its idempotency key, which it keeps if it is sent again. */
    record Request(Caller user, String path, Map<String, ?> body, String key) {
        Response send() {
            return user.send("POST", "/v1/tenants/" + user.tenant + path, body, key, () -> line -> true);
        }
    }

    static Caller of(List<URI> nodes, Issuer issuer, String tenant, String user) {
        return new Caller(nodes, tenant, user, issuer.token(tenant, user), "*/*");
    }

    /** Asks for the event stream of a query. */
    Caller streaming() {
        return new Caller(nodes, tenant, user, token, "text/event-stream, application/problem+json");
    }

    String name() {
        return tenant + "/" + user;
    }

    /** The path is below that of the tenant, as in the next four methods. */
    JsonNode get(String path) {
        return send("GET", "/v1/tenants/" + tenant + path, null).json();
    }

    Response post(String path, Map<String, ?> body) {
        return request(path, body).send();
    }

    Request request(String path, Map<String, ?> body) {
        return new Request(this, path, body, UUID.randomUUID().toString());
    }

    Response delete(String path) {
        return send("DELETE", "/v1/tenants/" + tenant + path, null);
    }

    List<JsonNode> entriesOfAllPages(String path) {
        List<JsonNode> entries = new ArrayList<>();
        for (JsonNode page = get(path);
                ;
                page = get(path + "?next=" + encode(page.path("next").asText()))) {
            page.required("entries").forEach(entries::add);
            if (!page.hasNonNull("next")) {
                return entries;
            }
        }
    }

    /** Reads an event stream only up to its first event. */
    Response send(String method, String target, @Nullable Map<String, ?> body) {
        return send(method, target, body, () -> line -> line.startsWith("data:"));
    }

    /**
     * Repeats a request with one idempotency key until it is definite. Each attempt gets a new test for the last line
     * to read of a stream.
     */
    Response send(String method, String target, @Nullable Map<String, ?> body, Supplier<Predicate<String>> end) {
        return send(method, target, body, UUID.randomUUID().toString(), end);
    }

    private Response send(
            String method, String target, @Nullable Map<String, ?> body, String key, Supplier<Predicate<String>> end) {
        String text = body == null ? "" : JSON.valueToTree(body).toString();
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .method(method, HttpRequest.BodyPublishers.ofString(text))
                .header("Authorization", "Bearer " + token)
                .header("Accept", accept)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .header("Request-Timeout", String.valueOf(ATTEMPT.toSeconds() - 1))
                .timeout(ATTEMPT);
        return Calls.until(
                method + " " + target + " gets no answer",
                () -> attempt(request.uri(anyNode().resolve(target)).build(), end.get()),
                response -> response.status() < 502);
    }

    private URI anyNode() {
        return nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
    }

    /** Reports a broken connection as 502, like a proxy. */
    private static Response attempt(HttpRequest request, Predicate<String> end) {
        try {
            var response = HTTP.send(request, HttpResponse.BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                return response.headers().firstValue("Content-Type").orElse("").startsWith("text/event-stream")
                        ? events(lines.iterator(), end)
                        : new Response(response.statusCode(), lines.collect(Collectors.joining("\n")));
            }
        } catch (IOException | UncheckedIOException lost) {
            return new Response(502, lost.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The demo was interrupted.", interrupted);
        }
    }

    private static Response events(Iterator<String> lines, Predicate<String> end) throws IOException {
        StringBuilder read = new StringBuilder();
        long startNanos = System.nanoTime();
        while (lines.hasNext() && System.nanoTime() - startNanos < ATTEMPT.toNanos()) { // an idle stream has comments
            String line = lines.next();
            read.append(line).append('\n');
            if (line.equals("event: problem")) {
                break;
            } else if (end.test(line)) {
                return new Response(200, read.toString());
            }
        }
        throw new IOException("The stream lacks the expected events.");
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    static String encode(Object value) {
        return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }
}
