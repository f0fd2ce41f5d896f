package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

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
                .build(Sums.class);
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

        HttpRequest events = asAlice(Requests.get(api, "/sums/events?limit=1")).build();
        try (Stream<String> stream = Requests.CLIENT
                .send(events, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            Iterator<String> lines = stream.iterator();
            readEvent(lines);
            join(groups.stop("sums"));
            readEvent(lines);
        }
        call("unavailable", 503, add(api, "1"));
    }

    private void errors(URI api) {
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
        call("failed", 500, Requests.get(api, "/sums?limit=0"));
    }

    /** Adds the next server-sent event as an object of its fields. */
    private void readEvent(Iterator<String> lines) {
        ObjectNode event = JsonNodeFactory.instance.objectNode();
        for (String line = lines.next(); !line.isEmpty() || !event.has("data"); line = lines.next()) {
            String[] field = line.split(": ?", 2);
            if (field[0].equals("data")) {
                event.set("data", JsonSurvey.parse(field[1]));
            } else if (!field[0].isEmpty()) {
                event.put(field[0], field[1]);
            }
        }
        survey.add("http event " + event.path("event").asText("message"), event);
    }

    private void call(String name, int status, HttpRequest.Builder request) {
        survey.request("http " + status + " " + name, status, asAlice(request));
    }

    private static HttpRequest.Builder add(URI api, String amount) {
        return Requests.post(api, "/add", "{\"amount\":" + amount + "}");
    }

    private static HttpRequest.Builder asAlice(HttpRequest.Builder request) {
        return request.header("Authorization", "Bearer alice");
    }
}
