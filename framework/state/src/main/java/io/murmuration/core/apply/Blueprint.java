package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import java.util.UUID;

/**
 * The parts from which a {@link Machine} is built, apart from its starting state.
 *
 * @param machine initial state and folds
 * @param shape the fingerprint of this node's reply encoding ({@link Codec#replyShape}); only Machines of the same
 *     shape are compared
 * @param id the group's id, from which {@link io.murmuration.machine.Meta#id()} is derived
 * @param stored false for a state that is never stored or compared. It keeps no events, and does not move timers,
 *     effects and keys from the heap into rows
 */
public record Blueprint<S>(
        String group,
        Peer self,
        StateMachine<S> machine,
        Codec codec,
        MachineSettings settings,
        long shape,
        UUID id,
        boolean stored) {

    /** Checks that there is a shape. */
    public Blueprint {
        if (shape == OutcomeChain.MIXED) {
            throw new IllegalArgumentException(
                    "The reply shape of group " + group + " is 0, which is reserved. Use any other number.");
        }
    }

    /** Creates the blueprint of a replica. */
    public Blueprint(
            String group,
            Peer self,
            StateMachine<S> machine,
            Codec codec,
            MachineSettings settings,
            long shape,
            UUID id) {
        this(group, self, machine, codec, settings, shape, id, true);
    }

    /** Creates a blueprint whose group id is zero. */
    public Blueprint(
            String group, Peer self, StateMachine<S> machine, Codec codec, MachineSettings settings, long shape) {
        this(group, self, machine, codec, settings, shape, new UUID(0, 0));
    }

    /**
     * Uses the codec's reply shape.
     *
     * @param machine initial state and folds
     */
    public Blueprint(String group, Peer self, StateMachine<S> machine, Codec codec, MachineSettings settings) {
        this(group, self, machine, codec, settings, codec.replyShape());
    }

    public Blueprint<S> withId(UUID other) {
        return new Blueprint<>(group, self, machine, codec, settings, shape, other, stored);
    }

    public Blueprint<S> neverStored() {
        return new Blueprint<>(group, self, machine, codec, settings, shape, id, false);
    }

    /** The shape of an outcome hash that covers timers or effects; never 0. */
    long shapeWithActions() {
        return (31 * shape + codec.actionShape()) | 1;
    }

    /** The blueprint of the copy on which the leader does dry runs. It has no observers and no watchers. */
    public Blueprint<S> forDryRuns() {
        return new Blueprint<>(
                group, self, machine.spi().unobserved(), codec, settings.withWatchBytes(0), shape, id, false);
    }

    /** Whether the replicas of a machine have a table of rows. */
    public static boolean hasTable(MachineOptions options) {
        return options.entities() || options.publishing() != null;
    }
}
