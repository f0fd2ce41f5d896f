package io.murmuration.testkit.sim.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.HeartbeatsDriver;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.HashMap;
import java.util.Map;

/** Runs the {@link HeartbeatsDriver} of a process with several groups. Not thread-safe. */
final class SimHeartbeats implements HeartbeatsDriver.Host {
    private final SimHost host;

    /** Every event needs a replica, so the first one represents the whole node. */
    private final SimNode first;

    private final HeartbeatsDriver driver;

    /** The registered instance of each group's election. */
    private final Map<String, Long> elections = new HashMap<>();

    /** 0 while there are no ticks. */
    private long tickNanos;

    SimHeartbeats(SimHost host) {
        this.host = host;
        this.first = host.nodes().get(0);
        this.driver = new HeartbeatsDriver(
                new Peer(first.name(), first.random().uuid()), host.timeout(), this, host.newLostTime());
    }

    void receive(Object message) {
        if (message instanceof Message.Post m) {
            driver.post(m.group(), m.node(), m.wire());
        } else if (message instanceof Message.Flush) {
            driver.flush();
        } else if (message instanceof Wire wire) {
            driver.receive(wire);
        } else if (message instanceof Message.Tick) {
            if (tickNanos > 0) {
                startTicks(tickNanos);
                driver.tick();
            }
        } else if (message instanceof Message.Drained) {
            driver.drained();
        } else if (message instanceof Message.Rely m) {
            driver.rely(m.group(), m.nodes());
        } else if (message instanceof Message.Registered m) {
            elections.put(m.group(), m.instance());
            driver.register(m.group());
        } else {
            driver.unregister(((Message.Unregistered) message).group());
        }
    }

    @Override
    public long nanos() {
        return first.nanos();
    }

    @Override
    public void send(String node, Wire wire) {
        first.environment().beforeEffect(first);
        first.environment().transmit(first, ActorKind.HEARTBEATS, node, ActorKind.HEARTBEATS, wire);
    }

    @Override
    public void toElection(String group, ElectionMessage message) {
        long instance = elections.getOrDefault(group, Event.ANY_INSTANCE);
        for (SimNode node : host.nodes()) {
            if (node.group().name().equals(group) && node.instanceOf(ActorKind.ELECTION) == instance) {
                node.post(ActorKind.HEARTBEATS, ActorKind.ELECTION, message);
            }
        }
    }

    @Override
    public void flushSoon() {
        first.post(ActorKind.HEARTBEATS, ActorKind.HEARTBEATS, new Message.Flush());
    }

    @Override
    public void startTicks(long intervalNanos) {
        tickNanos = intervalNanos;
        first.arm(ActorKind.HEARTBEATS, Deadline.after(nanos(), intervalNanos));
    }

    @Override
    public void stopTicks() {
        tickNanos = 0;
    }

    @Override
    public void drain() {
        first.post(ActorKind.HEARTBEATS, ActorKind.HEARTBEATS, new Message.Drained());
    }
}
