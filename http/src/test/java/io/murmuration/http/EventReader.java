package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads one stream of server-sent events. */
final class EventReader implements AutoCloseable {
    private final Wire wire;
    private final StringBuilder received = new StringBuilder();
    String lastId = "";

    EventReader(HttpServer server, String path, String... headers) throws IOException {
        wire = new Wire(server.port());
        assertThat(wire.send("GET", path, "", headers).receive().summary()).isEqualTo("200");
    }

    /** The data of the next event with this name. It skips only comments and events named start or offset. */
    JsonNode next(String name) throws IOException {
        while (received.indexOf("\n\n") < 0) {
            String chunk = wire.event();
            assertThat(chunk).as("the stream continues").isNotEmpty();
            received.append(chunk);
        }
        int end = received.indexOf("\n\n");
        Map<String, String> fields = new HashMap<>(Map.of("event", "message"));
        received.substring(0, end)
                .lines()
                .map(line -> line.split(": ?", 2))
                .forEach(field -> fields.put(field[0], field[1]));
        received.delete(0, end + 2);
        lastId = fields.getOrDefault("id", lastId);
        String event = fields.get("event");
        if (!fields.containsKey("data") || (event.matches("start|offset") && !event.equals(name))) {
            return next(name);
        }
        assertThat(fields).containsEntry("event", name);
        return Wire.JSON.readTree(fields.get("data"));
    }

    List<String> keys(int count) throws IOException {
        List<String> keys = new ArrayList<>();
        while (keys.size() < count) {
            keys.add(next("message").get("key").asText());
        }
        return keys;
    }

    /** The next events of {@link Diaries}. */
    List<String> notes(int count) throws IOException {
        List<String> notes = new ArrayList<>();
        while (notes.size() < count) {
            JsonNode event = next("message");
            notes.add(event.get("key").asText() + " " + event.at("/value/number"));
        }
        return notes;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
