package io.murmuration.sharding.shard;

import io.murmuration.machine.internal.DropControl;
import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.spi.StateWrapper;

/**
 * The state of a shard's group.
 *
 * @param mailbox its sequence numbers and pauses
 */
public record ShardState<S>(Mailbox mailbox, S content) implements DropControl.Gated, StateWrapper<S>, LoggedWrapper {

    @Override
    public boolean handlesAlone(String manifest) {
        return manifest.equals(Pauses.Pause.class.getName()) || manifest.equals(Pauses.Resume.class.getName());
    }

    @Override
    public byte[] changeFrom(LoggedWrapper before, Object command) {
        return MailboxChange.between(((ShardState<?>) before).mailbox, mailbox, command);
    }

    @Override
    public ShardState<S> changedBy(byte[] change) {
        return new ShardState<>(MailboxChange.apply(mailbox, change), content);
    }

    @Override
    public ShardState<S> withContent(S next) {
        return new ShardState<>(mailbox, next);
    }
}
