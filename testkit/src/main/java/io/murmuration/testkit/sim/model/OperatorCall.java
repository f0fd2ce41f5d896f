package io.murmuration.testkit.sim.model;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.Response;
import org.jspecify.annotations.Nullable;

/**
 * An operator's change to pending work or to an index, which a built-in workload submits like a command. It has no
 * fold.
 *
 * @param key the key of the timer, that of the effect, or the name of the index
 */
public record OperatorCall(Kind kind, String key) implements Command<Void> {
    /** Takes the id of an effect from a node's list, as an operator does. That list may be stale. */
    public SystemCommand on(@Nullable Machine<?> listed, SimCodec codec) {
        if (kind == Kind.REBUILD_INDEX) {
            return new SystemCommand(kind, key);
        }
        if (listed == null || !(kind == Kind.RETRY_EFFECT || kind == Kind.DISCARD_EFFECT)) {
            return new SystemCommand(kind, ManagedState.Timer.idOf(key));
        }
        // Every other time the last, so that effects are also taken from the middle of their queues.
        boolean last = listed.applied().index() % 2 == 0;
        return new SystemCommand(
                kind,
                listed.managed().effects().stream()
                        .filter(effect -> effect.key().equals(key))
                        // Discarding that too would give up the answer on purpose.
                        .filter(effect -> !(codec.decode(effect.value()) instanceof Response<?, ?> answer
                                && answer.status() == Response.Status.UNKNOWN))
                        .reduce((one, next) -> last ? next : one)
                        .map(effect -> effect.id().toString())
                        .orElse(""));
    }
}
