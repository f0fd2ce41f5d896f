package io.murmuration.sharding.shard;

import io.murmuration.machine.Command;
import io.murmuration.machine.Relayed;
import java.util.UUID;

/**
 * A command on its way to another shard: an effect of the sender, and a command of the target.
 *
 * @param sender the id of the sending group. A restored or recovered shard, which may have lost the end of its log, has
 *     a new id, so it never uses a number twice
 * @param target the number of the shard that applies it
 * @param sequence counts the sender's envelopes for that target, from 1
 * @param command the application's command
 * @param <C> the class of the command
 */
record Envelope<C>(UUID sender, int target, long sequence, C command) implements Relayed<C>, Command<Envelope.Receipt> {
    /** What the target did with an envelope. */
    enum Receipt {
        APPLIED,
        /** The application's fold rejected the command, which counts as applied. */
        REJECTED,
        DUPLICATE,
        PAUSED,
        WRONG_SHARD
    }

    @Override
    public String receiver() {
        return "shard-" + target;
    }
}
