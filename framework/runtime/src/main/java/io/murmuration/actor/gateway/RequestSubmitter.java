package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.MurmurationException;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.RequestInbox;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.metrics.RequestObserver;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.machine.internal.RefusalCause;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits callers' requests to a Gateway. It validates and encodes each on the caller's thread, and returns a stage
 * that is always completed, even if the Gateway stops. Thread-safe.
 */
public final class RequestSubmitter {
    /** Caps a timeout, because monotonic times are compared by their difference, which must not overflow. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    /** What the Gateway and its client add to a request while it is in flight. */
    private static final long TRACKING_BYTES = 128;

    private final String group;
    private final GatewayPort port;
    private final RequestInbox inbox;
    private final MemoryPool.Account memory;
    private final Set<Class<?>> commands;
    private final Codec codec;
    private final LogEncoder encoder;
    private final GroupSettings settings;
    private final Executor callerExecutor;
    private volatile @Nullable String stopped;
    private final GroupRecorder recorder;

    /**
     * Creates the submitter of a group.
     *
     * @param commands the accepted command classes
     * @param settings the size limits
     * @param callerExecutor runs the callbacks of requests that fail because the Gateway has stopped
     */
    public RequestSubmitter(
            String group,
            GatewayHandle handle,
            Collection<Class<?>> commands,
            Codec codec,
            GroupSettings settings,
            Executor callerExecutor) {
        this.group = group;
        this.port = handle.gateway();
        this.inbox = new RequestInbox(port::tell, settings.gatewayBytesMax());
        this.memory = handle.memory().pool(MemoryUse.REQUESTS).open();
        this.commands = Set.copyOf(commands);
        this.codec = codec;
        this.encoder = new LogEncoder(codec);
        this.settings = settings;
        this.callerExecutor = callerExecutor;
        this.recorder = handle.recorder();
        handle.stopped().thenAccept(this::onStop);
    }

    /** A request's start time, deadline and pending result. */
    public record Call(long askedAt, long deadline, PendingResult outcome) {}

    <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        return ask(null, command, timeout);
    }

    public <R> CompletionStage<R> ask(@Nullable String key, Command<R> command, Duration timeout) {
        if (command instanceof FromCaller<R> called) {
            return ask(new Source.Caller(called.caller()), key, called.command(), timeout);
        }
        Command<?> any = command;
        return any instanceof FromEntry<?> sent
                ? ask(
                        new Source.Dependency(sent.group(), sent.index(), Source.Origin.of(sent.origin())),
                        key,
                        sent.command(),
                        timeout)
                : ask(null, key, command, timeout);
    }

    private <R> CompletionStage<R> ask(
            @Nullable Source source, @Nullable String key, Command<?> command, Duration timeout) {
        long now = port.nanos();
        long nanos = nanos(timeout);
        require(command != null, "The command is null; pass a command object.");
        Class<?> type = command instanceof LogEncoder.Prepared<?> early ? early.type() : SealedTypes.classOf(command);
        if (!commands.contains(type)) {
            return refuseCommand(new NotAppliedException.Unsupported("No fold for " + name(type) + " in group " + group
                    + "; add .on(" + type.getSimpleName() + ".class, ...)."));
        }
        LogEncoder.Prepared<?> prepared;
        try {
            prepared = encoder.prepare(key, command);
        } catch (NotAppliedException.Unsupported unencodable) {
            return refuseCommand(unencodable);
        }
        if (prepared.encoded().size() > settings.commandBytesMax()) {
            return tooLarge(prepared.encoded());
        }
        KeyedCommand keyed = prepared.keyed();
        return send(source, type, keyed == null ? prepared.encoded() : keyed.wrapped(), now, now + nanos);
    }

    GatewayMessage.Asked requestFor(InternalQuery query, boolean hasReplica, Call call) {
        return hasReplica
                ? new GatewayMessage.Read(
                        query,
                        false,
                        call.askedAt(),
                        call.deadline(),
                        call.outcome(),
                        outcome -> forward(query::encoded, true, call, outcome))
                : new GatewayMessage.Query(query.encoded(), true, call.askedAt(), call.deadline(), call.outcome());
    }

    CompletionStage<Void> submit(SystemCommand intervention, Duration timeout) {
        long now = port.nanos();
        return tell(
                new GatewayMessage.Ask(intervention.encoded(), now, now + nanos(timeout), new PendingResult(), true));
    }

    private <R> CompletionStage<R> send(
            @Nullable Source source, Class<?> type, Encoded command, long askedAt, long deadline) {
        PendingResult result = new PendingResult().answering(type);
        boolean fromShard = source instanceof Source.Dependency;
        if (fromShard) {
            result.askForEntry();
        }
        return tell(new GatewayMessage.Ask(SourcedCommand.wrap(source, command), askedAt, deadline, result, fromShard));
    }

    private <R> CompletionStage<R> tooLarge(Encoded command) {
        return refuseCommand(new NotAppliedException.TooLarge(String.format(
                Locale.ROOT,
                "Command of %,d bytes exceeds murmuration.command-bytes-max (%,d); split it.",
                command.size(),
                settings.commandBytesMax())));
    }

    /** Submits a query for another node to answer. */
    <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        long now = port.nanos();
        long nanos = nanos(timeout);
        require(query != null, "The query is null; pass a query object.");
        Encoded encoded;
        try {
            encoded = encode(query);
        } catch (NotAppliedException unsendable) {
            return refuseQuery(unsendable);
        }
        return tell(new GatewayMessage.Query(encoded, false, now, now + nanos, resultOf(query)));
    }

    /** Starts a wait for a condition or, without one, for another version. */
    <T> CompletableFuture<T> await(
            Query<?> query,
            @Nullable String partition,
            @Nullable Predicate<Object> condition,
            @Nullable String version,
            Duration timeout) {
        long now = port.nanos();
        long nanos = nanos(timeout);
        Encoded encoded;
        try {
            encoded = encode(query);
        } catch (NotAppliedException unsendable) {
            return CompletableFuture.failedFuture(unsendable);
        }
        return this.<T>tell(new GatewayMessage.Await(
                        encoded, partition, condition, version, now, now + nanos, resultOf(query)))
                .toCompletableFuture();
    }

    /** Resubmits a query that this node's replica cannot answer, for another node. Runs application code. */
    void forward(Query<?> query, Call call, PendingResult outcome) {
        forward(() -> encode(query), false, call, outcome.answering(SealedTypes.classOf(query)));
    }

    private static PendingResult resultOf(Query<?> query) {
        return new PendingResult().answering(SealedTypes.classOf(query));
    }

    private void forward(Supplier<Encoded> query, boolean internal, Call call, PendingResult outcome) {
        try {
            if (!inbox.offer(
                    new GatewayMessage.Query(query.get(), internal, call.askedAt(), call.deadline(), outcome))) {
                throw overloaded();
            }
        } catch (Throwable any) {
            Throwable failure = ApplicationErrors.caught(any);
            CompletionDispatcher completions = new CompletionDispatcher(callerExecutor);
            completions.decided(outcome, caller -> caller.fail(failure));
            completions.tell();
        }
        String why = stopped;
        if (why != null) {
            failUnread(why);
        }
    }

    private Encoded encode(Query<?> query) {
        Encoded encoded;
        try {
            encoded = codec.encodeForLog(query);
        } catch (Codec.CodecException unencodable) {
            throw new NotAppliedException.Unsupported(
                    "Query " + name(query.getClass()) + " cannot be encoded: " + unencodable.getMessage());
        }
        if (encoded.size() > settings.commandBytesMax()) {
            throw new NotAppliedException.TooLarge(String.format(
                    Locale.ROOT,
                    "Query of %,d bytes exceeds murmuration.command-bytes-max (%,d); make it smaller.",
                    encoded.size(),
                    settings.commandBytesMax()));
        }
        return encoded;
    }

    public CompletionStage<MembersView> order(AdminRequest adminRequest, Duration timeout) {
        return call(
                timeout,
                call -> new GatewayMessage.AdminCall(adminRequest, call.askedAt(), call.deadline(), call.outcome()));
    }

    CompletionStage<MembersView> transferLeadership(String node, Duration timeout) {
        require(node != null && !node.isBlank(), "A leadership transfer needs the name of the target node.");
        return order(new AdminRequest.TransferLeadership(node), timeout);
    }

    /** Submits a request that needs no encoding: a read or an admin request. */
    public <T> CompletionStage<T> call(Duration timeout, Function<Call, GatewayMessage.Asked> what) {
        long now = port.nanos();
        Call call = new Call(now, now + nanos(timeout), new PendingResult());
        return tell(what.apply(call));
    }

    private <T> CompletionStage<T> refuseCommand(MurmurationException failure) {
        return refused(recorder.asks(), failure);
    }

    /** Fails a query that this node cannot answer. */
    <T> CompletionStage<T> refuseQuery(MurmurationException failure) {
        return refused(recorder.reads(false), failure);
    }

    Codec codec() {
        return codec;
    }

    GatewayPort port() {
        return port;
    }

    /** Runs callers' callbacks, so that they block neither an actor nor a timer. */
    Executor callers() {
        return CompletionDispatcher.orInline(callerExecutor);
    }

    /** Why the Gateway has stopped, or null. */
    @Nullable
    String stopped() {
        return stopped;
    }

    /** Sends a request to the Gateway. If the Gateway stops before it processes the request, the stage fails. */
    private <T> CompletionStage<T> tell(GatewayMessage.Asked asked) {
        RequestObserver requests = recorderOf(asked);
        // Waiters have their own part of the budget, and an operator must get through an overload.
        long bytes = requests == null ? 0 : RequestInbox.size(asked) + TRACKING_BYTES;
        boolean exceeds = requests != null && !memory.admits(bytes);
        String why = stopped;
        if (exceeds && why != null) {
            return refused(requests, closed(why));
        }
        if (requests != null) {
            if (exceeds && !(isIntervention(asked) && memory.pool().overdraw(bytes))) {
                return refused(
                        requests,
                        new NotAppliedException.Overloaded(
                                RefusalCause.NO_MEMORY_FOR_REQUESTS.reason("This request was not sent to group " + group
                                        + ". " + memory.pool().refuse()),
                                settings.electionTimeout().dividedBy(10)));
            }
            memory.add(bytes);
            asked.outcome().releaseWith(() -> release(bytes, exceeds));
            requests.observe(asked.outcome(), asked.askedAt());
        }
        boolean taken = inbox.offer(asked);
        why = stopped;
        if (!taken) {
            release(bytes, exceeds);
            return refused(requests, why == null ? overloaded() : closed(why));
        }
        if (why != null) {
            failUnread(why);
        }
        return asked.outcome().stage();
    }

    private void release(long bytes, boolean overdrawn) {
        memory.add(-bytes);
        if (overdrawn) {
            memory.pool().repay(bytes);
        }
    }

    private static boolean isIntervention(GatewayMessage.Asked asked) {
        return asked instanceof GatewayMessage.Ask ask && SystemCommand.of(ask.command()) != null;
    }

    /** Returns null for an admin request or a wait, which are not recorded. */
    private @Nullable RequestObserver recorderOf(GatewayMessage.Asked asked) {
        if (asked instanceof GatewayMessage.Ask) {
            return recorder.asks();
        } else if (asked instanceof GatewayMessage.Read read) {
            return recorder.reads(read.local());
        }
        return asked instanceof GatewayMessage.Query ? recorder.reads(false) : null;
    }

    /**
     * Runs on the Gateway's thread, once it has failed every request that it had received. The unread requests never
     * left this node.
     */
    private void onStop(String why) {
        stopped = why;
        memory.close();
        failUnread(why);
    }

    private void failUnread(String why) {
        CompletionDispatcher completions = new CompletionDispatcher(callerExecutor);
        inbox.empty(unread -> completions.decided(unread.outcome(), caller -> caller.fail(closed(why))));
        completions.tell();
    }

    /** The failure for callers that submit requests faster than the Gateway can receive and refuse them. */
    private NotAppliedException.Overloaded overloaded() {
        Duration after = settings.electionTimeout().dividedBy(10);
        return new NotAppliedException.Overloaded(
                String.format(
                        Locale.ROOT,
                        "Queued requests exceed murmuration.gateway-bytes-max (%,d bytes) at this node's Gateway of"
                                + " group %s; this request was not sent. Retry in %,d ms or after some complete.",
                        settings.gatewayBytesMax(),
                        group,
                        after.toMillis()),
                after);
    }

    private NotAppliedException.Closed closed(String why) {
        return new NotAppliedException.Closed("Group " + group
                + " no longer accepts requests on this node, and this request was not executed: " + why);
    }

    private static <T> CompletionStage<T> refused(@Nullable RequestObserver requests, MurmurationException failure) {
        if (requests != null) {
            requests.refused(failure);
        }
        return refused(failure);
    }

    static <T> CompletionStage<T> refused(MurmurationException failure) {
        return CompletableFuture.failedFuture(failure);
    }

    private static long nanos(Duration timeout) {
        require(timeout != null && !timeout.isNegative() && !timeout.isZero(), "A timeout must be positive.");
        return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX.toNanos() : timeout.toNanos();
    }

    static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    static String name(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return outer == null ? type.getSimpleName() : name(outer) + "." + type.getSimpleName();
    }

    /** False if every request of this class is certain to be refused. */
    boolean encodes(Class<?> request) {
        return codec.encodes(request);
    }
}
