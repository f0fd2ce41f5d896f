package io.murmuration.actor.replica;

import io.murmuration.MembersView;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.time.PeerClocks;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the driver of one actor to the replica's other actors, the network and Pekko's timers. */
final class ActorHost implements ReplicaHost {
    /** Not the actor's logger, which sets Pekko's MDC on every access. */
    private static final Logger MESSAGES = LoggerFactory.getLogger(ActorHost.class);

    private final ReplicaId replica;
    private final OutboundRoutes routes;
    private final ReplicaRefs refs;
    private final GroupRecorder recorder;
    private final boolean placed;
    private final PeerClocks clocks;
    private final Supplier<Logger> log;
    private final LongSupplier clock;
    private final Consumer<Duration> timer;

    /** {@code timer} replaces the actor's wake-up timer with one of the given delay. */
    ActorHost(
            ReplicaContext context,
            ReplicaRefs refs,
            Supplier<Logger> log,
            LongSupplier clock,
            Consumer<Duration> timer) {
        this.replica = context.replica();
        this.routes = context.routes();
        this.refs = refs;
        this.recorder = context.recorder();
        this.placed = context.placed();
        this.clocks = context.clocks();
        this.log = log;
        this.clock = clock;
        this.timer = timer;
    }

    @Override
    public long nanos() {
        return clock.getAsLong();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public PeerClocks clocks() {
        return clocks;
    }

    @Override
    public boolean isPlaced() {
        return placed;
    }

    @Override
    public void startTimer(long deadline) {
        timer.accept(Duration.ofNanos(Math.max(0, deadline - nanos())));
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {
        routes.send(endpoint, node, wire);
    }

    @Override
    public Logger log() {
        return log.get();
    }

    @Override
    public void beforeEffect(Object effect) {
        recorder.effect(effect);
    }

    @Override
    public void accepted(Wire wire) {
        if (MESSAGES.isDebugEnabled()) {
            MESSAGES.debug(
                    "[{}/{}] received from={} message={}",
                    replica.group(),
                    replica.self().node(),
                    wire.from(),
                    wire.body());
        }
    }

    @Override
    public void toElection(ElectionMessage message) {
        refs.election().tell(message);
    }

    @Override
    public void toLog(LogMessage message) {
        refs.log().tell(message);
    }

    @Override
    public void toMachine(MachineMessage message) {
        refs.machine().tell(message);
    }

    @Override
    public void toSnapshots(SnapshotsMessage message) {
        refs.snapshots().tell(message);
    }

    @Override
    public void toStore(StoreMessage message) {
        refs.store().tell(message);
    }

    @Override
    public void toGateway(GatewayMessage message) {
        if (message instanceof WatchMessage.MembersAre update) {
            recorder.history().membersAre(MembersView.of(update.members()));
        }
        refs.gateway().tell(message);
    }

    @Override
    public void toGroup(GroupMessage message) {
        refs.group().tell(message);
    }
}
