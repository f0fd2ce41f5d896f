package io.murmuration.testkit.sim.random;

import io.murmuration.actor.Wire;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.LeadershipChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.NodeLimits;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.node.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One group of a simulated world: its replicas, those who ask it and change it, and who watches. Mutable. What its
 * replicas need they get from the world that they share with those of other groups.
 */
public final class RunningGroup implements Environment, LeadershipChecker.Subject {
    private final Simulation world;
    private final int place;
    private final SimGroup group;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimClients clients;
    private final SimOperators operators;
    private final LeadershipChecker leadership;
    private final InvariantChecker watch;
    private SimObserver observer;

    /**
     * A group without replicas.
     *
     * @param place which of the groups it is
     * @param asked how many callers there are, and by how many there are more in a crowd
     */
    RunningGroup(
            Simulation world,
            int place,
            SimGroup group,
            Crowd asked,
            Workload workload,
            SimRandom asking,
            SimRandom ordering) {
        this.world = world;
        this.place = place;
        this.group = group;
        this.clients = new SimClients(this, asked.callers(), asked.times(), workload, asking);
        this.operators = new SimOperators(this, world.profile(), ordering);
        this.leadership =
                new LeadershipChecker(this, world.several() ? null : world.leadership().alone, world.stalled());
        QuiescenceChecker quiescence =
                new QuiescenceChecker(world.profile(), group.names().size());
        this.watch = new InvariantChecker(group, quiescence, clients, operators::ended, leadership);
        this.observer = watch;
    }

    /** So many callers, and so many times as many in a crowd. */
    record Crowd(int callers, int times) {}

    /** The group has a replica on this machine. */
    void settle(SimHost host, SimRandom random) {
        SimNode node = new SimNode(host, place, this, group, random);
        nodes.add(node);
        host.add(node);
    }

    void begin() {
        clients.begin();
        operators.begin();
    }

    /** No more faults. */
    void calm() {
        operators.calm();
        leadership.calm();
    }

    // ---- what its replicas need

    @Override
    public long now() {
        return world.now();
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        world.post(node, from, to, message);
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        world.transmit(node, from, other, to, message);
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long localNanos) {
        world.wake(node, actor, localNanos);
    }

    @Override
    public void sync(SimNode node) {
        world.sync(node);
    }

    @Override
    public void recover(SimNode node) {
        world.recover(node);
    }

    @Override
    public void startAnew(SimNode node) {
        world.startAnew(node);
    }

    @Override
    public long memoryBytesMax() {
        return world.profile().memoryBytesMax();
    }

    @Override
    public void beforeEffect(SimNode node) {
        world.beforeEffect(node);
    }

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        world.aside(node, what, end);
    }

    @Override
    public NodeLimits limits() {
        return world.limits();
    }

    @Override
    public boolean replacesLost() {
        return world.profile().replacesLost && world.profile().has(Fault.CHANGE_MEMBERS);
    }

    @Override
    public int featureLevel(SimNode node) {
        return world.upgrades().levelOf(node);
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return world.leadership().settings(node, timeout, world.profile().driftPpm);
    }

    @Override
    public void relieved(SimNode node) {
        world.stalls().relieved(node);
    }

    @Override
    public List<String> contacts() {
        return group.names();
    }

    @Override
    public SimObserver observer() {
        return observer;
    }

    /** The checks of a run in which no operator makes a mistake. */
    @Override
    public InvariantChecker checker() {
        return watch;
    }

    /** An incident breaks Raft's assumptions, so other checks apply from now on. */
    void checkBy(SimObserver checker) {
        observer = checker;
    }

    @Override
    public void dozes() {
        world.idlePeriods().dozes();
    }

    // ---- what those who ask and change it need

    @Override
    public void later(long nanos, String what, Runnable act) {
        world.later(nanos, what, act);
    }

    /** Whether everybody holds back. */
    boolean lull() {
        return world.idlePeriods().now();
    }

    void trace(String what) {
        world.trace(world.several() ? "group " + group.name() + ": " + what : what);
    }

    // ---- what is seen from outside

    @Override
    public SimGroup group() {
        return group;
    }

    @Override
    public List<SimNode> nodes() {
        return nodes;
    }

    SimNode node(String name) {
        return nodes.get(group.names().indexOf(name));
    }

    public SimClients clients() {
        return clients;
    }

    SimOperators operators() {
        return operators;
    }

    /** Knows by when somebody else must lead, where that can be known. */
    LeadershipChecker leadership() {
        return leadership;
    }

    @Override
    public long syncDelay() {
        return world.disks().syncDelay();
    }
}
