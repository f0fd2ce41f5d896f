package io.murmuration.examples.bank.http;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Receives a request body of at most {@link #BYTES_MAX}. A larger body is answered with 413 at once and then discarded.
 * Closing the connection while the client is still sending would reset it, and the client would lose the response.
 */
final class BodyReceiver {
    static final int BYTES_MAX = 64 * 1024;

    /** How long an oversized body is discarded before the connection is closed. */
    private static final Duration DISCARD_TIMEOUT = Duration.ofSeconds(60);

    private BodyReceiver() {}

    /** Passes the body to {@code handler}, or answers 408, 413 or 415 without calling it. */
    static CompletionStage<HttpResponse> receive(
            HttpRequest request,
            Duration timeout,
            Materializer materializer,
            Function<byte[], CompletionStage<HttpResponse>> handler) {
        // Completes with the body, or fails as soon as the body is known to be too large.
        CompletableFuture<ByteString> received = new CompletableFuture<>();
        if (request.entity().getContentLengthOption().orElse(0) > BYTES_MAX) {
            received.completeExceptionally(new Problem.Thrown(Problem.tooLarge()));
        }
        CompletionStage<Done> ended = request.entity()
                .withoutSizeLimit()
                .getDataBytes()
                .completionTimeout(DISCARD_TIMEOUT)
                .runFold(ByteString.emptyByteString(), (body, chunk) -> append(body, chunk, received), materializer)
                .handle((body, failure) -> failure == null ? completed(body, received) : failed(failure, received))
                .thenCompose(Function.identity());
        return received.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((body, failure) -> failure == null
                        ? handleUnlessEncoded(request, body, handler)
                        : CompletableFuture.completedFuture(rejection(failure, ended)))
                .thenCompose(Function.identity());
    }

    private static CompletionStage<HttpResponse> handleUnlessEncoded(
            HttpRequest request, ByteString body, Function<byte[], CompletionStage<HttpResponse>> handler) {
        Optional<Problem> refusal =
                Problem.ofEncodings(StreamSupport.stream(request.getHeaders().spliterator(), false)
                        .filter(header -> header.is("content-encoding"))
                        .map(HttpHeader::value)
                        .toList());
        return refusal.isPresent() && body.nonEmpty()
                ? CompletableFuture.completedFuture(refusal.get().response())
                : handler.apply(body.toArray());
    }

    private static ByteString append(ByteString body, ByteString chunk, CompletableFuture<ByteString> received) {
        if (body.size() + chunk.size() > BYTES_MAX && !received.isDone()) {
            received.completeExceptionally(new Problem.Thrown(Problem.tooLarge()));
        }
        return received.isDone() ? body : body.concat(chunk);
    }

    private static CompletionStage<Done> completed(ByteString body, CompletableFuture<ByteString> received) {
        received.complete(body);
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    /**
     * Pekko's parser gives up at a single chunk above its own limit of 1 MiB, and has no exception type for that. It
     * then discards the input itself without reporting its end, so the connection is held for the whole timeout.
     */
    private static CompletionStage<Done> failed(Throwable failure, CompletableFuture<ByteString> received) {
        boolean hugeChunk = failure instanceof EntityStreamException
                && String.valueOf(failure.getMessage()).startsWith("HTTP chunk of ");
        received.completeExceptionally(hugeChunk ? new Problem.Thrown(Problem.tooLarge()) : failure);
        return new CompletableFuture<Done>()
                .completeOnTimeout(Done.getInstance(), hugeChunk ? DISCARD_TIMEOUT.toSeconds() : 0, TimeUnit.SECONDS);
    }

    private static HttpResponse rejection(Throwable failure, CompletionStage<Done> requestEnded) {
        if (failure instanceof Problem.Thrown tooLarge) {
            return heldOpen(tooLarge.problem().response(), requestEnded);
        }
        return failure instanceof TimeoutException ? Problem.tooSlow().response() : Failures.response(failure);
    }

    /** Pekko closes the connection when an early response ends, so this one ends only after the request has. */
    private static HttpResponse heldOpen(HttpResponse response, CompletionStage<Done> requestEnded) {
        HttpEntity.Strict problem = (HttpEntity.Strict) response.entity();
        Source<ByteString, ?> bytes = Source.single(problem.getData())
                .concat(Source.completionStage(requestEnded).flatMapConcat(done -> Source.<ByteString>empty()));
        return response.addHeader(Connection.create("close"))
                .withEntity(HttpEntities.create(
                        problem.getContentType(), problem.getData().size(), bytes));
    }
}
