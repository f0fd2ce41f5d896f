package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request whose carrier an operator has discarded. An intervention decodes nothing, so it only turns the
 * effect into a timer. That timer's fold sends the answer. Replay depends on all of this.
 */
public final class DiscardedRequests {
    /** Followed by the effect's id. No entity's timer has such a key. */
    public static final String TIMER_PREFIX = "//discarded/";

    private DiscardedRequests() {}

    /** The key of the timer that a discard turns an effect into, or null if it carries no request or answer. */
    public static @Nullable String timerOf(ManagedState.Effect effect) {
        return RequestOrAnswer.isNamedIn(effect.value().manifest()) ? TIMER_PREFIX + effect.id() : null;
    }

    static void discard(String queue, ManagedState.Effect effect, ManagedTables tables, LogTime now) {
        String key = timerOf(effect);
        if (key != null) {
            tables.outcomes.becomesTimer(effect, key, now);
        }
        tables.remove(queue, effect, now);
        if (key != null) {
            tables.timers.schedule(key, now.elapsedMillis(), effect.value());
        }
    }

    /** The command to fold for any timer. */
    static Encoded commandOf(ManagedState.Timer timer, Codec codec, ReplayRules rules) {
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
