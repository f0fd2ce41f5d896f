package io.murmuration.http;

import static io.murmuration.http.Wire.get;
import static io.murmuration.http.Wire.post;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The API of a machine of entities, as one group. Each test uses keys with its own prefix. */
class EntitiesTest {

    record Shelf(int items, Optional<String> label) {}

    sealed interface Change {
        String shelf();
    }

    record Stock(String shelf, int items, Optional<String> label) implements Change, Command<Shelf> {}

    record Remove(String shelf) implements Change, Command<Void> {}

    record ShelfOf(String shelf) implements Query<Shelf> {}

    record Shelves(String prefix, Optional<String> next) implements Query<Page<Shelf>> {}

    private static final StateMachine<Entities<Shelf>> MACHINE = Entities.startingFrom(
                    new Shelf(0, Optional.empty()), Change.class, Change::shelf)
            .fold(Stock.class, (shelf, stock) -> new Shelf(shelf.items() + stock.items(), stock.label()))
            .on(Remove.class, (shelf, remove, meta) -> Applied.of(shelf).delete())
            .answering(ShelfOf.class, ShelfOf::shelf, (shelf, query) -> shelf)
            .paging(
                    Shelves.class,
                    query -> KeyRange.withPrefix(query.prefix()).limitedTo(2).continuingAt(query.next()),
                    (page, query) -> page)
            .build();
    private static final GroupClient GROUP = TestNode.NODE.start(Group.of("shelves", MACHINE));
    private static final GroupClient SHARDS = TestNode.NODE.start(ShardedGroup.of(
            "sharded-shelves", MACHINE, ShardSettings.ofShards(3).withReplicationFactor(1)));

    private final Spy spy;
    private final HttpServer server;

    boolean isSharded() {
        return false;
    }

    EntitiesTest() {
        boolean sharded = isSharded();
        GroupClient shelves = sharded ? SHARDS : GROUP;
        shelves.ready().toCompletableFuture().join();
        spy = new Spy(shelves);
        server = TestNode.empty(spy.client(), "")
                .command(Stock.class)
                .command(Remove.class)
                .query(ShelfOf.class)
                .query(Shelves.class)
                .bind();
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Wire.Reply stock(String shelf, String... headers) throws IOException {
        return post(server.port(), "/stock", "{\"shelf\":\"" + shelf + "\",\"items\":1}", headers);
    }

    @Test
    void changesReadsAndDeletesOneEntity() throws IOException {
        String one = "200 {\"items\":1,\"label\":null}";
        assertThat(stock("one", "Idempotency-Key: once").summary()).isEqualTo(one);
        assertThat(stock("one", "Idempotency-Key: once").summary()).isEqualTo(one);
        assertThat(get(server.port(), "/shelf-of?shelf=one").summary()).isEqualTo(one);

        assertThat(post(server.port(), "/remove", "{\"shelf\":\"one\"}").status())
                .isEqualTo(204);

        assertThat(get(server.port(), "/shelf-of?shelf=one").json().get("items"))
                .hasToString("0");
    }

    @Test
    void aCommandWithAnInvalidKeyIsRejected() throws IOException {
        for (String key : List.of("", "k".repeat(5_000))) {
            Wire.Reply reply = stock(key);
            assertThat(reply.summary()).isEqualTo("409 rejected rejected");
            assertThat(reply.body()).contains("key");
        }
        assertThat(get(server.port(), "/shelf-of?shelf=").summary()).isEqualTo("200 {\"items\":0,\"label\":null}");
    }

    @Test
    void nextLeadsThroughAllPages() throws IOException {
        List<String> keys = List.of("page/a", "page/b", "page/c &+=?", "page/d", "page/\u00e9\ud83d\ude00");
        for (String key : keys) {
            stock(key);
        }
        stock("pagf");

        List<String> read = new ArrayList<>();
        JsonNode page = get(server.port(), "/shelves?prefix=page/").json();
        read.addAll(page.findValuesAsText("key"));
        while (!page.get("next").isNull()) {
            String next = URLEncoder.encode(page.get("next").asText(), UTF_8);
            page = get(server.port(), "/shelves?prefix=page/&next=" + next).json();
            read.addAll(page.findValuesAsText("key"));
        }

        assertThat(read).isEqualTo(keys);
        assertThat(page.get("entries")).hasSize(1);
    }

    @Test
    void aLongPollOfAnEntityOrAPageEndsWhenItChanges() throws IOException {
        for (String path : List.of("/shelf-of?shelf=poll", "/shelves?prefix=poll")) {
            String tag = get(server.port(), path + "&wait=0").headers().get("ETag");
            try (Wire poll = new Wire(server.port())) {
                spy.awaitWaiters(0);
                poll.send("GET", path + "&wait=30", "", "If-None-Match: " + tag);
                spy.awaitWaiters(1);
                stock("other");
                String changed = stock("poll").body();

                assertThat(poll.receive().summary()).startsWith("200").contains(changed);
            }
        }
    }

    @Test
    void theDocumentDescribesAPageWithItsEntity() throws IOException {
        stock("schema");
        JsonNode document = get(server.port(), "/openapi.json").json();
        String schema = "/paths/~1shelves/get/responses/200/content/application~1json/schema";
        String page = get(server.port(), "/shelves?prefix=schema").body();

        assertThat(document.at(schema + "/$ref").asText()).endsWith("/PageOfShelf");
        assertThat(OpenApiTest.errors(document, schema, page)).isEmpty();
        assertThat(OpenApiTest.errors(document, schema, page.replace("\"items\":1", "\"items\":true")))
                .isNotEmpty();
        assertThat(document.at("/paths/~1shelves/get/parameters"))
                .filteredOn(parameter -> parameter.path("name").asText().equals("next"))
                .singleElement()
                .satisfies(next -> {
                    assertThat(next.path("in").asText()).isEqualTo("query");
                    assertThat(next.path("required").asBoolean()).isFalse();
                });
    }
}
