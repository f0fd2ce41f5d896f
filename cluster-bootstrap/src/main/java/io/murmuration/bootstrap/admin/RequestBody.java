package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.murmuration.Membership;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;

/** The JSON body of an admin request. Parsing is strict, so that a misspelled field is not taken as missing. */
final class RequestBody {
    private static final int BYTES_MAX = 64 << 10;
    private static final long READ_MILLIS = 10_000;
    private static final String TIMEOUT = "timeoutMillis";
    private static final long TIMEOUT_MILLIS_MAX = Duration.ofDays(1).toMillis();
    private static final ObjectMapper MAPPER = JsonMapper.builder(
                    Parsers.json(StreamReadConstraints.builder().build()))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final JsonNode fields;

    private RequestBody(JsonNode fields) {
        this.fields = fields;
    }

    /**
     * Requires the JSON media type even without a body. A browser sends that type to another site only after a CORS
     * preflight, so a web page cannot make use of an operator's client certificate.
     *
     * @return completed on a thread that may block
     */
    static CompletionStage<RequestBody> read(HttpRequest request, ActorSystem system) {
        return read(request, system, BYTES_MAX);
    }

    static CompletionStage<RequestBody> read(HttpRequest request, ActorSystem system, int bytesMax) {
        if (!request.entity().getContentType().mediaType().equals(MediaTypes.APPLICATION_JSON)) {
            throw new ApiException(415, "bad_request", "Send admin requests with Content-Type: application/json.");
        }
        if (!request.entity().isKnownEmpty() && namesEncoding(request)) {
            throw new ApiException(415, "bad_request", "Send admin requests uncompressed, without Content-Encoding.");
        }
        return request.entity()
                .withSizeLimit(bytesMax)
                .toStrict(READ_MILLIS, system)
                .handleAsync(
                        (entity, failure) -> {
                            if (failure != null) {
                                throw unreadable(ApiException.unwrap(failure), bytesMax);
                            }
                            return parse(entity.getData().utf8String());
                        },
                        CompletionDispatcher.threads(Adapter.toTyped(system)));
    }

    /** Some clients put the charset or media type of a plain body into this header. */
    private static boolean namesEncoding(HttpRequest request) {
        for (HttpHeader header : request.getHeaders()) {
            if (header.is("content-encoding")
                    && !header.value()
                            .replaceAll("(?i)identity|none|utf-?8|iso-8859-1|(us-)?ascii|application/json|,", "")
                            .isBlank()) {
                return true;
            }
        }
        return false;
    }

    private static ApiException unreadable(Throwable cause, int bytesMax) {
        return cause instanceof EntityStreamSizeException
                ? new ApiException(413, "bad_request", "The request body exceeds " + bytesMax + " bytes.")
                : ApiException.badRequest("The request body could not be read: " + cause.getMessage());
    }

    private static RequestBody parse(String text) {
        try {
            JsonNode fields = text.isBlank() ? Documents.object() : MAPPER.readTree(text);
            if (!fields.isObject()) {
                throw ApiException.badRequest("The request body must be a JSON object.");
            }
            return new RequestBody(fields);
        } catch (JsonProcessingException e) {
            throw ApiException.badRequest("The request body is not valid JSON: " + e.getOriginalMessage());
        }
    }

    static JsonNode parseValue(String json) throws JsonProcessingException {
        return MAPPER.readValue(json, JsonNode.class);
    }

    /** Throws if there is a field other than these and the timeout. */
    RequestBody allowing(String... names) {
        List<String> known = Stream.concat(Stream.of(names), Stream.of(TIMEOUT)).toList();
        fields.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw ApiException.badRequest("\"" + name + "\" is not a field of this request; use " + known + ".");
            }
        });
        return this;
    }

    Duration timeout() {
        return fields.has(TIMEOUT) ? duration(TIMEOUT) : Membership.DEFAULT_TIMEOUT;
    }

    Duration duration(String field) {
        JsonNode value = fields.path(field);
        long millis = value.isIntegralNumber() && value.canConvertToLong() ? value.longValue() : 0;
        if (millis < 1 || millis > TIMEOUT_MILLIS_MAX) {
            throw wrong(field, "an integer from 1 to " + TIMEOUT_MILLIS_MAX);
        }
        return Duration.ofMillis(millis);
    }

    int number(String field, int max) {
        JsonNode value = fields.path(field);
        if (!value.isInt() || value.intValue() < 0 || value.intValue() > max) {
            throw wrong(field, "an integer from 0 to " + max);
        }
        return value.intValue();
    }

    long index(String field) {
        if (!isIndex(fields.path(field))) {
            throw wrong(field, "an integer that is not negative");
        }
        return fields.path(field).longValue();
    }

    Map<String, Long> indices(String field) {
        JsonNode value = fields.path(field);
        Map<String, Long> indices = new HashMap<>();
        value.fieldNames().forEachRemaining(name -> {
            if (isIndex(value.path(name))) {
                indices.put(name, value.path(name).longValue());
            }
        });
        if (!value.isObject() || indices.size() != value.size()) {
            throw wrong(field, "an object with a log index for each group");
        }
        return indices;
    }

    private static boolean isIndex(JsonNode value) {
        return value.isIntegralNumber() && value.canConvertToLong() && value.longValue() >= 0;
    }

    Optional<String> optionalName(String field) {
        return fields.has(field) ? Optional.of(name(field)) : Optional.empty();
    }

    String name(String field) {
        if (!isName(fields.path(field))) {
            throw wrong(field, "a name");
        }
        return fields.path(field).textValue();
    }

    /** Any text that is not longer than a key and a name; empty if the field is missing. */
    String text(String field) {
        if (has(field)
                && (!fields.path(field).isTextual()
                        || fields.path(field).asText().length() > 2 * Keys.LENGTH_MAX)) {
            throw wrong(field, "a string of at most " + Keys.LENGTH_MAX + " characters");
        }
        return fields.path(field).asText();
    }

    boolean has(String field) {
        return fields.has(field);
    }

    String id() {
        if (!isName(fields.path("id"))) {
            throw wrong("id", "the id of a listed item");
        }
        return fields.path("id").textValue();
    }

    List<String> names(String field) {
        JsonNode value = fields.path(field);
        List<JsonNode> elements = value.valueStream().toList();
        if (!value.isArray() || elements.isEmpty() || !elements.stream().allMatch(RequestBody::isName)) {
            throw wrong(field, "an array of one or more node names");
        }
        return elements.stream().map(JsonNode::textValue).toList();
    }

    List<RequestBody> objects(String field, int countMax) {
        List<RequestBody> objects = new ArrayList<>();
        fields.path(field).forEach(element -> objects.add(new RequestBody(element)));
        if (!fields.path(field).isArray()
                || objects.size() > countMax
                || !objects.stream().allMatch(each -> each.fields.isObject())) {
            throw ApiException.badRequest("\"" + field + "\" must be an array of at most " + countMax + " objects.");
        }
        return objects;
    }

    Map<String, String> texts(String field) {
        JsonNode value = fields.path(field);
        Map<String, String> texts = new LinkedHashMap<>();
        value.fieldNames()
                .forEachRemaining(name -> texts.put(name, value.path(name).textValue()));
        if (!value.isObject() || texts.containsValue(null)) {
            throw ApiException.badRequest("\"" + field + "\" must be an object of strings.");
        }
        return texts;
    }

    boolean flag(String field) {
        if (fields.has(field) && !fields.path(field).isBoolean()) {
            throw wrong(field, "true or false");
        }
        return fields.path(field).asBoolean();
    }

    /** Names end up in the logs of all members, so they must not be able to forge lines. */
    private static boolean isName(JsonNode value) {
        return value.isTextual()
                && !value.textValue().isBlank()
                && value.textValue().chars().noneMatch(Character::isISOControl);
    }

    private ApiException wrong(String field, String expected) {
        return ApiException.badRequest("\"" + field + "\" is " + (fields.has(field) ? fields.get(field) : "missing")
                + "; it must be " + expected + ".");
    }

    @Override
    public String toString() {
        return Printable.of(fields.toString());
    }
}
