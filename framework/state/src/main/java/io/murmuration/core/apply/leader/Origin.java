package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.util.Objects;

/** Where a command comes from. The last three may come from this group or from another shard. */
public enum Origin {
    CALLER,
    TIMER,
    EFFECT_RESULT,
    SENT_COMMAND,
    REQUEST,
    ANSWER;

    /** It decodes the command again, so it is meant for failures. */
    static Origin of(PreparedEntry next, SentCommands sent, Codec codec) {
        if (next.timer() != null) {
            return TIMER;
        }
        ManagedState.Effect effect = next.effect();
        Origin ordinary = effect == null ? CALLER : EFFECT_RESULT;
        Object value;
        try {
            value = codec.decode(effect == null ? Objects.requireNonNull(next.command()) : effect.value());
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return ordinary;
        }
        // The test kit delivers a request from another shard without its envelope.
        boolean delivered = value instanceof Relayed<?> || value instanceof Request<?>;
        if (effect == null ? !delivered : sent.received().apply(value) == null) {
            return ordinary;
        }
        if (value instanceof Relayed<?> relayed && relayed.command() instanceof RequestOrAnswer.Traced traced) {
            value = traced.command();
        }
        RequestOrAnswer<?> carrier = RequestOrAnswer.in(value);
        return carrier == null ? SENT_COMMAND : carrier instanceof Request<?> ? REQUEST : ANSWER;
    }
}
