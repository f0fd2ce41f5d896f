package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Page;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a release held in a group or service of {@link Card}s, and what it still owed. It is stored as JSON beside the
 * data, so the component names must not change.
 *
 * @param pending the bookings that timers, effects and sent commands have yet to make
 * @param calls the HTTP requests with an idempotency key
 */
record CardsRecording(Map<String, Card> cards, List<Card.Book> pending, List<Call> calls) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The outcome is the status with the reply or the typed rejection. The header includes any quotes. */
    record Call(String header, String body, String outcome) {}

    static CardsRecording read(Path directory, String name) throws IOException {
        return JSON.readValue(directory.resolve(name + ".json").toFile(), CardsRecording.class);
    }

    void write(Path directory, String name) throws IOException {
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(name + ".json").toFile(), this);
    }

    /** The stored key depends on the caller, who is anonymous for the group and has a name for the service. */
    static URI serve(MurmurationNode node, GroupClient client) {
        HttpApi api = HttpApi.of(node.system(), client).command(Card.Book.class);
        return (client instanceof ShardedService ? api.authenticating(request -> Optional.of("alice")) : api)
                .bind()
                .uri();
    }

    static Call call(URI server, String header, String body) throws IOException {
        return call(server, "/book", header, body);
    }

    static Call call(URI server, String route, String header, String body) throws IOException {
        HttpResponse<String> response = Requests.send(
                        Requests.post(server, route, body).header("Idempotency-Key", header))
                .join();
        JsonNode json = JSON.readTree(response.body());
        return new Call(
                header, body, response.statusCode() + " " + (json.has("rejection") ? json.get("rejection") : json));
    }

    static Map<String, Card> cardsOf(GroupClient client) {
        List<Page<Card>> pages = client instanceof ShardedService service
                ? join(service.queryAll(new Card.All())).perShard()
                : List.of(join(client.query(new Card.All())));
        Map<String, Card> cards = new TreeMap<>();
        for (Page<Card> page : pages) {
            assertThat(page.next()).isEmpty();
            page.entries()
                    .forEach(entry ->
                            assertThat(cards.put(entry.key(), entry.entity())).isNull());
        }
        return cards;
    }
}
