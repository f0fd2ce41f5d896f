package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.apply.ReadHandler;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.data.OperatorQuery;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Answers typed queries from nodes without a replica, as part of a Gateway. Each query runs as a linearizable read on
 * this node. Serializers are application code, so queries are decoded and replies encoded on the threads for callers'
 * code ({@code CompletionDispatcher}). At most {@link #OPEN_MAX} queries are in flight.
 */
final class RemoteQueryHandler {
    /** Twice the number of reads that may wait, so that this bound is reached only if decoding stalls. */
    static final int OPEN_MAX = 20_000;

    private static final long TRACKING_BYTES = 384;

    /** Caps a client's timeout, because monotonic times are compared by their difference, which must not overflow. */
    private static final long TIMEOUT_MAX_MILLIS = TimeUnit.DAYS.toMillis(365);

    private final String node;
    private final QueryEvaluator evaluator;
    private final Codec codec;
    private final BiConsumer<String, Wire> toGateway;
    private final int replyBytesMax;
    private final MemoryPool.Account memory;

    private final Map<QueryKey, Open> inFlight = new ConcurrentHashMap<>();

    /** A query in flight, and what it counts in {@link #memory}. */
    private record Open(PendingResult outcome, long bytes) {}

    /**
     * Identifies a query in flight, to drop duplicates: a client that knows only this node resends while it waits. A
     * relayed copy has another sender, and is answered on its own path.
     */
    private record QueryKey(String sender, UUID gatewayId, long id) {}

    /** A query with its group and the client node that sent it. */
    private record Caller(UUID group, String node, ClientRpc.Query query) {}

    RemoteQueryHandler(
            String node,
            QueryEvaluator evaluator,
            Codec codec,
            BiConsumer<String, Wire> toGateway,
            int replyBytesMax,
            MemoryPool requests) {
        this.memory = requests.open();
        this.node = node;
        this.evaluator = evaluator;
        this.codec = codec;
        this.toGateway = toGateway;
        this.replyBytesMax = replyBytesMax;
    }

    /**
     * Refuses a query, so that the client can try another node.
     *
     * @param wire the envelope that identifies the client
     * @param why the reason, as a sentence
     */
    static void refuse(String node, BiConsumer<String, Wire> toGateway, Wire wire, ClientRpc.Query query, String why) {
        Refusal refusal = Refusal.CLOSED;
        ClientRpc.QueryRefused refused =
                new ClientRpc.QueryRefused(query.gatewayId(), query.id(), refusal, node + " reports: " + why);
        toGateway.accept(wire.from().node(), new Wire(wire.group(), new Peer(node, query.gatewayId()), refused));
    }

    /** Keeps the client from sending a query whose function is running here to another node. */
    static void reportRunning(String node, BiConsumer<String, Wire> toGateway, Wire wire, ClientRpc.Query query) {
        ClientRpc running = ClientRpc.QueryRefused.running(query.gatewayId(), query.id());
        toGateway.accept(wire.from().node(), new Wire(wire.group(), new Peer(node, query.gatewayId()), running));
    }

    /**
     * Answers a query.
     *
     * @param decoder runs application code off the Gateway's thread
     * @param reader submits a read to this node's Machine, with a callback that reports a delay; called on any thread
     */
    void serve(
            UUID group,
            String client,
            ClientRpc.Query query,
            long now,
            Executor decoder,
            BiConsumer<GatewayMessage.Read, Consumer<String>> reader) {
        QueryKey key = new QueryKey(client, query.gatewayId(), query.id());
        Caller caller = new Caller(group, client, query);
        if (inFlight.containsKey(key)) {
            return;
        }
        // It is held encoded and decoded.
        long bytes = TRACKING_BYTES + 2L * query.query().size();
        if (inFlight.size() >= OPEN_MAX) {
            refuse(caller, Refusal.OVERLOADED, "Too many queries are waiting to be decoded. Retry later.");
        } else if (!memory.admits(bytes)) {
            refuse(caller, Refusal.OVERLOADED, memory.pool().refuse());
        } else {
            memory.add(bytes);
            PendingResult outcome = new PendingResult();
            outcome.releaseWith(() -> release(key));
            inFlight.put(key, new Open(outcome, bytes));
            decoder.execute(() -> read(key, caller, outcome, now, reader));
        }
    }

    /** Keeps a query from running. It holds its memory until it has left the queue. */
    void cancel(String client, ClientRpc.Query query) {
        Open open = inFlight.get(new QueryKey(client, query.gatewayId(), query.id()));
        if (open != null) {
            open.outcome().stage().toCompletableFuture().cancel(false);
        }
    }

    /** A query that is being decoded never reaches a Gateway that has stopped, so this releases them all. */
    void close() {
        inFlight.keySet().forEach(this::release);
        memory.close();
    }

    private void release(QueryKey key) {
        Open open = inFlight.remove(key);
        if (open != null) {
            memory.add(-open.bytes());
        }
    }

    private void read(
            QueryKey key,
            Caller caller,
            PendingResult outcome,
            long now,
            BiConsumer<GatewayMessage.Read, Consumer<String>> reader) {
        ClientRpc.Query query = caller.query();
        ReadHandler handler;
        try {
            handler = handlerOf(query.query());
        } catch (Throwable any) {
            Throwable unknown = ApplicationErrors.caught(any);
            release(key);
            send(caller, 0, new Reply.Declined(node + " cannot answer the query: " + QueryEvaluator.describe(unknown)));
            return;
        }
        outcome.stage().whenComplete((result, failure) -> {
            if (!outcome.stage().toCompletableFuture().isCancelled()) {
                answer(caller, result, failure);
            }
        });
        long timeoutMillis = Math.min(Math.max(1, query.timeoutMillis()), TIMEOUT_MAX_MILLIS);
        GatewayMessage.Read read = new GatewayMessage.Read(
                handler, false, now, now + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), outcome);
        // The read continues after such a refusal, and the client takes the first answer from any node.
        reader.accept(read, why -> refuse(caller, Refusal.CLOSED, why));
    }

    private ReadHandler handlerOf(Encoded query) {
        KeyedCommand keyed = KeyedCommand.of(query);
        if (keyed != null) {
            return new KeyLookup(keyed);
        }
        if (HoldLookup.isOne(query)) {
            return new HoldLookup();
        }
        OperatorQuery ofOperator = OperatorQuery.of(query);
        if (ofOperator != null) {
            return new OperatorLookup(ofOperator, codec, replyBytesMax);
        }
        Query<?> decoded = decode(query);
        return context -> captured(context.index(), evaluator.answer(context, decoded), decoded);
    }

    private Query<?> decode(Encoded bytes) {
        Object decoded = codec.decode(bytes);
        if (!(decoded instanceof Query<?> query)) {
            throw new CodecException(decoded.getClass().getName() + " is not a query.", null);
        }
        if (!evaluator.takes(query)) {
            throw new CodecException(evaluator.unknown(query), null);
        }
        return query;
    }

    /** Runs on the threads for callers' code. */
    private void answer(Caller caller, Object result, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (result instanceof IndexedReply found) {
            send(caller, found.index(), found.reply());
        } else if (result instanceof Unencoded read) {
            send(caller, read.index(), encode(read.value(), read.query()));
        } else if (cause instanceof NotAppliedException.QueryFailed failed) {
            send(caller, 0, new Reply.Declined(String.valueOf(failed.getMessage())));
        } else if (cause instanceof NotAppliedException) {
            boolean overloaded = cause instanceof NotAppliedException.Overloaded;
            refuse(caller, overloaded ? Refusal.OVERLOADED : Refusal.CLOSED, String.valueOf(cause.getMessage()));
        } else {
            send(caller, 0, new Reply.Declined(node + " failed to read: " + QueryEvaluator.describe(cause)));
        }
    }

    private void refuse(Caller caller, Refusal refusal, String why) {
        send(
                caller,
                new ClientRpc.QueryRefused(
                        caller.query().gatewayId(), caller.query().id(), refusal, node + " reports: " + why));
    }

    /** A mutable reply is encoded at once, before the next fold can modify it. */
    private Object captured(long index, Object reply, Query<?> query) {
        return QueryEvaluator.isShareable(reply, query, codec)
                ? new Unencoded(index, reply, query)
                : new IndexedReply(index, encode(reply, query));
    }

    private record Unencoded(long index, Object value, Query<?> query) {}

    private Reply encode(Object value, Query<?> query) {
        Encoded encoded;
        try {
            encoded = codec.encodeReply(value, query);
        } catch (Throwable any) {
            Throwable unencodable = ApplicationErrors.caught(any);
            return new Reply.Unencodable(
                    "The reply to the query cannot be encoded: " + QueryEvaluator.describe(unencodable));
        }
        int bytesMax = QueryEvaluator.replyBytesMax(query, replyBytesMax);
        if (encoded.size() > bytesMax) {
            return new Reply.Unencodable(String.format(
                    Locale.ROOT,
                    "The encoded query reply has %,d bytes, which exceeds the message limit (%,d); request less data"
                            + " per query.",
                    encoded.size(),
                    bytesMax));
        }
        return new Reply.Replied(encoded);
    }

    private void send(Caller caller, long index, Reply reply) {
        send(
                caller,
                new ClientRpc.Answer(caller.query().gatewayId(), caller.query().id(), index, reply));
    }

    private void send(Caller caller, ClientRpc message) {
        toGateway.accept(caller.node(), new Wire(caller.group(), new Peer(node, message.gatewayId()), message));
    }
}
