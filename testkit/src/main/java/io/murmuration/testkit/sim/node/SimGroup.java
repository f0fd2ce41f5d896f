package io.murmuration.testkit.sim.node;

import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a simulated group, shared by all its nodes.
 *
 * @param name the group's name, unique on each node
 * @param names the names of the nodes
 * @param founders the initial members, the first of which generates the group id
 * @param machine the user's state machine
 * @param codec encodes commands and replies
 * @param electionTimeout T
 * @param laws the invariants that every state must satisfy
 */
public record SimGroup(
        String name,
        List<String> names,
        List<String> founders,
        StateMachine<?> machine,
        SimCodec codec,
        Duration electionTimeout,
        List<StateInvariant> laws) {
    /** The group's name in a run with one group. */
    static final String NAME = "simulated";

    public static SimGroup of(
            List<String> names, StateMachine<?> machine, Duration electionTimeout, List<StateInvariant> laws) {
        return of(names, machine, null, electionTimeout, laws);
    }

    /** Creates a group. Unless {@code production} is null, that codec checks every command, reply and state. */
    public static SimGroup of(
            List<String> names,
            StateMachine<?> machine,
            @Nullable Codec production,
            Duration electionTimeout,
            List<StateInvariant> laws) {
        return new SimGroup(NAME, names, names, machine, new SimCodec(production), electionTimeout, laws);
    }

    public SimGroup named(String other) {
        return new SimGroup(other, names, founders, machine, codec, electionTimeout, laws);
    }

    /**
     * Returns a copy in which only the first {@code count} nodes are initial members. The others may be added later.
     */
    public SimGroup foundedBy(int count) {
        return new SimGroup(name, names, names.subList(0, count), machine, codec, electionTimeout, laws);
    }
}
