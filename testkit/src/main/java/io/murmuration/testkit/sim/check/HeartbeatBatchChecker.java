package io.murmuration.testkit.sim.check;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that batching preserves the sender, receiver and group of each heartbeat. Heartbeats are batched only on nodes
 * with several groups. Not thread-safe.
 */
final class HeartbeatBatchChecker {
    private final Set<Sent> sent = new HashSet<>();

    /** The message is as the core has emitted it, before its driver adds the clock. */
    private record Sent(Peer sender, String receiver, ElectionRpc message) {}

    void says(SimNode node, String other, ElectionRpc message) {
        boolean heartbeat = message instanceof ElectionRpc.Heartbeat || message instanceof ElectionRpc.HeartbeatReply;
        if (heartbeat && node.host().several()) {
            sent.add(new Sent(Objects.requireNonNull(node.self()), other, message));
        }
    }

    void heard(SimNode node, Wire wire) {
        boolean heartbeat =
                wire.body() instanceof ElectionRpc.Heartbeat || wire.body() instanceof ElectionRpc.HeartbeatReply;
        if (heartbeat
                && node.host().several()
                && !sent.contains(new Sent(wire.from(), node.name(), ((ElectionRpc) wire.body()).withClock(0)))) {
            throw Invariant.OWN_GROUP.violatedBy(node.label() + " received " + EventFormatter.of(wire.body()) + " from "
                    + wire.from() + ", which did not send that message to it in this group.");
        }
    }
}
