package io.murmuration.actor.gateway;

import io.murmuration.Indexed;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.Query;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Answers the typed queries of nodes without a replica: part of a Gateway. Serializers are application code, so it
 * decodes queries and encodes replies where callers' code runs ({@code CompletionDispatcher}); in between, each is a
 * linearizable read of this node. It holds at most {@link #OPEN_MAX} queries.
 */
final class RemoteQueryHandler {
    /** Twice the number of reads that may wait, so that this bound is reached only if decoding stalls. */
    static final int OPEN_MAX = 20_000;

    /** No asker waits longer: times of the monotonic clock are compared by difference. */
    private static final long PATIENCE_MAX_MILLIS = TimeUnit.DAYS.toMillis(365);

    private final String node;
    private final QueryEvaluator answering;
    private final Codec codec;
    private final OutboundRoutes routes;
    private final int replyBytesMax;
    private final Set<Copy> open = ConcurrentHashMap.newKeySet();

    /** A query that is being answered: an asker that has only this node asks again while it waits. */
    private record Copy(UUID life, long id) {}

    /** Who asked, in which group, and what. */
    private record Caller(UUID group, String node, ClientRpc.Query query) {}

    RemoteQueryHandler(String node, QueryEvaluator answering, Codec codec, OutboundRoutes routes, int replyBytesMax) {
        this.node = node;
        this.answering = answering;
        this.codec = codec;
        this.routes = routes;
        this.replyBytesMax = replyBytesMax;
    }

    /**
     * Refuses a query: another node may answer it.
     *
     * @param wire who asks
     * @param query what
     * @param why what is the matter here, as a sentence
     */
    static void refuse(String node, OutboundRoutes routes, Wire wire, ClientRpc.Query query, String why) {
        Refusal refusal = Refusal.CLOSED;
        ClientRpc.QueryRefused refused =
                new ClientRpc.QueryRefused(query.life(), query.id(), refusal, node + " says: " + why);
        routes.gateway(wire.from().node()).tell(new Wire(wire.group(), new Peer(node, query.life()), refused));
    }

    /**
     * Answers a query.
     *
     * @param group the group's id
     * @param asker the node that asks
     * @param query what it asks
     * @param decoder runs application code away from the Gateway
     * @param reader on any thread, has a read carried out by this node's Machine; also given where to report a delay
     */
    void serve(
            UUID group,
            String asker,
            ClientRpc.Query query,
            Executor decoder,
            BiConsumer<GatewayMessage.Read, Consumer<String>> reader) {
        Copy copy = new Copy(query.life(), query.id());
        Caller caller = new Caller(group, asker, query);
        long now = System.nanoTime();
        if (open.size() >= OPEN_MAX) {
            refuse(caller, Refusal.OVERLOADED, "Too many queries wait to be decoded. Retry later.");
        } else if (open.add(copy)) {
            decoder.execute(() -> read(copy, caller, now, reader));
        }
    }

    private void read(Copy copy, Caller caller, long now, BiConsumer<GatewayMessage.Read, Consumer<String>> reader) {
        ClientRpc.Query query = caller.query();
        Query<?> decoded;
        try {
            decoded = decode(query.query());
        } catch (RuntimeException | StackOverflowError | LinkageError | AssertionError unknown) {
            open.remove(copy);
            send(caller, 0, new Reply.Declined(node + " cannot answer the query: " + QueryEvaluator.words(unknown)));
            return;
        }
        PendingResult outcome = new PendingResult();
        outcome.<Indexed<?>>stage().whenComplete((result, failure) -> {
            open.remove(copy);
            answer(caller, result, failure);
        });
        long patience = Math.min(Math.max(1, query.patienceMillis()), PATIENCE_MAX_MILLIS);
        GatewayMessage.Read read = new GatewayMessage.Read(
                (state, index) -> new Indexed<>(index, captured(answering.answer(state, index, decoded))),
                false,
                now,
                now + TimeUnit.MILLISECONDS.toNanos(patience),
                outcome);
        // The read goes on after such a refusal, and the caller takes the first answer from any node.
        reader.accept(read, why -> refuse(caller, Refusal.CLOSED, why));
    }

    private Query<?> decode(Encoded bytes) {
        Object decoded = codec.decode(bytes);
        if (!(decoded instanceof Query<?> query)) {
            throw new CodecException(decoded.getClass().getName() + " is no query.", null);
        }
        if (!answering.takes(query)) {
            throw new CodecException(answering.unknown(query), null);
        }
        return query;
    }

    /** As a caller's code is run. */
    private void answer(Caller caller, Indexed<?> read, Throwable failure) {
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        if (cause == null) {
            send(caller, read.index(), read.value() instanceof Reply encoded ? encoded : encode(read.value()));
        } else if (cause instanceof NotAppliedException.QueryFailed failed) {
            send(caller, 0, new Reply.Declined(String.valueOf(failed.getMessage())));
        } else if (cause instanceof NotAppliedException) {
            boolean overloaded = cause instanceof NotAppliedException.Overloaded;
            refuse(caller, overloaded ? Refusal.OVERLOADED : Refusal.CLOSED, String.valueOf(cause.getMessage()));
        } else {
            send(caller, 0, new Reply.Declined(node + " failed to read: " + QueryEvaluator.words(cause)));
        }
    }

    private void refuse(Caller caller, Refusal refusal, String why) {
        send(
                caller,
                new ClientRpc.QueryRefused(
                        caller.query().life(), caller.query().id(), refusal, node + " says: " + why));
    }

    /** A mutable reply is encoded at once, before the next fold can modify it. */
    private Object captured(Object reply) {
        return codec.isShareable(reply) ? reply : encode(reply);
    }

    private Reply encode(Object value) {
        Encoded encoded;
        try {
            encoded = codec.encode(value);
        } catch (RuntimeException unencodable) {
            return new Reply.Unencodable(
                    "The reply to the query cannot be encoded: " + QueryEvaluator.words(unencodable));
        }
        if (encoded.size() > replyBytesMax) {
            return new Reply.Unencodable(String.format(
                    Locale.ROOT,
                    "The reply to the query has %,d bytes encoded, more than fit into a message (%,d); ask for less at"
                            + " a time.",
                    encoded.size(),
                    replyBytesMax));
        }
        return new Reply.Replied(encoded);
    }

    private void send(Caller caller, long index, Reply reply) {
        send(caller, new ClientRpc.Answer(caller.query().life(), caller.query().id(), index, reply));
    }

    private void send(Caller caller, ClientRpc message) {
        RemoteSender asker = routes.gateway(caller.node());
        asker.tell(new Wire(caller.group(), new Peer(node, message.life()), message));
    }
}
