package io.murmuration.core.apply.leader;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.TimerKey;
import org.jspecify.annotations.Nullable;

/** Keeps a timer from changing another entity than the one that has scheduled it, as after a changed key function. */
final class TimerOwners {
    private final @Nullable Kinds kinds;

    TimerOwners(StateMachine<?> machine) {
        EntityState<?> entities = EntityState.in(machine.initial());
        this.kinds = entities == null ? null : Kinds.of(entities.schema());
    }

    /** Checks the command of a timer after its fold. The queue changes with the leader, which then tries it again. */
    @Nullable
    Refusal check(ManagedState.Timer timer, Object command, long term) {
        Kind kind = kinds == null || timer.key().startsWith("//") ? null : kinds.ofCommand(command);
        String key = kinds == null || kind == null ? null : kinds.apply(command);
        if (kind == null || key == null || timer.key().startsWith(TimerKey.prefix(kind.name(), key))) {
            return null;
        }
        return new Refusal(
                        FailureCause.RELEASES_DIFFER,
                        "The command of the timer " + Printable.quoted(timer.key()) + " is now for another entity, "
                                + Printable.quoted(key) + ". Deploy a release with the former key function and kind.")
                .awaiting("a release with their former key function (leader of term " + term + ")");
    }
}
