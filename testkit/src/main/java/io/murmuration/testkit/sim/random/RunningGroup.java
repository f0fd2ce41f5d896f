package io.murmuration.testkit.sim.random;

import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.availability.SteadyRun;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.LeadershipChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One independent group of a run, with its clients, operators and checkers. Not thread-safe. */
public final class RunningGroup extends EngineGroup implements LeadershipChecker.Subject {
    private final Simulation simulation;
    private final SimClients clients;
    private final SimOperators operators;
    private final LeadershipChecker leadership;
    private final InvariantChecker invariants;
    private @Nullable StateComparisons comparisons;
    private @Nullable SimPurges purges;

    /**
     * Creates a group without replicas.
     *
     * @param place the group's index in the run
     */
    RunningGroup(Simulation simulation, int place, SimGroup group, Crowd load, SimApplication application) {
        super(simulation.engine(), place, group, simulation.profile().crashBetweenEffects);
        this.simulation = simulation;
        this.clients =
                new SimClients(this, load.callers(), load.times(), application, engine.random("callers " + place));
        this.operators = new SimOperators(this, simulation.profile(), engine.random("operators " + place));
        this.leadership = new LeadershipChecker(
                this, simulation.several() ? null : simulation.leadership().alone, engine.stalled());
        QuiescenceChecker quiescence =
                new QuiescenceChecker(simulation.profile(), group().names().size());
        this.invariants =
                new InvariantChecker(group, quiescence, clients, operators::ended, leadership, simulation.tally());
    }

    /** The requested number of clients, and the multiplier for runs with a heavy load. */
    record Crowd(int callers, int times) {}

    void begin() {
        clients.begin();
        operators.begin();
    }

    void beginComparisons(SimRandom random) {
        comparisons = new StateComparisons(this, random);
        comparisons.begin();
    }

    void beginPurges(SimRandom random) {
        purges = new SimPurges(this, random);
        purges.begin();
    }

    @Nullable
    SimPurges purges() {
        return purges;
    }

    /** The comparisons of states, or null if this run has none. */
    @Nullable
    StateComparisons comparisons() {
        return comparisons;
    }

    /** Ends the faults. */
    void calm() {
        if (comparisons != null) {
            comparisons.calm();
        }
        if (purges != null) {
            purges.calm();
        }
        operators.calm();
        leadership.calm();
    }

    // ---- for the replicas

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        if (!simulation.holdsBack(node, message)) {
            super.post(node, from, to, message);
        }
    }

    @Override
    protected SimNode strayReceiver(SimNode receiver) {
        return simulation.strayReceiver(receiver);
    }

    @Override
    public boolean replacesLost() {
        return simulation.profile().replacesLost && simulation.profile().has(Fault.CHANGE_MEMBERS);
    }

    @Override
    public int featureLevel(SimNode node) {
        return simulation.upgrades().levelOf(node);
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        return simulation.upgrades().releaseOf(node);
    }

    @Override
    public EffectRunner effects(SimNode node) {
        return simulation.receivers().runner(node, machine(node));
    }

    @Override
    public TableProfile tables() {
        return simulation.tables();
    }

    @Override
    public boolean mayFailToFold(SimNode node) {
        boolean foldsAlike = group().hasSameFolds()
                && machine(node).options().version()
                        == group().lastRelease().options().version();
        return (isOutdated(node) && !foldsAlike)
                || (group().rejectsOnException() && observer().hasForked());
    }

    @Override
    public boolean isOutdated(SimNode node) {
        return simulation.upgrades().isOutdated(node);
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return simulation.leadership().settings(node, timeout, simulation.profile().driftPpm);
    }

    @Override
    public void relieved(SimNode node) {
        simulation.stalls().relieved(node);
    }

    @Override
    public List<String> contacts() {
        return group().names();
    }

    /** Another node in each second, whether it is a member or not. */
    @Override
    public @Nullable List<String> suggested() {
        return simulation.profile().has(Fault.PLACED)
                ? List.of(group().names()
                        .get(Math.floorMod(
                                now() / FaultProfile.SECOND, group().names().size())))
                : null;
    }

    @Override
    public InvariantChecker checker() {
        return invariants;
    }

    @Override
    public void quiesced() {
        simulation.idlePeriods().quiesced();
    }

    // ---- for the clients and operators

    @Override
    public void later(long nanos, String what, Runnable act) {
        engine.later(nanos, what, act);
    }

    /** The mean time between the calls of one of so many callers. */
    long thinking(int callers, long usual) {
        SteadyLoad load = engine.profile().steady;
        return load == null ? usual : load.pace() * callers * simulation.groupCount();
    }

    /** Whether this run checks availability, but not for such a call. */
    boolean exempts(SimNode node, boolean read) {
        SteadyRun steady = simulation.steady();
        return steady != null
                && (steady.checker().exempts(node) || (read && !steady.checker().servesReadFunctions(node)));
    }

    void checkAvailability(SimCall call) {
        SteadyRun steady = simulation.steady();
        if (steady != null && !exempts(node(call.node), call.command == null)) {
            Throwable failure = call.status == SimCall.Status.OK ? null : call.failure;
            steady.checker().ended(List.of(node(call.node)), call, call.calledAt, call.timeoutNanos, failure);
        }
    }

    /** Whether an idle period is in progress. */
    boolean idle() {
        return simulation.idlePeriods().now();
    }

    void trace(String what) {
        engine.trace(simulation.several() ? "group " + group().name() + ": " + what : what);
    }

    // ---- accessors

    public SimClients clients() {
        return clients;
    }

    SimOperators operators() {
        return operators;
    }

    /** Returns the checker of deadlines for a change of leader. */
    LeadershipChecker leadership() {
        return leadership;
    }

    @Override
    public long syncDelay() {
        return engine.disks().syncDelay();
    }
}
