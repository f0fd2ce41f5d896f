package io.murmuration.machine;

import io.murmuration.machine.spi.EntitySchema;
import io.murmuration.machine.spi.EntityState;
import io.murmuration.machine.spi.EntityTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Applies the fold of one entity to the table. Replay depends on all of this, including the texts and timer keys. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
record EntityFold<E, C, R>(Fold<E, C, R> fold) implements Fold<Entities<E>, C, R> {
    private static final String KEY_RULE = " must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.";

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the table holds what the folds have returned
    public Applied<Entities<E>, R> apply(Entities<E> entities, C command, Meta meta) {
        EntityState<E> state = (EntityState<E>) entities;
        EntitySchema<E> schema = state.schema();
        String key = schema.keyOf(Objects.requireNonNull(command));
        if (key == null) {
            return Applied.rejected(state, "The key of an entity" + KEY_RULE);
        }

        EntityTable.Slot slot = state.table().slot(key);
        Object stored = slot.entity();
        E before = (E) (stored != null ? stored : state.table().copyOf(schema.initial()));
        boolean shared = before == schema.initial() && stored == null;
        int hash = shared ? before.hashCode() : 0;
        Applied<E, R> result = Objects.requireNonNull(
                fold.apply(before, command, meta),
                () -> "The fold for " + command.getClass().getSimpleName() + " returned null.");

        if (shared && hash != before.hashCode()) {
            throw new IllegalStateException("The fold for " + command.getClass().getSimpleName()
                    + " has modified the initial entity, which all keys share. Return a new entity instead.");
        }

        for (Action action : result.actions()) {
            // Its receiver would reject it after this entity has changed, and nobody would be told.
            if (action instanceof Action.Emit emit
                    && schema.commands().isInstance(emit.effect())
                    && schema.keyOf(emit.effect()) == null) {
                return Applied.rejected(state, "The key of the receiving entity" + KEY_RULE);
            }
        }

        E after = result.state();
        boolean staysAbsent = stored == null && state.table().isUnchanged(schema.initial(), after);
        boolean deleted = result.actions().contains(new Action.Delete());
        return new Applied<>(
                state.with(slot.with(staysAbsent || deleted ? null : after, meta.index())),
                result.reply(),
                result.reason(),
                result.rejection(),
                result.actions().isEmpty() ? List.of() : scoped(result.actions(), key, schema));
    }

    private static List<Action> scoped(List<Action> actions, String key, EntitySchema<?> schema) {
        String prefix = key.replace("%", "%25").replace("/", "%2F") + "/";
        List<Action> scoped = new ArrayList<>(actions.size());
        for (Action action : actions) {
            if (action instanceof Action.Schedule timer) {
                // In a sharded service, a timer fires in the shard that has scheduled it.
                if (schema.commands().isInstance(timer.command()) && !key.equals(schema.keyOf(timer.command()))) {
                    throw new IllegalArgumentException("The timer " + timer.key() + " of entity " + key
                            + " has a command for another entity. Schedule one for this entity, and emit it from"
                            + " there.");
                }
                scoped.add(new Action.Schedule(prefix + timer.key(), timer.delay(), timer.command()));
            } else if (action instanceof Action.Cancel) {
                scoped.add(new Action.Cancel(prefix + action.key()));
            } else if (action instanceof Action.Emit) {
                scoped.add(action);
            }
        }
        return scoped;
    }
}
