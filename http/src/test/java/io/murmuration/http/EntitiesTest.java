package io.murmuration.http;

import static io.murmuration.http.Wire.get;
import static io.murmuration.http.Wire.post;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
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

    record Fill(String shelf, int limit) implements Change, Command<Void> {}

    record First(Optional<String> prefix, int limit) implements Query<Page<Shelf>> {}

    record BoxesOf(String shelf, Optional<String> prefix, int limit) implements Query<RowPage<Integer>> {}

    record Boxes(boolean down, int limit, Optional<String> next) implements Query<RowPage<Integer>> {
        RowRange<Integer> range() {
            return (down ? SIZE.all().descending() : SIZE.all())
                    .limitedTo(limit)
                    .continuingAt(next);
        }
    }

    private static final Table<Integer> BOXES = Table.of("boxes", Integer.class);
    private static final Index<Integer, Integer> SIZE = BOXES.index("size", size -> size);
    private static final StateMachine<Entities<Shelf>> MACHINE = Entities.startingFrom(
                    new Shelf(0, Optional.empty()), Change.class, Change::shelf)
            .fold(Stock.class, (shelf, stock) -> new Shelf(shelf.items() + stock.items(), stock.label()))
            .on(Remove.class, (shelf, remove, meta) -> Applied.of(shelf).delete())
            .answering(ShelfOf.class, ShelfOf::shelf, (shelf, query) -> shelf)
            .paging(
                    Shelves.class,
                    query -> KeyRange.withPrefix(query.prefix()).limitedTo(2).continuingAt(query.next()),
                    (page, query) -> page)
            .table(BOXES)
            .index(SIZE)
            .onRows(Fill.class, (shelf, rows, fill, meta) -> {
                rows.put(
                        BOXES,
                        "box",
                        rows.page(BOXES.all().limitedTo(fill.limit())).entries().size());
                return Applied.of(shelf);
            })
            .paging(
                    First.class,
                    query -> KeyRange.withPrefix(query.prefix().orElse(null)).limitedTo(query.limit()),
                    (page, query) -> page)
            .answeringRows(
                    BoxesOf.class,
                    BoxesOf::shelf,
                    (shelf, rows, query) -> rows.page(
                            BOXES.withPrefix(query.prefix().orElse(null)).limitedTo(query.limit())))
            .pagingRows(Boxes.class, Boxes::range, (page, query) -> page)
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
                .command(Fill.class)
                .query(First.class)
                .query(BoxesOf.class)
                .query(Boxes.class)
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
    void logsTheAuthenticatedCallerWithAndWithoutAKey() throws IOException {
        List<String> callers = new ArrayList<>();
        try (HttpServer guarded = TestNode.empty(isSharded() ? SHARDS : GROUP, "")
                .bearerTokens(token -> Optional.of("user-" + token))
                .recordingCallers()
                .command(Remove.class)
                .bind()) {
            for (String header : List.of("Accept: */*", "Idempotency-Key: \"quoted\"")) {
                UUID token = UUID.randomUUID();
                callers.add("user-" + token);
                assertThat(post(
                                        guarded.port(),
                                        "/remove",
                                        "{\"shelf\":\"none\"}",
                                        header,
                                        "Authorization: Bearer " + token)
                                .status())
                        .isEqualTo(204);
            }
        }

        Path data = Path.of(TestNode.NODE.system().settings().config().getString("murmuration.data-dir"));
        try (Stream<Path> files = Files.list(data.resolve("journal"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                callers.removeIf(Files.readString(file, StandardCharsets.ISO_8859_1)::contains);
            }
        }
        assertThat(callers).as("the callers that the journal lacks").isEmpty();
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
    void anInvalidRangeIsTheCallersMistake() throws IOException {
        for (String path : List.of(
                "/first?prefix=a&limit=0",
                "/first?prefix=a&limit=-1&wait=1",
                "/first/events?prefix=a&limit=0",
                "/first?prefix=a&limit=2147483648",
                "/first?limit=1",
                "/boxes-of?shelf=a&limit=1",
                "/boxes-of?shelf=a&prefix=b&limit=0",
                "/boxes?down=0&limit=0",
                "/boxes?down=0&limit=1&next=x",
                "/boxes?down=0&limit=1&next=ff")) {
            assertThat(get(server.port(), path).summary()).as(path).isEqualTo("400 invalid not-applied");
        }
        assertThat(get(server.port(), "/first?prefix=a&limit=2147483647").status())
                .isEqualTo(200);
        assertThat(fill("unfilled", 0).summary()).isEqualTo("400 invalid rejected");
        assertThatThrownBy(spy.client().query(new First(Optional.of(""), 0)).toCompletableFuture()::join)
                .hasMessageEndingWith("it must be at least 1.");
    }

    private Wire.Reply fill(String shelf, int limit) throws IOException {
        return post(server.port(), "/fill", "{\"shelf\":\"" + shelf + "\",\"limit\":" + limit + "}");
    }

    @Test
    void aPositionOfRowsContinuesOnlyItsOwnList() throws IOException {
        for (String shelf : List.of("box/a", "box/b", "box/c")) {
            fill(shelf, 1);
        }
        String next =
                get(server.port(), "/boxes?down=1&limit=1").json().get("next").asText();

        assertThat(get(server.port(), "/boxes?down=1&limit=5&next=" + next)
                        .json()
                        .findValuesAsText("entity"))
                .containsExactly("box/b", "box/a");
        assertThat(get(server.port(), "/boxes?down=0&limit=5&next=" + next).body())
                .contains("400", "does not belong to this list");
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
