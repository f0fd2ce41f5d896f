package io.murmuration.examples.inventory.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.inventory.demo.Evidence.Answer;
import io.murmuration.examples.inventory.demo.Evidence.Kind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls the HTTP API. Without a final answer, it retries with the same key on the next node. Thread-safe. */
final class Client {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Integer> ports;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

    /** A request for a new reservation has no id yet. */
    private record Request(String key, Kind kind, String path, String json, String reservation) {}

    Client(List<Integer> ports) {
        this.ports = List.copyOf(ports);
    }

    void restock(int quantity) throws Exception {
        body(call("POST", "/restock", bolts(quantity).toString(), "restock"));
    }

    long available() throws Exception {
        return body(call("GET", "/available?item=bolt", "", "read")).asLong();
    }

    String reserve(int quantity, Duration hold) throws Exception {
        return sendNew(Kind.RESERVE, "/reserve", bolts(quantity).put("hold", hold.toString()), "")
                .reservation();
    }

    /** The reservation may expire first. The answer is recorded either way. */
    void confirm(String id) throws Exception {
        sendNew(Kind.CONFIRM, "/confirm", JSON.createObjectNode().put("id", id), id);
    }

    /** Sends every request again, like a client that has lost all answers. */
    void repeatAll() throws Exception {
        for (Request request : requests) {
            send(request);
        }
    }

    int requests() {
        return requests.size();
    }

    int retries() {
        return retries.get();
    }

    List<Answer> answers() {
        return List.copyOf(answers);
    }

    private static ObjectNode bolts(int quantity) {
        return JSON.createObjectNode().put("item", "bolt").put("quantity", quantity);
    }

    private Answer sendNew(Kind kind, String path, JsonNode json, String reservation) throws Exception {
        Request request = new Request(UUID.randomUUID().toString(), kind, path, json.toString(), reservation);
        Answer answer = send(request);
        requests.add(request);
        return answer;
    }

    private Answer send(Request request) throws Exception {
        HttpResponse<String> response = call("POST", request.path(), request.json(), request.key());
        boolean tooLate = request.kind() == Kind.CONFIRM && response.statusCode() == 409;
        String id = tooLate || response.statusCode() == 204
                ? request.reservation()
                : body(response).asText();
        Answer answer = new Answer(request.key(), request.kind(), id, !tooLate);
        answers.add(answer);
        return answer;
    }

    private HttpResponse<String> call(String method, String path, String json, String key) throws Exception {
        AtomicInteger node = new AtomicInteger(turn.getAndIncrement());
        return Await.value("an answer to " + method + " " + path, () -> {
            int port = ports.get(node.getAndIncrement() % ports.size());
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .method(method, BodyPublishers.ofString(json))
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", key)
                    .header("Request-Timeout", "14")
                    .timeout(Duration.ofSeconds(15))
                    .build();
            Optional<HttpResponse<String>> answer = attempt(request);
            if (answer.isEmpty()) {
                retries.incrementAndGet();
            }
            return answer;
        });
    }

    private Optional<HttpResponse<String>> attempt(HttpRequest request) throws InterruptedException {
        try {
            return Optional.of(http.send(request, BodyHandlers.ofString()))
                    .filter(response -> response.statusCode() != 503 && response.statusCode() != 504);
        } catch (IOException outcomeUnknown) {
            return Optional.empty();
        }
    }

    private static JsonNode body(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != 200) {
            throw new IllegalStateException(response + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
