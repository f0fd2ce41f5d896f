package io.murmuration.testkit.sim.shards;

import io.murmuration.actor.status.ReadyRule;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.ShardAdmin;
import io.murmuration.testkit.sim.availability.Deployment;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;

/** The processes of a service, for a run that checks availability. */
record ServiceDeployment(ServiceSimulation simulation, Operator operator) implements Deployment {
    @Override
    public List<ServiceGroup> groups() {
        return simulation.groups();
    }

    @Override
    public void kill(int host) {
        operator.stop(process(host), "its process ends");
    }

    @Override
    public void shutDown(int host) {
        operator.note("shuts " + process(host).name() + " down");
        var _ = process(host).stopService().thenRun(() -> simulation.engine().later(0, "", () -> kill(host)));
    }

    @Override
    public void start(int host) {
        process(host).upgraded = true;
        operator.start(process(host));
    }

    @Override
    public boolean isReady(int host) {
        return process(host).isReady();
    }

    @Override
    public List<ReadyRule.Service> services(int host) {
        LocalShards local = admin(host).local();
        return List.of(new ReadyRule.Service(
                simulation.service().name(),
                simulation.service().shards(),
                local.groups(),
                local.moving(),
                local.problem() != null,
                process(host).service().awaitsCreation()));
    }

    @Override
    public boolean isMoving(SimNode replica) {
        return admin(replica.number()).local().moving().contains(replica.group().name());
    }

    @Override
    public void drain(int host, boolean drained) {
        String name = process(host).name();
        Duration timeout = Duration.ofNanos(10 * simulation.timeout());
        operator.note((drained ? "drains " : "cancels the drain of ") + name);
        var _ = drained ? admin(host).drain(name, timeout) : admin(host).cancelDrain(name, timeout);
    }

    private ShardAdmin admin(int host) {
        return process(host).service().admin();
    }

    private SimProcess process(int host) {
        return simulation.nodes().get(host);
    }
}
