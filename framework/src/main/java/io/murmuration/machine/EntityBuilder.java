package io.murmuration.machine;

import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.spi.EntitySchema;
import io.murmuration.machine.spi.EntityState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Builds a machine of {@link Entities}. Its options are those of {@link StateMachine.Builder}. Not thread-safe.
 *
 * @param <E> the type of an entity
 * @since 0.3.0
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
public final class EntityBuilder<E> {
    private final E initial;
    private final Class<?> commands;
    private final Function<Object, String> key;
    private final Map<Class<?>, Function<Object, String>> queryKeys = new HashMap<>();
    private final StateMachine.Builder<Entities<E>> machine;

    EntityBuilder(E initial, Class<?> commands, Function<Object, String> key) {
        this.initial = Objects.requireNonNull(initial, "The initial entity must not be null.");
        this.commands = commands;
        this.key = key;
        this.machine = StateMachine.startingFrom(empty());
    }

    private Entities<E> empty() {
        return EntityState.empty(new EntitySchema<>(initial, commands, key, queryKeys));
    }

    /**
     * Registers a fold whose reply is the new entity.
     *
     * @param type the command's concrete class
     * @param fold computes the next entity
     * @param <C> the type of the command, which must declare the entity as its reply type
     * @return this builder
     * @throws IllegalArgumentException if the class already has a fold, or is abstract
     */
    public <C extends Command<E>> EntityBuilder<E> fold(Class<C> type, BiFunction<E, C, E> fold) {
        return on(type, (entity, command, meta) -> {
            E next = fold.apply(entity, command);
            return Applied.of(next, next);
        });
    }

    /**
     * Registers a fold from one entity and a command to the next entity and a reply. An entity exists from the first
     * fold that returns something other than the initial entity, until one calls {@link Applied#delete}. Its timers
     * have keys of their own, and their commands must be for this entity. To reach another entity, emit a command.
     *
     * @param type the command's concrete class
     * @param fold the fold
     * @param <R> the type of the reply
     * @param <C> the type of the command
     * @return this builder
     * @throws IllegalArgumentException if the class already has a fold, or is abstract
     */
    public <R, C extends Command<R>> EntityBuilder<E> on(Class<C> type, Fold<E, C, R> fold) {
        machine.on(type, new EntityFold<>(fold));
        return this;
    }

    /**
     * Registers a query that reads one entity. A sharded service routes it by its key.
     *
     * @param type the query's concrete class
     * @param key names the entity
     * @param answer a pure function, which receives the initial entity if there is none with this key
     * @param <R> the type of the reply
     * @param <Q> the type of the query
     * @return this builder
     * @throws IllegalArgumentException if the class already has a function, or is abstract
     */
    public <R, Q extends Query<R>> EntityBuilder<E> answering(
            Class<Q> type, Function<? super Q, String> key, BiFunction<E, Q, R> answer) {
        machine.answering(
                type,
                (state, query) -> answer.apply(
                        ((EntityState<E>) state)
                                .findOrInitial(Objects.requireNonNull(key.apply(query), "Its key is null.")),
                        query));
        queryKeys.put(type, query -> key.apply(type.cast(query)));
        return this;
    }

    /**
     * Registers a query that reads one page of a key range. A sharded service merges the entities of all shards into
     * one page, so the query needs no routing key.
     *
     * @param type the query's concrete class
     * @param range selects the keys
     * @param answer a pure function of the page
     * @param <R> the type of the reply
     * @param <Q> the type of the query
     * @return this builder
     * @throws IllegalArgumentException if the class already has a function, or is abstract
     */
    public <R, Q extends Query<R>> EntityBuilder<E> paging(
            Class<Q> type, Function<? super Q, KeyRange> range, BiFunction<Page<E>, Q, R> answer) {
        machine.answering(type, new PageQuery<>(range, answer));
        return this;
    }

    /**
     * Declares effects, like {@link StateMachine.Builder#emitting}. One that is a command of this machine needs no
     * handler: it is applied to its entity exactly once, in whichever shard.
     *
     * @param type a record, an enum, or a sealed interface of several
     * @return this builder
     */
    public EntityBuilder<E> emitting(Class<?> type) {
        machine.emitting(type);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#limitingEffects}.
     *
     * @param count the maximum number of undelivered effects
     * @param bytes their maximum size
     * @return this builder
     */
    public EntityBuilder<E> limitingEffects(int count, long bytes) {
        machine.limitingEffects(count, bytes);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#retainingKeys(Duration, long)}.
     *
     * @param time how long idempotency keys are kept
     * @param bytes the maximum size of keys and replies
     * @return this builder
     */
    public EntityBuilder<E> retainingKeys(Duration time, long bytes) {
        machine.retainingKeys(time, bytes);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#retainingKeys(Duration)}.
     *
     * @param time how long idempotency keys are kept
     * @return this builder
     * @since 0.4.0
     */
    public EntityBuilder<E> retainingKeys(Duration time) {
        machine.retainingKeys(time);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#refusingKeysWhenFull}.
     *
     * @return this builder
     * @since 0.4.0
     */
    public EntityBuilder<E> refusingKeysWhenFull() {
        machine.refusingKeysWhenFull();
        return this;
    }

    /**
     * See {@link StateMachine.Builder#rejectingOnException}. With or without it, a command is rejected if its entity
     * cannot be decoded, or encoded unchanged.
     *
     * @return this builder
     */
    public EntityBuilder<E> rejectingOnException() {
        machine.rejectingOnException();
        return this;
    }

    /**
     * See {@link StateMachine.Builder#version(int)}.
     *
     * @param highest the version, from 0
     * @return this builder
     */
    public EntityBuilder<E> version(int highest) {
        machine.version(highest);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#version(int, MachineOptions.Upgrade)}. Like any command, the migration's concerns
     * one entity.
     *
     * @param highest the version, from 0
     * @param migration creates the command from the old and the new version
     * @return this builder
     */
    public EntityBuilder<E> version(int highest, MachineOptions.Upgrade migration) {
        machine.version(highest, migration);
        return this;
    }

    /**
     * Builds the state machine, and checks that every command type has a fold.
     *
     * @return the state machine
     * @throws IllegalArgumentException as described for {@link StateMachine.Builder#covering(Class)}
     */
    public StateMachine<Entities<E>> build() {
        return machine.startingAt(empty()).covering(commands);
    }

    /**
     * Builds the state machine, and also checks that every query type has a function.
     *
     * @param queries the sealed interface of all queries
     * @return the state machine
     * @throws IllegalArgumentException as described for {@link StateMachine.Builder#covering(Class, Class)}
     */
    public StateMachine<Entities<E>> build(Class<?> queries) {
        return machine.startingAt(empty()).covering(commands, queries);
    }
}
