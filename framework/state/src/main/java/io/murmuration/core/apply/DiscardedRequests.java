package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.util.Objects;

/**
 * Answers a request whose carrier an operator has discarded. An intervention decodes nothing, so it only turns the
 * effect into a timer. That timer's fold sends the answer. Replay depends on all of this.
 */
public final class DiscardedRequests {
    /** Followed by the effect's id. No entity's timer has such a key. */
    public static final String TIMER_PREFIX = "//discarded/";

    private DiscardedRequests() {}

    static void discarded(ManagedState.Effect effect, Timers timers, LogTime now) {
        if (RequestOrAnswer.isNamedIn(effect.value().manifest())) {
            timers.schedule(TIMER_PREFIX + effect.id(), now.elapsedMillis(), effect.value());
        }
    }

    /** The command to fold for any timer. */
    static Encoded commandOf(ManagedState.Timer timer, Codec codec, LevelRules rules) {
        if (!timer.key().startsWith(TIMER_PREFIX)
                || !RequestOrAnswer.isNamedIn(timer.command().manifest())) {
            return timer.command();
        }
        RequestOrAnswer<?> carrier = Objects.requireNonNull(RequestOrAnswer.in(codec.decode(timer.command())));
        Response.Status status = carrier instanceof Response<?, ?> answer ? answer.status() : null;
        if (status == Response.Status.UNKNOWN && rules.endsAbandonedWaits()) {
            return codec.encode(((Response<?, ?>) carrier).endingWait(Response.Status.DISCARDED));
        }
        boolean again = status == Response.Status.UNKNOWN || status == Response.Status.ABANDONED;
        return codec.encode(carrier.answered(again ? Response.Status.ABANDONED : Response.Status.DISCARDED, null));
    }
}
