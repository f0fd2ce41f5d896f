package io.murmuration.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * An error response (RFC 9457).
 *
 * @param field the JSON pointer of the invalid value
 * @param rejection the JSON of a typed rejection
 */
record Problem(
        Code code,
        Outcome outcome,
        String detail,
        @Nullable String field,
        @Nullable String rejection,
        Map<String, String> headers) {
    static final String RETRY_AFTER = "Retry-After";

    private static final ContentType CONTENT_TYPE =
            ContentTypes.create(MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));

    /** What the request did to the state. */
    enum Outcome {
        /** The group refused the command, and does so again for the same key. */
        REJECTED,
        NOT_APPLIED,
        UNKNOWN,
        APPLIED;

        String text() {
            return textOf(this);
        }
    }

    enum Code {
        INVALID(400, "Invalid request"),
        UNAUTHENTICATED(401, "Not authenticated"),
        FORBIDDEN(403, "Not allowed"),
        CROSS_ORIGIN(403, "Cross-origin request"),
        NOT_FOUND(404, "Unknown path"),
        WRONG_METHOD(405, "Wrong method"),
        SLOW_BODY(408, "Incomplete body"),
        REJECTED(409, "Rejected"),
        REPLY_LOST(410, "Reply lost"),
        OFFSET_TRIMMED(410, "Offset trimmed"),
        OFFSET_LOST(410, "Offset lost"),
        TOO_LARGE(413, "Too large"),
        NOT_JSON(415, "Not JSON"),
        UNSUPPORTED_ENCODING(415, "Unsupported encoding"),
        KEY_REUSED(422, "Idempotency key reused"),
        UNSUPPORTED(422, "Unsupported request"),
        FAILED(500, "The service failed"),
        OVERLOADED(503, "Overloaded"),
        UNAVAILABLE(503, "Unavailable"),
        OUTCOME_UNKNOWN(504, "Outcome unknown");

        final int status;
        private final String title;

        Code(int status, String title) {
            this.status = status;
            this.title = title;
        }

        String uri() {
            return "urn:murmuration:problem:" + textOf(this);
        }
    }

    static Problem of(Code code, String detail) {
        return of(code, Outcome.NOT_APPLIED, detail);
    }

    static Problem of(Code code, Outcome outcome, String detail) {
        return new Problem(code, outcome, detail, null, null, code.status > 500 ? Map.of(RETRY_AFTER, "1") : Map.of());
    }

    private static String textOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Problem withField(String pointer) {
        return new Problem(code, outcome, detail, pointer.isEmpty() ? null : pointer, rejection, headers);
    }

    Problem withRejection(String json) {
        return new Problem(code, outcome, detail, field, json, headers);
    }

    Problem withHeader(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new Problem(code, outcome, detail, field, rejection, all);
    }

    /** On one line. */
    String toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("type", code.uri())
                .put("title", code.title)
                .put("status", code.status)
                .put("detail", detail)
                .put("outcome", outcome.text());
        if (field != null) {
            json.put("field", field);
        }
        if (rejection != null) {
            json.putRawValue("rejection", new RawValue(rejection));
        }
        return json.toString();
    }

    HttpResponse toResponse() {
        HttpResponse response = Endpoint.UNCACHED
                .withStatus(code.status)
                .withEntity(CONTENT_TYPE, toJson().getBytes(StandardCharsets.UTF_8));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            response = response.addHeader(RawHeader.create(header.getKey(), header.getValue()));
        }
        return response;
    }
}
