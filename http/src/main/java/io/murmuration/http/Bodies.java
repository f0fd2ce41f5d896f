package io.murmuration.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaType;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.util.ByteString;

/** Receives JSON bodies, within a size and a time. */
final class Bodies {
    private static final long TIMEOUT_MILLIS = 10_000;
    private static final long SKIP_MILLIS = 500;

    private final ActorSystem system;
    private final int bytesMax;

    Bodies(ActorSystem system, int bytesMax) {
        this.system = system;
        this.bytesMax = bytesMax;
    }

    /** Throws a {@link Refusal} if the headers already rule the body out. */
    void check(HttpEntity body) {
        if (body.getContentLengthOption().orElse(0) > bytesMax) {
            throw tooLarge();
        }
        // A browser sends no other origin this content type without asking first.
        if (!body.isKnownEmpty() && !isJson(body)) {
            throw new Refusal(
                    Problem.Code.NOT_JSON, "Send the body as JSON in UTF-8, with Content-Type: application/json.");
        }
    }

    private static boolean isJson(HttpEntity body) {
        MediaType type = body.getContentType().mediaType();
        return type.isApplication() && type.subType().equals("json");
    }

    /** The stage fails only with a {@link Refusal}. */
    CompletionStage<ByteString> receive(HttpEntity body) {
        if (body instanceof HttpEntity.Strict strict) {
            return CompletableFuture.completedFuture(strict.getData());
        }
        return body.withSizeLimit(bytesMax).toStrict(TIMEOUT_MILLIS, system).handle((strict, failure) -> {
            if (failure == null) {
                return strict.getData();
            }
            Throwable cause = Failures.cause(failure);
            if (cause instanceof EntityStreamSizeException) {
                throw tooLarge();
            }
            throw cause instanceof TimeoutException
                    ? new Refusal(Problem.Code.SLOW_BODY, "The body did not arrive in " + TIMEOUT_MILLIS / 1000 + " s.")
                    : new Refusal(Problem.Code.INVALID, "The body is truncated, or its chunks are malformed.");
        });
    }

    /**
     * Skips the body, briefly, before a response that does not need it. Pekko HTTP closes the connection after an
     * earlier response, and a caller that is still sending would see only that. Its max-content-length bounds the
     * bytes.
     */
    CompletionStage<?> skip(HttpRequest request) {
        if (request.entity().isStrict() || request.getHeader("Expect").isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        return request.entity()
                .discardBytes(system)
                .completionStage()
                .handle((done, failure) -> true)
                .toCompletableFuture()
                .completeOnTimeout(false, SKIP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Refusal tooLarge() {
        return new Refusal(
                Problem.Code.TOO_LARGE,
                "The body exceeds murmuration.http.body-bytes-max (" + bytesMax + " bytes). Send less at a time.");
    }
}
