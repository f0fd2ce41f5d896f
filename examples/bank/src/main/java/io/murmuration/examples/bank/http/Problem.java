package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.bank.ledger.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * An error as {@code application/problem+json} (RFC 9457).
 *
 * @param status the HTTP status
 * @param code the machine-readable kind of problem; also the suffix of its {@code type}
 * @param title the human-readable kind of problem
 * @param detail the specific cause and the remedy
 * @param field the invalid part of the request, or null
 * @param index the log index at which the ledger refused the request, or null
 * @param retrySeconds how long the caller should wait before it retries, or 0 to send no Retry-After
 */
public record Problem(
        int status,
        String code,
        String title,
        String detail,
        @Nullable String field,
        @Nullable Long index,
        long retrySeconds) {
    private static final String TYPE = "urn:murmuration:bank:";
    private static final ContentType CONTENT_TYPE =
            ContentTypes.create(MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));

    /** Creates a problem without a field or an index. */
    public static Problem of(int status, String code, String title, String detail) {
        return new Problem(status, code, title, detail, null, null, 0);
    }

    /** A request that had no effect, and may be retried after the delay. */
    static Problem overloaded(String detail, Duration delay) {
        long seconds = Math.max(1, delay.plusMillis(999).toSeconds());
        return new Problem(429, "overloaded", "Overloaded", detail, null, null, seconds);
    }

    /** A request that names an invalid value in {@code field}. */
    public static Problem malformed(String field, String detail) {
        return new Problem(400, "malformed", "Malformed request", detail, field, null, 0);
    }

    /** A body above the limit. */
    public static Problem tooLarge() {
        return of(
                413,
                "too-large",
                "Body too large",
                "The body exceeds 64 KiB (65,536 bytes). Send one payment per request.");
    }

    /** Refuses a body whose Content-Encoding names a coding. Some clients put the charset or media type there. */
    public static Optional<Problem> ofEncodings(List<String> values) {
        return String.join(",", values)
                        .replaceAll("(?i)identity|none|utf-?8|iso-8859-1|(us-)?ascii|application/json|,", "")
                        .isBlank()
                ? Optional.empty()
                : Optional.of(of(
                        415,
                        "unsupported-encoding",
                        "Unsupported encoding",
                        "The bank decodes no Content-Encoding. Send the body uncompressed, without that header."));
    }

    static Problem tooSlow() {
        return of(
                408,
                "too-slow",
                "Body too slow",
                "The body did not arrive in time. The request had no effect and is safe to retry.");
    }

    /** A request that may have taken effect. */
    public static Problem outcomeUnknown(String detail) {
        return of(504, "outcome-unknown", "Outcome unknown", detail);
    }

    static Problem stopped() {
        return outcomeUnknown("The node stopped before it knew the outcome. Retry on another node with the same"
                + " Idempotency-Key: the payment is executed at most once.");
    }

    static Problem notFound(String path) {
        return of(404, "no-such-resource", "No such resource", "There is nothing at " + path + "; see /openapi.yaml.");
    }

    static Problem notOpen(String account, @Nullable Long index) {
        String name = Names.ACCOUNT.shown(account);
        String detail = "The account " + name + " is not open; open it with PUT /accounts/" + name + ".";
        return new Problem(404, "no-such-account", "No such account", detail, null, index, 0);
    }

    static Problem noSuchTransfer(String from) {
        return of(
                404,
                "no-such-transfer",
                "No such transfer",
                "The account " + from + " has no transfer with this key: it has not been decided, or was forgotten"
                        + " after a day. If you sent it recently, send it again with the same Idempotency-Key.");
    }

    /** Returns the body of the response. */
    public ObjectNode json() {
        ObjectNode body = Json.object()
                .put("type", TYPE + code)
                .put("title", title)
                .put("status", status)
                .put("detail", detail)
                .put("code", code);
        if (field != null) {
            body.put("field", field);
        }
        if (index != null) {
            body.put("index", index);
        }
        return body;
    }

    HttpResponse response() {
        HttpResponse response = HttpResponse.create()
                .withStatus(status)
                .withEntity(CONTENT_TYPE, Json.text(json()).getBytes(StandardCharsets.UTF_8));
        return retrySeconds > 0
                ? response.addHeader(RawHeader.create("Retry-After", String.valueOf(retrySeconds)))
                : response;
    }

    /** Gives a problem the status 200; see {@link PageFiles#STATUS_IN_BODY}. Other responses are unchanged. */
    static HttpResponse withStatusInBody(HttpResponse response) {
        return response.entity().getContentType().equals(CONTENT_TYPE) ? response.withStatus(200) : response;
    }

    /** Carries a problem out of a parser as an exception. */
    static final class Thrown extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Problem problem;

        Thrown(Problem problem) {
            super(problem.detail(), null, false, false);
            this.problem = problem;
        }

        Problem problem() {
            return problem;
        }
    }
}
