package io.murmuration.sharding.shard;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorSystem;

/** Defines the groups of a service's shards on one node. Their state is a {@link ShardState}. Immutable. */
public final class ShardGroups {
    private final ShardedGroup<?> definition;
    private final IntFunction<StateMachine<?>> machines;
    private final Map<Class<?>, EffectHandler<?>> handlers;

    /**
     * Wraps the service's state machine.
     *
     * @param clients delivers the commands that folds send
     */
    public ShardGroups(ShardedGroup<?> definition, ShardClients clients) {
        this.definition = definition;
        this.machines = machinesOf(definition);
        Map<Class<?>, EffectHandler<?>> all = new HashMap<>();
        // By class, because a handler of a supertype such as Record would also accept envelopes.
        for (Class<?> effect : definition.machine().options().effects()) {
            definition.handlers().forEach((type, handler) -> {
                if (type.isAssignableFrom(effect)) {
                    all.put(effect, handler);
                }
            });
        }
        all.put(Envelope.class, new EnvelopeHandler(definition, clients));
        this.handlers = Map.copyOf(all);
    }

    /** The state machine of each shard. */
    public static <S> IntFunction<StateMachine<?>> machinesOf(ShardedGroup<S> definition) {
        StateMachine<ShardState<S>> first = ShardMachine.of(definition);
        return shard -> ShardMachine.numbered(first, shard);
    }

    /** Defines the group of a shard. The machines of all shards share everything but their number. */
    public Group<?> group(int shard) {
        return new Group<>(definition.groupName(shard), machines.apply(shard), handlers, definition.delivery());
    }

    /**
     * Makes the checks that starting a shard would, so that a problem shows before this node is given one.
     *
     * @param system the ActorSystem whose serialization is used
     * @param host whether this node may hold replicas, and so needs the effect handlers
     * @throws IllegalArgumentException if an effect has no handler, or a type cannot be stored
     */
    public void check(ActorSystem<?> system, boolean host) {
        List<Class<?>> sent = definition.sentCommands();
        for (Class<?> effect : definition.machine().options().effects()) {
            if (host && !sent.contains(effect) && !handlers.containsKey(effect)) {
                throw new IllegalArgumentException("The service \"" + definition.name()
                        + "\" cannot be started: the effect " + effect.getSimpleName() + " has no handler. Add"
                        + " .handling(" + effect.getSimpleName() + ".class, ...) to its definition.");
            }
        }
        Group<?> any = Group.of(definition.name(), machines.apply(0));
        Murmuration.codec(system, any);
        if (host) {
            Murmuration.get(system).host().requireStartable(any);
        }
    }
}
