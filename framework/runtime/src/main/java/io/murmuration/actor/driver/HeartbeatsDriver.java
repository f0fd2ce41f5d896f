package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.election.Heartbeats;
import io.murmuration.core.election.Vigil;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.LostTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Drives a node's {@link Heartbeats} and {@link Vigil}. It batches the heartbeats of all groups per node, without
 * waiting for a timer. While a group is quiescent, it also tells the nodes that the group relies on that this one is
 * alive, and reports those that fall silent. Not thread-safe.
 */
public final class HeartbeatsDriver {
    /** The actor or simulated node that runs the driver. */
    public interface Host {
        long nanos();

        /** Sends to the driver of another node. */
        void send(String node, Wire wire);

        /** Sends to the election of a registered group. */
        void toElection(String group, ElectionMessage message);

        /** Calls {@link #flush} after the elections that were woken at the same time have run. */
        void flushSoon();

        /** Calls {@link #tick} at this interval, until {@link #stopTicks}. */
        void startTicks(long intervalNanos);

        void stopTicks();

        /** Calls {@link #drained} after the messages that are waiting now. */
        void drain();
    }

    /** This process. Each heartbeat carries its own group's incarnation. */
    private final Peer self;

    private final Host host;
    private final Heartbeats batches = new Heartbeats();
    private final Vigil vigil;
    private final LostTime lost;
    private final long timeout;
    private final Set<String> groups = new HashSet<>();
    private boolean ticking;
    private long tickedAt;

    /** Whether this process was paused before the last tick, so that messages may still be on their way to it. */
    private boolean paused;

    public HeartbeatsDriver(Peer self, long electionTimeoutNanos, Host host, LostTime lost) {
        this.lost = lost;
        this.timeout = electionTimeoutNanos;
        this.self = self;
        this.host = host;
        this.vigil = new Vigil(electionTimeoutNanos);
    }

    /** A group's election has started, possibly in place of an earlier one. */
    public void register(String group) {
        unregister(group);
        groups.add(group);
    }

    /** A group's election has stopped. */
    public void unregister(String group) {
        if (!groups.remove(group)) {
            return;
        }
        for (String node : vigil.ended(group)) {
            send(node, new NodeRpc.Left(group));
            vigil.speaks(node, group); // Drops the record that the other node left the group first.
        }
        updateTicks();
    }

    /** Adds a heartbeat or a heartbeat reply of a group to the batch for a node. */
    public void post(String group, String node, Wire wire) {
        UUID id = wire.group();
        if (id == null || !(wire.body() instanceof ElectionRpc message)) {
            throw new IllegalArgumentException("Only election messages of a group can be batched, not " + wire + ".");
        }
        if (batches.post(node, new NodeRpc.Beat(group, id, wire.from().incarnation(), message))) {
            host.flushSoon();
        }
    }

    /** Sends the batches, unless they have grown since the last call. */
    public void flush() {
        if (batches.looked()) {
            host.flushSoon();
        } else {
            batches.take().forEach(batch -> send(batch.node(), batch.beats()));
        }
    }

    /** A quiescent group relies on these nodes; an active one on none. */
    public void rely(String group, List<String> nodes) {
        report(vigil.rely(group, nodes, host.nanos()));
    }

    /** Handles a message from the driver of another node. */
    public void receive(Wire wire) {
        String from = wire.from().node();
        report(vigil.heard(wire.from(), host.nanos()));
        // Vigil keeps a Left until the group ends here, so it must not get one for a group that does not run here.
        if (wire.body() instanceof NodeRpc.Left left && groups.contains(left.name())) {
            report(vigil.left(from, left.name(), host.nanos()));
        } else if (wire.body() instanceof NodeRpc.Beats beats) {
            for (Heartbeats.Arrived beat : Heartbeats.arrived(from, beats)) {
                vigil.speaks(from, beat.name());
                deliver(
                        beat.name(),
                        new ElectionMessage.BatchedHeartbeat(new Wire(beat.group(), beat.from(), beat.message())));
            }
        }
    }

    public void tick() {
        long now = host.nanos();
        if (ticking) {
            lost.record(tickedAt + vigil.interval(), now);
        }
        // Never twice in a row, because a coarse scheduler is late every time.
        paused = !paused && now - tickedAt >= 2 * vigil.interval();
        tickedAt = now;
        vigil.nodes().forEach(node -> send(node, new NodeRpc.Awake()));
        host.drain();
    }

    public void drained() {
        if (!paused) {
            // Waking all groups would add to the load of a node that is starved.
            long now = host.nanos();
            report(vigil.look(now - lost.allowance(timeout, now)));
        }
    }

    private void report(List<Vigil.Silent> silent) {
        silent.forEach(each -> deliver(each.group(), new ElectionMessage.Silent(each.node(), each.since())));
        updateTicks();
    }

    private void deliver(String group, ElectionMessage message) {
        if (groups.contains(group)) {
            host.toElection(group, message);
        }
    }

    private void updateTicks() {
        boolean needed = !vigil.nodes().isEmpty();
        if (needed && !ticking) {
            tickedAt = host.nanos();
            host.startTicks(vigil.interval());
        } else if (!needed && ticking) {
            host.stopTicks();
        }
        ticking = needed;
    }

    private void send(String node, NodeRpc body) {
        host.send(node, new Wire(null, self, body));
    }
}
