package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A simulated group that has elected a leader. It has only the faults and calls that a test causes. */
final class ScriptedRun {
    static final long T = Duration.ofMillis(500).toNanos();

    final Simulation simulation;
    final RunningGroup group;

    ScriptedRun(String... nodes) {
        this(Duration.ofNanos(T), nodes);
    }

    ScriptedRun(Duration timeout, String... nodes) {
        SimGroup named = SimGroup.of(List.of(nodes), Registers.machine(), timeout, List.of());
        SimApplication application = new SimApplication(Registers::next, null, Map.of());
        simulation = new Simulation(named, 1, Set.of(), 1, application, 1, new Trace(null));
        group = simulation.groups().get(0);
        group.nodes().forEach(node -> node.host().start());
        pass(20 * timeout.toNanos());
    }

    void pass(long nanos) {
        simulation.engine().runUntil(simulation.engine().now() + nanos);
    }

    SimNode leader() {
        return group.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    List<SimNode> followers() {
        return group.nodes().stream().filter(node -> !node.leads()).toList();
    }
}
