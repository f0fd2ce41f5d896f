package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.SurveyedShelves.Book;
import io.murmuration.compatibility.release.SurveyedShelves.Books;
import io.murmuration.compatibility.release.SurveyedShelves.Borrow;
import io.murmuration.compatibility.release.SurveyedShelves.Put;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** The part of {@link JsonSurvey} that calls a generated API with each kind of operation, value and error. */
record HttpApiSurvey(JsonSurvey survey) {
    private static final String VALUES = """
            {"count": 1, "id": "2", "ratio": 0.5, "flag": true, "price": "9.95", "huge": "3", "letter": "c",
             "uuid": "00000000-0000-0000-0000-000000000001", "bytes": "AQI=", "at": "2030-01-31T12:00:00Z",
             "ttl": "PT30S", "day": "2030-01-31", "color": "RED", "present": "x", "absent": null, "byKey": {"7": 1},
             "marks": [{"type": "Circle", "radius": 1}, {"type": "Color", "value": "RED"}]}""";

    sealed interface Mark {}

    record Circle(int radius) implements Mark {}

    enum Color implements Mark {
        RED
    }

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Values(
            int count,
            long id,
            double ratio,
            boolean flag,
            BigDecimal price,
            BigInteger huge,
            char letter,
            UUID uuid,
            byte[] bytes,
            Instant at,
            Duration ttl,
            LocalDate day,
            Color color,
            Optional<String> present,
            Optional<String> absent,
            Map<Long, Integer> byKey,
            List<Mark> marks) {}

    sealed interface Change {}

    record Echo(Values values) implements Change, Command<Values> {}

    record Add(int amount) implements Change, Command<Long>, Rejects<Circle> {}

    record Enter() implements Change, Command<Long> {}

    record Divide(double by) implements Change, Command<Double> {}

    record Sums(int limit) implements Query<Page<Long>> {}

    /** Its answer throws. */
    record Broken() implements Query<Long> {}

    private static StateMachine<Entities<Long>> machine() {
        return Entities.startingFrom(0L, Change.class, change -> "sum")
                .on(Echo.class, (sum, echo, meta) -> Applied.of(sum, echo.values))
                .on(
                        Add.class,
                        (sum, add, meta) -> add.amount < 0
                                ? Applied.rejectedWith(sum, new Circle(1))
                                : Applied.of(sum + add.amount, sum))
                .fold(Enter.class, (sum, enter) -> sum + 1)
                .on(Divide.class, (sum, divide, meta) -> Applied.of(sum, sum / divide.by))
                .paging(Sums.class, sums -> KeyRange.all().limitedTo(sums.limit), (page, sums) -> page)
                .answering(Broken.class, broken -> "sum", (sum, broken) -> Long.valueOf("broken"))
                .build();
    }

    void run(MurmurationNode node) throws Exception {
        Murmuration groups = Murmuration.get(node.system());
        GroupClient sums = groups.host().create(Group.of("sums", machine()), List.of("n1"), List::of);
        URI api = HttpApi.of(node.system(), sums)
                .command(Echo.class)
                .command(Add.class)
                .commandWhen(Divide.class, divide -> new Sums(1), page -> true)
                .commandThenAwait(Enter.class, Sums.class, (enter, sum) -> new Sums(1), page -> true)
                .query(Sums.class)
                .query(Broken.class)
                .bearerTokens(Optional::of)
                .authorizing((caller, request) -> caller.equals("alice"))
                .bind()
                .uri();
        call("OpenAPI", 200, Requests.get(api, "/openapi.json"));
        call("record", 200, Requests.post(api, "/echo", "{\"values\":" + VALUES + "}"));
        call("long", 200, add(api, "1").header("Idempotency-Key", "used"));
        call("commandWhen", 200, Requests.post(api, "/divide", "{\"by\":3}"));
        call("commandThenAwait", 200, Requests.post(api, "/enter", "").header("Idempotency-Key", "enter"));
        call("page", 200, Requests.get(api, "/sums?limit=1"));
        call("long poll", 200, Requests.get(api, "/sums?limit=1&wait=1"));
        errors(api);

        try (Stream<String> stream = events(api, "/sums/events?limit=1")) {
            Iterator<String> lines = stream.iterator();
            survey.addEvent("http event ", lines);
            join(groups.stop("sums"));
            survey.addEvent("http event ", lines);
        }
        call("unavailable", 503, add(api, "1"));
    }

    private void errors(URI api) throws IOException {
        call("invalid", 400, add(api, "true"));
        survey.request("http 401 unauthenticated", 401, add(api, "1"));
        survey.request("http 403 forbidden", 403, add(api, "1").header("Authorization", "Bearer bob"));
        call("cross-origin", 403, add(api, "1").header("Origin", "http://other.example"));
        call("not-found", 404, Requests.get(api, "/unknown"));
        call("wrong-method", 405, Requests.get(api, "/add"));
        call("rejected", 409, add(api, "-1"));
        call("reply-lost", 410, Requests.post(api, "/divide", "{\"by\":0}"));
        call("not-json", 415, add(api, "1").setHeader("Content-Type", "text/plain"));
        call("key-reused", 422, add(api, "2").header("Idempotency-Key", "used"));
        call("failed", 500, Requests.get(api, "/broken"));
        addOutcome("page with limit 0", Requests.get(api, "/sums?limit=0"));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write("{\"amount\":1}".getBytes(StandardCharsets.UTF_8));
        }
        addOutcome(
                "gzip body",
                add(api, "1")
                        .header("Content-Encoding", "gzip")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(packed.toByteArray())));
    }

    void readTablesAndFeed(MurmurationNode node, GroupClient shelves) throws Exception {
        URI api = HttpApi.of(node.system(), shelves)
                .command(Put.class)
                .commandThenAwait(
                        Borrow.class, Books.class, (borrow, loans) -> new Books(false, Optional.empty()), page -> false)
                .query(Books.class)
                .feedWithState("added", Book.class)
                .bind()
                .uri();
        call("OpenAPI of tables and a feed", 200, Requests.get(api, "/openapi.json"));
        call(
                "rejected with a key",
                409,
                Requests.post(api, "/put", "{\"shelf\":\"top\",\"title\":\"a\"}")
                        .header("Idempotency-Key", "twice"));
        JsonNode next = call("page of rows", 200, Requests.get(api, "/books?descending=false"))
                .get("next");
        call("query by POST", 200, Requests.post(api, "/books", "{\"descending\":false,\"next\":" + next + "}"));
        addOutcome(
                "position of another range",
                Requests.post(api, "/books", "{\"descending\":true,\"next\":" + next + "}"));
        readFeed(api, "oldest", "message");
        readFeed(api, "state", "state-end");
        call("offset-trimmed", 410, Requests.get(api, "/added?shard=0"));
        call("offset-lost", 410, Requests.get(api, "/added?shard=0&after=4-0000000000000001"));
        waitWithConnectionClose(api);
    }

    private void readFeed(URI api, String after, String lastEvent) throws Exception {
        try (Stream<String> stream = events(api, "/added?shard=0&after=" + after)) {
            survey.addEventsUntil(lastEvent, "http feed event ", stream.iterator());
        }
    }

    /** The JDK's client refuses to send that header. The body follows when the server has read the headers. */
    private void waitWithConnectionClose(URI api) throws IOException {
        String body = "{\"reader\":\"bob\"}";
        String head = """
                POST /borrow?wait=1 HTTP/1.1
                Host: %s
                Connection: close
                Expect: 100-continue
                Idempotency-Key: close
                Content-Type: application/json
                Content-Length: %d

                """.formatted(api.getAuthority(), body.length());
        try (Socket socket = new Socket(api.getHost(), api.getPort())) {
            socket.setSoTimeout((int) FixtureNode.TIMEOUT.toMillis());
            Iterator<Integer> statuses = new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .filter(line -> line.startsWith("HTTP/"))
                    .map(line -> Integer.valueOf(line.split(" ", -1)[1]))
                    .iterator();
            socket.getOutputStream().write(head.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(statuses.next()).isEqualTo(100);
            socket.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            survey.addCode("http wait with Connection close", statuses.next());
        }
    }

    /** For a request whose status differs between releases. */
    private void addOutcome(String name, HttpRequest.Builder request) {
        HttpResponse<String> response = Requests.send(asAlice(request)).join();
        survey.addCode("http " + name, response.statusCode());
        survey.add("http " + name, ((ObjectNode) JsonSurvey.parse(response.body())).retain("type", "outcome"));
    }

    private static Stream<String> events(URI api, String target) throws Exception {
        return Requests.CLIENT
                .send(asAlice(Requests.get(api, target)).build(), HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    private JsonNode call(String name, int status, HttpRequest.Builder request) {
        return survey.request("http " + status + " " + name, status, asAlice(request));
    }

    private static HttpRequest.Builder add(URI api, String amount) {
        return Requests.post(api, "/add", "{\"amount\":" + amount + "}");
    }

    private static HttpRequest.Builder asAlice(HttpRequest.Builder request) {
        return request.header("Authorization", "Bearer alice");
    }
}
