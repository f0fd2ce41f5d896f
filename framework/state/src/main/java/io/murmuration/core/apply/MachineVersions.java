package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import org.jspecify.annotations.Nullable;

/** Checks a machine version that the group activates, and creates the command that migrates the state. */
public final class MachineVersions {
    private MachineVersions() {}

    /**
     * Checks that this node can continue from an entry or a snapshot.
     *
     * @throws FoldFailed if the state machine does not implement the version
     */
    public static void requireImplemented(String group, long index, MachineOptions options, int active) {
        if (active > options.version()) {
            throw FoldFailed.tooOld(group, index, active, options.version());
        }
    }

    /**
     * Returns the encoded upgrade command, or null if the state machine has none.
     *
     * @throws FoldFailed if the state machine does not implement the version, or the command cannot be created
     */
    public static @Nullable Encoded upgrade(
            String group, long index, StateMachine<?> machine, Codec codec, int from, int to) {
        MachineOptions options = machine.options();
        String name = "that activates machine version " + to;
        requireImplemented(group, index, options, to);
        try {
            Command<?> command =
                    options.upgrade() == null ? null : options.upgrade().command(from, to);
            return command == null ? null : codec.encode(command);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            throw new FoldFailed(group, index, name, "could not be created", thrown);
        }
    }
}
