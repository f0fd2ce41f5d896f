package io.murmuration.actor.gateway;

import io.murmuration.GroupClient;
import io.murmuration.GroupSettings;
import io.murmuration.Versioned;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.entities.RowCodec;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.DataAccess;
import io.murmuration.data.HoldAccess;
import io.murmuration.data.OperatorQuery;
import io.murmuration.data.Purge;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.spi.CallObserver;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link GroupClient} on top of a {@link Gateway}. Thread-safe. */
public sealed class GatewayClient implements GroupClient, HoldAccess, DataAccess
        permits GatewayRemoteClient, GatewayReplica {
    final String group;
    final RequestSubmitter submitter;
    final GroupSettings settings;

    /** Null until it is asked for, and again after a failure that a rollback elsewhere or a reseed can end. */
    private final AtomicReference<@Nullable CompletableFuture<Void>> readiness = new AtomicReference<>();

    private volatile Supplier<@Nullable CallObserver> observers = () -> null;

    private volatile boolean holdsProjections;

    /** Creates a codec for a type of events; null if the client has all types of its group. */
    private final @Nullable Function<Class<?>, Codec> eventCodecs;

    public GatewayClient(String group, RequestSubmitter submitter, GroupSettings settings) {
        this(group, submitter, settings, null);
    }

    public GatewayClient(
            String group,
            RequestSubmitter submitter,
            GroupSettings settings,
            @Nullable Function<Class<?>, Codec> eventCodecs) {
        this.eventCodecs = eventCodecs;
        this.group = group;
        this.submitter = submitter;
        this.settings = settings;
    }

    public void observeWith(Supplier<@Nullable CallObserver> current) {
        observers = current;
    }

    /** Called before the application gets this client. */
    public void holdProjections() {
        holdsProjections = true;
    }

    @Override
    public boolean holdsProjections() {
        return holdsProjections;
    }

    /** Returns null while calls are not observed. They then allocate nothing for it, not even a lambda. */
    final @Nullable CallObserver observer() {
        return observers.get();
    }

    @Override
    public String group() {
        return group;
    }

    /** Only a replica knows the machine's functions. */
    @Override
    public boolean supports(Class<?> type) {
        return true;
    }

    @Override
    public CompletionStage<Void> ready() {
        CompletableFuture<Void> fresh = new CompletableFuture<>();
        CompletableFuture<Void> ready = readiness.compareAndExchange(null, fresh);
        if (ready == null) {
            ready = fresh;
            probeUntilReady(ready);
        }
        return ready.whenCompleteAsync((done, failure) -> {}, submitter.callers());
    }

    private void probeUntilReady(CompletableFuture<Void> ready) {
        String why = submitter.stopped();
        if (why != null) {
            ready.completeExceptionally(new IllegalStateException("The group " + group + " has stopped: " + why));
            return;
        }
        probe().whenComplete((serves, failure) -> {
            if (failure == null && serves) {
                ready.complete(null);
            } else if (failure != null && endsTheWait(String.valueOf(failure.getMessage()))) {
                readiness.set(null);
                ready.completeExceptionally(new IllegalStateException(failure.getMessage()));
            } else {
                var _ = submitter
                        .port()
                        .schedule(
                                () -> probeUntilReady(ready),
                                settings.electionTimeout().toNanos() / 2);
            }
        });
    }

    /** A member with a suitable release must keep running, because the rollback of the others needs its vote. */
    private boolean endsTheWait(String failure) {
        if (this instanceof GatewayReplica<?> && RefusalCause.STORED_NAMESAKE.isQuotedIn(failure)) {
            return true;
        }
        return RefusalCause.of(failure) == RefusalCause.INCOMPATIBLE_RELEASE
                && (!(this instanceof GatewayReplica<?>)
                        || failure.startsWith(IncompatibleReleases.subject(settings.node())));
    }

    /** Finds out whether requests can be served now. */
    CompletionStage<Boolean> probe() {
        return submitter.call(
                settings.askTimeout(),
                call -> new GatewayMessage.FindGroup(call.askedAt(), call.deadline(), call.outcome()));
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command) {
        return ask(command, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        CallObserver observer = observer();
        return observer == null
                ? submitter.ask(command, timeout)
                : observer.observe("ask", group, FromCaller.unwrap(command), () -> submitter.ask(command, timeout));
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command) {
        return ask(key, command, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command, Duration timeout) {
        CombinedKeys.requireValid(key);
        CallObserver observer = observer();
        return observer == null
                ? submitter.ask(key, command, timeout)
                : observer.observe(
                        "ask", group, FromCaller.unwrap(command), () -> submitter.ask(key, command, timeout));
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query) {
        return query(query, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        CallObserver observer = observer();
        return observer == null
                ? submitQuery(query, timeout)
                : observer.observe("query", group, query, () -> submitQuery(query, timeout));
    }

    /** Runs a query without observing it. */
    <R> CompletionStage<R> submitQuery(Query<R> query, Duration timeout) {
        return submitter.query(query, timeout);
    }

    @Override
    @SuppressWarnings("unchecked") // the condition receives only answers to this query
    public <R> CompletableFuture<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        RequestSubmitter.require(query != null, "The query is null; pass a query object.");
        RequestSubmitter.require(condition != null, "The condition is null; pass a predicate of the answer.");
        return observedWait("await", query, (Predicate<Object>) condition, null, timeout);
    }

    @Override
    public <R> CompletableFuture<Versioned<R>> awaitChange(Query<R> query, @Nullable String version, Duration timeout) {
        RequestSubmitter.require(query != null, "The query is null; pass a query object.");
        return observedWait("await_change", query, null, version, timeout);
    }

    private <T> CompletableFuture<T> observedWait(
            String operation,
            Query<?> query,
            @Nullable Predicate<Object> condition,
            @Nullable String version,
            Duration timeout) {
        CallObserver observer = observer();
        return observer == null
                ? submitWait(query, condition, version, timeout)
                : observer.observeWait(operation, group, query, () -> submitWait(query, condition, version, timeout));
    }

    <T> CompletableFuture<T> submitWait(
            Query<?> query, @Nullable Predicate<Object> condition, @Nullable String version, Duration timeout) {
        return submitter.await(query, Partitions.payerOf(machine(), query), condition, version, timeout);
    }

    @Override
    public @Nullable String whyUnreachable(Class<?> request) {
        return submitter.encodes(request)
                ? null
                : "It is not among the types that this client was created with. Add it to them.";
    }

    @Override
    public Duration askTimeout() {
        return settings.askTimeout();
    }

    @Override
    public String node() {
        return settings.node();
    }

    @Override
    public int shards() {
        return 1;
    }

    @Override
    public boolean leads(int shard) {
        return false;
    }

    @Override
    public ValueCodec valuesOf(Class<?> events) {
        return new RowCodec(eventCodecs == null ? submitter.codec() : eventCodecs.apply(events));
    }

    @Override
    public <R> CompletionStage<R> readFeed(int shard, Query<R> query, Duration timeout) {
        return submitQuery(query, timeout);
    }

    @Override
    @SuppressWarnings("unchecked") // the condition receives only answers to this query
    public <R> CompletableFuture<R> awaitFeed(int shard, Query<R> query, Predicate<R> condition, Duration timeout) {
        return submitWait(query, (Predicate<Object>) condition, null, timeout);
    }

    @Override
    public CompletionStage<Void> changeProjection(int shard, String change, Duration timeout) {
        return submitter.submit(new SystemCommand(SystemCommand.Kind.PROJECTION, change), timeout);
    }

    @Override
    public CompletionStage<Void> changeHold(int shard, boolean holds, Set<HeldWork> work, Duration timeout) {
        SystemCommand.Kind kind = holds ? SystemCommand.Kind.HOLD : SystemCommand.Kind.RELEASE;
        return submitter.submit(new SystemCommand(kind, HeldWork.words(work)), timeout);
    }

    /** Logs an operator's command that the public API does not offer. */
    public CompletionStage<Void> submit(SystemCommand command, Duration timeout) {
        return submitter.submit(command, timeout);
    }

    @Override
    public CompletionStage<HoldAccess.Reading> readHold(int shard, Duration timeout) {
        return submitter
                .<IndexedReply>call(
                        timeout,
                        call -> submitter.requestFor(new HoldLookup(), this instanceof GatewayReplica<?>, call))
                .thenApply(answer -> HoldLookup.statusOf(answer, settings.electionTimeout()));
    }

    @Override
    public void later(long delayNanos, Runnable task) {
        var _ = submitter.port().schedule(() -> submitter.callers().execute(task), delayNanos);
    }

    @Override
    public boolean isStopped() {
        return submitter.stopped() != null;
    }

    @Override
    public long nanos() {
        return submitter.port().nanos();
    }

    @Override
    public CompletionStage<Purge.Phase> purge(
            int shard, @Nullable UUID scrub, Duration timeout, Consumer<String> progress) {
        return submitter.call(
                timeout,
                call -> new GatewayMessage.Purge(scrub, call.askedAt(), call.deadline(), call.outcome(), progress));
    }

    @Override
    public CompletionStage<byte[]> inspect(int shard, OperatorQuery query, Duration timeout) {
        OperatorLookup lookup = new OperatorLookup(query, submitter.codec(), Integer.MAX_VALUE);
        return submitter
                .<IndexedReply>call(
                        timeout, call -> submitter.requestFor(lookup, this instanceof GatewayReplica<?>, call))
                .thenApply(lookup::jsonOf);
    }
}
