package io.murmuration.machine;

import io.murmuration.machine.internal.CallTargets;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.IndexSpec;
import io.murmuration.machine.internal.KeyedQuery;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds a machine of {@link Entities}. Its options are those of {@link StateMachine.Builder}. Not thread-safe.
 *
 * @param <E> the type of an entity
 */
public final class EntityBuilder<E> {
    private final E initial;
    private final Class<?> commands;
    private final Function<Object, String> key;
    private final Map<Class<?>, Function<Object, String>> queryKeys = new HashMap<>();
    private final StateMachine.Builder<Entities<E>> machine;
    private final Map<Class<?>, Fold<Entities<E>, Object, Object>> folds = new LinkedHashMap<>();

    /** Creates the function of each query, given the name of this kind. */
    private final Map<Class<?>, Function<String, BiFunction<Entities<E>, ?, ?>>> queries = new LinkedHashMap<>();

    private final Map<Class<?>, Answer.Fold<?, ?, ?>> answers = new LinkedHashMap<>();
    private final Map<Class<?>, BiFunction<?, ?, ?>> functions = new HashMap<>();
    private final List<Class<?>> effects = new ArrayList<>();
    private final List<Class<?>> called = new ArrayList<>();
    private final List<TableSpec<?>> tables = new ArrayList<>();
    private final List<IndexSpec<?, ?>> indices = new ArrayList<>();
    private final List<Kind> others = new ArrayList<>();
    private final Set<Class<?>> ownCommands = new HashSet<>();
    private final Set<String> dropping = new HashSet<>();
    private Partitions partitions = Partitions.NONE;
    private boolean scopesEffectKeys;
    private boolean hasOptions;
    private int version;

    EntityBuilder(E initial, Class<?> commands, Function<Object, String> key) {
        this.initial = Objects.requireNonNull(initial, "The initial entity must not be null.");
        this.commands = commands;
        this.key = key;
        this.machine =
                StateMachine.startingFrom(EntityState.empty(new EntitySchema<>(initial, commands, key, Map.of())));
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
     * have keys of their own, and their commands must be for this entity. To reach another entity, emit or
     * {@linkplain Rows#call call} a command.
     *
     * @param type the command's concrete class
     * @param fold the fold
     * @param <R> the type of the reply
     * @param <C> the type of the command
     * @return this builder
     * @throws IllegalArgumentException if the class already has a fold, or is abstract
     */
    public <R, C extends Command<R>> EntityBuilder<E> on(Class<C> type, Fold<E, C, R> fold) {
        return onRows(type, (entity, rows, command, meta) -> fold.apply(entity, command, meta));
    }

    /**
     * Registers a fold like {@link #on}, which also reads and changes the rows of its entity.
     *
     * @param type the command's concrete class
     * @param fold the fold
     * @param <R> the type of the reply
     * @param <C> the type of the command
     * @return this builder
     * @throws IllegalArgumentException if the class already has a fold, or is abstract
     */
    public <R, C extends Command<R>> EntityBuilder<E> onRows(Class<C> type, Rows.Fold<E, C, R> fold) {
        addFold(type, new EntityFold<>(fold));
        ownCommands.add(type);
        return this;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // a fold only receives its own commands and entities
    private void addFold(Class<?> type, Fold<?, ?, ?> fold) {
        machine.on((Class) type, (Fold) fold);
        folds.put(type, (Fold) fold);
    }

    /**
     * Lets entities of this kind {@linkplain Applied#request request} a command, and registers the fold of its answers.
     *
     * @param type the concrete class of a command of any kind
     * @param fold the fold
     * @param <R> the type of the command's reply
     * @param <C> the type of the command
     * @return this builder
     * @throws IllegalArgumentException if this kind already has a fold for these answers
     */
    public <R, C extends Command<R>> EntityBuilder<E> onAnswer(Class<C> type, Answer.Fold<E, C, R> fold) {
        require(
                answers.putIfAbsent(type, Objects.requireNonNull(fold)) == null,
                "The answer to " + type.getSimpleName() + " has a fold already; remove one of the two.");
        return this;
    }

    /**
     * Declares the commands and queries that the machine passes to {@link Rows#call} and {@link Rows#query}. Such a
     * machine can only be sharded if it has partitions.
     *
     * @param types commands and queries of any kinds, or their sealed interfaces
     * @return this builder
     */
    public EntityBuilder<E> calling(Class<?>... types) {
        called.addAll(List.of(types));
        return this;
    }

    /**
     * Groups the entities of all kinds into partitions, such as tenants. The partition of a key is the text before its
     * first separator, or the whole key if it has none. A partition is always in one shard. A fold can call and read
     * only its own partition, and publish only under keys in it.
     *
     * <p>A sharded service keeps the rule that it was created with, and refuses nodes and clients with another.
     *
     * @param separator an ASCII punctuation character; with {@code '/'}, the key {@code acme/ann} is in {@code acme}
     * @return this builder, which must be that of the first kind
     * @throws IllegalArgumentException if the separator is another character, or differs from that of an earlier call
     */
    public EntityBuilder<E> partitionedAt(char separator) {
        require(
                !partitions.isDeclared() || partitions.separator() == separator,
                "The machine has " + partitions + " already; remove one of the two separators.");
        partitions = Partitions.at(separator);
        hasOptions = true;
        return this;
    }

    /**
     * Gives each partition its own effect keys, so that an effect, sent command, request or answer never waits for one
     * of another partition. The stored key is the partition, the separator twice, and the fold's key: {@code acme//17}.
     * Handlers, operators and test kits see that key.
     *
     * @return this builder, which must be that of the first kind, and needs {@link #partitionedAt}
     */
    public EntityBuilder<E> scopingEffectKeys() {
        scopesEffectKeys = true;
        hasOptions = true;
        return this;
    }

    /**
     * Gives the entities of this kind a table. A release that lacks a table with rows does not serve them.
     *
     * @param table the table
     * @return this builder
     */
    public EntityBuilder<E> table(Table<?> table) {
        tables.add((TableSpec<?>) Objects.requireNonNull(table));
        return this;
    }

    /**
     * Declares an index of this kind's entities, or of one of their tables. A running service builds it in the
     * background once all members declare it.
     *
     * @param index the index
     * @return this builder
     */
    public EntityBuilder<E> index(Index<?, ?> index) {
        indices.add((IndexSpec<?, ?>) Objects.requireNonNull(index));
        return this;
    }

    /**
     * Adds another kind of entity, with its own keys, commands, queries and tables. Its folds can send commands to all
     * kinds.
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; it is stored, so a rename needs
     *     {@link #kind(String, String, EntityBuilder)}
     * @param kind its declarations as they are now. Versions, limits and further kinds belong on this builder
     * @return this builder
     * @throws IllegalArgumentException if the name is invalid, a command has no fold, or one belongs to two kinds
     */
    public EntityBuilder<E> kind(String name, EntityBuilder<?> kind) {
        return kind(name, name, kind);
    }

    /**
     * Adds a kind that was renamed. Its entities and timers stay under the name that it had first, so nothing is
     * copied, and a rollback keeps working.
     *
     * @param name its current name
     * @param storedName its first name, also after further renames
     * @param kind its declarations
     * @return this builder
     * @throws IllegalArgumentException as described for {@link #kind(String, EntityBuilder)}
     */
    public EntityBuilder<E> kind(String name, String storedName, EntityBuilder<?> kind) {
        Kinds.requireName("kind", name);
        Kinds.requireName("kind", storedName);
        require(
                !kind.hasOptions && kind.others.isEmpty(),
                "The kind " + name + " has options or kinds of its own. They apply to the whole machine, so move"
                        + " them to the builder of the first kind.");
        var _ = kind.machine.covering(kind.commands);
        others.add(kind.named(storedName, name));
        kind.folds.forEach(this::addFold);
        kind.queries.forEach((type, function) -> addAnswer(type, function.apply(storedName)));
        called.addAll(kind.called);
        queryKeys.putAll(kind.queryKeys);
        kind.effects.forEach(machine::emitting);
        return this;
    }

    /**
     * Deletes a former table of any kind with all its rows, once all members ask for that. It cannot be undone, and the
     * name cannot be used again. First stop using the table, and take a snapshot on every member.
     *
     * @param storedName the name that the table had first
     * @return this builder
     */
    public EntityBuilder<E> droppingTable(String storedName) {
        Kinds.requireName("table", storedName);
        dropping.add(storedName);
        return this;
    }

    /**
     * Like {@link #droppingTable}, for a former kind with its entities, tables and timers.
     *
     * @param storedName the name that the kind had first
     * @return this builder
     */
    public EntityBuilder<E> droppingKind(String storedName) {
        Kinds.requireName("kind", storedName);
        dropping.add("/" + storedName);
        return this;
    }

    private Kind named(String storedName, String name) {
        return new Kind(storedName, name, initial, commands, key, tables, indices, answers, dropping);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // a function only receives its own queries and entities
    private void addAnswer(Class<?> type, BiFunction<?, ?, ?> function) {
        machine.answering((Class) type, (BiFunction) function);
        functions.put(type, function);
    }

    private <Q, R> EntityBuilder<E> addQuery(Class<Q> type, Function<String, BiFunction<Entities<E>, Q, R>> ofKind) {
        addAnswer(type, ofKind.apply(""));
        queries.put(type, ofKind::apply);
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
        return answeringRows(type, key, (entity, rows, query) -> answer.apply(entity, query));
    }

    /**
     * Registers a query like {@link #answering}, which also reads the rows of its entity.
     *
     * @param type the query's concrete class
     * @param key names the entity
     * @param answer a pure function
     * @param <R> the type of the reply
     * @param <Q> the type of the query
     * @return this builder
     * @throws IllegalArgumentException if the class already has a function, or is abstract
     */
    public <R, Q extends Query<R>> EntityBuilder<E> answeringRows(
            Class<Q> type, Function<? super Q, String> key, Rows.Reader<E, Q, R> answer) {
        this.<Q, R>addQuery(type, kind -> new KeyedQuery<E, Q, R>(kind, key, answer));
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
        return this.<Q, R>addQuery(
                type, kind -> new PageQuery<Entities<E>, E, Q, R>(any -> PageSource.ofKind(kind), range, answer));
    }

    /**
     * Registers a query that reads one page of an index, or of a whole table, across all entities and shards.
     *
     * @param type the query's concrete class
     * @param range a pure function that selects the rows
     * @param answer a pure function of the page
     * @param <T> the type of a row
     * @param <R> the type of the reply
     * @param <Q> the type of the query
     * @return this builder
     * @throws IllegalArgumentException if the class already has a function, or is abstract
     */
    public <T, R, Q extends Query<R>> EntityBuilder<E> pagingRows(
            Class<Q> type, Function<? super Q, RowRange<T>> range, BiFunction<RowPage<T>, Q, R> answer) {
        return this.<Q, R>addQuery(type, kind -> PageQuery.ofRows(range, answer));
    }

    /**
     * Registers a query that counts the rows of an index, or of a whole table, across all entities and shards. Each
     * shard counts up to {@link RowCount#LIMIT_MAX} of its rows at one moment, but the shards do so at different
     * moments.
     *
     * @param type the query's concrete class
     * @param range a pure function that selects the rows; its page size is ignored
     * @param answer a pure function of the count
     * @param <R> the type of the reply
     * @param <Q> the type of the query
     * @return this builder
     * @throws IllegalArgumentException if the class already has a function, or is abstract
     */
    public <R, Q extends Query<R>> EntityBuilder<E> counting(
            Class<Q> type, Function<? super Q, ? extends RowRange<?>> range, BiFunction<RowCount, Q, R> answer) {
        return this.<Q, R>addQuery(type, kind -> PageQuery.ofCount(range, answer));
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
        effects.add(type);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#publishing}. All kinds share the feed.
     *
     * @param type a record, an enum, or a sealed interface of all events
     * @param time how long an event is kept
     * @param bytes the maximum size of the events of one group or shard
     * @return this builder
     */
    public EntityBuilder<E> publishing(Class<?> type, Duration time, long bytes) {
        options().publishing(type, time, bytes);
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
        options().limitingEffects(count, bytes);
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
        options().retainingKeys(time, bytes);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#retainingKeys(Duration)}.
     *
     * @param time how long idempotency keys are kept
     * @return this builder
     */
    public EntityBuilder<E> retainingKeys(Duration time) {
        options().retainingKeys(time);
        return this;
    }

    /**
     * See {@link StateMachine.Builder#refusingKeysWhenFull}.
     *
     * @return this builder
     */
    public EntityBuilder<E> refusingKeysWhenFull() {
        options().refusingKeysWhenFull();
        return this;
    }

    /**
     * See {@link StateMachine.Builder#rejectingOnException}. With or without it, a command fails if its fold throws, or
     * its entity cannot be decoded, or encoded unchanged. With it, the test kits accept an exception, the idempotency
     * key retains the failure, and an effect whose result fails is retried once 64 MiB are set aside.
     *
     * @return this builder
     */
    public EntityBuilder<E> rejectingOnException() {
        options().rejectingOnException();
        return this;
    }

    /**
     * See {@link StateMachine.Builder#version(int)}.
     *
     * @param highest the version, from 0
     * @return this builder
     */
    public EntityBuilder<E> version(int highest) {
        options().version(highest);
        version = highest;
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
        options().version(highest, migration);
        version = highest;
        return this;
    }

    /**
     * Builds the state machine, and checks that every command type has a fold.
     *
     * @return the state machine
     * @throws IllegalArgumentException as described for {@link StateMachine.Builder#covering(Class)}
     */
    public StateMachine<Entities<E>> build() {
        require(
                !scopesEffectKeys || partitions.isDeclared(),
                "The machine scopes effect keys by partition, but has none. Add .partitionedAt(...).");
        Kinds kinds = new Kinds(
                Stream.concat(Stream.of(named("", "")), others.stream()).toList(),
                version,
                partitions,
                scopesEffectKeys,
                CallTargets.of(called, folds, functions));
        List<Class<?>> families = new ArrayList<>();
        kinds.all().forEach(kind -> families.add(kind.commands()));
        folds.keySet()
                .forEach(type -> require(
                        ownCommands.contains(type) || !commands.isAssignableFrom(type),
                        type.getSimpleName()
                                + " belongs to two kinds. Give each kind its own sealed interface of commands."));
        Class<?> all = others.isEmpty() && answers.isEmpty() ? commands : Command.class;
        StateMachine.Builder<Entities<E>> whole =
                machine.startingAt(EntityState.empty(new EntitySchema<>(initial, all, kinds, queryKeys)));
        if (kinds.needMaintenance()) {
            whole.on(Maintenance.class, Maintenance::fold);
            families.add(Maintenance.class);
        }
        if (!kinds.requested().isEmpty()) {
            kinds.requested()
                    .forEach(type -> require(
                            folds.containsKey(type),
                            "No kind has a fold for " + type.getSimpleName()
                                    + ", so it cannot be answered. Add its .kind(...)."));
            AnswerFolds.addTo(whole, Map.copyOf(folds));
            families.add(RequestOrAnswer.class);
        }
        return whole.coveringAll(families);
    }

    /**
     * Builds the state machine, and also checks that every query type has a function.
     *
     * @param queries the sealed interface of all queries
     * @return the state machine
     * @throws IllegalArgumentException as described for {@link StateMachine.Builder#covering(Class, Class)}
     */
    public StateMachine<Entities<E>> build(Class<?> queries) {
        machine.requireAnswers(queries);
        return build();
    }

    private StateMachine.Builder<Entities<E>> options() {
        hasOptions = true;
        return machine;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
