package io.murmuration.sharding.service;

import io.murmuration.CommandEncoder;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Versioned;
import io.murmuration.data.DataAccess;
import io.murmuration.data.HoldAccess;
import io.murmuration.data.OperatorQuery;
import io.murmuration.data.Purge;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.sharding.ShardAdmin;
import io.murmuration.sharding.ShardReplies;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.node.NodeContext;
import io.murmuration.sharding.node.ServiceNode;
import io.murmuration.sharding.page.ShardedPages;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.sharding.shard.DeliveryPause;
import io.murmuration.sharding.shard.ShardClients;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.spi.CallObserver;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** A sharded service on one node. It sends each request to the {@link GroupSlot} of its key's shard. Thread-safe. */
public final class RoutedService implements ShardedService, HoldAccess, DataAccess {
    private final ShardedGroup<?> definition;
    private final Duration askTimeout;
    private final GroupHost groupHost;
    private final List<GroupSlot> slots;
    private final ShardGroups groups;
    private final CommandEncoder encoder;
    private final ShardedPages pages;
    private final ServiceNode node;
    private final ShardAdmin admin;
    private final NodeContext context;
    private volatile boolean closed;

    private RoutedService(NodeContext context, ShardedGroup<?> definition, boolean host, Consumer<ShardGroups> check) {
        this.definition = definition;
        this.context = context;
        this.groupHost = context.groups();
        this.askTimeout = context.settings().askTimeout();
        this.slots = IntStream.range(0, definition.shards())
                .mapToObj(shard -> new GroupSlot(
                        context.groups(),
                        () -> group(shard),
                        definition.groupName(shard),
                        () -> contacts(shard),
                        context.scheduler()))
                .toList();
        ShardClients clients = this::askShard;
        this.groups = new ShardGroups(definition, clients);
        check.accept(groups);
        this.encoder = context.groups()
                .encoder(Group.of(definition.name(), groups.group(0).machine()));
        this.pages = new ShardedPages(
                definition,
                slots,
                shard -> ((ValueCodec.Source) groupHost.encoder(group(shard))).values(),
                context.scheduler());
        this.node = new ServiceNode(context, definition, host, slots::get);
        this.admin = new ServiceAdmin(
                node, new DeliveryPause(definition.shards(), clients, context.scheduler()::millis), slots, this);
    }

    /** Starts the service on a real node. A host also runs replicas. */
    public static RoutedService start(ActorSystem<?> system, ShardedGroup<?> definition, boolean host) {
        // Groups start in the background, so check the types here, where the caller sees the error.
        return start(NodeContext.of(system), definition, host, groups -> groups.check(system, host));
    }

    /** Starts the service on a real or simulated node, unless the check of its groups throws. */
    public static RoutedService start(
            NodeContext context, ShardedGroup<?> definition, boolean host, Consumer<ShardGroups> check) {
        RoutedService service = new RoutedService(context, definition, host, check);
        var _ = service.node.refused().thenCompose(service::closeShards);
        service.node.start();
        return service;
    }

    private Group<?> group(int shard) {
        return groups.group(shard);
    }

    private Collection<String> contacts(int shard) {
        return node.contacts(shard);
    }

    /** Stops all replicas and clients. */
    public CompletionStage<Void> stop() {
        return node.stop().thenCompose(stopped -> closeShards("The service " + group() + " was stopped on this node."));
    }

    private CompletionStage<Void> closeShards(String why) {
        closed = true;
        return CompletableFuture.allOf(slots.stream()
                .map(slot -> slot.close(why).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    @Override
    public String group() {
        return definition.name();
    }

    @Override
    public MachineOptions options() {
        return definition.machine().options();
    }

    @Override
    public StateMachine<?> machine() {
        return definition.machine();
    }

    @Override
    public @Nullable String whyUnreachable(Class<?> request) {
        return definition.routes(request) || PageQuery.readsPage(definition.machine(), request)
                ? null
                : "It has no key that selects a shard. Add one with ShardedGroup.routing.";
    }

    @Override
    public Duration askTimeout() {
        return askTimeout;
    }

    @Override
    public int shardOfPartition(String partition) {
        return definition.shardOf(partition);
    }

    @Override
    public int shardFor(Object request) {
        try {
            if (request instanceof Query<?> query) {
                return pages.takes(query) ? pages.onlyShardOf(query) : definition.shardOf(query);
            }
            return definition.shardOf((Command<?>) request);
        } catch (Throwable noKey) {
            ApplicationErrors.rethrowIfFatal(noKey);
            return ALL_SHARDS; // The call itself reports the cause.
        }
    }

    @Override
    public boolean supports(Class<?> type) {
        return definition().machine().commands().contains(type)
                || definition().machine().queries().contains(type);
    }

    @Override
    public ShardedGroup<?> definition() {
        return definition;
    }

    @Override
    public CompletionStage<Void> ready() {
        return node.ready();
    }

    /** {@return whether this node has done its part, and waits for the service to be created} */
    public boolean awaitsCreation() {
        return node.awaitsCreation();
    }

    @Override
    public ShardAdmin admin() {
        return admin;
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command) {
        return ask(command, askTimeout);
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        return observedAsk(null, command, timeout);
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command) {
        return ask(key, command, askTimeout);
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command, Duration timeout) {
        CombinedKeys.requireValid(key);
        return observedAsk(key, command, timeout);
    }

    private <R> CompletionStage<R> observedAsk(@Nullable String key, Command<R> command, Duration timeout) {
        CallObserver observer = groupHost.observer();
        return observer == null
                ? route(key, command, timeout)
                : observer.observe("ask", group(), FromCaller.unwrap(command), () -> route(key, command, timeout));
    }

    private <R> CompletionStage<R> route(@Nullable String key, Command<R> asked, Duration timeout) {
        Command<R> command = FromCaller.unwrap(asked);
        requireValid(command, timeout);
        int shard;
        try {
            shard = definition.shardOf(command);
        } catch (Throwable any) {
            Throwable noKey = ApplicationErrors.caught(any);
            return unroutable(command, noKey);
        }
        try {
            // The slot may send it after this call has returned, and the caller has reused its parts.
            Command<R> encoded = encoder.encode(key, command);
            return node.explained(askShard(
                    shard,
                    asked instanceof FromCaller<R> called ? new FromCaller<>(called.caller(), encoded) : encoded,
                    timeout));
        } catch (NotAppliedException unencodable) {
            return CompletableFuture.failedFuture(unencodable);
        }
    }

    private <R> CompletionStage<R> askShard(int shard, Command<R> command, Duration timeout) {
        return slots.get(shard).call(timeout, (client, left) -> client.ask(command, left));
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query) {
        return query(query, askTimeout);
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        CallObserver observer = groupHost.observer();
        return observer == null
                ? routeQuery(query, timeout)
                : observer.observe("query", group(), query, () -> routeQuery(query, timeout));
    }

    private <R> CompletionStage<R> routeQuery(Query<R> query, Duration timeout) {
        requireValid(query, timeout);
        if (pages.takes(query)) {
            return node.explained(pages.query(query, timeout));
        }
        int shard;
        try {
            shard = definition.shardOf(query);
        } catch (Throwable any) {
            Throwable noKey = ApplicationErrors.caught(any);
            return unroutable(query, noKey);
        }
        return node.explained(slots.get(shard).query(query, timeout));
    }

    @Override
    public <R> CompletableFuture<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        if (condition == null) {
            throw new IllegalArgumentException("The condition is null; pass a predicate of the answer.");
        }
        return observedWait(
                "await",
                query,
                timeout,
                () -> pages.takes(query)
                        ? pages.await(query, condition, timeout)
                        : routeWait(query, timeout, (client, left) -> client.await(query, condition, left)));
    }

    @Override
    public <R> CompletableFuture<Versioned<R>> awaitChange(Query<R> query, @Nullable String version, Duration timeout) {
        return observedWait(
                "await_change",
                query,
                timeout,
                () -> pages.takes(query)
                        ? pages.awaitChange(query, version, timeout)
                        : routeWait(query, timeout, (client, left) -> client.awaitChange(query, version, left)));
    }

    private <T> CompletableFuture<T> observedWait(
            String operation, Query<?> query, Duration timeout, Supplier<CompletableFuture<T>> wait) {
        requireValid(query, timeout);
        CallObserver observer = groupHost.observer();
        return observer == null ? wait.get() : observer.observeWait(operation, group(), query, wait);
    }

    private <T> CompletableFuture<T> routeWait(
            Query<?> query, Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<T>> wait) {
        int shard;
        try {
            shard = definition.shardOf(query);
        } catch (Throwable any) {
            Throwable noKey = ApplicationErrors.caught(any);
            return RoutedService.<T>unroutable(query, noKey).toCompletableFuture();
        }
        return slots.get(shard).await(timeout, wait);
    }

    @Override
    public <R> CompletionStage<ShardReplies<R>> queryAll(Query<R> query) {
        return queryAll(query, askTimeout);
    }

    @Override
    public <R> CompletionStage<ShardReplies<R>> queryAll(Query<R> query, Duration timeout) {
        CallObserver observer = groupHost.observer();
        return observer == null
                ? queryEachShard(query, timeout)
                : observer.observe("query_all", group(), query, () -> queryEachShard(query, timeout));
    }

    private <R> CompletionStage<ShardReplies<R>> queryEachShard(Query<R> query, Duration timeout) {
        requireValid(query, timeout);
        List<CompletableFuture<R>> replies = slots.stream()
                .map(slot -> node.explained(slot.query(query, timeout)).toCompletableFuture())
                .toList();
        CompletableFuture<ShardReplies<R>> all = new CompletableFuture<>();
        AtomicInteger missing = new AtomicInteger(replies.size());
        // Unlike allOf, this fails at the first failure, and does not wrap it.
        for (CompletableFuture<R> reply : replies) {
            var _ = reply.whenComplete((value, failure) -> {
                if (failure != null) {
                    all.completeExceptionally(failure);
                } else if (missing.decrementAndGet() == 0) {
                    all.complete(new ShardReplies<>(
                            replies.stream().map(CompletableFuture::join).toList()));
                }
            });
        }
        var _ = all.whenComplete((value, failure) -> replies.forEach(reply -> reply.cancel(false)));
        return all;
    }

    @Override
    public String node() {
        return context.settings().node();
    }

    @Override
    public int shards() {
        return slots.size();
    }

    @Override
    public boolean holdsProjections() {
        return context.settings().holdsProjections();
    }

    @Override
    public boolean leads(int shard) {
        Replica<?> replica = slots.get(shard).replica();
        return replica != null && replica.isLeader();
    }

    @Override
    public ValueCodec valuesOf(Class<?> events) {
        return ((ValueCodec.Source) encoder).values();
    }

    @Override
    public <R> CompletionStage<R> readFeed(int shard, Query<R> query, Duration timeout) {
        return slots.get(shard).call(timeout, (client, left) -> ((FeedAccess) client).readFeed(0, query, left));
    }

    @Override
    public <R> @Nullable CompletionStage<R> peekFeed(int shard, Query<R> query, Duration timeout) {
        return slots.get(shard).replica() instanceof FeedAccess replica ? replica.peekFeed(0, query, timeout) : null;
    }

    @Override
    public <R> CompletableFuture<R> awaitFeed(int shard, Query<R> query, Predicate<R> condition, Duration timeout) {
        return slots.get(shard)
                .await(timeout, (client, left) -> ((FeedAccess) client).awaitFeed(0, query, condition, left));
    }

    @Override
    public CompletionStage<Void> changeProjection(int shard, String change, Duration timeout) {
        return slots.get(shard)
                .call(timeout, (client, left) -> ((FeedAccess) client).changeProjection(0, change, left));
    }

    @Override
    public CompletionStage<Void> changeHold(int shard, boolean holds, Set<HeldWork> work, Duration timeout) {
        return slots.get(shard).call(timeout, (client, left) -> ((HoldAccess) client).changeHold(0, holds, work, left));
    }

    @Override
    public CompletionStage<HoldAccess.Reading> readHold(int shard, Duration timeout) {
        return slots.get(shard).call(timeout, (client, left) -> ((HoldAccess) client).readHold(0, left));
    }

    @Override
    public void later(long delayNanos, Runnable task) {
        var _ = context.scheduler().schedule(delayNanos, task);
    }

    @Override
    public boolean isStopped() {
        return closed || context.terminated().isDone();
    }

    @Override
    public int shardOf(String key) {
        return definition.shardOf(key);
    }

    @Override
    public boolean routesByEntityKey() {
        return definition.routesByEntityKey();
    }

    @Override
    public Collection<String> hosts() {
        return node.hosts();
    }

    @Override
    public CompletionStage<?> awaitErased(Duration timeout) {
        return node.awaitErased(timeout);
    }

    @Override
    public long nanos() {
        return context.scheduler().nanos();
    }

    @Override
    public CompletionStage<Purge.Phase> purge(
            int shard, @Nullable UUID scrub, Duration timeout, Consumer<String> progress) {
        return slots.get(shard).await(timeout, (client, left) -> ((DataAccess) client).purge(0, scrub, left, progress));
    }

    @Override
    public CompletionStage<byte[]> inspect(int shard, OperatorQuery query, Duration timeout) {
        return slots.get(shard).call(timeout, (client, left) -> ((DataAccess) client).inspect(0, query, left));
    }

    private static void requireValid(@Nullable Object request, @Nullable Duration timeout) {
        if (request == null) {
            throw new IllegalArgumentException("The request is null; pass a command or query object.");
        }
        if (timeout == null || timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("A timeout must be positive.");
        }
    }

    private static <R> CompletionStage<R> unroutable(Object request, Throwable cause) {
        NotAppliedException failure = new NotAppliedException.Unsupported("A "
                + request.getClass().getSimpleName() + " cannot be routed: "
                + Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        failure.addSuppressed(cause);
        return CompletableFuture.failedFuture(failure);
    }
}
