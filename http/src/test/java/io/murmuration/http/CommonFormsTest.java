package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.http.json.Shape;
import io.murmuration.http.json.Shapes;
import io.murmuration.http.json.StrictJson;
import io.murmuration.http.json.Types;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The API reads what common clients send, and gives them and their proxies the headers that they need. */
final class CommonFormsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lang.Long           | 10                                  | "10"
            lang.Long           | 9007199254740993                    | "9007199254740993"
            lang.Long           | -9223372036854775808                | "-9223372036854775808"
            lang.Long           | 1200.0                              | "1200"
            lang.Long           | 1e+06                               | "1000000"
            lang.Long           | -0.0                                | "0"
            lang.Integer        | "+07"                               | 7
            lang.Integer        | 3.0                                 | 3
            lang.Double         | "0.5"                               | 0.5
            lang.Boolean        | "True"                              | true
            math.BigDecimal     | 0.10                                | "0.10"
            math.BigDecimal     | 0.12345678901234567890123           | "0.12345678901234567890123"
            math.BigDecimal     | ".5"                                | "0.5"
            math.BigInteger     | 18446744073709551616                | "18446744073709551616"
            time.Instant        | "2030-01-31t12:00:00z"              | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T12:00Z"                 | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31 13:00:00+01"            | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31 13:00:00 +0100"         | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31 12:00:00 UTC"           | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T13:00:00 01:00"         | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T12:00:00-00:00"         | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T12:00:00,0000000000Z"   | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T06:30:00-0530"          | "2030-01-31T12:00:00Z"
            time.Instant        | "2030-01-31T12:00:30+00:00:30"      | "2030-01-31T12:00:00Z"
            time.Instant        | "+1000000000-12-31T23:59:59Z"       | "+1000000000-12-31T23:59:59Z"
            time.OffsetDateTime | "2030-01-31 12:00:00.5+0100"        | "2030-01-31T12:00:00.5+01:00"
            time.ZonedDateTime  | "2030-01-31 12:00Z"                 | "2030-01-31T12:00:00Z"
            time.LocalDateTime  | "2030-01-31 12:00"                  | "2030-01-31T12:00:00"
            util.UUID           | "123E4567E89B42D3A456426614174000"  | "123e4567-e89b-42d3-a456-426614174000"
            """)
    void readsExactly(String type, String sent, String written) throws Exception {
        assertThat(rewritten(Class.forName("java." + type), sent)).isEqualTo(written);
    }

    @Test
    void readsBothAlphabetsOfBase64AndItsLineBreaks() throws IOException {
        assertThat(rewritten(byte[].class, "\"-_-_\\r\\nAQ\"")).isEqualTo("\"+/+/AQ==\"");
    }

    @Test
    void readsTheUrlsOfBrowsersAndLibraries() throws IOException {
        try (HttpServer server = TestNode.api("").bind()) {
            assertThat(Wire.get(
                                    server.port(),
                                    "/echo?name=a|b^c;d&numbers[]=1&numbers%5B%5D=02&flag=on"
                                            + "&point={%22x%22:1,%22y%22:2}")
                            .body())
                    .isEqualTo("{\"name\":\"a|b^c;d\",\"numbers\":[1,2],\"flag\":true,\"point\":{\"x\":1,\"y\":2}}");
            assertThat(Wire.get(server.port(), "/echo?name=null&flag=null&point=null")
                            .body())
                    .isEqualTo("{\"name\":\"null\",\"numbers\":[],\"flag\":null,\"point\":null}");
            assertThat(Wire.get(server.port(), "/echo?name=&flag=&point=").body())
                    .isEqualTo("{\"name\":\"\",\"numbers\":[],\"flag\":null,\"point\":null}");
        }
    }

    @Test
    void aQueryByPostHasItsFieldsInTheBody() throws IOException {
        String echo = "{\"name\":\"a\",\"numbers\":[1],\"flag\":null,\"point\":{\"x\":1,\"y\":2}}";
        HttpApi api = TestNode.api("").authorizing((caller, request) -> request instanceof Counters.Echo);
        try (HttpServer server = api.bind()) {
            assertThat(Wire.post(server.port(), "/echo", echo).body()).isEqualTo(echo);
            assertThat(Wire.post(server.port(), "/echo", echo, "Content-Type: application/vnd.api+json")
                            .body())
                    .isEqualTo(echo);
            assertThat(Wire.post(server.port(), "/echo?name=b", echo).body()).contains("400", "JSON body");
            assertThat(Wire.post(server.port(), "/value-of", "{\"name\":\"a\"}").status())
                    .isEqualTo(403);
            assertThat(OpenApiTest.errors(
                            Wire.JSON.readTree(api.openApi()),
                            "/paths/~1echo/post/requestBody/content/application~1json/schema",
                            echo))
                    .isEmpty();
        }
    }

    @Test
    void anEventStreamTellsNginxNotToBuffer() throws IOException {
        try (HttpServer server = TestNode.api("").bind()) {
            assertThat(Wire.get(server.port(), "/value-of/events?name=a").headers())
                    .containsEntry("X-Accel-Buffering", "no");
        }
    }

    @Test
    void everyRefusalOfCredentialsHasAChallenge() throws IOException {
        String basic = "Basic realm=\"shop\"";
        assertThat(challengeOf(TestNode.api("").authenticating(request -> Optional.empty())))
                .isEqualTo("Custom");
        assertThat(challengeOf(TestNode.api("").authenticating(basic, request -> Optional.empty())))
                .isEqualTo(basic);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestNode.api("").authenticating("Basic a\r\nX: b", request -> Optional.empty()));
    }

    private static String challengeOf(HttpApi api) throws IOException {
        try (HttpServer server = api.bind()) {
            return Wire.get(server.port(), "/value-of?name=a").headers().get("WWW-Authenticate");
        }
    }

    private static String rewritten(Class<?> type, String json) throws IOException {
        Shape shape = Shapes.ofRequests().of(Types.of(type), "value");
        return new String(StrictJson.write(shape, shape.read(StrictJson.parse(UTF_8.encode(json)))), UTF_8);
    }
}
