package io.murmuration.sharding.node;

import io.murmuration.DeclinedException;
import io.murmuration.GroupChange;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Command;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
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
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node's part in the placement of one service. It runs the {@link Agent} on a thread of its own. Thread-safe. */
public final class ServiceNode {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNode.class);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(500);

    /** The pause between rounds that follow each other at once. It lets one report cover a burst of changes. */
    private static final Duration PAUSE_MIN = Duration.ofMillis(25);

    private static final int WARN_AT_FAILURE = 4;

    private final ActorSystem<?> system;
    private final String service;
    private final boolean host;
    private final ShardingSettings settings;
    private final ClusterNodes cluster;
    private final PlacementGroup group;
    private final SlotReplicas replicas;
    private final Agent agent;
    private final Semaphore wakeUp = new Semaphore(0);
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<String> refused = new CompletableFuture<>();
    private final CompletableFuture<Void> halting = new CompletableFuture<>();
    private volatile CompletableFuture<Void> halted = CompletableFuture.completedFuture(null);
    private volatile boolean avoidsLeadership;
    private volatile boolean resumed;
    private volatile boolean reported;
    private volatile @Nullable String failure;

    /** Only the agent's thread uses it. */
    private boolean searchedDisk;

    /**
     * Validates the settings, and starts nothing yet.
     *
     * @param host whether this node may host replicas
     * @param shards returns the slot of a shard
     */
    public ServiceNode(
            ActorSystem<?> system,
            ShardedGroup<?> definition,
            boolean host,
            IntFunction<GroupSlot> shards,
            Executor blocking) {
        this.system = system;
        this.service = definition.name();
        this.host = host;
        this.settings = ShardingSettings.from(system.settings().config());
        this.cluster = new ClusterNodes(system, settings.node());
        this.group = new PlacementGroup(Murmuration.get(system), definition, settings, shards, blocking);
        this.replicas = new SlotReplicas(system, group::slot, wakeUp::release);
        ReplicaTasks tasks = new ReplicaTasks(settings.node(), replicas, group::name, wakeUp::release);
        this.agent = new Agent(settings, group.identity(), replicas, tasks, this::ask, System.nanoTime());
    }

    /** Resumes the stored replicas and then runs the agent, both in the background. */
    public void start() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        halted = ended;
        Thread thread = new Thread(() -> run(ended), system.name() + "-placement-agent-" + service);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(CompletableFuture<Void> ended) {
        CompletableFuture<?> terminated = system.getWhenTerminated().toCompletableFuture();
        try {
            int failures = 0;
            while (!halting.isDone() && !terminated.isDone()) {
                Duration pause = settings.refresh();
                try {
                    pause = round();
                    failures = 0;
                    failure = null;
                } catch (RuntimeException failed) {
                    failure = Failures.message(failed);
                    boolean stopping = halting.isDone()
                            || CoordinatedShutdown.get(system)
                                    .getShutdownReason()
                                    .isPresent();
                    if (++failures == WARN_AT_FAILURE && !stopping) {
                        LOG.warn(
                                "[{}/{}] cannot follow the placement map, and keeps trying; running shards are not"
                                        + " affected ({})",
                                service,
                                settings.node(),
                                failure);
                    }
                }
                TimeUnit.NANOSECONDS.sleep(PAUSE_MIN.toNanos());
                var unused = wakeUp.tryAcquire(pause.minus(PAUSE_MIN).toNanos(), TimeUnit.NANOSECONDS);
                wakeUp.drainPermits();
            }
            leave();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            ready.completeExceptionally(new IllegalStateException(stoppedMessage()));
            ended.complete(null);
        }
    }

    /** Returns the longest pause until the next round. */
    private Duration round() {
        if (!resumed) {
            resume();
        }
        cluster.note(System.nanoTime());
        PlacementMap map = await(group.read(ASK_TIMEOUT));
        ServiceIdentity created = map.header().identity();
        if (created != null && !created.equals(group.identity())) {
            refuse(map, created);
            return settings.refresh();
        }
        if (!searchedDisk && map.nodes().containsKey(settings.node())) {
            resumeStored(); // A former host serves its replicas until they have moved, and then erases them.
            return Duration.ZERO;
        }
        if (!ready.isDone() && map.allShardsExist()) {
            ready.complete(null);
        }
        if (group.isLeader()) {
            cluster.downDead(map, System.nanoTime());
            Observe differences = Observer.differences(map, settings, cluster.reachable(), Instant.now());
            if (differences != null) {
                ask(differences);
            }
        }
        if (agent.round(map, new Profile(settings.zone(), host, avoidsLeadership), System.nanoTime())) {
            return Duration.ZERO;
        }
        boolean busy = map.header().planning()
                || !ready.isDone()
                || (map.header().why() != null && map.shards().values().stream().anyMatch(each -> each.move() != null));
        return busy ? settings.refresh().dividedBy(4) : settings.refresh();
    }

    /** The placement group cannot bootstrap without all its initial members, even those that host no shard. */
    private void resume() {
        List<String> members = settings.rules().initialMembers();
        // The members of a client default to its own name.
        boolean initialMember = members.contains(settings.node()) && (host || members.size() > 1);
        CompletionStage<Void> started =
                initialMember ? replicas.start(PlacementMap.PLACEMENT) : CompletableFuture.completedFuture(null);
        if (host) {
            resumeStored();
        }
        await(started);
        resumed = true;
    }

    private void resumeStored() {
        replicas.resume(PlacementMap.PLACEMENT, group.identity().shards(), halting::isDone);
        searchedDisk = true;
    }

    /** A refused node still votes in the placement group, so that it costs no quorum, but must not lead it. */
    private void refuse(PlacementMap map, ServiceIdentity created) {
        String message = "This node's definition of the service " + service + " is refused: "
                + group.identity().mismatch(created);
        if (!refused.isDone()) {
            LOG.error("[{}/{}] {}", service, settings.node(), message);
            refused.complete(message);
            ready.completeExceptionally(new IllegalStateException(message));
        }
        NodeEntry self = map.nodes().get(settings.node());
        if (self != null && self.running()) {
            ask(new Leave(settings.node()));
        }
        GroupChange view = replicas.view(PlacementMap.PLACEMENT);
        if (group.isLeader() && view != null) {
            List<String> others = view.members().voters().stream()
                    .filter(voter -> map.isAlive(voter) && !voter.equals(settings.node()))
                    .toList();
            if (!others.isEmpty()) {
                String next = others.get(ThreadLocalRandom.current().nextInt(others.size()));
                await(group.slot(PlacementMap.PLACEMENT).transferLeadership(next, ASK_TIMEOUT));
            }
        }
    }

    /** The Pekko cluster does not show that a node has stopped only this service. */
    private void leave() {
        if (group.copy().nodes().containsKey(settings.node())) {
            group.ask(new Leave(settings.node()), LEAVE_TIMEOUT)
                    .exceptionally(unavailable -> null)
                    .toCompletableFuture()
                    .completeOnTimeout(null, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private <R> R ask(Command<R> command) {
        R reply = await(group.ask(command, ASK_TIMEOUT));
        reported = true;
        return reply;
    }

    /** Blocks the agent's thread until a stage completes or the agent halts. */
    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        CompletableFuture.anyOf(result, halting).join();
        if (halting.isDone()) {
            throw new IllegalStateException(stoppedMessage());
        }
        return result.join();
    }

    private String stoppedMessage() {
        return "The service " + service + " was stopped on this node.";
    }

    /** {@return the nodes that probably run a shard, from the last map; empty if they are unknown} */
    public Collection<String> contacts(int shard) {
        return group.contacts(shard);
    }

    /** {@return a stage that completes when the definition is confirmed and all shards exist} */
    public CompletionStage<Void> ready() {
        return ready.whenCompleteAsync((done, failed) -> {}); // A caller's callback must not block the agent.
    }

    /** {@return a stage that completes with the reason if this node's definition does not match the service} */
    public CompletionStage<String> refused() {
        return refused.copy();
    }

    /** {@return the map, as {@code ShardAdmin#placement} describes} */
    public CompletionStage<Placement> placement(Duration timeout) {
        // A restored map shows the former cluster until its first command.
        boolean current = reported || !host;
        return group.read(timeout).thenApply(map -> {
            ServiceIdentity created = Objects.requireNonNullElse(map.header().identity(), group.identity());
            if (!created.equals(group.identity())) {
                throw new NotAppliedException.Closed("This node's definition of the service " + service
                        + " is refused: " + group.identity().mismatch(created));
            }
            return PlacementView.of(service, created, map, group::name, current);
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

    private boolean isMoving(ShardEntry shard) {
        GroupChange view = replicas.view(shard.number());
        return shard.isMoving(
                settings.node(), view != null && !view.members().voters().contains(settings.node()));
    }

    private @Nullable String problem(PlacementMap map, Set<Integer> running) {
        if (refused.isDone()) {
            return refused.join();
        }
        if (halting.isDone()) {
            return stoppedMessage();
        }
        String cause = failure == null ? "" : " " + failure;
        if (!resumed) {
            return "This node is starting its replicas of the service " + service + "." + cause;
        }
        if (map.header().revision() > 0) {
            return Planning.awaited(map);
        }
        return host && running.stream().allMatch(shard -> shard == PlacementMap.PLACEMENT)
                ? "This node has no shard of the service " + service + " and has not read its placement map yet."
                        + cause
                : null;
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
        wakeUp.release();
    }

    /**
     * Stops the agent and the placement group's replica or client. Wait for it before the shards' replicas stop, or the
     * agent reports them as lost.
     */
    public CompletionStage<Void> stop() {
        halting.complete(null);
        wakeUp.release();
        ready.completeExceptionally(new IllegalStateException(stoppedMessage()));
        return halted.thenCompose(ended -> group.slot(PlacementMap.PLACEMENT).close(stoppedMessage()));
    }
}
