package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.StateMachine;
import java.util.UUID;

/**
 * The parts from which a {@link Machine} is built, apart from its starting state.
 *
 * @param group the group's name, for errors
 * @param self the replica that owns the Machine
 * @param machine initial state and folds
 * @param codec decodes commands and encodes replies
 * @param settings the Machine's limits
 * @param shape the fingerprint of this node's reply encoding ({@link Codec#replyShape}); only Machines of the same
 *     shape are compared
 * @param <S> the type of the state
 */
public record Blueprint<S>(
        String group, Peer self, StateMachine<S> machine, Codec codec, MachineSettings settings, long shape) {
    private static final Peer NO_PEER = new Peer("", new UUID(0, 0));

    /** Checks that there is a shape. */
    public Blueprint {
        if (shape == OutcomeChain.MIXED) {
            throw new IllegalArgumentException(
                    "The reply shape of group " + group + " is 0, which is reserved. Use any other number.");
        }
    }

    /**
     * Uses the codec's reply shape.
     *
     * @param group the group's name, for errors
     * @param self the replica that owns the Machine
     * @param machine initial state and folds
     * @param codec decodes commands and encodes replies
     * @param settings the Machine's limits
     */
    public Blueprint(String group, Peer self, StateMachine<S> machine, Codec codec, MachineSettings settings) {
        this(group, self, machine, codec, settings, codec.replyShape());
    }

    /** A standalone Machine for tools and tests. It belongs to no group, so its outcomes are never compared. */
    static <S> Blueprint<S> alone(String group, StateMachine<S> machine, Codec codec) {
        return new Blueprint<>(group, NO_PEER, machine, codec, MachineSettings.DEFAULT);
    }
}
