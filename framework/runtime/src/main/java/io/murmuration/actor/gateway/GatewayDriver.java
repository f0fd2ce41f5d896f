package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.NotAppliedException;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GatewayMessage.Asked;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.RequestInbox;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.driver.ClientDriver;
import io.murmuration.actor.driver.DriverHost;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.actor.wait.WaitDriver;
import io.murmuration.actor.watch.Subscriptions;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Failure;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.RefusalCause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Handles all requests of one group on this node, by performing the effects of {@link Client}. It outlives the replica
 * and is never restarted; each instance has its own sessions. {@link CompletionDispatcher} completes the callers'
 * stages. Not thread-safe.
 */
public final class GatewayDriver implements ClientDriver.Host {
    /** The actor or the simulated node that runs the driver. Its {@link #send} is called on any thread. */
    public interface Host extends DriverHost {
        /** Sends to the Log. Like the other actors of the replica, it is addressed only while that runs. */
        void toLog(LogMessage message);

        void toMachine(MachineMessage message);

        void toSnapshots(SnapshotsMessage message);

        void toGroup(GroupMessage message);

        /** Sends to the Gateway itself, after the messages that are waiting. */
        void toGateway(GatewayMessage message);

        /** Sends to the Gateway itself after a delay. At most one task of each name is pending. */
        void postLater(long delayNanos, GatewayMessage.Task task);

        /** Completes {@code answer} with these replies and those of the running replica's actors. */
        void collectStatus(StatusReplies replies, CompletableFuture<StatusReplies> answer);

        /** Sends to another node's Gateway in a way that needs no earlier contact. */
        void introduce(String node, Wire wire);

        /** A node without a replica has announced its address. */
        void learnAddress(String node, String address);
    }

    /**
     * What a driver needs from its group and its node.
     *
     * @param evaluator answers queries from other nodes, or null on a node without a replica
     * @param replyBytesMax the largest reply that fits into a message
     * @param callers runs application code
     * @param random generates ids, which two Gateways must never share
     * @param stopped completed as described in {@link GatewayHandle#stopped}
     * @param leads kept up to date for {@link GatewayHandle#leads}
     */
    public record Context(
            GroupSettings settings,
            ClientSettings client,
            Codec codec,
            @Nullable QueryEvaluator evaluator,
            int replyBytesMax,
            WaitBudget waitBudget,
            NodeMemory memory,
            Executor callers,
            RandomGenerator random,
            CompletableFuture<String> stopped,
            AtomicBoolean leads) {}

    /** The Machine has executed these reads. */
    private record ReadsDone(long handedOver, List<Long> numbers) implements GatewayMessage {}

    /** The Machine has executed a part of a batch, whose results may be too large to hold until its end. */
    record ReadsAnswered(List<Long> numbers) implements GatewayMessage {}

    private static final String NOT_CURRENT =
            "This node is joining or leaving the group, is cut off from the leader or lags behind it,"
                    + " so the other voters answer queries.";

    private final String group;
    private final String node;
    private final GroupSettings settings;
    private final ResultTranslator replies;
    private final Host host;
    private final GatewayPort port;
    private final BiConsumer<String, Wire> toOtherGateway;
    private final @Nullable RemoteQueryHandler remoteQueries;
    private final Client client;
    private final Crowd crowd;
    private final ClientDriver driver;
    private final CompletionDispatcher completions;
    private final GatewayVerifier verifier;
    private final GatewayPurges purges;
    private final RandomGenerator random;
    private final WaitDriver waits;
    private final AnswerWindow answers;
    private final IncompatibleReleases releases;
    private final MemberProbes probes;
    /** Null on a node with a replica. */
    private final @Nullable UsageReporter usage;

    private final Subscriptions subscriptions = new Subscriptions();
    private final ReplicaLag lag = new ReplicaLag();

    private final Long2ObjectHashMap<PendingResult> commands = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<PendingRead> reads = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Asked> queries = new Long2ObjectHashMap<>();
    private final CompletableFuture<String> stopped;
    private final AtomicBoolean leads;
    /** Sent to the replica, which bounds them, and may stop without having received them. */
    private final List<SnapshotsMessage.Waiter> snapshotWaiters = new ArrayList<>();

    private long lastNumber;
    /** Known from the first request on. */
    private @Nullable RequestInbox inbox;
    /** How many commands the current message has answered. */
    private int answered;

    private boolean replicaUp;
    private long replicaStarts;
    private MachineActivity activity;
    private @Nullable ReadQueue readQueue;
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

    public GatewayDriver(Context context, Host host, GatewayPort port) {
        Codec codec = context.codec();
        QueryEvaluator evaluator = context.evaluator();
        this.host = host;
        this.port = port;
        this.settings = context.settings();
        this.group = context.client().group();
        this.node = settings.node();
        this.leads = context.leads();
        this.stopped = context.stopped();
        this.activity = new MachineActivity(port::nanos);
        this.replies = new ResultTranslator(group, codec, port);
        this.toOtherGateway = (to, wire) -> host.send(Endpoint.GATEWAY, to, wire);
        this.releases = new IncompatibleReleases(node, settings.electionTimeout(), toOtherGateway);
        this.probes = new MemberProbes(node, settings.electionTimeout(), host, releases);
        this.remoteQueries = evaluator == null
                ? null
                : new RemoteQueryHandler(
                        node,
                        evaluator,
                        codec,
                        toOtherGateway,
                        context.replyBytesMax(),
                        context.memory().pool(MemoryUse.REQUESTS));
        this.completions = new CompletionDispatcher(context.callers());
        this.answers = new AnswerWindow(context.memory().pool(MemoryUse.ANSWERS));
        this.client = new Client(context.client(), context.random());
        client.askOthersAfter(reason -> RefusalCause.of(reason).isOfOneRelease());
        client.askInTurn(query -> query.manifest().startsWith(FeedQuery.ReadState.class.getName()));
        client.recovering(evaluator != null);
        this.crowd = context.client().crowd();
        this.usage = evaluator == null
                ? new UsageReporter(host::toGroup, settings.electionTimeout().toNanos(), host.nanos())
                : null;
        this.driver = new ClientDriver(group, node, client, this);
        this.verifier = new GatewayVerifier(group, settings, host, context.random(), completions, driver::groupId);
        this.purges = new GatewayPurges(group, settings, host, new PurgeOwner(), completions);
        this.random = context.random();
        this.waits = new WaitDriver(
                new WaitDriver.Context(
                        group,
                        node,
                        settings.electionTimeout(),
                        codec,
                        evaluator == null ? null : evaluator::answer,
                        evaluator == null ? null : evaluator.machine(),
                        context.replyBytesMax(),
                        context.waitBudget(),
                        context.memory().pool(MemoryUse.WAITERS)),
                client,
                driver,
                new GatewayWaits(
                        port, completions, toOtherGateway, usage, this::readForWaiters, this::incompatibility));
    }

    // ---- messages

    /** Handles a message. After a {@link GatewayMessage.Close} that ends the Gateway, the host calls {@link #stop}. */
    public void receive(GatewayMessage message) {
        if (message instanceof GatewayMessage.Mail mail) {
            onMail(mail);
        } else if (message instanceof Wire wire) {
            onWire(wire);
        } else if (message instanceof GatewayMessage.Flush) {
            drive(message);
        } else if (message instanceof ReadsDone done) {
            onReadsDone(done);
        } else if (message instanceof ReadsAnswered part) {
            part.numbers().forEach(reads::remove);
        } else if (message instanceof GatewayMessage.LeaderIs update) {
            onLeaderIs(update);
        } else if (message instanceof WatchMessage watch) {
            verifier.observe(watch);
            subscriptions.on(watch);
        } else if (message instanceof GatewayMessage.MembersAre update) {
            onMembersAre(update);
        } else if (message instanceof GatewayMessage.ReplicaDown down) {
            onReplicaDown(down);
        } else if (message instanceof GatewayMessage.Incompatible report) {
            releases.report(report);
        } else if (message instanceof GatewayMessage.AskStatus ask) {
            onAskStatus(ask);
        } else if (message instanceof MemberProbes.Request request) {
            probes.start(request);
        } else if (message instanceof GatewayMessage.RequestSnapshot) {
            onRequestSnapshot();
        } else if (message instanceof MachineMessage.AskPending ask) {
            askMachine(ask, ask.answer());
        } else if (message instanceof MachineMessage.PermitDrops ask) {
            askMachine(ask, ask.answer());
        } else if (message instanceof LogMessage.Local request) {
            fromArchiver(request);
        } else if (message instanceof SnapshotsMessage.Waiter waiter) {
            onSnapshotWaiter(waiter);
        } else if (message instanceof GatewayMessage.CompareStates request) {
            verifier.start(request);
        } else if (message instanceof GatewayMessage.Reseed) {
            host.toGroup(new GroupMessage.Reseed());
        } else if (message instanceof GatewayMessage.ToGroup passed) {
            host.toGroup(passed.message());
        } else if (message instanceof GatewayMessage.Close close) {
            onClose(close);
        } else {
            drive(message);
        }
        completions.tell();
    }

    private void onMail(GatewayMessage.Mail mail) {
        long now = nanos();
        inbox = mail.inbox();
        inbox.read(asked -> take(asked, now));
        driver.updateTimer();
    }

    private void take(Asked asked, long now) {
        if (asked instanceof GatewayMessage.Verify verify) {
            verifier.start(verify.deadline(), verify.outcome(), verify.progress());
            return;
        }
        if (asked instanceof GatewayMessage.Purge purge) {
            purges.start(
                    purge,
                    Objects.requireNonNullElseGet(purge.scrub(), () -> new UUID(random.nextLong(), random.nextLong())));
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
            String cause = found ? "" : releases.causeOfFailedSearch(now);
            completions.decided(
                    asked.outcome(),
                    cause.isEmpty()
                            ? caller -> caller.complete(found)
                            : caller -> caller.fail(new NotAppliedException.NoLeader(cause)));
            return;
        }
        if (asked instanceof GatewayMessage.Read read && read.forward() != null && forwards(read)) {
            forward(read);
            return;
        }
        boolean essential = asked instanceof GatewayMessage.Ask command && command.essential();
        Request request = new Request(++lastNumber, asked.askedAt(), asked.deadline(), essential);
        List<Effect> effects;
        if (asked instanceof GatewayMessage.Ask ask) {
            commands.put(request.number(), ask.outcome());
            effects = client.ask(request, ask.command(), now);
        } else if (asked instanceof GatewayMessage.Read read) {
            reads.put(request.number(), new PendingRead(read, null));
            effects = read.local() ? client.readLocal(request, now) : client.read(request, now);
        } else if (asked instanceof GatewayMessage.Query query) {
            queries.put(request.number(), query);
            query.outcome()
                    .whenAbandoned(() ->
                            port.tell(new GatewayMessage.Task("query cancelled", () -> withdraw(request.number()))));
            effects = client.query(request, query.query(), now);
        } else {
            commands.put(request.number(), asked.outcome());
            effects = client.order(request, ((GatewayMessage.AdminCall) asked).adminRequest(), now);
        }
        driver.perform(effects);
    }

    private void withdraw(long query) {
        driver.perform(client.withdrawQuery(query));
        completions.decided(removeQuery(query), caller -> caller.fail(new CancellationException()));
    }

    private void onReadsDone(ReadsDone done) {
        done.numbers().forEach(reads::remove);
        driver.perform(client.readsDone(done.handedOver()));
        driver.updateTimer();
    }

    /**
     * Refuses a query while the replica is down, so that the client need not wait. A query has no effect, so this is
     * safe even if the group's id is unknown.
     */
    private void serve(Wire wire, ClientRpc.Query query) {
        UUID known = driver.groupId();
        if (query.isCancellation()) {
            if (remoteQueries != null) {
                remoteQueries.cancel(wire.from().node(), query);
                waits.cancelled(query);
            }
        } else if (remoteQueries == null || !replicaUp || known == null) {
            RemoteQueryHandler.refuse(node, toOtherGateway, wire, query, why);
        } else if (forwardsQueries()) {
            RemoteQueryHandler.refuse(node, toOtherGateway, wire, query, NOT_CURRENT);
        } else if (!waits.serve(wire, query)) {
            Runnable running = () -> RemoteQueryHandler.reportRunning(node, toOtherGateway, wire, query);
            remoteQueries.serve(
                    known,
                    wire.from().node(),
                    query,
                    nanos(),
                    completions::run,
                    (read, delayed) -> port.tell(
                            new GatewayMessage.Task("query decoded", () -> onDecoded(read, delayed, running))));
        }
    }

    private void onDecoded(GatewayMessage.Read read, Consumer<String> delayed, Runnable running) {
        Request request = new Request(++lastNumber, read.askedAt(), read.deadline());
        reads.put(request.number(), new PendingRead(read, delayed, running));
        reportDelaysLater();
        driver.perform(client.read(request, nanos()));
        passOnQueries();
    }

    private void reportDelaysLater() {
        if (!reportsDelays) {
            reportsDelays = true;
            host.postLater(
                    settings.electionTimeout().toNanos() / 10,
                    new GatewayMessage.Task("report delays", this::reportDelays));
        }
    }

    /** Tells other nodes why their queries are slow, and moves those of this node that wait for a long one. */
    private void reportDelays() {
        reportsDelays = false;
        long now = nanos();
        boolean queueMoves = readQueue != null && readQueue.isMoving(now);
        boolean reading = activity.ongoingNanos(MachineActivity.Kind.READING) > 0;
        for (PendingRead read : reads.values()) {
            if (reading) {
                read.reportRunning();
            }
            if (!replicaUp || read.reportDelay(group, activity, leads.get(), queueMoves, now)) {
                reportDelaysLater();
            }
        }
        if (reading) {
            passOnQueries();
            watchLongQuery();
        }
    }

    private void watchLongQuery() {
        if (!reads.isEmpty() && activity.ongoingNanos(MachineActivity.Kind.READING) > 0) {
            reportDelaysLater();
        }
    }

    private void onMembersAre(GatewayMessage.MembersAre update) {
        verifier.observe(update);
        voters = update.members().votingNodes();
        probes.votersAre(voters);
        driver.receive(update);
        passOnQueries();
        driver.updateTimer();
    }

    private boolean forwardsQueries() {
        return client.forwardsQueries() || (lag.isBehind(activity) && !leads.get());
    }

    private boolean forwards(GatewayMessage.Read read) {
        return forwardsQueries() || waitsForLongQuery(read);
    }

    /** Queries of the long one's own type stay, because they might occupy the other members too. */
    private boolean waitsForLongQuery(GatewayMessage.Read read) {
        Class<?> running = activity.folds().longQuery();
        return running != null && voters.size() > 1 && read.query() instanceof TypedRead own && own.type() != running;
    }

    private void checkLagLater() {
        long delay = settings.electionTimeout().toNanos() / ReplicaLag.CHECKS_PER_TIMEOUT;
        host.postLater(delay, new GatewayMessage.Task("check lag", () -> {
            if (lag.check(activity, !reads.isEmpty())) {
                checkLagLater();
            }
            passOnQueries();
        }));
    }

    /** Sends a query to the other members. A replica that only lags takes it back if they cannot answer it. */
    private void forward(GatewayMessage.Read read) {
        Consumer<PendingResult> forward = Objects.requireNonNull(read.forward());
        if (client.forwardsQueries()) {
            completions.run(() -> forward.accept(read.outcome()));
            return;
        }
        long number = ++lastNumber;
        queries.put(number, read);
        PendingResult remote = new PendingResult();
        read.outcome().whenAbandoned(() -> remote.stage().toCompletableFuture().cancel(false));
        remote.stage()
                .whenComplete((reply, failure) -> port.tell(new GatewayMessage.Task("query forwarded", () -> {
                    PendingResult outcome = removeQuery(number);
                    if (failure == null) {
                        completions.decided(outcome, caller -> caller.complete(reply));
                    } else if (nanos() - read.deadline() >= 0) {
                        completions.decided(outcome, caller -> caller.fail(failure));
                    } else {
                        take(
                                new GatewayMessage.Read(
                                        read.query(), false, read.askedAt(), read.deadline(), read.outcome()),
                                nanos());
                    }
                })));
        completions.run(() -> forward.accept(remote));
    }

    /** Moves the pending queries, whose index this replica may apply late or never. */
    private void passOnQueries() {
        if (!forwardsQueries() && activity.folds().longQuery() == null) {
            return;
        }
        Predicate<PendingRead> movable = read ->
                read != null && (read.isRemote() || read.request().forward() != null) && forwards(read.request());
        for (long number : client.withdrawReads(each -> movable.test(reads.get(each)))) {
            PendingRead read = Objects.requireNonNull(reads.remove(number));
            if (!read.isRemote()) {
                forward(read.request());
            } else {
                completions.decided(read.outcome(), caller -> caller.fail(new NotAppliedException.Closed(NOT_CURRENT)));
            }
        }
    }

    private void onWire(Wire wire) {
        // A client stays silent, because it cannot tell whether the group serves.
        if (remoteQueries != null && probes.receive(wire)) {
            return;
        }
        if (releases.receive(wire, nanos()) || verifier.receive(wire) || purges.receive(wire)) {
            return;
        }
        UUID id = driver.groupId();
        if (id == null && wire.group() != null && bootstrapsAlone()) {
            host.toGroup(new GroupMessage.OtherGroup(wire.from().node()));
        }
        if (wire.body() instanceof ClientRpc.IsAt announced) {
            host.learnAddress(wire.from().node(), announced.address());
        } else if (wire.body() instanceof ClientRpc.Query query && (id == null || id.equals(wire.group()))) {
            serve(wire, query);
            driver.updateTimer();
        } else {
            drive(wire);
        }
    }

    private boolean bootstrapsAlone() {
        return role == ReplicaRole.BOOTSTRAPPING
                && settings.mayBootstrap()
                && settings.initialMembers().equals(List.of(node));
    }

    private void onLeaderIs(GatewayMessage.LeaderIs update) {
        if (replicaUp) {
            leads.set(node.equals(update.leader()));
            subscriptions.leaderIs(update.term(), update.leader());
        }
        drive(update);
    }

    /** Takes the place of {@link GatewayMessage.ReplicaUp}, whose actors only the host knows. */
    public void replicaUp(UUID id, MachineActivity machine) {
        replicaUp = true;
        replicaStarts++;
        verifier.replicaUp();
        releases.replicaUp(machine);
        probes.replicaIs(machine);
        activity = machine;
        readQueue = new ReadQueue(group, settings.electionTimeout(), machine, port::nanos, resumption());
        lag.reset();
        leads.set(false);
        subscriptions.up(host::toMachine);
        driver.replicaUp(id);
        completions.tell();
    }

    private void onReplicaDown(GatewayMessage.ReplicaDown down) {
        replicaUp = false;
        replicaStopped(down.why());
        verifier.observe(down);
        probes.replicaIs(null);
        releases.replicaDown(down.stop() == StopReason.DELETION);
        role = down.role();
        stop = down.stop();
        why = down.why();
        lastFailure = role == ReplicaRole.STOPPED ? why : lastFailure;
        lastStop = role == ReplicaRole.STOPPED ? why : lastStop;
        subscriptions.down();
        drive(down);
    }

    private String trouble() {
        return activity.sample().applied == 0 ? lastStop : lastFailure;
    }

    private void onAskStatus(GatewayMessage.AskStatus ask) {
        UUID id = driver.groupId();
        if (!replicaUp || id == null) {
            StatusReplies parts = StatusReplies.down(
                    group, id, settings, new StatusReplies.Down(role, stop, why, membersWhileDown()));
            ask.parts().complete(parts.with(client.view(nanos()), releases.own()));
        } else {
            ClientView view = client.view(nanos());
            String incompatible = releases.own();
            StatusReplies parts =
                    StatusReplies.running(group, id, settings, incompatible.isEmpty() ? trouble() : "", view);
            host.collectStatus(parts.with(view, incompatible), ask.parts());
        }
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

    private void onRequestSnapshot() {
        if (replicaUp) {
            host.toSnapshots(new SnapshotsMessage.Requested());
        }
    }

    private void askMachine(MachineMessage ask, CompletableFuture<?> answer) {
        if (!replicaUp) {
            answer.completeExceptionally(new NotAppliedException.Closed(why));
        } else {
            host.toMachine(ask);
        }
    }

    private void fromArchiver(LogMessage request) {
        if (replicaUp) {
            host.toLog(request);
        } else if (request instanceof LogMessage.ReadForArchive read) {
            read.answer().completeExceptionally(new NotAppliedException.Closed(why));
        }
    }

    private void onSnapshotWaiter(SnapshotsMessage.Waiter waiter) {
        if (!replicaUp) {
            waiter.result().completeExceptionally(new NotAppliedException.Closed(why));
        } else {
            snapshotWaiters.removeIf(each -> each.result().isDone());
            snapshotWaiters.add(waiter);
            host.toSnapshots(waiter);
        }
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

    private void onClose(GatewayMessage.Close close) {
        closeReason = close.why();
        replicaStopped(closeReason);
        subscriptions.close(close.why());
        if (!close.ends()) {
            drive(close);
        }
    }

    /** Fails all pending requests. The driver receives no message after this. */
    public void stop() {
        replicaStopped(closeReason);
        driver.perform(client.close(closeReason, nanos()));
        // Requests remain only if the driver failed between a decision and its effect, so their outcome is unknown.
        commands.values().forEach(pending -> completions.decided(pending, replies::interrupted));
        reads.values()
                .forEach(pending -> completions.decided(
                        pending.outcome(), caller -> caller.fail(new NotAppliedException.Closed(closeReason))));
        queries.values()
                .forEach(pending -> completions.decided(
                        pending.outcome(), caller -> caller.fail(new NotAppliedException.Closed(closeReason))));
        verifier.stop(closeReason);
        purges.stop(closeReason);
        waits.close(closeReason);
        answers.close();
        if (remoteQueries != null) {
            remoteQueries.close();
        }
        completions.tell();
        stopped.complete(closeReason);
    }

    // ---- effects

    private void drive(GatewayMessage message) {
        probes.observe(message);
        answered = 0;
        boolean forwarded = client.forwardsQueries();
        driver.receive(message);
        if (!forwarded && client.forwardsQueries()) {
            passOnQueries();
        }
        // Commands that gathered in the inbox would miss the node's next round.
        answering(crowd.isInRound() ? 0 : answered);
    }

    private void answering(int callers) {
        if (inbox != null) {
            inbox.answering(callers);
        }
    }

    @Override
    public long nanos() {
        return host.nanos();
    }

    @Override
    public void startTimer(long deadline) {
        host.startTimer(deadline);
    }

    @Override
    public Logger log() {
        return host.log();
    }

    @Override
    public void beforeEffect(Object effect) {
        host.beforeEffect(effect);
    }

    @Override
    public void accepted(Wire wire) {
        host.accepted(wire);
    }

    @Override
    public void send(Endpoint endpoint, String to, Wire wire) {
        host.send(endpoint, to, wire);
        if (usage != null) {
            usage.sending(client.detours(), nanos());
        }
    }

    @Override
    public void toLog(Wire wire) {
        host.toLog(wire);
    }

    @Override
    public void answer(Effect.Answer answer) {
        lastFailure = "";
        answered++;
        purges.answered(answer);
        UUID id = driver.groupId();
        completions.decided(commands.remove(answer.number()), caller -> replies.command(answer, id, caller));
    }

    @Override
    public void queryAnswer(Effect.QueryAnswer answer) {
        if (queries.remove(answer.number()) instanceof GatewayMessage.Query query) {
            completions.decided(
                    query.outcome(),
                    query.internal()
                            ? caller -> caller.complete(new IndexedReply(answer.index(), answer.reply()))
                            : caller -> replies.query(answer, caller));
        }
    }

    private @Nullable PendingResult removeQuery(long number) {
        Asked query = queries.remove(number);
        return query == null ? null : query.outcome();
    }

    @Override
    public void settled(Effect.Settled settled) {
        completions.decided(
                commands.remove(settled.number()), operator -> operator.complete(MembersView.of(settled.members())));
    }

    @Override
    public void fail(Effect.Fail fail) {
        purges.failed(fail);
        PendingRead read = reads.remove(fail.number());
        RuntimeException exception = exception(read == null ? fail : withCause(fail, read));
        completions.decided(commands.remove(fail.number()), caller -> caller.fail(exception));
        completions.decided(removeQuery(fail.number()), caller -> caller.fail(exception));
        completions.decided(read == null ? null : read.outcome(), caller -> caller.fail(exception));
    }

    /** Keeps the kind of the failure, which alone says whether the request may have taken effect. */
    private RuntimeException exception(Effect.Fail fail) {
        boolean unknown = fail.failure() == Failure.UNKNOWN;
        boolean unserved = fail.failure() == Failure.NO_LEADER || fail.failure() == Failure.CLOSED;
        String cause = unknown || unserved ? incompatibility() : "";
        if (cause.isEmpty()) {
            String own = unknown || unserved ? releases.own() : "";
            return own.isEmpty() ? replies.exception(fail, lastFailure) : reworded(fail, fail.sentence() + " " + own);
        }
        return reworded(fail, cause + " " + (unknown ? fail.sentence() : "This request had no effect."));
    }

    private RuntimeException reworded(Effect.Fail fail, String sentence) {
        return replies.exception(new Effect.Fail(fail.number(), fail.failure(), sentence, fail.retryAfter()), "");
    }

    private String incompatibility() {
        return releases.cause(driver.groupId() == null ? List.of() : client.knownVoters(), nanos());
    }

    /** Adds the cause to a read's timeout. The core does not know what the Machine was doing. */
    private Effect.Fail withCause(Effect.Fail fail, PendingRead read) {
        if (!replicaUp || fail.failure() == Failure.OVERLOADED || !read.isOverdue(nanos())) {
            return fail;
        }
        String cause = read.whyLate(group, activity, leads.get(), fail.sentence());
        return new Effect.Fail(fail.number(), fail.failure(), cause, fail.retryAfter());
    }

    @Override
    public void read(Effect.Query query) {
        MachineActivity machine = activity;
        MachineActivity.Sample handedOver = machine.sample();
        Queue<ReadBatch.Numbered> asked = new ArrayDeque<>(query.numbers().size());
        for (long number : query.numbers()) {
            PendingRead read = reads.get(number);
            if (read != null) {
                read.handOver(query.index(), handedOver);
                asked.add(new ReadBatch.Numbered(number, read));
            }
        }
        answering(asked.size());
        if (!leads.get() && handedOver.applied < query.index() && lag.waitsFor(query.index())) {
            checkLagLater();
        }
        watchLongQuery();
        ReadsDone done = new ReadsDone(query.handedOver(), query.numbers());
        CompletionDispatcher readers = completions.forAnotherThread();
        ReadBatch batch = new ReadBatch(asked, Objects.requireNonNull(readQueue), readers, port, done, answers);
        host.toMachine(new MachineMessage.Read(query.index(), batch));
    }

    /** After a restart of the replica, the client hands the unanswered reads over again by itself. */
    private Consumer<LogMessage.ReadsYield> resumption() {
        long starts = replicaStarts;
        return turn -> port.tell(new GatewayMessage.Task("resume reads", () -> {
            if (replicaUp && starts == replicaStarts) {
                host.toLog(turn);
            }
        }));
    }

    private void readForWaiters(MachineMessage.Read read) {
        MachineActivity machine = activity;
        host.toMachine(new MachineMessage.Read(read.index(), context -> {
            MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
            try {
                read.reader().accept(context);
            } finally {
                machine.begin(interrupted);
            }
        }));
    }

    @Override
    public void flushSoon() {
        host.toGateway(new GatewayMessage.Flush());
    }

    private final class PurgeOwner implements GatewayPurges.Owner {
        @Override
        public long nextNumber() {
            return ++lastNumber;
        }

        @Override
        public void submit(Request request, Encoded command) {
            if (usage != null) {
                usage.request(request.deadline());
            }
            driver.perform(client.ask(request, command, nanos()));
        }

        @Override
        public @Nullable UUID groupId() {
            return driver.groupId();
        }

        @Override
        public List<String> voters() {
            return client.knownVoters();
        }

        @Override
        public @Nullable String whyDown() {
            return replicaUp ? null : why;
        }
    }
}
