package io.murmuration.http;

import io.murmuration.Versioned;
import io.murmuration.http.json.StrictJson;
import io.murmuration.http.json.UnquotedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Turns answers into responses, within the node's {@link BodyBudget}. Thread-safe. */
final class Responses {
    /** Identifies the bytes of an answer. */
    private record Key(Responses api, String operation, Object query, String version, boolean unquoted) {}

    private final BodyBudget budget;
    private final boolean strict;

    /** {@code strict} responses can be read more than once. They are streamed only while too many are unread. */
    Responses(BodyBudget budget, boolean strict) {
        this.budget = budget;
        this.strict = strict;
    }

    CompletableFuture<Void> sent() {
        return budget.sent();
    }

    /** Throws a {@link Refusal} if there is no room for the answer to a query. */
    HttpResponse success(Operation operation, Object request, Calls.Answer answer, boolean prefersText)
            throws IOException {
        HttpResponse response = operation.kind().isCommand() ? HttpResponse.create() : Endpoint.UNCACHED;
        String version = answer.version();
        if (version != null) {
            response = response.addHeader(RawHeader.create("ETag", "\"" + version + "\""));
        }
        Operation.Output reply = operation.reply();
        if (!answer.changed() || reply == null) {
            return response.withStatus(answer.changed() ? StatusCodes.NO_CONTENT : StatusCodes.NOT_MODIFIED);
        }
        boolean unquoted = prefersText && UnquotedText.fits(reply.shape());
        ContentType type = unquoted ? ContentTypes.TEXT_PLAIN_UTF8 : ContentTypes.APPLICATION_JSON;
        byte[] encoded = unquoted
                ? UnquotedText.write(reply.shape(), answer.value())
                : strict ? StrictJson.write(reply.shape(), answer.value()) : null;
        if (encoded != null && (encoded.length <= BodyBudget.SMALL_BYTES || (strict && budget.admitsStrict(encoded)))) {
            return response.withEntity(type, ByteString.fromArrayUnsafe(encoded));
        }
        Supplier<byte[]> bytes = () ->
                encoded != null ? encoded : json(operation, answer.value()).toArrayUnsafe();
        SharedKillSwitch connection = KillSwitches.shared("response");
        BodyBudget.Outgoing body = operation.kind().isCommand()
                ? budget.force(encoded != null ? encoded : StrictJson.write(reply.shape(), answer.value()), connection)
                : budget.share(
                        version == null ? new Object() : new Key(this, operation.name(), request, version, unquoted),
                        bytes,
                        connection);
        if (body.size() <= BodyBudget.SMALL_BYTES) {
            return response.withEntity(type, body.next());
        }
        // Pekko HTTP does not run this if the connection has closed. The body then counts as stalled.
        Source<ByteString, ?> pieces = Source.fromIterator(() -> body)
                .via(connection.<ByteString>flow())
                .watchTermination(
                        (source, ended) -> ended.whenCompleteAsync((done, failure) -> body.close(), Runnable::run));
        return response.withEntity(HttpEntities.create(type, body.size(), pieces));
    }

    /** Returns a server-sent event, or throws a {@link Refusal} if there is no room for it. */
    BodyBudget.Outgoing event(Operation operation, Object query, Versioned<?> answer, KillSwitch connection) {
        return budget.share(
                new Key(this, operation.name() + Endpoint.EVENTS, query, answer.version(), false),
                () -> ByteString.fromString("id: " + answer.version() + "\ndata: ")
                        .concat(json(operation, answer.value()))
                        .concat(ByteString.fromString("\n\n"))
                        .toArray(),
                connection);
    }

    private static ByteString json(Operation operation, @Nullable Object value) {
        Operation.Output reply = operation.reply();
        try {
            return reply == null
                    ? ByteString.fromString("null")
                    : ByteString.fromArrayUnsafe(StrictJson.write(reply.shape(), value));
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
