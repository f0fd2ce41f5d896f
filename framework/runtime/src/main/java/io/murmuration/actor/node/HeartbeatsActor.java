package io.murmuration.actor.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.driver.HeartbeatsDriver;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.LostTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Runs the {@link HeartbeatsDriver} that all groups of this node share. */
public final class HeartbeatsActor extends AbstractBehavior<Object> implements HeartbeatsDriver.Host {
    /**
     * Adds a message from a group's Election to the batch for another node.
     *
     * @param wire a heartbeat or a heartbeat reply
     */
    record Post(String group, String node, Wire wire) {}

    /** A group's Election has started on this node. */
    record Register(String group, ActorRef<ElectionMessage> election) {}

    /**
     * Sets the nodes that a quiescent group relies on.
     *
     * @param nodes the nodes, or empty if the group is active again
     */
    record Rely(String group, List<String> nodes) {}

    private record Flush() {}

    /** The messages that this actor sends itself while a group is quiescent. */
    enum Watch {
        /** Send this node's liveness message. */
        TICK,
        /** The messages that were waiting at the tick have been handled. */
        DRAINED
    }

    private final Function<String, RemoteSender> others;
    private final Map<String, ActorRef<ElectionMessage>> elections = new HashMap<>();
    private final TimerScheduler<Object> timers;
    private final HeartbeatsDriver driver;

    private HeartbeatsActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            String node,
            Function<String, RemoteSender> others,
            Duration timeout,
            LostTime lost) {
        super(context);
        this.timers = timers;
        this.others = others;
        this.driver = new HeartbeatsDriver(new Peer(node, UUID.randomUUID()), timeout.toNanos(), this, lost);
    }

    /**
     * Creates the actor, of which each node has one.
     *
     * @param others returns the sender to the heartbeat actor of a node
     * @param timeout T
     */
    static Behavior<Object> create(
            String node, Function<String, RemoteSender> others, Duration timeout, LostTime lost) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new HeartbeatsActor(context, timers, node, others, timeout, lost)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Post.class, post -> run(() -> driver.post(post.group(), post.node(), post.wire())))
                .onMessage(Flush.class, flush -> run(driver::flush))
                .onMessage(Wire.class, wire -> run(() -> driver.receive(wire)))
                .onMessageEquals(Watch.TICK, () -> run(driver::tick))
                .onMessageEquals(Watch.DRAINED, () -> run(driver::drained))
                .onMessage(Rely.class, rely -> run(() -> driver.rely(rely.group(), rely.nodes())))
                .onMessage(Register.class, this::onRegister)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Object> run(Runnable step) {
        step.run();
        return this;
    }

    private Behavior<Object> onRegister(Register register) {
        ActorRef<ElectionMessage> before = elections.put(register.group(), register.election());
        if (before != null) {
            getContext().unwatch(before);
        }
        getContext().watch(register.election());
        driver.register(register.group());
        return this;
    }

    private Behavior<Object> onTerminated(Terminated ended) {
        elections.entrySet().removeIf(election -> {
            boolean gone = election.getValue().path().equals(ended.getRef().path());
            if (gone) {
                driver.unregister(election.getKey());
            }
            return gone;
        });
        return this;
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void send(String node, Wire wire) {
        others.apply(node).tell(wire);
    }

    @Override
    public void toElection(String group, ElectionMessage message) {
        Objects.requireNonNull(elections.get(group)).tell(message);
    }

    @Override
    public void flushSoon() {
        ActorRef<Object> self = getContext().getSelf();
        EventLoop loop = EventLoop.current();
        if (loop == null) {
            self.tell(new Flush());
        } else {
            loop.soon(() -> self.tell(new Flush()));
        }
    }

    @Override
    public void startTicks(long intervalNanos) {
        timers.startTimerWithFixedDelay(Watch.TICK, Watch.TICK, Duration.ofNanos(intervalNanos));
    }

    @Override
    public void stopTicks() {
        timers.cancel(Watch.TICK);
    }

    @Override
    public void drain() {
        getContext().getSelf().tell(Watch.DRAINED);
    }
}
