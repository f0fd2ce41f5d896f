package io.murmuration.examples.bank.launcher;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.NodeState;
import io.murmuration.examples.bank.fleet.NodeState.ProcessState;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Collects each node's view in the format of the admin API's {@code views}. A node's own {@code views} would do while
 * that node runs, but the launcher also remembers the last views when all nodes are down, and knows why a node is
 * silent. Thread-safe.
 */
final class ViewCollector {
    static final String PATH = "/murmuration/groups/bank/views";

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration VIEW_WITHIN = Duration.ofSeconds(1);

    private final Fleet fleet;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** At most one entry for each node of the fleet. */
    private final Map<String, Seen> lastSeen = new ConcurrentHashMap<>();

    private record Seen(JsonNode view, long atNanos) {}

    ViewCollector(Fleet fleet) {
        this.fleet = fleet;
    }

    JsonNode collect(List<NodeState> nodes) {
        List<CompletableFuture<ObjectNode>> entries =
                nodes.stream().map(this::entry).toList();
        ObjectNode answer = MAPPER.createObjectNode().put("group", "bank").put("node", "bank up");
        ArrayNode views = answer.putArray("views");
        entries.forEach(entry -> views.add(entry.join()));
        return answer;
    }

    private CompletableFuture<ObjectNode> entry(NodeState node) {
        String id = node.spec().id();
        if (node.process() != ProcessState.RUNNING) {
            String why = node.process() == ProcessState.PAUSED
                    ? " is paused."
                    : " is not running; its log is " + fleet.log(id) + ".";
            return CompletableFuture.completedFuture(stale(id, id + why));
        }
        HttpRequest request = HttpRequest.newBuilder(node.spec().url().resolve("/murmuration/groups/bank/view"))
                .timeout(VIEW_WITHIN)
                .build();
        return http.sendAsync(request, BodyHandlers.ofString())
                .thenApply(response -> received(id, response))
                .orTimeout(VIEW_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> stale(id, id + " does not respond. It may still be starting."));
    }

    private ObjectNode received(String id, HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            return stale(id, id + " answered with status " + response.statusCode() + "; see " + fleet.log(id) + ".");
        }
        try {
            JsonNode view = MAPPER.readTree(response.body());
            lastSeen.put(id, new Seen(view, System.nanoTime()));
            return MAPPER.createObjectNode()
                    .put("node", id)
                    .put("ageMillis", 0)
                    .putNull("error")
                    .set("view", view);
        } catch (JsonProcessingException e) {
            return stale(id, "The answer from the port of " + id + " is not JSON.");
        }
    }

    private ObjectNode stale(String id, String error) {
        ObjectNode entry = MAPPER.createObjectNode().put("node", id).put("error", error);
        Seen seen = lastSeen.get(id);
        return seen == null
                ? entry.putNull("ageMillis").putNull("view")
                : entry.put("ageMillis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - seen.atNanos()))
                        .set("view", seen.view());
    }
}
