package io.murmuration.actor.group;

import io.murmuration.Group;
import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.driver.GroupDriver;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.actor.driver.ReplicaLifecycle;
import io.murmuration.actor.driver.StartMode;
import io.murmuration.actor.gateway.ActorPort;
import io.murmuration.actor.gateway.DeletionProgress;
import io.murmuration.actor.gateway.Gateway;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.QueryEvaluator;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.replica.RedundancyReports;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.MachineOptions;
import io.murmuration.persistence.MurmurationStorage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** Supervises one group on this node: it runs the {@link ReplicaLifecycle} on Pekko, and watches the actors. */
public final class GroupActor implements ReplicaLifecycle.Host {
    /** How long a restart waits for the old store's writes in flight before the group fails. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final GroupContext context;
    private final DeletionProgress deletion;
    private final ReplicaLifecycle.Settings settings;
    private final ReplicaLifecycle lifecycle;
    private final ReplayMismatches mismatches;
    private final @Nullable StoredNamesake namesake;
    private @Nullable ReplicaActors actors;
    private @Nullable ActorRef<Void> eraser;
    private boolean ended;

    private GroupActor(GroupContext context, StartMode mode, DeletionProgress deletion) {
        this.context = context;
        this.deletion = deletion;
        this.namesake = mode.create() || mode.placed()
                ? null
                : new StoredNamesake(
                        context.actor().getSystem(),
                        context.settings(),
                        context.group().name(),
                        mode.contacts() != null);
        GroupSettings given = context.settings();
        this.settings = new ReplicaLifecycle.Settings(
                given.node(),
                given.initialMembers(),
                given.mayBootstrap(),
                given.bootstrapsOnce(),
                new GroupDriver.Settings(
                        context.group().name(), given.electionTimeout().toNanos(), given.keptHistories()));
        this.mismatches = NodeReplayMismatches.of(
                context.actor().getSystem(), context.group().machine());
        this.lifecycle = new ReplicaLifecycle(mode, this);
    }

    /** Creates the actor, which completes {@code started} as soon as its gateway exists. */
    public static Behavior<GroupMessage> create(
            Group<?> group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            StartMode mode,
            DeletionProgress deletion,
            CompletableFuture<GatewayHandle> started) {
        return Behaviors.setup(actor -> Behaviors.withTimers(timers -> {
            actor.setLoggerName(GroupActor.class);
            CompletableFuture<String> gatewayStopped = new CompletableFuture<>();
            AtomicBoolean leads = new AtomicBoolean();
            QueryEvaluator queries = new QueryEvaluator(group.name(), group.machine());
            ActorRef<GatewayMessage> gateway = actor.spawn(
                    Gateway.create(
                            group.name(), settings, codec, routes, actor.getSelf(), queries, gatewayStopped, leads),
                    "gateway",
                    DispatcherSelector.sameAsParent());
            actor.watch(gateway);
            inbound.open(actor.getSelf(), gateway);
            DeduplicatingLogger logger = new DeduplicatingLogger(actor.getLog(), group.name() + "/" + settings.node());
            GroupRecorder recorder = NodeMetrics.of(actor.getSystem()).newRecorder();
            GroupActor supervisor = new GroupActor(
                    new GroupContext(actor, timers, group, settings, codec, routes, inbound, gateway, logger, recorder),
                    mode,
                    deletion);
            started.complete(new GatewayHandle(
                    new ActorPort(gateway),
                    gatewayStopped,
                    leads::get,
                    deletion,
                    recorder,
                    MemoryExtension.of(actor.getSystem())));
            return supervisor.begin();
        }));
    }

    /** Describes a replica whose actors have not stopped within the limit, with the likely causes and the remedy. */
    public static String stuck(String group, Duration limit, Collection<ActorRef<?>> living) {
        List<String> names = living.stream().map(actor -> actor.path().name()).toList();
        return "The replica of " + group + " did not stop within " + limit.toSeconds() + " s. Actors still"
                + " running: " + String.join(", ", names) + ". Its journal is not responding, or a fold or query is"
                + " blocked. Restart this node.";
    }

    private Behavior<GroupMessage> begin() {
        lifecycle.start();
        return Behaviors.receive(GroupMessage.class)
                .onAnyMessage(this::receive)
                .onSignal(Terminated.class, this::terminated)
                .build();
    }

    private Behavior<GroupMessage> receive(GroupMessage message) {
        if (message instanceof SnapshotsMessage.Stored stored) {
            actors().startFrom(stored);
        } else if (message instanceof GroupMessage.StillStopping && journalWasFull()) {
            schedule(message, STOP_TIMEOUT);
        } else if (message instanceof GroupMessage.StillStopping) {
            String why = stuck(context.group().name(), STOP_TIMEOUT, actors().living());
            context.routes().stuck(why);
            throw new IllegalStateException(why);
        } else {
            if (message instanceof GroupMessage.Erased && eraser != null) {
                context.actor().unwatch(eraser);
                eraser = null;
            }
            lifecycle.receive(message);
        }
        return next();
    }

    /** The store then finishes once there is space, and until then a new process could not start either. */
    private boolean journalWasFull() {
        return context.settings().journalPlugin().equals("murmuration.journal")
                && MurmurationStorage.get(context.actor().getSystem()).monitor().wasFullWithin(STOP_TIMEOUT);
    }

    private Behavior<GroupMessage> terminated(Terminated child) {
        Throwable cause = child instanceof ChildFailed failed ? failed.cause() : null;
        if (child.getRef().path().equals(context.gateway().path())) {
            // Without its gateway a replica would vote and lead but serve no caller, so the whole group fails.
            throw new IllegalStateException("The Gateway of " + context.group().name() + " has stopped unexpectedly"
                    + (cause == null ? "" : " (" + cause + ")")
                    + "; the group stops on this node. Restart this node.");
        }
        actors().terminated(child.getRef());
        lifecycle.actorEnded(child.getRef().path().name(), cause);
        return next();
    }

    private Behavior<GroupMessage> next() {
        if (lifecycle.stopping() && actors().living().isEmpty()) {
            context.timers().cancelAll();
            lifecycle.actorsStopped();
        }
        return ended ? awaitGateway(context.gateway()) : Behaviors.same();
    }

    /** Stops the parent of a watched gateway when that has failed its pending requests and stopped. */
    static Behavior<GroupMessage> awaitGateway(ActorRef<GatewayMessage> gateway) {
        return Behaviors.receive(GroupMessage.class)
                .onAnyMessage(late -> Behaviors.same())
                .onSignal(
                        Terminated.class,
                        child -> child.getRef().path().equals(gateway.path()) ? Behaviors.stopped() : Behaviors.same())
                .build();
    }

    private ReplicaActors actors() {
        return Objects.requireNonNull(actors);
    }

    @Override
    public ReplicaLifecycle.Settings settings() {
        return settings;
    }

    @Override
    public MachineOptions options() {
        return context.group().machine().options();
    }

    @Override
    public ReplayMismatches mismatches() {
        return mismatches;
    }

    @Override
    public ReplicaLifecycle.Actors recover() {
        context.timers().cancelAll();
        actors = new ReplicaActors(context, lifecycle, namesake);
        return actors;
    }

    @Override
    public void schedule(GroupMessage message, Duration delay) {
        context.timers().startSingleTimer(message, delay);
    }

    @Override
    public void erase(long deletedAt) {
        eraser = ReplicaEraser.spawn(
                context.actor(), context.group().name(), context.settings(), new Erasure.Reason(deletedAt, true));
    }

    @Override
    public void ended() {
        ended = true;
    }

    @Override
    public void deletionCommitted() {
        deletion.committed().complete(null);
    }

    @Override
    public void deletionEnded(@Nullable Throwable failure) {
        var _ = failure == null
                ? deletion.erased().complete(null)
                : deletion.erased().completeExceptionally(failure);
    }

    @Override
    public boolean hasExplicitBootstrapMode() {
        return !context.actor()
                .getSystem()
                .settings()
                .config()
                .getString("murmuration.bootstrap-mode")
                .equals("unset");
    }

    @Override
    public void reportRisk(@Nullable String risk) {
        RedundancyReports.of(context.actor().getSystem())
                .setRisk(context.group().name(), risk);
    }

    @Override
    public void replicaFailed() {
        context.recorder().replicaFailed();
    }

    @Override
    public void replicaStopped(String reason) {
        context.recorder().history().stopped(reason);
    }
}
