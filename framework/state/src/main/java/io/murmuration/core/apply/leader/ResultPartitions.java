package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Partitions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the result of an effect in the partition that has emitted it. Results are not routed, so any other would be
 * applied only for as long as both partitions share a shard.
 */
public final class ResultPartitions {
    private final Partitions rule;
    private final @Nullable EntityState<?> entities;
    private final SentCommands sent;
    private final Codec codec;

    public ResultPartitions(StateMachine<?> machine, SentCommands sent, Codec codec) {
        this.rule = Partitions.of(machine);
        this.entities = EntityState.in(machine.initial());
        this.sent = sent;
        this.codec = codec;
    }

    /** Checks an entry that has a command. Only an effect that is stored as a row knows its entity. */
    @Nullable
    Refusal check(PreparedEntry next, AppliedState<?> state) {
        ManagedState.Effect effect = next.effect();
        if (effect == null || !rule.isDeclared() || !(state.managed().effects instanceof RowEffects rows)) {
            return null;
        }
        byte[] owner = rows.ownerOfFirst(ManagedState.nameOf(effect.key()));
        String why = owner.length == 0
                ? null
                : whyRefused(CellKeys.namesOf(owner).get(1), effect, Objects.requireNonNull(next.command()));
        return why == null ? null : new Refusal(FailureCause.BAD_VALUE, why);
    }

    /** The key of a command's entity; null if it has no valid one, or the machine has no partitions. */
    public @Nullable String entityOf(Object command) {
        return entities != null && rule.isDeclared() ? entities.schema().keyOf(command) : null;
    }

    /** Says why a handler must not return a command for the effect of an entity, or returns null. */
    public @Nullable String whyRefused(String emitter, ManagedState.Effect effect, Encoded result) {
        String target;
        try {
            target = entityOf(codec.decode(result));
            if (target == null || !rule.separates(emitter, target) || sent.includes(effect.value(), codec)) {
                return null;
            }
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return null; // the evaluation reports it
        }
        return "The entity " + target + " is in another partition than the effect. Let the handler return a command"
                + " for the entity that emitted the effect, and emit this one from there.";
    }
}
