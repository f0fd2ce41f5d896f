package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.ReplicaRole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One node's view of the group: the first event of its {@code /events}.
 *
 * @param json the event's data
 */
public record NodeView(JsonNode json) {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String DATA = "data: ";

    /**
     * Fetches one node's view.
     *
     * @param base its URL
     * @param timeout how long to wait
     * @return its view, or empty if the node does not respond
     */
    public static Optional<NodeView> of(URI base, Duration timeout) {
        HttpURLConnection connection = null;
        try {
            connection = (HttpURLConnection) base.resolve("/events").toURL().openConnection();
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            try (InputStream in = connection.getInputStream();
                    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
                String line = lines.readLine();
                while (line != null && !line.startsWith(DATA)) {
                    line = lines.readLine();
                }
                return line == null
                        ? Optional.empty()
                        : Optional.of(new NodeView(MAPPER.readTree(line.substring(DATA.length()))));
            }
        } catch (IOException unreachable) {
            return Optional.empty();
        } finally {
            if (connection != null) {
                connection.disconnect();
            }
        }
    }

    /**
     * The role of the node's replica.
     *
     * @return as in {@code Status}
     */
    public String role() {
        return json.path("role").asText("?");
    }

    /** {@return {@link #role} as a constant} */
    public ReplicaRole replicaRole() {
        return ReplicaRole.of(role());
    }

    /**
     * The node's name.
     *
     * @return as in {@code Status}
     */
    public String node() {
        return json.path("node").asText("?");
    }

    /**
     * The group's random id.
     *
     * @return empty if the node does not know it yet
     */
    public String groupId() {
        return json.path("groupId").asText("");
    }

    /** {@return whether this is the view of a sharded bank's node, which consists of {@link #replicas}} */
    public boolean isSharded() {
        return json.has("shards");
    }

    /** {@return the views of the replicas on a sharded bank's node, including one of the placement group} */
    public List<NodeView> replicas() {
        List<NodeView> replicas = new ArrayList<>();
        json.path("replicas").forEach(replica -> replicas.add(new NodeView(replica)));
        return replicas;
    }

    /** {@return whether this is the view of a shard's replica} */
    public boolean isShard() {
        return group().matches("bank-[0-9]+-of-[0-9]+");
    }

    /** {@return the group's name} */
    public String group() {
        return json.path("group").asText("");
    }

    /**
     * The leader, as far as the node knows.
     *
     * @return the leader's name, or empty
     */
    public String leader() {
        return json.path("leader").isTextual() ? json.path("leader").asText() : "";
    }

    /**
     * Returns a numeric field.
     *
     * @param name term, last, durable, commit, applied, logBytes or diskBytes
     * @return its value, or 0
     */
    public long number(String name) {
        return json.path(name).asLong(0);
    }

    /**
     * Returns a list of node names.
     *
     * @param name members, outgoing or learners
     * @return the names, possibly none
     */
    public List<String> names(String name) {
        List<String> names = new ArrayList<>();
        json.path(name).forEach(node -> names.add(node.asText()));
        return names;
    }

    /**
     * The membership change in progress.
     *
     * @return a sentence, or empty if there is none or the node is not the leader
     */
    public String change() {
        return json.path("change").isTextual() ? json.path("change").asText() : "";
    }

    /**
     * Why there is no leader, or why the replica does not participate.
     *
     * @return a sentence, or empty if the replica is healthy
     */
    public String why() {
        return json.path("why").isTextual() ? json.path("why").asText() : "";
    }
}
