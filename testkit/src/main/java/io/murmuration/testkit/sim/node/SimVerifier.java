package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.VerifyDriver;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a {@link VerifyDriver} in the gateway of one node. Not thread-safe. */
final class SimVerifier implements VerifyDriver.Host {
    private final SimActor gateway;
    private final Supplier<@Nullable UUID> groupId;
    private final VerifyDriver driver;
    private @Nullable String whyDown = "The replica is being started.";

    SimVerifier(SimActor gateway, Supplier<@Nullable UUID> groupId) {
        this.gateway = gateway;
        this.groupId = groupId;
        this.driver = new VerifyDriver(gateway.node.name(), gateway.node.group().electionTimeout(), this);
    }

    /** Sees every message of the gateway, and returns whether it has consumed it. */
    boolean receive(Object message) {
        if (message instanceof Message.ReplicaUp) {
            whyDown = null;
        } else if (message instanceof GatewayMessage.ReplicaDown down) {
            whyDown = down.why();
        } else if (message instanceof Message.Verify verify) {
            if (groupId() != null && !driver.isFull()) {
                driver.start(verify.id(), verify.contacts(), nanos() + verify.timeoutNanos(), verify.done());
            }
            return true;
        } else if (message instanceof Message.VerifyTick) {
            driver.tick();
            return true;
        }
        return message instanceof Wire wire && driver.receive(wire);
    }

    @Override
    public long nanos() {
        return gateway.nanos();
    }

    @Override
    public void tickAfter(long nanos) {
        gateway.node.environment().postLater(gateway.node, ActorKind.GATEWAY, nanos, new Message.VerifyTick());
    }

    @Override
    public void toGateway(String node, Wire wire) {
        if (node.equals(gateway.node.name())) {
            gateway.toGateway(wire);
        } else {
            gateway.send(Endpoint.GATEWAY, node, wire);
        }
    }

    @Override
    public void toMachine(Wire wire) {
        gateway.toMachine(wire);
    }

    @Override
    public @Nullable UUID groupId() {
        return groupId.get();
    }

    @Override
    public @Nullable String whyDown() {
        return whyDown;
    }
}
