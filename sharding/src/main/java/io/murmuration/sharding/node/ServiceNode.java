package io.murmuration.sharding.node;

import io.murmuration.DeclinedException;
import io.murmuration.GroupChange;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.Growth;
import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.PlacementView;
import io.murmuration.sharding.placement.Planning;
import io.murmuration.sharding.placement.Profile;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.sharding.routing.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One node's part in the placement of one service. It runs the rounds of the {@link Agent}. Thread-safe. */
public final class ServiceNode {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(500);
    private static final int WARN_AT_FAILURE = 4;

    /** How often the whole map is read, in refresh intervals, even if the placement group was never unavailable. */
    private static final int WHOLE_READ_INTERVALS = 60;

    private final NodeContext context;
    private final String service;
    private final boolean host;
    private final boolean startsOnOneNode;
    private final ShardingSettings settings;
    private final Scheduler scheduler;
    private final PlacementGroup group;
    private final Replicas replicas;
    private final Agent agent;
    private final DropGate drops;
    private final StartCheck startCheck;
    private final CreationWait creation;
    private final Rounds rounds;
    private final DuplicateNodeNameGuard nameGuard;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<String> refused = new CompletableFuture<>();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /** The pending copies of {@link #ready}, which can fail without ending the wait of later callers. */
    private final Set<CompletableFuture<Void>> waits = ConcurrentHashMap.newKeySet();

    private volatile boolean avoidsLeadership;
    /** The inspections of this round, if it need not await them once this node is unfit to lead. */
    private volatile @Nullable CompletableFuture<Map<Integer, Inspection>> dispensable;

    private volatile boolean resumed;
    private volatile boolean reported;
    private volatile @Nullable String failure;

    // Only the rounds use these.
    private boolean searchedDisk;
    private int failures;
    private int transfers;
    private long wholeReadAt;

    /**
     * Starts nothing yet.
     *
     * @param host whether this node may host replicas
     */
    public ServiceNode(NodeContext context, ShardedGroup<?> definition, boolean host, IntFunction<GroupSlot> shards) {
        this.context = context;
        this.service = definition.name();
        this.host = host;
        this.startsOnOneNode = definition.startsOnOneNode();
        this.creation = new CreationWait(context, service);
        this.settings = context.settings();
        this.scheduler = context.scheduler();
        this.rounds = new Rounds(scheduler, this::attempt);
        this.nameGuard = new DuplicateNodeNameGuard(context, service);
        this.group = new PlacementGroup(context, definition, shards);
        this.replicas = new Replicas(context.groups(), group::slot, this::replicaChanged);
        ReplicaTasks tasks = new ReplicaTasks(context, replicas, group::name, rounds::wakeUp);
        this.agent = new Agent(settings, group.identity(), replicas, tasks, scheduler.nanos());
        this.drops = new DropGate(context, definition, group);
        this.startCheck = new StartCheck(settings.electionTimeout());
        this.wholeReadAt = scheduler.nanos();
    }

    /** Resumes the stored replicas and then runs the agent, both in the background. */
    public void start() {
        // Unlike a callback on the node's future, anyOf lets go of a service that stops first.
        var _ = CompletableFuture.anyOf(context.terminated(), stopping).whenComplete((done, failed) -> {
            if (!stopping.isDone()) {
                var unusedEnd = halt();
            }
        });
        // Only the map shows whether this definition is refused, and a refused release must be able to roll back.
        context.groups().holdActivation(group.name(PlacementMap.PLACEMENT), true);
        rounds.start();
    }

    /** Runs a round, and returns the longest pause until the next one. */
    private CompletionStage<Duration> attempt() {
        List<CompletableFuture<Void>> waiting = List.copyOf(waits);
        return rounds.then(resume(), started -> round()).handle((pause, failed) -> {
            failure = failed == null ? null : Failures.message(failed);
            failures = failed == null ? 0 : failures + 1;
            String whole =
                    failed == null ? "" : String.valueOf(Failures.cause(failed).getMessage());
            if (RefusalCause.STORED_NAMESAKE.isQuotedIn(whole)) {
                waiting.forEach(wait -> wait.completeExceptionally(new IllegalStateException(whole)));
            }
            if (failures == WARN_AT_FAILURE && !context.shuttingDown().getAsBoolean() && !rounds.isStopped()) {
                context.log()
                        .warn(
                                "[{}/{}] cannot follow the placement map, and keeps trying; running shards are not"
                                        + " affected ({})",
                                service,
                                settings.node(),
                                failure);
            }
            return failed == null ? pause : settings.refresh();
        });
    }

    private CompletionStage<Duration> round() {
        long began = scheduler.nanos();
        context.cluster().note(began);
        if (nameGuard.standsBy(began)) {
            agent.standBy();
            // An initial member has started an empty replica, which a request to add this name could admit.
            return replicas.stopIfEmpty(PlacementMap.PLACEMENT).thenApply(stopped -> {
                resumed = resumed && !stopped;
                return settings.refresh();
            });
        }
        boolean whole = failures > 0 || began - wholeReadAt >= 0;
        return rounds.then(group.read(ASK_TIMEOUT, whole), map -> {
            long now = scheduler.nanos();
            if (!whole && now - began > settings.electionTimeout().toNanos()) {
                wholeReadAt = now; // The placement group may have been rolled back meanwhile.
                return CompletableFuture.completedFuture(Duration.ZERO);
            }
            wholeReadAt =
                    whole ? now + WHOLE_READ_INTERVALS * settings.refresh().toNanos() : wholeReadAt;
            return follow(map);
        });
    }

    private CompletionStage<Duration> follow(PlacementMap map) {
        ServiceIdentity created = map.header().identity();
        if (created != null && !created.equals(group.identity())) {
            return refuse(map, created).thenApply(done -> settings.refresh());
        }
        context.groups().holdActivation(group.name(PlacementMap.PLACEMENT), false);
        creation.note(Planning.awaited(map, startsOnOneNode));
        if (startsOnOneNode) {
            context.groups()
                    .reportNoRedundancy(group.name(PlacementMap.PLACEMENT), Growth.lackOfRedundancy(service, map));
        }
        if (!searchedDisk && map.nodes().containsKey(settings.node())) {
            // A former host serves its replicas until they have moved, and then erases them.
            return resumeStored().thenApply(done -> Duration.ZERO);
        }
        return rounds.then(observe(map), observed -> {
            Set<Integer> doubtful = agent.begin(map, scheduler.nanos());
            if (!ready.isDone() && map.allShardsExist()) {
                doubtful.addAll(startCheck.unchecked(replicas.running()));
            }
            CompletableFuture<Map<Integer, Inspection>> answers =
                    replicas.inspect(doubtful, agent::needsConfirmation).toCompletableFuture();
            boolean mayWithdraw = ready.isDone() && map.mayLead(settings.node()) && !map.needsAsLeader(settings.node());
            dispensable = mayWithdraw ? answers : null;
            reportUnfitnessFirst();
            return rounds.then(answers, inspections -> act(map, inspections));
        });
    }

    private void replicaChanged() {
        reportUnfitnessFirst();
        rounds.wakeUp();
    }

    /** A stalled replica answers late, and by then the planner would have given this node another leadership. */
    private void reportUnfitnessFirst() {
        CompletableFuture<Map<Integer, Inspection>> answers = dispensable;
        if (answers != null && !context.groups().isFitToLead()) {
            answers.complete(Map.of());
        }
    }

    private CompletionStage<?> observe(PlacementMap map) {
        if (!group.isLeader()) {
            return done();
        }
        context.cluster().downDead(map, scheduler.nanos());
        Observe differences = Observer.differences(
                map, settings, context.cluster().reachable(), Instant.ofEpochMilli(scheduler.millis()));
        return differences == null ? done() : ask(differences);
    }

    private CompletionStage<Duration> act(PlacementMap map, Map<Integer, Inspection> inspections) {
        boolean incompatible = inspections.values().stream().anyMatch(Inspection::isIncompatible);
        if (!ready.isDone()) {
            checkStart(map, inspections, scheduler.nanos());
        }
        // An unfit node would lose each leadership again, and a stopped replica takes none.
        boolean spared = (!context.groups().isFitToLead() || incompatible) && !map.needsAsLeader(settings.node());
        Profile profile = new Profile(settings.zone(), host, avoidsLeadership || spared);
        Agent.Round round = agent.round(map, inspections, profile, scheduler.nanos());
        if (agent.isFenced()) {
            drops.follow(map, scheduler.nanos());
        }
        boolean busy = map.header().planning()
                || !ready.isDone()
                || (map.header().why() != null && map.shards().values().stream().anyMatch(each -> each.move() != null));
        Duration pause =
                round.again() ? Duration.ZERO : busy ? settings.refresh().dividedBy(4) : settings.refresh();
        return CompletableFuture.allOf(round.reports().stream()
                        .map(report -> send(report).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> pause);
    }

    private void checkStart(PlacementMap map, Map<Integer, Inspection> inspections, long now) {
        inspections.forEach((shard, replica) -> {
            if (replica.isIncompatible() || startCheck.isStuck(shard, replica.status(), now)) {
                ready.completeExceptionally(
                        new IllegalStateException(replica.status().problem()));
            }
            startCheck.note(shard, replica.status(), now);
        });
        if (map.allShardsExist() && startCheck.unchecked(replicas.running()).isEmpty()) {
            ready.complete(null);
        }
    }

    private CompletionStage<Void> send(Command<?> report) {
        return ask(report).thenAccept(reply -> agent.answered(report, reply));
    }

    /** The placement group cannot bootstrap without all its initial members, even those that host no shard. */
    private CompletionStage<Void> resume() {
        if (resumed || nameGuard.problem() != null) {
            return done();
        }
        List<String> members = settings.rules().initialMembers();
        // The members of a client default to its own name.
        boolean initialMember = members.contains(settings.node()) && (host || members.size() > 1);
        CompletionStage<Void> started =
                initialMember ? replicas.start(PlacementMap.PLACEMENT, startsOnOneNode) : done();
        return (host ? resumeStored() : done()).thenCompose(stored -> started).thenRun(() -> resumed = true);
    }

    private CompletionStage<Void> resumeStored() {
        return replicas.resume(PlacementMap.PLACEMENT, group.identity().shards(), rounds::isStopped)
                .thenRun(() -> searchedDisk = true);
    }

    /** A refused node still votes in the placement group, so that it costs no quorum, but must not lead it. */
    private CompletionStage<?> refuse(PlacementMap map, ServiceIdentity created) {
        String message = "This node's definition of the service " + service + " is refused: "
                + group.identity().mismatch(created);
        if (!refused.isDone()) {
            context.log().error("[{}/{}] {}", service, settings.node(), message);
            refused.complete(message);
            ready.completeExceptionally(new IllegalStateException(message));
        }
        NodeEntry self = map.nodes().get(settings.node());
        if (self != null && self.running()) {
            return ask(new Leave(settings.node()));
        }
        GroupChange view = replicas.view(PlacementMap.PLACEMENT);
        List<String> others = !group.isLeader() || view == null
                ? List.of()
                : view.members().voters().stream()
                        .filter(voter -> map.isAlive(voter) && !voter.equals(settings.node()))
                        .toList();
        return others.isEmpty()
                ? done()
                : group.slot(PlacementMap.PLACEMENT)
                        .transferLeadership(others.get(Math.floorMod(transfers++, others.size())), ASK_TIMEOUT);
    }

    /** The Pekko cluster does not show that a node has stopped only this service. */
    private CompletionStage<Void> leave() {
        if (!group.copy().nodes().containsKey(settings.node()) || nameGuard.problem() != null) {
            return done();
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runnable cancel = scheduler.schedule(LEAVE_TIMEOUT.toNanos(), () -> ended.complete(null));
        var _ = group.ask(new Leave(settings.node()), LEAVE_TIMEOUT)
                .whenComplete((done, unavailable) -> ended.complete(null));
        return ended.thenRun(cancel);
    }

    private <R> CompletionStage<R> ask(Command<R> command) {
        return group.ask(command, ASK_TIMEOUT).whenComplete((reply, failed) -> {
            if (failed == null) {
                reported = true;
            }
        });
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private String stoppedMessage() {
        return "The service " + service + " was stopped on this node.";
    }

    /** {@return the nodes that probably run a shard, from the last map; empty if they are unknown} */
    public Collection<String> contacts(int shard) {
        return group.contacts(shard);
    }

    /** {@return the nodes that may hold replicas, from the last map} */
    public Collection<String> hosts() {
        return group.copy().nodes().values().stream()
                .filter(each -> each.profile().host())
                .map(NodeEntry::name)
                .toList();
    }

    /** Waits until no running node holds a replica that is moving, or has moved, away from it. */
    public CompletionStage<?> awaitErased(Duration timeout) {
        return SurplusWait.start(group, scheduler, timeout);
    }

    /** {@return a stage that completes as {@code ShardedService#ready} describes} */
    @SuppressWarnings("CollectionUndefinedEquality") // a wait is removed by its identity
    public CompletionStage<Void> ready() {
        CompletableFuture<Void> wait = ready.copy();
        waits.add(wait);
        var _ = wait.whenComplete((done, failed) -> waits.remove(wait));
        return wait.whenCompleteAsync((done, failed) -> {}, scheduler); // A callback must not block the agent.
    }

    /** {@return a caller's request, which fails with the reason if the service is not created yet} */
    public <R> CompletionStage<R> explained(CompletionStage<R> request) {
        return group.copy().header().assigned() > 0
                ? request
                : creation.explain(request, group.slot(PlacementMap.PLACEMENT)::replica);
    }

    /** {@return a stage that completes with the reason if this node's definition does not match the service} */
    public CompletionStage<String> refused() {
        return refused.copy();
    }

    /** {@return the map, as {@code ShardAdmin#placement} describes} */
    public CompletionStage<Placement> placement(Duration timeout) {
        // A restored map shows the former cluster until its first command.
        boolean current = reported || !host;
        return group.read(timeout, false).thenApply(map -> {
            ServiceIdentity created = Objects.requireNonNullElse(map.header().identity(), group.identity());
            if (!created.equals(group.identity())) {
                throw new NotAppliedException.Closed("This node's definition of the service " + service
                        + " is refused: " + group.identity().mismatch(created));
            }
            return PlacementView.of(service, created, map, group::name, current, startsOnOneNode);
        });
    }

    /** {@return this node's part in the service} */
    public LocalShards local() {
        PlacementMap map = group.copy();
        Set<Integer> running = replicas.running();
        Set<String> groups = running.stream().map(group::name).collect(Collectors.toSet());
        Set<String> moving = running.stream()
                .filter(shard -> isMoving(map.shard(shard)))
                .map(group::name)
                .collect(Collectors.toSet());
        return new LocalShards(host, groups, moving, problem(map, running));
    }

    /** {@return whether this node has done its part, and waits for the service to be created} */
    public boolean awaitsCreation() {
        if (!resumed || refused.isDone() || rounds.isStopped() || nameGuard.problem() != null) {
            return false;
        }
        PlacementMap map = group.copy();
        // Without a map, it has to try first, because it may have lost the disk with its shards.
        return map.header().revision() > 0
                ? map.header().assigned() == 0 || Planning.awaited(map, startsOnOneNode) != null
                : failure != null;
    }

    private boolean isMoving(ShardEntry shard) {
        GroupChange view = replicas.view(shard.number());
        return shard.isMoving(
                settings.node(), view != null && !view.members().voters().contains(settings.node()));
    }

    private @Nullable String problem(PlacementMap map, Set<Integer> running) {
        if (refused.isDone()) {
            return refused.join();
        }
        if (rounds.isStopped()) {
            return stoppedMessage();
        }
        String twin = nameGuard.problem();
        if (twin != null) {
            return twin;
        }
        String cause = failure == null ? "" : " " + failure;
        if (!resumed) {
            return "This node is starting its replicas of the service " + service + "." + cause;
        }
        if (map.header().revision() > 0) {
            String awaited = Planning.awaited(map, startsOnOneNode);
            if (awaited == null && map.header().assigned() == 0) {
                return "The service " + service + " is assigning its shards.";
            }
            if (awaited == null && startsOnOneNode && host && !map.nodes().containsKey(settings.node())) {
                // Until then a service on one node is balanced, so a wait for its growth would end at once.
                return "This node has not joined the service " + service + " yet." + cause;
            }
            return awaited != null ? awaited : missingReplica(map, running);
        }
        return host && running.stream().allMatch(shard -> shard == PlacementMap.PLACEMENT)
                ? "This node has no shard of the service " + service + " and has not read its placement map yet."
                        + cause
                : null;
    }

    private @Nullable String missingReplica(PlacementMap map, Set<Integer> running) {
        return map.shards().values().stream()
                .filter(shard -> shard.needs(settings.node()) && !running.contains(shard.number()))
                .filter(shard -> !shard.isMoving(settings.node(), false))
                .findFirst()
                .map(shard -> "The replica of " + group.name(shard.number()) + " is assigned to this node, but is not"
                        + " running here yet.")
                .orElse(null);
    }

    /** {@return a stage that completes when the drain is recorded, as {@code ShardAdmin#drain} describes} */
    public CompletionStage<Void> drain(String node, Duration timeout) {
        return record(new Drain(Objects.requireNonNull(node), true), timeout);
    }

    /** {@return a stage that completes when the node may receive replicas again} */
    public CompletionStage<Void> cancelDrain(String node, Duration timeout) {
        return record(new Drain(Objects.requireNonNull(node), false), timeout);
    }

    private CompletionStage<Void> record(Drain request, Duration timeout) {
        return group.ask(request, timeout).exceptionallyCompose(failed -> {
            Throwable cause = Failures.cause(failed);
            return CompletableFuture.failedFuture(
                    cause instanceof NotAppliedException.Rejected rejected
                            ? new DeclinedException(rejected.reason())
                            : cause);
        });
    }

    /** Stops or resumes moving leaderships to this node. */
    public void avoidLeadership(boolean avoid) {
        avoidsLeadership = avoid;
        rounds.wakeUp();
    }

    /**
     * Stops the agent and the placement group's replica or client. Wait for it before the shards' replicas stop, or the
     * agent reports them as lost.
     */
    public CompletionStage<Void> stop() {
        stopping.complete(null);
        return halt().thenCompose(ended -> leave())
                .thenCompose(left -> group.slot(PlacementMap.PLACEMENT).close(stoppedMessage()));
    }

    private CompletionStage<Void> halt() {
        ready.completeExceptionally(new IllegalStateException(stoppedMessage()));
        return rounds.stop();
    }
}
