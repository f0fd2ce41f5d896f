package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.gateway.UsageReporter;
import io.murmuration.actor.wait.WaitDriver;
import org.jspecify.annotations.Nullable;

/** Connects a {@link WaitDriver} to its simulated gateway. */
final class SimWaits implements WaitDriver.Host {
    private final SimGateway gateway;
    private final SimNode node;
    private final @Nullable UsageReporter usage;

    SimWaits(SimGateway gateway, @Nullable UsageReporter usage) {
        this.gateway = gateway;
        this.node = gateway.node;
        this.usage = usage;
    }

    @Override
    public long nanos() {
        return node.nanos();
    }

    @Override
    public void post(GatewayMessage.Task task) {
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, task);
    }

    /** Time must pass, even on a clock that runs slow. */
    @Override
    public void postLater(long delayNanos, GatewayMessage.Task task) {
        node.environment().postLater(node, ActorKind.GATEWAY, Math.max(delayNanos, 10 * FaultProfile.MICRO), task);
    }

    @Override
    public void cancelTimer() {}

    @Override
    public void runUserCode(Runnable task) {
        node.complete(task);
    }

    @Override
    public void toMachine(MachineMessage.Read read) {
        gateway.toMachine(read);
    }

    @Override
    public void toGateway(String other, Wire wire) {
        gateway.send(Endpoint.GATEWAY, other, wire);
    }

    @Override
    public void requesting(long deadline) {
        if (usage != null) {
            usage.request(deadline);
        }
    }
}
