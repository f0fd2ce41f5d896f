package io.murmuration.actor.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.core.election.Liveness;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Runs {@link Liveness}, which detects that the process of another node has ended. It keeps a TCP connection to the
 * Artery port of each node that shares a group with this one. When a connection closes and the port then refuses
 * connections, it notifies the Election actors, and the Gateways of clients. No data is sent on these connections;
 * Artery keeps such a connection open, with or without TLS. It is also the parent of the {@link QuarantineMonitor}.
 */
final class LivenessActor extends AbstractBehavior<LivenessActor.Message> {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    static final String NAME = "~liveness";

    /** The longest that a connection attempt may take. One that times out proves nothing. */
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofMillis(900);

    /** The messages of a LivenessActor. */
    sealed interface Message {}

    /**
     * Subscribes a group to the termination of these nodes' processes, replacing its previous subscription.
     *
     * @param who the group's Election actor, or its Gateway on a node without a replica
     * @param nodes the nodes to watch; empty for none
     */
    record Near(String group, ActorRef<? super ElectionMessage.Gone> who, List<String> nodes) implements Message {}

    /** An event on a connection. */
    record ConnectionEvent(String node, long attempt, LivenessConnection.Event kind) implements Message {}

    private record Wake() implements Message {}

    private final Function<String, Optional<String>> whereIs;
    private final TimerScheduler<Message> timers;
    private final Duration connectTimeout;
    private final Liveness core;
    private final org.apache.pekko.actor.ActorRef quarantines;
    private final Map<String, ActorRef<? super ElectionMessage.Gone>> subscribers = new HashMap<>();
    private final Map<Long, org.apache.pekko.actor.ActorRef> connections = new HashMap<>();

    private LivenessActor(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            Function<String, Optional<String>> whereIs,
            Duration timeout) {
        super(context);
        this.timers = timers;
        this.whereIs = whereIs;
        this.connectTimeout = timeout.compareTo(CONNECT_TIMEOUT_MAX) < 0 ? timeout : CONNECT_TIMEOUT_MAX;
        this.core = new Liveness(timeout.toNanos());
        this.quarantines = QuarantineMonitor.spawn(context, whereIs);
    }

    /**
     * Creates the node's only LivenessActor.
     *
     * @param whereIs the {@code host:port} of a node, if it is known
     * @param timeout T
     */
    static Behavior<Message> create(Function<String, Optional<String>> whereIs, Duration timeout) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new LivenessActor(context, timers, whereIs, timeout)));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Near.class, this::onNear)
                .onMessage(ConnectionEvent.class, this::onConnectionEvent)
                .onMessage(Wake.class, wake -> perform(core.wake(System.nanoTime())))
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Message> onNear(Near near) {
        ActorRef<? super ElectionMessage.Gone> before = subscribers.put(near.group(), near.who());
        if (before != null && !before.equals(near.who())) {
            getContext().unwatch(before);
        }
        getContext().watch(near.who());
        quarantines.tell(near, org.apache.pekko.actor.ActorRef.noSender());
        return perform(core.near(near.group(), near.nodes(), System.nanoTime()));
    }

    private Behavior<Message> onTerminated(Terminated ended) {
        for (Map.Entry<String, ActorRef<? super ElectionMessage.Gone>> one :
                Map.copyOf(subscribers).entrySet()) {
            if (one.getValue().path().equals(ended.getRef().path())) {
                subscribers.remove(one.getKey());
                quarantines.tell(
                        new Near(one.getKey(), one.getValue(), List.of()), org.apache.pekko.actor.ActorRef.noSender());
                perform(core.near(one.getKey(), List.of(), System.nanoTime()));
            }
        }
        return this;
    }

    private Behavior<Message> onConnectionEvent(ConnectionEvent event) {
        long now = System.nanoTime();
        switch (event.kind()) {
            case OPENED -> core.opened(event.node(), event.attempt(), now);
            case CLOSED -> perform(core.closed(event.node(), event.attempt(), now));
            case REFUSED -> perform(core.refused(event.node(), event.attempt(), now));
            case FAILED -> core.failed(event.node(), event.attempt(), now);
        }
        if (event.kind() != LivenessConnection.Event.OPENED) {
            connections.remove(event.attempt());
        }
        return perform(List.of());
    }

    private Behavior<Message> perform(List<Liveness.Action> actions) {
        for (Liveness.Action action : actions) {
            if (action instanceof Liveness.Connect connect) {
                connect(connect);
            } else if (action instanceof Liveness.Close close) {
                org.apache.pekko.actor.ActorRef connection = connections.remove(close.attempt());
                if (connection != null) {
                    connection.tell(LivenessConnection.END, org.apache.pekko.actor.ActorRef.noSender());
                }
            } else if (action instanceof Liveness.Gone gone) {
                ActorRef<? super ElectionMessage.Gone> who = subscribers.get(gone.group());
                if (who != null) {
                    who.tell(new ElectionMessage.Gone(gone.node()));
                }
            }
        }
        arm();
        return this;
    }

    private void connect(Liveness.Connect connect) {
        Optional<String> address = whereIs.apply(connect.node());
        if (address.isEmpty()) {
            getContext()
                    .getSelf()
                    .tell(new ConnectionEvent(connect.node(), connect.attempt(), LivenessConnection.Event.FAILED));
            return;
        }
        ActorRef<Message> self = getContext().getSelf();
        connections.put(
                connect.attempt(),
                LivenessConnection.spawn(
                        getContext(),
                        address.get(),
                        connectTimeout,
                        event -> self.tell(new ConnectionEvent(connect.node(), connect.attempt(), event))));
    }

    private void arm() {
        long at = core.wakeAt();
        if (at != Long.MAX_VALUE) {
            timers.startSingleTimer(Wake.class, new Wake(), Duration.ofNanos(Math.max(0, at - System.nanoTime())));
        }
    }
}
