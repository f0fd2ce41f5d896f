package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.testkit.sim.check.ManagedModel.Effect;
import io.murmuration.testkit.sim.check.ManagedModel.Timer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an operator's changes do to a {@link ManagedModel}. They run no fold that would show whether a session has
 * admitted them, so this follows the sessions itself, which works while none ends. Not thread-safe.
 */
final class InterventionModel {
    private final Map<Long, Long> lowest = new HashMap<>();
    private final Set<List<Long>> applied = new HashSet<>();
    private boolean purged;

    /** Takes every logged command, and returns whether it is neither a duplicate nor given up by its caller. */
    boolean admits(Payload.Proposed proposed) {
        SystemCommand intervention = SystemCommand.of(proposed.command());
        purged |= intervention != null && intervention.kind() == Kind.PURGE;
        return lowest.merge(proposed.session(), proposed.lowest(), Math::max) <= proposed.sequence()
                && intervention != null
                && applied.add(List.of(proposed.session(), proposed.sequence()));
    }

    /** Returns the effect that the operator has discarded, or null. */
    static @Nullable Effect apply(SystemCommand intervention, ManagedModel model) {
        if (intervention.kind() == Kind.HOLD || intervention.kind() == Kind.RELEASE) {
            int named = HeldWork.bits(HeldWork.parse(intervention.target()));
            model.held = intervention.kind() == Kind.HOLD ? model.held | named : model.held & ~named;
        }
        for (Timer timer : model.timers()) {
            boolean named = ManagedState.Timer.idOf(timer.key()).equals(intervention.target());
            boolean retried =
                    intervention.kind() == Kind.RETRY_TIMERS || (intervention.kind() == Kind.RETRY_TIMER && named);
            if (intervention.kind() == Kind.DISCARD_TIMER && named) {
                model.cancel(timer.key());
            } else if (retried && ManagedModel.OPERATOR.equals(timer.waitsFor())) {
                model.hold(timer, null);
            }
        }
        Effect discarded = model.queues().stream()
                .flatMap(Collection::stream)
                .filter(effect -> intervention.kind() == Kind.DISCARD_EFFECT
                        && effect.id().toString().equals(intervention.target()))
                .findFirst()
                .orElse(null);
        if (discarded != null) {
            model.complete(discarded);
        }
        return discarded;
    }

    /** After a purge, the leader keeps log time running for the keys and replies that remain. */
    boolean hasPurged() {
        return purged;
    }
}
