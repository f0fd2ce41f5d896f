package io.murmuration.testkit.sim.shards;

import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Injects faults and the operator's incidents at random times, so that they overlap. Not thread-safe. */
final class ServiceFaults {
    private static final Set<Fault> EVENTS = EnumSet.of(
            Fault.CUT,
            Fault.ONE_WAY,
            Fault.PAUSE,
            Fault.CRASH,
            Fault.POWER_FAILURE,
            Fault.ACTOR_FAILURE,
            Fault.CLOCK_JUMP);

    private static final Set<Fault> INCIDENTS = EnumSet.of(
            Fault.CHANGE_MEMBERS,
            Fault.WIPE,
            Fault.SECOND_PROCESS,
            Fault.RETIREMENT,
            Fault.RESTORE_FROM_COPY,
            Fault.RESTORE_BACKUP,
            Fault.LOST_MAJORITY);

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final long timeout;
    private final Operator operator;
    private final Incidents incidents;
    private final List<Fault> events = new ArrayList<>();
    private final List<Fault> kinds = new ArrayList<>();
    private boolean calm;
    private long count;

    ServiceFaults(ServiceSimulation simulation, Set<Fault> allowed, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = random;
        this.timeout = simulation.timeout();
        this.operator = new Operator(simulation, engine.random("operator"));
        this.incidents = new Incidents(simulation, operator, engine.random("incidents"));
        FaultProfile profile = simulation.profile();
        EVENTS.stream().filter(profile::has).forEach(events::add);
        // As with the other faults, a run has a few kinds, unless the caller has named the few that it wants.
        boolean named = !allowed.containsAll(INCIDENTS);
        INCIDENTS.stream()
                .filter(kind -> random.chance(named ? 0.9 : 0.4) && allowed.contains(kind))
                .forEach(kinds::add);
        profile.faults.removeAll(INCIDENTS);
        profile.faults.addAll(kinds);
        if (allowed.contains(Fault.UPGRADE) && random.chance(named ? 0.9 : 0.2)) {
            profile.faults.add(Fault.UPGRADE);
        }
    }

    void begin() {
        List<String> initial = simulation.settings("").rules().initialMembers();
        for (SimProcess process : simulation.nodes()) {
            operator.startLater(process, random.around(initial.contains(process.name()) ? timeout : 30 * timeout));
        }
        if (simulation.profile().has(Fault.UPGRADE)) {
            for (SimProcess process : simulation.nodes()) {
                process.upgraded = false;
                if (!simulation.profile().has(Fault.PLANNED_WORK)) {
                    engine.later(random.between(4 * timeout, 30 * timeout), "", () -> upgrade(process));
                }
            }
        }
        repeat(events, 4 * simulation.profile().interval, this::inject);
        repeat(kinds, random.between(6 * timeout, 24 * timeout), incidents::begin);
    }

    private void upgrade(SimProcess process) {
        if (!process.upgraded) {
            operator.note("upgrades " + process.name());
            operator.restart(process);
            process.upgraded = true;
        }
    }

    private void repeat(List<Fault> faults, long interval, Consumer<Fault> inject) {
        if (!faults.isEmpty()) {
            engine.later(random.around(interval), "", () -> {
                if (!calm) {
                    count++;
                    inject.accept(random.pick(faults));
                    repeat(faults, interval, inject);
                }
            });
        }
    }

    void calm() {
        calm = true;
        incidents.calm();
        for (SimProcess process : simulation.nodes()) {
            process.downUntil = 0;
            upgrade(process);
            operator.start(process);
        }
    }

    long count() {
        return count;
    }

    Incidents incidents() {
        return incidents;
    }

    Operator operator() {
        return operator;
    }

    private void inject(Fault fault) {
        SimProcess process = random.pick(simulation.nodes());
        long lasting = FaultProfile.MILLI + random.around(2 * timeout);
        switch (fault) {
            case CUT ->
                operator.cutOff(
                        simulation.nodes().stream()
                                .filter(each -> random.nextBoolean())
                                .toList(),
                        2 * lasting);
            case ONE_WAY -> operator.cut(process, random.pick(simulation.nodes()), lasting);
            case PAUSE -> engine.pause(process.first(), lasting / 2);
            case CRASH -> kill(process, "SIGKILL");
            case POWER_FAILURE -> simulation.nodes().forEach(each -> kill(each, "power failure"));
            case ACTOR_FAILURE -> {
                SimNode node = random.pick(process.host.nodes());
                if (node.election() != null) {
                    engine.trace("an actor of " + node.label() + " fails");
                    node.stopReplica("An actor failed.");
                }
            }
            case CLOCK_JUMP -> process.first().clock().jump(random.between(-3_600_000, 3_600_000));
            default -> throw new AssertionError(fault + " is not an event.");
        }
    }

    void kill(SimProcess process, String why) {
        if (process.isUp()) {
            operator.stop(process, why);
            if (process != simulation.twin()) {
                operator.startLater(process, FaultProfile.MILLI + random.around(2 * timeout));
            }
        }
    }
}
