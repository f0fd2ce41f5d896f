package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.status.StatusActor;
import io.murmuration.actor.transport.ChunkSize;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.model.Codec;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The actor that runs a {@link GatewayDriver}. */
public final class Gateway extends AbstractBehavior<GatewayMessage> implements GatewayDriver.Host {
    /** Pekko's scheduler rejects delays above 248 days, and waking early is harmless. */
    private static final long WAIT_MAX_NANOS = 3_600_000_000_000L;

    private final TimerScheduler<GatewayMessage> timers;
    private final OutboundRoutes routes;
    private final ActorRef<GroupMessage> parent;
    private final GatewayDriver driver;
    private @Nullable ReplicaRefs replica;

    private Gateway(
            ActorContext<GatewayMessage> actor,
            TimerScheduler<GatewayMessage> timers,
            OutboundRoutes routes,
            ActorRef<GroupMessage> parent,
            GatewayDriver.Context context) {
        super(actor);
        this.timers = timers;
        this.routes = routes;
        this.parent = parent;
        this.driver = new GatewayDriver(context, this, new ActorPort(actor.getSelf()));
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
        return FatalErrorGuard.of(Behaviors.setup(actor -> {
            actor.setLoggerName(Gateway.class);
            ActorSystem<?> system = actor.getSystem();
            ActorRef<GatewayMessage> self = actor.getSelf();
            Crowd crowd = BusyGroups.of(system).member(() -> self.tell(new GatewayMessage.Flush()));
            ClientSettings client = new ClientSettings(
                    group,
                    settings.node(),
                    settings.initialMembers(),
                    settings.electionTimeout(),
                    settings.gatewayBytesMax());
            GatewayDriver.Context context = new GatewayDriver.Context(
                    settings,
                    client.among(crowd),
                    codec,
                    evaluator,
                    ChunkSize.ordinary(system.settings().config()),
                    NodeWaitBudget.of(system),
                    MemoryExtension.of(system),
                    CompletionDispatcher.threads(system),
                    new SecureRandom(),
                    stopped,
                    leads);
            return Behaviors.withTimers(timers -> new Gateway(actor, timers, routes, parent, context));
        }));
    }

    @Override
    public Receive<GatewayMessage> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(this::drive)
                .onSignal(PostStop.class, signal -> {
                    driver.stop();
                    return this;
                })
                .build();
    }

    private Behavior<GatewayMessage> drive(GatewayMessage message) {
        if (message instanceof GatewayMessage.ReplicaUp up) {
            replica = up.refs();
            driver.replicaUp(up.group(), up.activity());
            return this;
        }
        if (message instanceof GatewayMessage.ReplicaDown) {
            replica = null;
        }
        driver.receive(message);
        return message instanceof GatewayMessage.Close close && close.ends() ? Behaviors.stopped() : this;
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
    public void postLater(long delayNanos, GatewayMessage.Task task) {
        timers.startSingleTimer(task.name(), task, Duration.ofNanos(delayNanos));
    }

    @Override
    public Logger log() {
        return getContext().getLog();
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {
        routes.send(endpoint, node, wire);
    }

    @Override
    public void introduce(String node, Wire wire) {
        routes.introduce(node, wire);
    }

    @Override
    public void learnAddress(String node, String address) {
        routes.learnAddress(node, address);
    }

    @Override
    public void toLog(LogMessage message) {
        Objects.requireNonNull(replica).log().tell(message);
    }

    @Override
    public void toMachine(MachineMessage message) {
        Objects.requireNonNull(replica).machine().tell(message);
    }

    @Override
    public void toSnapshots(SnapshotsMessage message) {
        Objects.requireNonNull(replica).snapshots().tell(message);
    }

    @Override
    public void toGroup(GroupMessage message) {
        parent.tell(message);
    }

    @Override
    public void toGateway(GatewayMessage message) {
        getContext().getSelf().tell(message);
    }

    @Override
    public void collectStatus(StatusReplies replies, CompletableFuture<StatusReplies> answer) {
        StatusActor.spawn(getContext(), replies, Objects.requireNonNull(replica), answer);
    }
}
