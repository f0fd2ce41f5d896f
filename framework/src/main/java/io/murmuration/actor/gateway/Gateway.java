package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.NotAppliedException;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GatewayMessage.Asked;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.RequestInbox;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.driver.ClientDriver;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.status.StatusActor;
import io.murmuration.actor.transport.ChunkSize;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.wait.WaitDriver;
import io.murmuration.actor.watch.Subscriptions;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Failure;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.KeyedCommand;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Handles all commands and reads of one group on this node, by performing the effects of {@link Client}. It outlives
 * the replica and is never restarted; each instance has its own sessions. {@link CompletionDispatcher} completes the
 * callers' stages.
 */
public final class Gateway extends AbstractBehavior<GatewayMessage> implements ClientDriver.Host {
    /** The Machine has executed these reads. */
    private record ReadsDone(long handedOver, List<Long> numbers) implements GatewayMessage {}

    /** A query of another node has been decoded. */
    private record Decoded(GatewayMessage.Read read, Consumer<String> delayed) implements GatewayMessage {}

    /** Triggers the reports to other nodes on why their queries are slow. */
    private record ReportDelays() implements GatewayMessage {}

    /** Pekko's scheduler rejects delays above 248 days, and waking early is harmless. */
    private static final long WAIT_MAX_NANOS = 3_600_000_000_000L;

    private static final String NOT_A_VOTER =
            "This node is joining or leaving the group, so the voters answer queries.";

    private final String group;
    private final String node;
    private final GroupSettings settings;
    private final ResultTranslator replies;
    private final OutboundRoutes routes;
    private final @Nullable RemoteQueryHandler remoteQueries;
    private final ActorRef<GroupMessage> parent;
    private final TimerScheduler<GatewayMessage> timers;
    private final Client client;
    private final ClientDriver driver;
    private final CompletionDispatcher completions;
    private final GatewayVerifier verifier;
    private final WaitDriver waits;
    /** Null on a node with a replica. */
    private final @Nullable UsageReporter usage;

    private final Subscriptions subscriptions = new Subscriptions();

    private final Long2ObjectHashMap<PendingResult> commands = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<PendingRead> reads = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<PendingResult> queries = new Long2ObjectHashMap<>();
    private final Map<Long, PendingResult> keyLookups = new HashMap<>();
    private final CompletableFuture<String> stopped;
    private final AtomicBoolean leads;
    /** Sent to the replica, which bounds them, and may stop without having received them. */
    private final List<SnapshotsMessage.Waiter> snapshotWaiters = new ArrayList<>();

    private long lastNumber;
    /** Known from the first request on. */
    private @Nullable RequestInbox inbox;
    /** How many commands the current message has answered. */
    private int answered;

    private @Nullable ReplicaRefs replica;
    private MachineActivity activity = new MachineActivity(System::nanoTime);
    /** The voters as last reported, for the status of a replica that waits to be added. */
    private List<String> voters = List.of();

    private boolean reportsDelays;
    private ReplicaRole role = ReplicaRole.RECOVERING;
    private @Nullable StopReason stop;
    private String why = "The replica is being started.";
    /** Why the replica last stopped. Kept until a command is answered, because it may restart and fail again. */
    private String lastFailure = "";

    /** Outlasts {@link #lastFailure}, because other nodes answer commands while this replica has no state. */
    private String lastStop = "";

    private String closeReason = "The Gateway has been stopped.";

    private Gateway(
            ActorContext<GatewayMessage> context,
            TimerScheduler<GatewayMessage> timers,
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            ActorRef<GroupMessage> parent,
            @Nullable QueryEvaluator evaluator,
            CompletableFuture<String> stopped,
            AtomicBoolean leads) {
        super(context);
        this.leads = leads;
        this.stopped = stopped;
        this.parent = parent;
        this.timers = timers;
        this.group = group;
        this.node = settings.node();
        this.settings = settings;
        this.replies = new ResultTranslator(group, codec);
        this.routes = routes;
        this.remoteQueries = evaluator == null
                ? null
                : new RemoteQueryHandler(
                        node,
                        evaluator,
                        codec,
                        routes,
                        ChunkSize.ordinary(context.getSystem().settings().config()));
        this.completions = new CompletionDispatcher(CompletionDispatcher.threads(context.getSystem()));
        ClientSettings known = new ClientSettings(
                group, node, settings.initialMembers(), settings.electionTimeout(), settings.gatewayBytesMax());
        ActorRef<GatewayMessage> self = context.getSelf();
        Crowd crowd = BusyGroups.of(context.getSystem()).member(() -> self.tell(new GatewayMessage.Flush()));
        this.client = new Client(known.among(crowd), new SecureRandom());
        client.recovering(evaluator != null);
        this.usage = evaluator == null
                ? new UsageReporter(parent::tell, settings.electionTimeout().toNanos(), System.nanoTime())
                : null;
        this.driver = new ClientDriver(group, node, client, this);
        this.verifier =
                new GatewayVerifier(group, settings, context.getSelf(), timers, routes, completions, driver::groupId);
        this.waits = new WaitDriver(
                GatewayWaits.context(context.getSystem(), group, settings, codec, evaluator),
                client,
                driver,
                new GatewayWaits(self, completions, routes, usage, this::readForWaiters));
    }

    /**
     * Creates the actor.
     *
     * @param evaluator answers queries from other nodes, or null on a node without a replica
     * @param stopped completed as described in {@link GatewayHandle#stopped}
     * @param leads kept up to date for {@link GatewayHandle#leads}
     */
    public static Behavior<GatewayMessage> create(
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            ActorRef<GroupMessage> parent,
            @Nullable QueryEvaluator evaluator,
            CompletableFuture<String> stopped,
            AtomicBoolean leads) {
        return FatalErrorGuard.of(Behaviors.setup(context -> Behaviors.withTimers(timers ->
                new Gateway(context, timers, group, settings, codec, routes, parent, evaluator, stopped, leads))));
    }

    // ---- messages

    @Override
    public Receive<GatewayMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(GatewayMessage.Mail.class, this::onMail)
                .onMessage(Wire.class, this::onWire)
                .onMessage(GatewayMessage.Flush.class, this::drive)
                .onMessage(ReadsDone.class, this::onReadsDone)
                .onMessage(Decoded.class, this::onDecoded)
                .onMessage(ReportDelays.class, this::onReportDelays)
                .onMessage(GatewayMessage.LeaderIs.class, this::onLeaderIs)
                .onMessage(WatchMessage.class, this::onWatch)
                .onMessage(GatewayMessage.MembersAre.class, this::onMembersAre)
                .onMessage(GatewayVerifier.Tick.class, this::onVerifierTick)
                .onMessage(GatewayMessage.ReplicaUp.class, this::onReplicaUp)
                .onMessage(GatewayMessage.ReplicaDown.class, this::onReplicaDown)
                .onMessage(GatewayMessage.AskStatus.class, this::onAskStatus)
                .onMessage(GatewayMessage.RequestSnapshot.class, this::onRequestSnapshot)
                .onMessage(MachineMessage.AskPending.class, this::onAskPending)
                .onMessage(SnapshotsMessage.Waiter.class, this::onSnapshotWaiter)
                .onMessage(GatewayMessage.Reseed.class, reseed -> toGroup(new GroupMessage.Reseed()))
                .onMessage(GatewayMessage.ToGroup.class, passed -> toGroup(passed.message()))
                .onMessage(GatewayMessage.Close.class, this::onClose)
                .onAnyMessage(this::drive)
                .onSignal(PostStop.class, signal -> onStop())
                .build();
    }

    private Behavior<GatewayMessage> onMail(GatewayMessage.Mail mail) {
        long now = System.nanoTime();
        inbox = mail.inbox();
        inbox.read(asked -> take(asked, now));
        return perform(List.of());
    }

    private void take(Asked asked, long now) {
        if (asked instanceof GatewayMessage.Verify verify) {
            verifier.start(verify.deadline(), verify.outcome(), verify.progress());
            return;
        }
        if (asked instanceof GatewayMessage.Await await) {
            waits.start(await);
            return;
        }
        if (usage != null) {
            usage.request(asked.deadline());
        }
        if (asked instanceof GatewayMessage.FindGroup) {
            boolean found = driver.groupId() != null;
            completions.decided(asked.outcome(), caller -> caller.complete(found));
            return;
        }
        if (client.forwardsQueries() && asked instanceof GatewayMessage.Read read && read.forward() != null) {
            completions.run(read.forward());
            return;
        }
        Request request = new Request(++lastNumber, asked.askedAt(), asked.deadline());
        List<Effect> effects;
        if (asked instanceof GatewayMessage.Ask ask) {
            commands.put(request.number(), ask.outcome());
            effects = client.ask(request, ask.command(), now);
        } else if (asked instanceof GatewayMessage.Read read) {
            reads.put(request.number(), new PendingRead(read, null));
            effects = read.local() ? client.readLocal(request, now) : client.read(request, now);
        } else if (asked instanceof GatewayMessage.Query query) {
            (KeyedCommand.isKeyed(query.query()) ? keyLookups : queries).put(request.number(), query.outcome());
            effects = client.query(request, query.query(), now);
        } else {
            commands.put(request.number(), asked.outcome());
            effects = client.order(request, ((GatewayMessage.AdminCall) asked).adminRequest(), now);
        }
        driver.perform(effects);
    }

    private Behavior<GatewayMessage> onReadsDone(ReadsDone done) {
        done.numbers().forEach(reads::remove);
        return perform(client.readsDone(done.handedOver()));
    }

    /**
     * Refuses a query while the replica is down, so that the client need not wait. A query has no effect, so this is
     * safe even if the group's id is unknown.
     */
    private void serve(Wire wire, ClientRpc.Query query) {
        UUID known = driver.groupId();
        if (remoteQueries == null || replica == null || known == null) {
            RemoteQueryHandler.refuse(node, routes, wire, query, why);
        } else if (client.forwardsQueries()) {
            RemoteQueryHandler.refuse(node, routes, wire, query, NOT_A_VOTER);
        } else if (!waits.serve(wire, query)) {
            ActorRef<GatewayMessage> self = getContext().getSelf();
            remoteQueries.serve(
                    known,
                    wire.from().node(),
                    query,
                    completions::run,
                    (read, delayed) -> self.tell(new Decoded(read, delayed)));
        }
    }

    private Behavior<GatewayMessage> onDecoded(Decoded query) {
        Request request =
                new Request(++lastNumber, query.read().askedAt(), query.read().deadline());
        reads.put(request.number(), new PendingRead(query.read(), query.delayed()));
        reportDelaysLater();
        driver.perform(client.read(request, System.nanoTime()));
        passOnQueries();
        return perform(List.of());
    }

    private void reportDelaysLater() {
        if (!reportsDelays) {
            reportsDelays = true;
            timers.startSingleTimer(
                    new ReportDelays(), settings.electionTimeout().dividedBy(10));
        }
    }

    private Behavior<GatewayMessage> onReportDelays(ReportDelays due) {
        reportsDelays = false;
        long now = System.nanoTime();
        for (PendingRead read : reads.values()) {
            if (replica == null || read.reportDelay(group, activity, leads.get(), now)) {
                reportDelaysLater();
            }
        }
        return this;
    }

    private Behavior<GatewayMessage> onWatch(WatchMessage message) {
        verifier.observe(message);
        return subscriptions.on(message);
    }

    private Behavior<GatewayMessage> onMembersAre(GatewayMessage.MembersAre news) {
        verifier.observe(news);
        voters = news.members().votingNodes();
        driver.receive(news);
        passOnQueries();
        return perform(List.of());
    }

    /** A replica that is not a voter may never apply the index that a pending query waits for. */
    private void passOnQueries() {
        if (!client.forwardsQueries()) {
            return;
        }
        Predicate<PendingRead> movable = read -> read != null && (read.isRemote() || read.forward() != null);
        for (long number : client.withdrawReads(each -> movable.test(reads.get(each)))) {
            PendingRead read = Objects.requireNonNull(reads.remove(number));
            Runnable forward = read.forward();
            if (forward != null) {
                completions.run(forward);
            } else {
                completions.decided(read.outcome(), caller -> caller.fail(new NotAppliedException.Closed(NOT_A_VOTER)));
            }
        }
    }

    private Behavior<GatewayMessage> onVerifierTick(GatewayVerifier.Tick tick) {
        verifier.tick();
        return this;
    }

    private Behavior<GatewayMessage> onWire(Wire wire) {
        if (verifier.receive(wire)) {
            return this;
        }
        if (wire.body() instanceof ClientRpc.IsAt announced) {
            routes.learnAddress(wire.from().node(), announced.address());
            return this;
        }
        UUID id = driver.groupId();
        if (wire.body() instanceof ClientRpc.Query query && (id == null || id.equals(wire.group()))) {
            serve(wire, query);
            return perform(List.of());
        }
        return drive(wire);
    }

    private Behavior<GatewayMessage> onLeaderIs(GatewayMessage.LeaderIs news) {
        if (replica != null) {
            leads.set(node.equals(news.leader()));
            subscriptions.leaderIs(news.term(), news.leader());
        }
        return drive(news);
    }

    private Behavior<GatewayMessage> onReplicaUp(GatewayMessage.ReplicaUp up) {
        replica = up.refs();
        verifier.observe(up);
        activity = up.activity();
        leads.set(false);
        subscriptions.up(up.refs().machine());
        driver.replicaUp(up.group());
        completions.tell();
        return this;
    }

    private Behavior<GatewayMessage> onReplicaDown(GatewayMessage.ReplicaDown down) {
        replica = null;
        replicaStopped(down.why());
        verifier.observe(down);
        role = down.role();
        stop = down.stop();
        why = down.why();
        lastFailure = role == ReplicaRole.STOPPED ? why : lastFailure;
        lastStop = role == ReplicaRole.STOPPED ? why : lastStop;
        subscriptions.down();
        return drive(down);
    }

    private String trouble() {
        return activity.sample().applied == 0 ? lastStop : lastFailure;
    }

    private Behavior<GatewayMessage> onAskStatus(GatewayMessage.AskStatus ask) {
        UUID id = driver.groupId();
        if (replica == null || id == null) {
            StatusReplies parts = StatusReplies.down(
                    group, id, settings, new StatusReplies.Down(role, stop, why, membersWhileDown()));
            ask.parts().complete(parts.with(client.view(System.nanoTime())));
        } else {
            StatusReplies parts = StatusReplies.running(group, id, settings, trouble(), client.view(System.nanoTime()));
            StatusActor.spawn(getContext(), parts, replica, ask.parts());
        }
        return this;
    }

    /** A replica that can only join has its own name as a placeholder for the initial members. */
    private List<String> membersWhileDown() {
        if (role == ReplicaRole.WAITING) {
            return voters;
        }
        return !settings.mayBootstrap() && settings.initialMembers().equals(List.of(node))
                ? voters
                : settings.initialMembers();
    }

    private Behavior<GatewayMessage> onRequestSnapshot(GatewayMessage.RequestSnapshot request) {
        if (replica != null) {
            replica.snapshots().tell(new SnapshotsMessage.Requested());
        }
        return this;
    }

    private Behavior<GatewayMessage> onAskPending(MachineMessage.AskPending ask) {
        if (replica == null) {
            ask.answer().completeExceptionally(new NotAppliedException.Closed(why));
        } else {
            replica.machine().tell(ask);
        }
        return this;
    }

    private Behavior<GatewayMessage> onSnapshotWaiter(SnapshotsMessage.Waiter waiter) {
        if (replica == null) {
            waiter.result().completeExceptionally(new NotAppliedException.Closed(why));
        } else {
            snapshotWaiters.removeIf(each -> each.result().isDone());
            snapshotWaiters.add(waiter);
            replica.snapshots().tell(waiter);
        }
        return this;
    }

    private void replicaStopped(String reason) {
        leads.set(false);
        for (SnapshotsMessage.Waiter waiter : snapshotWaiters) {
            String during = waiter instanceof SnapshotsMessage.Export
                    ? "the backup. Retry, or take the backup on another node. "
                    : "the snapshot. Retry when it is running again. ";
            waiter.result()
                    .completeExceptionally(new NotAppliedException.Closed(
                            "The replica of group " + group + " stopped during " + during + reason));
        }
        snapshotWaiters.clear();
    }

    private Behavior<GatewayMessage> toGroup(GroupMessage message) {
        parent.tell(message);
        return this;
    }

    private Behavior<GatewayMessage> onClose(GatewayMessage.Close close) {
        closeReason = close.why();
        replicaStopped(closeReason);
        subscriptions.close(close.why());
        // If the actor stops, onStop fails the pending requests.
        return close.ends() ? Behaviors.stopped() : drive(close);
    }

    private Behavior<GatewayMessage> onStop() {
        replicaStopped(closeReason);
        driver.perform(client.close(closeReason, System.nanoTime()));
        // Requests remain only if this actor failed between a decision and its effect, so their outcome is unknown.
        commands.values().forEach(pending -> completions.decided(pending, replies::interrupted));
        reads.values()
                .forEach(pending -> completions.decided(
                        pending.outcome(), caller -> caller.fail(new NotAppliedException.Closed(closeReason))));
        queries.putAll(keyLookups);
        keyLookups.clear();
        queries.values()
                .forEach(pending -> completions.decided(
                        pending, caller -> caller.fail(new NotAppliedException.Closed(closeReason))));
        verifier.stop(closeReason);
        waits.close(closeReason);
        completions.tell();
        stopped.complete(closeReason);
        return this;
    }

    // ---- effects

    private Behavior<GatewayMessage> drive(GatewayMessage message) {
        answered = 0;
        boolean forwarded = client.forwardsQueries();
        driver.receive(message);
        if (!forwarded) {
            passOnQueries();
        }
        answering(answered);
        completions.tell();
        return this;
    }

    private void answering(int callers) {
        if (inbox != null) {
            inbox.answering(callers);
        }
    }

    private Behavior<GatewayMessage> perform(List<Effect> effects) {
        driver.perform(effects);
        driver.updateTimer();
        completions.tell();
        return this;
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void startTimer(long deadline) {
        long wait = Math.min(Math.max(0, deadline - nanos()), WAIT_MAX_NANOS);
        timers.startSingleTimer(new GatewayMessage.Wake(), Duration.ofNanos(wait));
    }

    @Override
    public Logger log() {
        return getContext().getLog();
    }

    @Override
    public void send(Endpoint endpoint, String to, Wire wire) {
        routes.send(endpoint, to, wire);
        if (usage != null) {
            usage.sending(client.detours(), nanos());
        }
    }

    @Override
    public void toLog(Wire wire) {
        Objects.requireNonNull(replica).log().tell(wire);
    }

    @Override
    public void answer(Effect.Answer answer) {
        lastFailure = "";
        answered++;
        completions.decided(commands.remove(answer.number()), caller -> replies.command(answer, caller));
    }

    @Override
    public void queryAnswer(Effect.QueryAnswer answer) {
        completions.decided(queries.remove(answer.number()), caller -> replies.query(answer, caller));
        completions.decided(
                keyLookups.remove(answer.number()),
                caller -> caller.complete(new KeyLookup.Result(answer.index(), answer.reply())));
    }

    @Override
    public void settled(Effect.Settled settled) {
        completions.decided(
                commands.remove(settled.number()), operator -> operator.complete(MembersView.of(settled.members())));
    }

    @Override
    public void fail(Effect.Fail fail) {
        PendingRead read = reads.remove(fail.number());
        RuntimeException exception =
                ResultTranslator.exception(read == null ? fail : withCause(fail, read), lastFailure, group);
        completions.decided(commands.remove(fail.number()), caller -> caller.fail(exception));
        completions.decided(keyLookups.remove(fail.number()), caller -> caller.fail(exception));
        completions.decided(queries.remove(fail.number()), caller -> caller.fail(exception));
        completions.decided(read == null ? null : read.outcome(), caller -> caller.fail(exception));
    }

    /** Adds the cause to a read's timeout. The core does not know what the Machine was doing. */
    private Effect.Fail withCause(Effect.Fail fail, PendingRead read) {
        if (replica == null || fail.failure() == Failure.OVERLOADED || !read.isOverdue(System.nanoTime())) {
            return fail;
        }
        String cause = read.whyLate(group, activity, leads.get(), fail.sentence());
        return new Effect.Fail(fail.number(), fail.failure(), cause, fail.retryAfter());
    }

    @Override
    public void read(Effect.Query query) {
        MachineActivity machine = activity;
        MachineActivity.Sample handedOver = machine.sample();
        List<PendingRead> asked = new ArrayList<>(query.numbers().size());
        for (long number : query.numbers()) {
            PendingRead read = reads.get(number);
            if (read != null) {
                read.handOver(query.index(), handedOver);
                asked.add(read);
            }
        }
        answering(asked.size());
        ReadsDone done = new ReadsDone(query.handedOver(), query.numbers());
        CompletionDispatcher readers = completions.forAnotherThread();
        ReadBatch batch = new ReadBatch(
                asked, machine, readers, () -> getContext().getSelf().tell(done));
        Objects.requireNonNull(replica).machine().tell(new MachineMessage.Read(query.index(), batch));
    }

    private void readForWaiters(MachineMessage.Read read) {
        MachineActivity machine = activity;
        Objects.requireNonNull(replica).machine().tell(new MachineMessage.Read(read.index(), (state, applied) -> {
            MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
            try {
                read.reader().read(state, applied);
            } finally {
                machine.begin(interrupted);
            }
        }));
    }

    @Override
    public void flushSoon() {
        getContext().getSelf().tell(new GatewayMessage.Flush());
    }
}
