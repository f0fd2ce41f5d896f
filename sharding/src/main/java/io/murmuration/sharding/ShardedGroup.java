package io.murmuration.sharding;

import io.murmuration.AttemptLimit;
import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Partitions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a sharded service: a state machine that runs once per shard, each time as a group of its own. It
 * must be the same on all nodes. Immutable.
 *
 * <pre>{@code
 * ShardedService bank = node.start(ShardedGroup.of("bank", Account.machine()));
 * }</pre>
 *
 * <p>A fold sends a command to another key by emitting it as an effect. Such an effect needs no handler: it is applied
 * exactly once, on the shard of the command's key.
 *
 * @param <S> the type of one shard's state
 */
public final class ShardedGroup<S> {
    /** The highest number of shards. */
    public static final int SHARDS_MAX = 10_000;

    /** The highest replication factor. */
    public static final int REPLICAS_MAX = 9;

    /** The version of the hash that maps keys to shards. A service keeps the one that it was created with. */
    public static final int KEY_HASH_VERSION = 1;

    /** Services store it, so it can never change. */
    private static final int DEFAULT_SHARDS = 12;

    private static final int GROUP_NAME_LENGTH_MAX = 64;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,48}");

    private final Group<S> group;
    private final Class<?> commands;
    private final Map<Class<?>, Function<Object, String>> keys;
    private final ShardSettings settings;
    private final @Nullable String role;
    private final boolean byEntityKey;
    private final boolean startsOnOneNode;
    private final Partitions partitions;

    private ShardedGroup(
            Group<S> group,
            Class<?> commands,
            Map<Class<?>, Function<Object, String>> keys,
            ShardSettings settings,
            @Nullable String role,
            boolean byEntityKey,
            boolean startsOnOneNode) {
        this.group = group;
        this.commands = commands;
        this.keys = Map.copyOf(keys);
        this.settings = settings;
        this.role = role;
        this.byEntityKey = byEntityKey;
        this.startsOnOneNode = startsOnOneNode;
        this.partitions = Partitions.of(group.machine());
        EntityState<?> entities = EntityState.in(machine().initial());
        require(
                entities == null
                        || partitions.isDeclared()
                        || !Kinds.of(entities.schema()).hasCalls(),
                "The machine of " + name() + " has calls, which cannot reach another shard. Add .partitionedAt(...) and"
                        + " use ShardedGroup.of(name, machine, settings), or run it as one Group.");
        require(
                groupName(shards() - 1).length() <= GROUP_NAME_LENGTH_MAX,
                "The service name " + name() + " is too long for so many partitioned shards; use up to 46 characters.");
    }

    /**
     * Defines a sharded service.
     *
     * @param name 1 to 48 letters, digits, hyphens and underscores
     * @param machine the state machine of each shard, whose state holds all keys of that shard
     * @param commands the sealed interface of all commands, as passed to {@code covering}
     * @param key returns a command's key; it must be pure, and must never change for a command
     * @param settings the number of shards and the replication factor
     * @param <S> the type of one shard's state
     * @param <C> the type of the commands
     * @return the definition
     * @throws IllegalArgumentException if the name is invalid, or the machine has partitions, calls or a command of
     *     another type
     */
    public static <S, C> ShardedGroup<S> of(
            String name,
            StateMachine<S> machine,
            Class<C> commands,
            Function<? super C, String> key,
            ShardSettings settings) {
        require(
                !(machine.initial() instanceof EntityState<?>
                        && Partitions.of(machine).isDeclared()),
                "The machine of " + name + " has partitions, which a key function of its own could split."
                        + " Use ShardedGroup.of(name, machine, settings).");
        return routedBy(name, machine, commands, key, settings);
    }

    private static <S, C> ShardedGroup<S> routedBy(
            String name,
            StateMachine<S> machine,
            Class<C> commands,
            Function<? super C, String> key,
            ShardSettings settings) {
        require(
                NAME.matcher(name).matches(),
                "The service name \"" + name + "\" is invalid; use 1 to 48 letters, digits, hyphens and underscores.");
        Objects.requireNonNull(key);
        Map<Class<?>, Function<Object, String>> keys = new HashMap<>();
        for (Class<?> type : machine.commands()) {
            if (type == Maintenance.class) {
                continue; // only timers apply it
            }
            require(
                    commands.isAssignableFrom(type),
                    "The command " + type.getSimpleName() + " does not belong to " + commands.getSimpleName()
                            + (machine.options().entities()
                                    ? "; for entities, use ShardedGroup.of(name, machine, settings)."
                                    : "; pass the sealed interface of all commands."));
            keys.put(type, command -> key.apply(commands.cast(command)));
        }
        return new ShardedGroup<>(Group.of(name, machine), commands, keys, settings, null, false, false);
    }

    /**
     * Defines a service of entities with 12 shards, a number that no later release changes. It
     * {@linkplain #startingOnOneNode starts on one node}, and has three replicas of each shard once three nodes have
     * joined.
     *
     * @param name 1 to 48 letters, digits, hyphens and underscores
     * @param machine the machine, from {@link Entities#startingFrom}
     * @param <E> the type of an entity
     * @return the definition
     * @throws IllegalArgumentException if the name is invalid, or the machine has calls but no partitions
     */
    public static <E> ShardedGroup<Entities<E>> of(String name, StateMachine<Entities<E>> machine) {
        return of(name, machine, ShardSettings.ofShards(DEFAULT_SHARDS)).startingOnOneNode();
    }

    /**
     * Defines a service of entities. Its commands, and its queries of one entity, are routed by the entity's key, or by
     * that key's partition if the machine has partitions.
     *
     * @param name the service's name, as for the other factory
     * @param machine the machine that would also run as one group
     * @param settings the number of shards, and of replicas of each
     * @param <E> the type of an entity
     * @return the definition
     * @throws IllegalArgumentException if the name is invalid, or the machine has calls but no partitions
     */
    public static <E> ShardedGroup<Entities<E>> of(
            String name, StateMachine<Entities<E>> machine, ShardSettings settings) {
        EntitySchema<?> schema =
                Objects.requireNonNull(EntityState.in(machine.initial())).schema();
        ShardedGroup<Entities<E>> service = routedBy(name, machine, schema.commands(), schema.commandKey(), settings);
        Map<Class<?>, Function<Object, String>> keys = new HashMap<>(service.keys);
        keys.putAll(schema.queryKeys());
        return new ShardedGroup<>(service.group, service.commands, keys, settings, null, true, false);
    }

    /**
     * Sets the key function of queries. A query without one can only be sent to {@linkplain ShardedService#queryAll all
     * shards}. A query that reads a page of entities needs none, and ignores it.
     *
     * @param queries a query's class, or a sealed interface of several
     * @param key returns a query's key
     * @param <Q> the type of the queries
     * @return a copy of this definition with the function
     * @throws IllegalArgumentException if the machine answers no such query, or one of them has a key function already
     */
    public <Q> ShardedGroup<S> routing(Class<Q> queries, Function<? super Q, String> key) {
        Objects.requireNonNull(key);
        List<Class<?>> types =
                machine().queries().stream().filter(queries::isAssignableFrom).toList();
        require(
                !types.isEmpty(),
                "The state machine of " + name() + " answers no " + queries.getSimpleName() + "; add .answering("
                        + queries.getSimpleName() + ".class, ...) to its builder.");
        Map<Class<?>, Function<Object, String>> all = new HashMap<>(keys);
        for (Class<?> type : types) {
            require(
                    all.put(type, query -> key.apply(queries.cast(query))) == null,
                    type.getSimpleName() + " has a key function already; remove one of the two.");
        }
        return new ShardedGroup<>(group, commands, all, settings, role, byEntityKey, startsOnOneNode);
    }

    /**
     * Registers the handler of a type of effect, like {@link Group#handling}. A command that it returns is applied on
     * the shard that emitted the effect.
     *
     * @param type an effect's class, or a sealed interface of several
     * @param handler the handler
     * @param <E> the type of the effects
     * @return a copy of this definition with the handler
     * @throws IllegalArgumentException as for {@link Group#handling}, or if one of the effects is a command
     */
    public <E> ShardedGroup<S> handling(Class<E> type, EffectHandler<? super E> handler) {
        for (Class<?> sent : sentCommands()) {
            require(
                    !type.isAssignableFrom(sent),
                    "The effect " + sent.getSimpleName() + " is a command, so it is sent to the shard of its key."
                            + " Remove its handler.");
        }
        return new ShardedGroup<>(
                group.handling(type, handler), commands, keys, settings, role, byEntityKey, startsOnOneNode);
    }

    /**
     * Like {@link #handling(Class, EffectHandler)}, but gives an effect up after some failed attempts. The limit's
     * command is applied on the shard that emitted the effect.
     *
     * @param type an effect's class, or a sealed interface of several
     * @param handler the handler
     * @param limit the number of attempts, and the command that then tells the fold
     * @param <E> the type of the effects
     * @return a copy of this definition with the handler
     */
    public <E> ShardedGroup<S> handling(Class<E> type, EffectHandler<? super E> handler, AttemptLimit<E> limit) {
        return handling(type, limit.on(handler));
    }

    /**
     * Sets how each shard delivers its effects and the commands that its folds send.
     *
     * @param settings the timeout, backoff and concurrency
     * @return a copy of this definition with the settings
     */
    public ShardedGroup<S> delivering(DeliverySettings settings) {
        return new ShardedGroup<>(
                group.delivering(settings), commands, keys, this.settings, role, byEntityKey, startsOnOneNode);
    }

    /**
     * Places replicas only on nodes with a Pekko cluster role. Other nodes that start the service become its clients.
     *
     * @param clusterRole an entry of {@code pekko.cluster.roles}
     * @return a copy of this definition with the role
     */
    public ShardedGroup<S> onRole(String clusterRole) {
        require(!clusterRole.isBlank(), "The role is empty; pass an entry of pekko.cluster.roles.");
        return new ShardedGroup<>(group, commands, keys, settings, clusterRole, byEntityKey, startsOnOneNode);
    }

    /**
     * Lets the service run on fewer nodes than its replication factor. Each shard then has one replica, on the first of
     * {@code murmuration.members}. Once enough nodes have joined, it gets all the others in one step, while it serves.
     * You can add or remove this call in any release.
     *
     * @return a copy of this definition that does not wait for more nodes than {@code murmuration.members}
     */
    public ShardedGroup<S> startingOnOneNode() {
        return new ShardedGroup<>(group, commands, keys, settings, role, byEntityKey, true);
    }

    /** {@return whether shards have one replica until there are nodes for all} */
    public boolean startsOnOneNode() {
        return startsOnOneNode && replicationFactor() > 1;
    }

    /**
     * Replaces the size, for example by one that a test can run on one node. An existing service keeps its size, and
     * refuses a node with another.
     *
     * @param size the number of shards and the replication factor
     * @return a copy of this definition with that size
     */
    public ShardedGroup<S> withSettings(ShardSettings size) {
        return new ShardedGroup<>(
                group, commands, keys, Objects.requireNonNull(size), role, byEntityKey, startsOnOneNode);
    }

    /**
     * Replaces the state machine, for example by an {@linkplain StateMachine#observed observed} one in a test.
     *
     * @param machine a state machine with the same commands, queries and effects
     * @return a copy of this definition with the machine
     * @throws IllegalArgumentException if its types or partitions differ
     */
    public ShardedGroup<S> withMachine(StateMachine<S> machine) {
        require(
                Set.copyOf(machine.commands()).equals(Set.copyOf(machine().commands()))
                        && Set.copyOf(machine.queries())
                                .equals(Set.copyOf(machine().queries()))
                        && machine.options()
                                .effects()
                                .equals(machine().options().effects()),
                "The machine has other commands, queries or effects than that of " + name()
                        + "; define a new service.");
        require(
                Partitions.of(machine).equals(partitions),
                "The machine has " + Partitions.of(machine) + ", but " + name() + " has " + partitions
                        + "; define a new service.");
        Group<S> replaced = new Group<>(name(), machine, handlers(), delivery());
        return new ShardedGroup<>(replaced, commands, keys, settings, role, byEntityKey, startsOnOneNode);
    }

    /** {@return the service's name} */
    public String name() {
        return group.name();
    }

    /** {@return the state machine of each shard} */
    public StateMachine<S> machine() {
        return group.machine();
    }

    /** {@return the sealed interface of all commands, or {@code Command} for entities with kinds or answers} */
    public Class<?> commands() {
        return commands;
    }

    /** {@return the command types that the machine declares as effects, and so may send to other keys} */
    public List<Class<?>> sentCommands() {
        return machine().options().effects().stream()
                .filter(machine().commands()::contains)
                .toList();
    }

    /** {@return the effect handlers, by the type that each accepts} */
    public Map<Class<?>, EffectHandler<?>> handlers() {
        return group.handlers();
    }

    /** {@return the timeout, backoff and concurrency of effects} */
    public DeliverySettings delivery() {
        return group.delivery();
    }

    /** {@return the number of shards} */
    public int shards() {
        return settings.shards();
    }

    /** {@return the number of replicas of each shard} */
    public int replicationFactor() {
        return settings.replicationFactor();
    }

    /** {@return the Pekko cluster role that a node needs to host replicas, if any} */
    public Optional<String> role() {
        return Optional.ofNullable(role);
    }

    /**
     * Returns the shard of a key. If the machine has partitions, only the key's partition counts.
     *
     * @param key any string
     * @return the shard's number, from 0
     */
    public int shardOf(String key) {
        return KeyHash.shardOf(partitions.ofKey(key), shards());
    }

    /**
     * Returns the shard of a command's key.
     *
     * @param command a command of the machine
     * @return the shard's number, from 0
     * @throws IllegalArgumentException if the machine has no fold for it, or its key is null
     */
    public int shardOf(Command<?> command) {
        return route(command, "is not a command of the service");
    }

    /**
     * Returns the shard of a query's key.
     *
     * @param query a query that has a {@linkplain #routing key function}
     * @return the shard's number, from 0
     * @throws IllegalArgumentException if it has no key function, or its key is null
     */
    public int shardOf(Query<?> query) {
        return route(query, "has no key function. Add one with routing(...), or use queryAll, in the service");
    }

    /**
     * Tells whether requests of a class have a key that selects their shard.
     *
     * @param type the class of a command or query
     * @return false if {@code shardOf} would refuse all of them
     */
    public boolean routes(Class<?> type) {
        return keys.containsKey(type);
    }

    /** {@return whether this service of entities was defined without a key function of its own} */
    public boolean routesByEntityKey() {
        return byEntityKey;
    }

    private int route(Object request, String unknown) {
        Class<?> type = request instanceof Enum<?> constant ? constant.getDeclaringClass() : request.getClass();
        Function<Object, String> function = keys.get(type);
        if (function == null) {
            throw new IllegalArgumentException(type.getSimpleName() + " " + unknown + " " + name() + ".");
        }
        String key = function.apply(request);
        if (key == null) {
            throw new IllegalArgumentException("The key of a " + type.getSimpleName() + " is null; return a string.");
        }
        return shardOf(key);
    }

    /**
     * Returns the name of a shard's group, such as {@code bank-3-of-12}. It contains the number of shards, so that a
     * node with another number can never reach the wrong shard. For the same reason it ends with the code of any
     * partition separator, as in {@code bank-3-of-12-p2f}.
     *
     * @param shard the shard's number, from 0
     * @return the name under which status, metrics and the console list the shard
     */
    public String groupName(int shard) {
        return name() + "-" + Objects.checkIndex(shard, shards()) + "-of-" + shards() + partitions.suffix();
    }

    /** {@return the name of the group that holds the placement map, such as {@code bank-placement}} */
    public String placementGroup() {
        return name() + "-placement";
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
