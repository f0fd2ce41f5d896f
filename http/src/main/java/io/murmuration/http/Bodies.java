package io.murmuration.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaType;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Receives JSON bodies, within a size and a time. */
final class Bodies {
    private static final long TIMEOUT_MILLIS = 10_000;
    private static final long SKIP_MILLIS = 500;

    /** A command is held as JSON, as an object and in its stored form. */
    private static final int COPIES = 3;

    private final BodyBudget budget;
    private final ActorSystem system;
    private final int bytesMax;

    Bodies(ActorSystem system, int bytesMax) {
        this.system = system;
        this.budget = BodyBudget.of(system);
        this.bytesMax = bytesMax;
    }

    /** Throws a {@link Refusal} if the headers already rule the body out. */
    void check(HttpRequest request) {
        HttpEntity body = request.entity();
        if (!body.isKnownEmpty() && Headers.namesEncoding(request)) {
            throw new Refusal(Problem.of(
                            Problem.Code.UNSUPPORTED_ENCODING,
                            "This service decodes no Content-Encoding. Send the body uncompressed, without it.")
                    .withHeader("Accept-Encoding", "identity"));
        }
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
        return type.isApplication()
                && (type.subType().equals("json") || type.subType().endsWith("+json"));
    }

    /** Counts a large body until the request has finished. The stage fails only with a {@link Refusal}. */
    CompletionStage<ByteString> receive(HttpRequest request, Exchange exchange) {
        HttpEntity body = request.entity();
        Reservation reserved = new Reservation(exchange);
        try {
            reserved.growTo(body.getContentLengthOption().orElse(0));
        } catch (Refusal full) {
            return skip(request).thenCompose(skipped -> CompletableFuture.failedFuture(full));
        }
        if (body instanceof HttpEntity.Strict strict) {
            return CompletableFuture.completedFuture(strict.getData());
        }
        Source<ByteString, ?> pieces =
                body.withSizeLimit(bytesMax).getDataBytes().map(reserved::arrived);
        return HttpEntities.createChunked(body.getContentType(), pieces)
                .toStrict(TIMEOUT_MILLIS, system)
                .handleAsync(
                        (strict, failure) -> {
                            if (failure == null) {
                                return strict.getData();
                            }
                            Throwable cause = Failures.cause(failure);
                            if (cause instanceof Refusal full) {
                                throw full;
                            } else if (cause instanceof EntityStreamSizeException) {
                                throw tooLarge();
                            }
                            throw cause instanceof TimeoutException
                                    ? new Refusal(
                                            Problem.Code.SLOW_BODY,
                                            "The body did not arrive in " + TIMEOUT_MILLIS / 1000 + " s.")
                                    : new Refusal(
                                            Problem.Code.INVALID,
                                            "The body is truncated, or its chunks are malformed.");
                        },
                        system.dispatcher());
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
                .handleAsync((done, failure) -> true, system.dispatcher())
                .toCompletableFuture()
                .completeOnTimeout(false, SKIP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Refusal tooLarge() {
        return new Refusal(
                Problem.Code.TOO_LARGE,
                "The body exceeds murmuration.http.body-bytes-max (" + bytesMax + " bytes). Send less at a time.");
    }

    /** What one body has taken of the budget. One without a stated length takes more as it arrives. */
    private final class Reservation {
        private final Exchange exchange;
        private long counted = BodyBudget.SMALL_BYTES;
        private long received;

        Reservation(Exchange exchange) {
            this.exchange = exchange;
        }

        ByteString arrived(ByteString piece) {
            received += piece.size();
            growTo(received);
            return piece;
        }

        void growTo(long size) {
            if (size > counted) {
                long more = Math.max(size - counted, BodyBudget.SMALL_BYTES);
                budget.reserve(COPIES * more);
                counted += more;
                exchange.bodyBytes().addAndGet(COPIES * more);
                var _ = exchange.finished().thenRun(() -> budget.release(COPIES * more));
            }
        }
    }
}
