package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.PMap;

/** The document describes what the server reads and writes, and nothing else. */
final class OpenApiTest {
    private static final String STORE = "/paths/~1store/post";
    private static final String JSON = "/content/application~1json/schema";

    /** With numbers for the longs. */
    private static final String AS_INPUT = Everything.JSON.replaceAll("\"(-?[0-9]{1,19})\"(?!:)", "$1");

    private final HttpApi api = TestNode.api("").bearerTokens(Optional::of);

    sealed interface Result<T> {}

    record Success<T>(T value) implements Result<T> {}

    record Problem(String text) {}

    record Point(PMap<String, Everything.Point> others) {}

    record Generic(List<? extends Problem> problems) implements Command<Result<Point>> {}

    @Test
    void realResponsesMatchTheirSchemas() throws IOException {
        String token = "Authorization: Bearer alice";
        String store = "{\"name\":\"schema\",\"value\":" + AS_INPUT + "}";
        String problem = "/content/application~1problem+json/schema";
        try (HttpServer server = api.bind()) {
            JsonNode document = Wire.get(server.port(), "/openapi.json").json();
            String stored = Wire.post(server.port(), "/store", store, token).body();
            String rejected = Wire.post(server.port(), "/add", Wire.add("none", -1), token)
                    .body();
            String invalid = Wire.post(server.port(), "/add", "{}", token).body();

            assertThat(errors(document, STORE + "/requestBody" + JSON, store)).isEmpty();
            assertThat(errors(document, STORE + "/responses/200" + JSON, stored))
                    .isEmpty();
            assertThat(errors(document, "/paths/~1add/post/responses/409" + problem, rejected))
                    .isEmpty();
            assertThat(errors(document, "/paths/~1add/post/responses/409" + problem, rejected.replace("\"0\"", "0")))
                    .isNotEmpty();
            assertThat(errors(document, "/paths/~1add/post/responses/400" + problem, invalid))
                    .isEmpty();
        }
    }

    @Test
    void theSchemaOfAReplyRefusesWhatTheServerNeverWrites() throws IOException {
        JsonNode document = Wire.JSON.readTree(api.openApi());
        String[][] edits = {
            {"\"9007199254740993\"", "9007199254740993"},
            {"\"0.10\"", "0.10"},
            {"\"flag\":true,", ""},
            {"\"flag\":true", "\"flag\":null"},
            {"-128", "-129"},
            {"\"type\":\"Point\",", ""},
            {"GREEN", "BLUE"},
            {"\"RED\":null", "\"BLUE\":null"},
            {"\"7\":", "\"seven\":"},
            {"\"b\",\"a\"", "\"a\",\"a\""}
        };
        for (String[] edit : edits) {
            assertThat(errors(document, STORE + "/responses/200" + JSON, Everything.JSON.replace(edit[0], edit[1])))
                    .as(edit[1])
                    .isNotEmpty();
        }
    }

    @Test
    void onlyTheTypesOfRepliesAllowNewFields() throws IOException {
        JsonNode document = Wire.JSON.readTree(api.openApi());
        String later = Everything.JSON.replaceAll("\"(numbers|flag|x|parts|value)\":", "\"more\":1,$0");
        String request = "{\"more\":1,\"name\":\"a\",\"value\":" + AS_INPUT + "}";

        assertThat(errors(document, STORE + "/responses/200" + JSON, later)).isEmpty();
        assertThat(errors(document, STORE + "/requestBody" + JSON, request)).hasSize(1);
    }

    @Test
    void describesOnlyWhatIsNamed() throws IOException {
        String text = api.openApi();
        JsonNode document = Wire.JSON.readTree(text);

        assertThat(text).doesNotContain("SecretReset", "secret-reset", "Change", "io.murmuration");
        assertThat(text).contains("Adds to a counter.", "The counter.").isEqualTo(api.openApi());
        assertThat(document.findValuesAsText("operationId")).contains("add", "valueOf", "valueOfEvents");
        assertThat(document.at("/components/securitySchemes/bearer/scheme").asText())
                .isEqualTo("bearer");
        assertThat(document.findValuesAsText("$ref"))
                .allMatch(reference -> document.at(reference.substring(1)).isObject());
    }

    @Test
    void typesWithOneNameGetTheirOwnSchemas() throws IOException {
        JsonNode document = Wire.JSON.readTree(TestNode.empty(TestNode.NODE.client("generic", Generic.class, null), "")
                .command(Generic.class)
                .openApi());
        String post = "/paths/~1generic/post";

        assertThat(errors(document, post + "/requestBody" + JSON, "{\"problems\":[{\"text\":\"a\"}]}"))
                .isEmpty();
        assertThat(errors(
                        document,
                        post + "/responses/200" + JSON,
                        "{\"type\":\"Success\",\"value\":{\"others\":{\"a\":{\"x\":1,\"y\":2}}}}"))
                .isEmpty();
    }

    @Test
    void thePageNeedsOnlyFilesOfThisServer() throws IOException {
        try (HttpServer server = api.bind()) {
            Wire.Reply page = Wire.get(server.port(), "/docs/");
            List<String> files = Pattern.compile("(?:src|href)=\"([\\w.-]+)\"")
                    .matcher(page.body())
                    .results()
                    .map(match -> match.group(1))
                    .toList();

            assertThat(page.headers().get("Content-Security-Policy")).startsWith("default-src 'self'");
            assertThat(files).hasSize(3);
            for (String file : files) {
                assertThat(Wire.get(server.port(), "/docs/" + file).status()).isEqualTo(200);
            }
        }
    }

    @Test
    void theExamplesAreValidRequests() throws IOException {
        try (HttpServer server = TestNode.empty(TestNode.COUNTERS, "")
                .command(Counters.Store.class)
                .query(Counters.Echo.class)
                .bind()) {
            assertExamplesAreValid(server);
        }
    }

    static void assertExamplesAreValid(HttpServer server) throws IOException {
        JsonNode document = Wire.get(server.port(), "/openapi.json").json();
        List<String> paths = document.get("paths")
                .propertyStream()
                .filter(path -> path.getValue().has("post"))
                .map(Map.Entry::getKey)
                .toList();
        assertThat(paths).isNotEmpty();
        for (String path : paths) {
            String content = "/paths/~1" + path.substring(1) + "/post/requestBody/content/application~1json";
            String example = document.requiredAt(content + "/example").toString();
            assertThat(errors(document, content + "/schema", example)).isEmpty();
            assertThat(Wire.post(server.port(), path, example).summary())
                    .as(example)
                    .startsWith("200 ");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Accept: */*                                | http://127.0.0.1:PORT/v1
        X-Forwarded-Host: a.example, b.example     | http://a.example/v1
        X-Forwarded-Prefix: /shop/                 | http://127.0.0.1:PORT/shop/v1
        Forwarded: proto=https;host="a.example:81" | https://a.example:81/v1
        X-Forwarded-Host: a"b                      | .
        """)
    void theFirstServerIsTheOneThatTheCallerSees(String header, String url) throws IOException {
        Route route = api.route();
        try (HttpServer server = TestNode.api("").bind(Directives.pathPrefix("v1", () -> route))) {
            assertThat(Wire.get(server.port(), "/v1/openapi.json", header)
                            .json()
                            .at("/servers/0/url")
                            .asText())
                    .isEqualTo(url.replace("PORT", "" + server.port()));
        }
    }

    @Test
    void tellsHowLongKeysAreRetained() {
        assertThat(api.openApi()).contains("retained for 24 hours", "\"x-idempotency-key-retention-seconds\" : 86400");
    }

    @Test
    void omitsWhatCanNeverBeServedButStillStarts() throws IOException {
        GroupClient sharded = TestNode.NODE.start(ShardedGroup.of(
                        "unrouted",
                        Counters.machine(),
                        Counters.Change.class,
                        Counters.Change::name,
                        new ShardSettings(1, 1))
                .routing(Counters.Reached.class, Counters.Reached::name));
        GroupClient remote = TestNode.NODE.client("elsewhere", Counters.Change.class, Counters.Reached.class);
        for (GroupClient client : List.of(sharded, remote)) {
            try (HttpServer server = TestNode.empty(client, "")
                    .command(Counters.Clear.class)
                    .query(Counters.ValueOf.class)
                    .query(Counters.Reached.class)
                    .commandThenAwait(
                            Counters.Add.class,
                            JobQueue.Length.class,
                            (add, sum) -> new JobQueue.Length(),
                            length -> true)
                    .bind()) {
                assertThat(Wire.get(server.port(), "/openapi.json")
                                .json()
                                .get("paths")
                                .fieldNames())
                        .toIterable()
                        .containsExactly("/clear", "/reached", "/reached/events");
                assertThat(Wire.get(server.port(), "/value-of?name=a").status()).isEqualTo(422);
            }
        }
    }

    @Test
    void aCallerCanPreferTextWithoutQuotes() throws IOException {
        try (HttpServer server = TestNode.api("").bind()) {
            String prefer = "Prefer: respond-async, unquoted";
            Wire.Reply reply = Wire.post(server.port(), "/add", Wire.add("unquoted", 5), prefer);

            assertThat(reply.body()).isEqualTo("5");
            assertThat(reply.headers().get("Content-Type")).startsWith("text/plain");
            assertThat(Wire.get(server.port(), "/reached?name=unquoted&goal=6&wait=0", prefer)
                            .body())
                    .isEmpty();
            assertThat(Wire.get(server.port(), "/echo?name=a", prefer).json().has("name"))
                    .isTrue();
        }
    }

    static List<?> errors(JsonNode document, String pointer, String value) throws IOException {
        ObjectNode schema = document.at(pointer).deepCopy();
        schema.set("components", document.get("components"));
        return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(schema)
                .validate(Wire.JSON.readTree(value));
    }
}
