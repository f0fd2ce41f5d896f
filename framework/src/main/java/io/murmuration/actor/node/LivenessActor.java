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
 * The shell of {@link Liveness}: keeps a connection to each node that shares a group with this one, to the port at
 * which that node is spoken to anyway, and tells the Elections, and the Gateways of clients, when it was closed and
 * nobody listens there any more. Nothing is ever said on these connections; Artery keeps a connection that is silent
 * from the beginning, with and without TLS. It is also the parent of the {@link QuarantineMonitor}.
 */
final class LivenessActor extends AbstractBehavior<LivenessActor.Message> {
    /** Its name below {@code /system/murmuration}: no group can have it. */
    static final String NAME = "~liveness";

    /** The longest that an attempt may take. One that times out proves nothing. */
    private static final Duration PATIENCE = Duration.ofMillis(900);

    /** What is said to a LivenessActor. */
    sealed interface Message {}

    /**
     * Somebody of a group is to be told of the end of these nodes' processes from now on.
     *
     * @param group the group's name
     * @param who the group's Election, or its Gateway on a node without a replica
     * @param nodes the nodes; empty for none
     */
    record Near(String group, ActorRef<? super ElectionMessage.Gone> who, List<String> nodes) implements Message {}

    /**
     * Something has become of a connection.
     *
     * @param node the other node's name
     * @param attempt which attempt it is
     * @param news what
     */
    record Told(String node, long attempt, LivenessConnection.News news) implements Message {}

    private record Wake() implements Message {}

    private final Function<String, Optional<String>> whereIs;
    private final TimerScheduler<Message> timers;
    private final Duration patience;
    private final Liveness core;
    private final org.apache.pekko.actor.ActorRef quarantines;
    private final Map<String, ActorRef<? super ElectionMessage.Gone>> told = new HashMap<>();
    private final Map<Long, org.apache.pekko.actor.ActorRef> lifelines = new HashMap<>();

    private LivenessActor(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            Function<String, Optional<String>> whereIs,
            Duration timeout) {
        super(context);
        this.timers = timers;
        this.whereIs = whereIs;
        this.patience = timeout.compareTo(PATIENCE) < 0 ? timeout : PATIENCE;
        this.core = new Liveness(timeout.toNanos());
        this.quarantines = QuarantineMonitor.spawn(context, whereIs);
    }

    /**
     * The node's one LivenessActor.
     *
     * @param whereIs the {@code host:port} of a node, if it is known
     * @param timeout T
     * @return its behavior
     */
    static Behavior<Message> create(Function<String, Optional<String>> whereIs, Duration timeout) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new LivenessActor(context, timers, whereIs, timeout)));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Near.class, this::onNear)
                .onMessage(Told.class, this::onTold)
                .onMessage(Wake.class, wake -> perform(core.wake(System.nanoTime())))
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Message> onNear(Near near) {
        ActorRef<? super ElectionMessage.Gone> before = told.put(near.group(), near.who());
        if (before != null && !before.equals(near.who())) {
            getContext().unwatch(before);
        }
        getContext().watch(near.who());
        quarantines.tell(near, org.apache.pekko.actor.ActorRef.noSender());
        return perform(core.near(near.group(), near.nodes(), System.nanoTime()));
    }

    private Behavior<Message> onTerminated(Terminated ended) {
        for (Map.Entry<String, ActorRef<? super ElectionMessage.Gone>> one :
                Map.copyOf(told).entrySet()) {
            if (one.getValue().path().equals(ended.getRef().path())) {
                told.remove(one.getKey());
                quarantines.tell(
                        new Near(one.getKey(), one.getValue(), List.of()), org.apache.pekko.actor.ActorRef.noSender());
                perform(core.near(one.getKey(), List.of(), System.nanoTime()));
            }
        }
        return this;
    }

    private Behavior<Message> onTold(Told news) {
        long now = System.nanoTime();
        switch (news.news()) {
            case OPENED -> core.opened(news.node(), news.attempt(), now);
            case CLOSED -> perform(core.closed(news.node(), news.attempt(), now));
            case REFUSED -> perform(core.refused(news.node(), news.attempt(), now));
            case FAILED -> core.failed(news.node(), news.attempt(), now);
        }
        if (news.news() != LivenessConnection.News.OPENED) {
            lifelines.remove(news.attempt());
        }
        return perform(List.of());
    }

    private Behavior<Message> perform(List<Liveness.Order> orders) {
        for (Liveness.Order order : orders) {
            if (order instanceof Liveness.Connect connect) {
                connect(connect);
            } else if (order instanceof Liveness.Close close) {
                org.apache.pekko.actor.ActorRef line = lifelines.remove(close.attempt());
                if (line != null) {
                    line.tell(LivenessConnection.END, org.apache.pekko.actor.ActorRef.noSender());
                }
            } else if (order instanceof Liveness.Gone gone) {
                ActorRef<? super ElectionMessage.Gone> who = told.get(gone.group());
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
            getContext().getSelf().tell(new Told(connect.node(), connect.attempt(), LivenessConnection.News.FAILED));
            return;
        }
        ActorRef<Message> self = getContext().getSelf();
        lifelines.put(
                connect.attempt(),
                LivenessConnection.spawn(
                        getContext(),
                        address.get(),
                        patience,
                        news -> self.tell(new Told(connect.node(), connect.attempt(), news))));
    }

    private void arm() {
        long at = core.wakeAt();
        if (at != Long.MAX_VALUE) {
            timers.startSingleTimer(Wake.class, new Wake(), Duration.ofNanos(Math.max(0, at - System.nanoTime())));
        }
    }
}
