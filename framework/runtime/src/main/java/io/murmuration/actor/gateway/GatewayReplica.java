package io.murmuration.actor.gateway;

import io.murmuration.Backup;
import io.murmuration.Explanation;
import io.murmuration.GroupChange;
import io.murmuration.GroupSettings;
import io.murmuration.Indexed;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.PurgeResult;
import io.murmuration.Replica;
import io.murmuration.ReplicaAdmin;
import io.murmuration.ReplicaRole;
import io.murmuration.StateComparison;
import io.murmuration.Status;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.status.Explainer;
import io.murmuration.actor.status.ReplicaCheck;
import io.murmuration.actor.status.ReplicaView;
import io.murmuration.actor.watch.WatchStreams;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.ReadHandler;
import io.murmuration.core.apply.rows.RowPage;
import io.murmuration.core.model.Codec;
import io.murmuration.data.Purge;
import io.murmuration.machine.Changed;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.DropControl;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.spi.Ancestry;
import io.murmuration.spi.CallObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Replica} on top of a {@link Gateway}, for a node with a replica. Thread-safe. */
public final class GatewayReplica<S> extends GatewayClient implements Replica<S>, ReplicaAdmin, DropControl {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayReplica.class);
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final GatewayPort gateway;
    private final StateMachine<S> machine;
    private final boolean hasEntities;
    private final QueryEvaluator evaluator;
    private final GatewayHandle handle;
    private final WatchStreams<S> streams;
    private final Codec codec;
    private final PendingPages pages;
    private final AtomicBoolean warnedOfSharing = new AtomicBoolean();
    private volatile boolean readsLocally;

    public GatewayReplica(
            String group,
            GatewayHandle handle,
            StateMachine<S> machine,
            Codec codec,
            GroupSettings settings,
            Executor callerExecutor) {
        super(
                group,
                new RequestSubmitter(group, handle, machine.commands(), codec, settings, callerExecutor),
                settings);
        this.gateway = handle.gateway();
        this.handle = handle;
        this.machine = machine;
        this.hasEntities = machine.options().entities();
        this.evaluator = new QueryEvaluator(group, machine);
        this.codec = codec;
        this.pages = new PendingPages(group, machine, codec);
        this.streams = new WatchStreams<>(group, gateway::tell, settings.watchBytesMax());
        handle.stopped().thenAccept(streams::stop);
    }

    @Override
    public MachineOptions options() {
        return machine.options();
    }

    @Override
    public StateMachine<?> machine() {
        return machine;
    }

    @Override
    public boolean supports(Class<?> type) {
        return machine.commands().contains(type) || machine.queries().contains(type);
    }

    @Override
    <R> CompletionStage<R> submitQuery(Query<R> query, Duration timeout) {
        RequestSubmitter.require(query != null, "The query is null; pass a query object.");
        if (!evaluator.takes(query)) {
            return submitter.refuseQuery(new NotAppliedException.Unsupported(evaluator.unknown(query)));
        }
        return submitter.call(
                timeout,
                call -> new GatewayMessage.Read(
                        new TypedRead(
                                SealedTypes.classOf(query),
                                context -> unshared(evaluator.answer(context, query), query)),
                        false,
                        call.askedAt(),
                        call.deadline(),
                        call.outcome().recoveringWith(failure -> askOthers(query, call, failure)),
                        outcome -> submitter.forward(query, call, outcome)));
    }

    /** A member with another release may read the entity or row that this one cannot. */
    private @Nullable CompletionStage<?> askOthers(Query<?> query, RequestSubmitter.Call call, Throwable failure) {
        long left = call.deadline() - submitter.port().nanos();
        boolean unreadable = failure instanceof NotAppliedException.QueryFailed
                && RefusalCause.of(failure.getMessage()) == RefusalCause.VALUE_UNREADABLE;
        return unreadable && left > 0 ? submitter.query(query, Duration.ofNanos(left)) : null;
    }

    @Override
    <T> CompletableFuture<T> submitWait(
            Query<?> query, @Nullable Predicate<Object> condition, @Nullable String version, Duration timeout) {
        return evaluator.takes(query)
                ? super.submitWait(query, condition, version, timeout)
                : CompletableFuture.failedFuture(new NotAppliedException.Unsupported(evaluator.unknown(query)));
    }

    /** The reply belongs to the caller, as it does on any other node, so a mutable one is copied. */
    private Object unshared(Object reply, Query<?> query) {
        try {
            return QueryEvaluator.isShareable(reply, query, codec) ? reply : codec.copyReply(reply, query);
        } catch (Codec.CodecException uncopyable) {
            if (!warnedOfSharing.getAndSet(true)) {
                LOG.warn(
                        "[{}/{}] returned a query reply that may be part of the state, so callers must not modify it"
                                + " ({})",
                        group,
                        settings.node(),
                        uncopyable.getMessage());
            }
            return reply;
        }
    }

    @Override
    public <T> CompletionStage<T> read(Function<? super S, ? extends T> query) {
        RequestSubmitter.require(query != null, "The query is null; pass a function of the state.");
        return observedRead(context -> query.apply(stateIn(context)), settings.askTimeout(), false);
    }

    @Override
    public <T> CompletionStage<Indexed<T>> readIndexed(Function<? super S, ? extends T> query, Duration timeout) {
        RequestSubmitter.require(query != null, "The query is null; pass a function of the state.");
        return observedRead(context -> new Indexed<T>(context.index(), query.apply(stateIn(context))), timeout, false);
    }

    @Override
    public <T> CompletionStage<Indexed<T>> readLocal(Function<? super S, ? extends T> query) {
        RequestSubmitter.require(query != null, "The query is null; pass a function of the state.");
        return observedRead(
                context -> new Indexed<T>(context.index(), query.apply(stateIn(context))), settings.askTimeout(), true);
    }

    private <T> CompletionStage<T> observedRead(ReadHandler query, Duration timeout, boolean local) {
        noteLocalRead();
        CallObserver observer = observer();
        return observer == null
                ? read(query, timeout, local)
                : observer.observe(local ? "read_local" : "read", group, null, () -> read(query, timeout, local));
    }

    @SuppressWarnings("unchecked") // the group's Machine actor holds states of this replica's state machine
    private S stateIn(ReadContext context) {
        S state = (S) context.state();
        return hasEntities ? UnreadableTable.in(state, group) : state;
    }

    private <T> CompletionStage<T> read(ReadHandler handler, Duration timeout, boolean local) {
        return submitter.call(
                timeout,
                call -> new GatewayMessage.Read(handler, local, call.askedAt(), call.deadline(), call.outcome()));
    }

    @Override
    public Source<Changed, NotUsed> watch() {
        noteLocalRead();
        return streams.changes();
    }

    @Override
    public Source<Changed, NotUsed> watch(long fromIndex) {
        noteLocalRead();
        return streams.changes(fromIndex);
    }

    @Override
    public Source<Indexed<S>, NotUsed> watchStates() {
        noteLocalRead();
        return hasEntities ? Source.failed(UnreadableTable.refusal(group)) : streams.states();
    }

    @Override
    public Source<GroupChange, NotUsed> watchGroup() {
        return streams.group();
    }

    @Override
    CompletionStage<Boolean> probe() {
        return read(context -> true, settings.askTimeout(), false);
    }

    @Override
    public ReplicaAdmin admin() {
        return this;
    }

    @Override
    public void requestSnapshot() {
        gateway.tell(new GatewayMessage.RequestSnapshot());
    }

    @Override
    public CompletionStage<Long> snapshot(Duration timeout) {
        return awaitSnapshot(timeout, true, SnapshotWait::durable);
    }

    /** The read is linearizable, so the backup has every command that was acknowledged before it began. */
    @Override
    public CompletionStage<Backup> backup(Duration timeout) {
        return awaitSnapshot(timeout, false, SnapshotWait::backup);
    }

    @Override
    public void backupStored(Instant taken) {
        recorder().backupStored(taken);
    }

    /** Waits for a snapshot that includes the index of a read. */
    private <T> CompletionStage<T> awaitSnapshot(
            Duration timeout, boolean local, BiFunction<SnapshotWait, Long, CompletionStage<T>> request) {
        SnapshotWait wait = new SnapshotWait(group, gateway, timeout);
        CompletionStage<Long> readIndex = read(ReadContext::index, timeout, local);
        return readIndex
                .thenCompose(index -> request.apply(wait, index))
                .whenCompleteAsync((result, failure) -> {}, submitter.callers());
    }

    @Override
    public boolean isLeader() {
        return handle.leads().getAsBoolean();
    }

    @Override
    public <R> CompletionStage<R> peekFeed(int shard, Query<R> query, Duration timeout) {
        return read(context -> evaluator.answer(context, query), timeout, true);
    }

    @Override
    public boolean leads(int shard) {
        return isLeader();
    }

    @Override
    public void reseed() {
        gateway.tell(new GatewayMessage.Reseed());
    }

    @Override
    public CompletionStage<StateComparison> verify(Duration timeout) {
        return verify(timeout, progress -> {});
    }

    /** {@code progress} must not block. It receives how far the members are with their entities, or an empty text. */
    public CompletionStage<StateComparison> verify(Duration timeout, Consumer<String> progress) {
        return submitter.call(
                timeout, call -> new GatewayMessage.Verify(call.askedAt(), call.deadline(), call.outcome(), progress));
    }

    @Override
    public CompletionStage<PurgeResult> purge(Duration timeout) {
        return Purge.start(this, timeout, progress -> {});
    }

    @Override
    public Membership members() {
        return new GatewayMembership(submitter::order);
    }

    @Override
    public PendingWork pendingWork() {
        return new GatewayPendingWork(
                submitter,
                pages,
                this::pending,
                timeout -> read(ReadContext::index, timeout, false),
                this::storedIndex);
    }

    private String storedIndex(String id) {
        EntityState<?> entities = EntityState.in(machine.initial());
        return entities == null ? id : Kinds.of(entities.schema()).storedIndex(id);
    }

    private CompletionStage<MachineMessage.Pending> pending(Function<ManagedTables, RowPage<?>> ofRows) {
        CompletableFuture<MachineMessage.Pending> answer = new CompletableFuture<>();
        String why = submitter.stopped();
        if (why != null) {
            return RequestSubmitter.refused(new NotAppliedException.Closed(why));
        }
        gateway.tell(new MachineMessage.AskPending(ofRows, answer));
        Future<?> timeout = gateway.schedule(
                () -> answer.completeExceptionally(new NotAppliedException.Closed("The replica of group " + group
                        + " has not listed its timers and effects within murmuration.ask-timeout. Run explain on this"
                        + " node, or ask another.")),
                settings.askTimeout().toNanos());
        return answer.whenCompleteAsync((pending, failure) -> timeout.cancel(false), submitter.callers());
    }

    @Override
    public CompletionStage<MembersView> transferLeadership(String node, Duration timeout) {
        return submitter.transferLeadership(node, timeout);
    }

    @Override
    public CompletionStage<Void> deleteGroup(Duration timeout) {
        RequestSubmitter.require(
                timeout != null && !timeout.isNegative() && !timeout.isZero(), "The timeout must be positive.");
        return DeletionRequest.submit(handle.deletion(), submitter, timeout);
    }

    @Override
    public CompletionStage<Status> status() {
        return fromStatus(StatusReplies::status);
    }

    @Override
    public CompletionStage<Explanation> explain() {
        return fromStatus(Explainer::explain);
    }

    /** Returns the status and explanation of one moment, with the details that the console shows. */
    public CompletionStage<ReplicaView> view() {
        return fromStatus(ReplicaView::of);
    }

    /** Checks the replica for {@code /ready}, normally within two seconds. Never fails. */
    public CompletionStage<ReplicaCheck> check() {
        return fromStatus(replies -> replies)
                .thenCompose(replies -> submitter.stopped() != null || replies.gateway() == null
                        ? CompletableFuture.completedFuture(ReplicaCheck.unanswered(replies.status()))
                        : this.<ReplicaCheck>askGateway(answer -> new MemberProbes.Check(replies, readsLocally, answer))
                                .exceptionally(stalled -> ReplicaCheck.unanswered(replies.status())));
    }

    /** Only the first read writes the field, because all callers' threads share it. */
    private void noteLocalRead() {
        if (!readsLocally) {
            readsLocally = true;
        }
    }

    /** Finds the other voters that answer this node, within two seconds. */
    public CompletionStage<Set<String>> reachableVoters() {
        return askGateway(MemberProbes.Reach::new).exceptionally(stalled -> Set.of());
    }

    /** Asks for the groups that this replica's group replaces. Fails if the Gateway has stopped or is stalled. */
    public CompletionStage<Ancestry> ancestry() {
        return askGateway(GatewayMessage.AskAncestry::new);
    }

    @Override
    public CompletionStage<Boolean> permitDrops(boolean permitted) {
        return askGateway(answer -> new MachineMessage.PermitDrops(permitted, answer));
    }

    private <T> CompletionStage<T> askGateway(Function<CompletableFuture<T>, GatewayMessage> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        gateway.tell(question.apply(answer));
        Future<?> timeout =
                gateway.schedule(() -> answer.completeExceptionally(new TimeoutException()), REPLY_TIMEOUT_NANOS);
        return answer.whenCompleteAsync((value, failure) -> timeout.cancel(false), submitter.callers());
    }

    /** {@return what this replica offers to an archiver} */
    public GatewayArchive archive() {
        return new GatewayArchive(group, submitter, recorder());
    }

    /** Sends a message to this replica's group actor. */
    public void tellGroup(GroupMessage message) {
        gateway.tell(new GatewayMessage.ToGroup(message));
    }

    /** {@return what this replica has recorded} */
    public GroupRecorder recorder() {
        return handle.recorder();
    }

    /** Completes on the callers' executor, so that their callbacks block neither an actor nor the timer. */
    public <T> CompletionStage<T> fromStatus(Function<StatusReplies, T> convert) {
        return statusReplies().thenApplyAsync(convert, submitter.callers());
    }

    private CompletionStage<StatusReplies> statusReplies() {
        CompletableFuture<StatusReplies> statusReplies = new CompletableFuture<>();
        String why = submitter.stopped();
        if (why == null) {
            gateway.tell(new GatewayMessage.AskStatus(statusReplies));
        } else {
            statusReplies.complete(down(ReplicaRole.STOPPED, why));
        }
        StatusReplies stalled = down(ReplicaRole.STALLED, "This node's Gateway is not responding.");
        Future<?> timeout = gateway.schedule(() -> statusReplies.complete(stalled), REPLY_TIMEOUT_NANOS);
        return statusReplies.whenComplete((answer, never) -> timeout.cancel(false));
    }

    private StatusReplies down(ReplicaRole role, String why) {
        return StatusReplies.down(group, null, settings, new StatusReplies.Down(role, null, why, List.of()));
    }
}
