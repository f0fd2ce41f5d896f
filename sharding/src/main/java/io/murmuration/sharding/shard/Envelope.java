package io.murmuration.sharding.shard;

import io.murmuration.machine.Command;
import io.murmuration.machine.spi.Relayed;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A command on its way to another shard: an effect of the sender, and a command of the target.
 *
 * @param sender identifies the numbering; see {@link Sent}
 * @param target the number of the shard that applies it
 * @param sequence counts the sender's envelopes for that target, from 1
 * @param fill present only in an attempt of a full sender, and never in its backlog
 */
record Envelope<C>(UUID sender, int target, long sequence, C command, OptionalLong fill)
        implements Relayed<C>, Command<Envelope.Receipt> {
    Envelope(UUID sender, int target, long sequence, C command) {
        this(sender, target, sequence, command, OptionalLong.empty());
    }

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
    public long senderFill() {
        return fill.orElse(0);
    }

    @Override
    public Envelope<C> withSenderFill(long thousandths) {
        return new Envelope<>(sender, target, sequence, command, OptionalLong.of(thousandths));
    }

    @Override
    public String receiver() {
        return "shard-" + target;
    }
}
