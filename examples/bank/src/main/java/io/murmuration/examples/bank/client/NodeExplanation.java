package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One node's diagnosis of the group, from its {@code /explain}.
 *
 * @param json the response body
 */
public record NodeExplanation(JsonNode json) {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /**
     * Fetches one node's diagnosis.
     *
     * @param base its URL
     * @param timeout how long to wait
     * @return the diagnosis, or empty if the node does not respond
     */
    public static Optional<NodeExplanation> of(URI base, Duration timeout) {
        HttpURLConnection connection = null;
        try {
            connection = (HttpURLConnection) base.resolve("/explain").toURL().openConnection();
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            try (InputStream in = connection.getInputStream()) {
                return Optional.of(new NodeExplanation(MAPPER.readTree(in)));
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
     * Returns the node's name.
     *
     * @return as in {@code Explanation}
     */
    public String node() {
        return json.path("node").asText("?");
    }

    /**
     * Returns the diagnosis as text for an operator.
     *
     * @return a sentence for each finding, or the summary if there are none
     */
    public List<String> sentences() {
        if (json.path("well").asBoolean(false)) {
            return List.of("Node " + node() + " found no problems: "
                    + json.path("summary").asText());
        }
        List<String> sentences = new ArrayList<>();
        json.path("findings")
                .forEach(finding -> sentences.add(finding.path("sentence").asText()));
        return Collections.unmodifiableList(sentences);
    }
}
