package io.murmuration.testkit.sim.node;

import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What all nodes of a simulated group share.
 *
 * @param name how it is called; groups of one node have different names
 * @param names the nodes
 * @param founders those that found the group, the first of which draws its id
 * @param machine the user's machine
 * @param codec keeps commands and replies
 * @param electionTimeout T
 * @param laws what must be true of every state
 */
public record SimGroup(
        String name,
        List<String> names,
        List<String> founders,
        StateMachine<?> machine,
        SimCodec codec,
        Duration electionTimeout,
        List<StateInvariant> laws) {
    /** Where there is one only. */
    static final String NAME = "simulated";

    public static SimGroup of(
            List<String> names, StateMachine<?> machine, Duration electionTimeout, List<StateInvariant> laws) {
        return of(names, machine, null, electionTimeout, laws);
    }

    /** @param production checks every command, reply and state, unless it is null */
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

    /** The same nodes, of which only the first so many found the group; the others may be added later. */
    public SimGroup foundedBy(int count) {
        return new SimGroup(name, names, names.subList(0, count), machine, codec, electionTimeout, laws);
    }
}
