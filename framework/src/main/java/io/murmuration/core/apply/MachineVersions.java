package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Checks a machine version that the group activates, and creates the command that migrates the state. */
final class MachineVersions {
    private MachineVersions() {}

    /**
     * Returns the encoded upgrade command, or null if the state machine has none.
     *
     * @throws FoldFailed if the state machine does not implement the version, or the command cannot be created
     */
    static @Nullable Encoded upgrade(String group, long index, StateMachine<?> machine, Codec codec, int from, int to) {
        MachineOptions options = machine.options();
        String name = "that activates machine version " + to;
        if (to > options.version()) {
            throw new FoldFailed(
                    group,
                    index,
                    name,
                    "could not be applied",
                    new IllegalStateException("this node's state machine has version " + options.version()));
        }
        try {
            return options.upgrade() == null
                    ? null
                    : codec.encode(options.upgrade().command(from, to));
        } catch (RuntimeException thrown) {
            throw new FoldFailed(group, index, name, "could not be created", thrown);
        }
    }
}
