package io.murmuration.machine.internal;

import io.murmuration.machine.Command;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Stands in for a sent command whose entry names the entry that has sent it. A group's own client takes it.
 *
 * @param group the sender's id
 * @param index that of the sending entry
 * @param origin the code of the command's {@code Source.Origin}
 * @param command what the receiver logs
 */
public record FromEntry<R>(UUID group, long index, int origin, Command<R> command)
        implements Command<FromEntry.Logged<R>> {
    /** For a command whose origin is unknown. */
    public FromEntry(UUID group, long index, Command<R> command) {
        this(group, index, 0, command);
    }

    /**
     * The command's outcome.
     *
     * @param group the receiver's id
     * @param index that of the receiving entry
     * @param reply must not be void
     */
    public record Logged<R>(UUID group, long index, R reply) {}

    /** An effect handler that delivers commands in this way, so that each completion names the receiving entry. */
    public interface Handler {
        /** Is called in place of the handler's usual method, with the entry that has emitted the effect. */
        CompletionStage<? extends Logged<?>> send(Object effect, UUID group, long index, int origin);
    }
}
