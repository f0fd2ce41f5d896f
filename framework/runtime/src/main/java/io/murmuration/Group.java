package io.murmuration;

import io.murmuration.machine.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The definition of a replicated state machine. Nodes that start a group with the same name and state machine form one
 * Raft cluster.
 *
 * @param name 1 to 64 letters, digits, hyphens and underscores; it is part of the persistence id, so it cannot be
 *     changed later
 * @param machine the initial state and the folds
 * @param handlers the effect handlers, by the type that each accepts
 * @param delivery the timeout, backoff and concurrency of effects
 * @param <S> the type of the state
 */
public record Group<S>(
        String name, StateMachine<S> machine, Map<Class<?>, EffectHandler<?>> handlers, DeliverySettings delivery) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public Group {
        Objects.requireNonNull(machine);
        Objects.requireNonNull(delivery);
        requireName(name);
        handlers = Map.copyOf(handlers);
    }

    static void requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The group name \"" + name
                    + "\" is invalid; use 1 to 64 letters, digits, hyphens and underscores.");
        }
    }

    /**
     * Defines a group. Start it with {@link Murmuration#start}.
     *
     * @param name the group's name, which must be the same on all nodes
     * @param machine the state machine to replicate
     * @param <S> the type of the state
     * @return the definition
     * @throws IllegalArgumentException if the name is not 1 to 64 letters, digits, hyphens and underscores
     */
    public static <S> Group<S> of(String name, StateMachine<S> machine) {
        return new Group<>(name, machine, Map.of(), DeliverySettings.DEFAULT);
    }

    /**
     * Registers the handler of a type of effect. Every member needs it, because any of them may lead.
     *
     * @param type an effect's class, or a sealed interface of several
     * @param handler the handler
     * @param <E> the type of the effects
     * @return a copy of this group with the handler
     * @throws IllegalArgumentException if the state machine declares no such effect, or one of them has a handler
     *     already
     */
    public <E> Group<S> handling(Class<E> type, EffectHandler<? super E> handler) {
        List<Class<?>> effects = machine.options().effects().stream()
                .filter(type::isAssignableFrom)
                .toList();
        if (effects.isEmpty()) {
            throw new IllegalArgumentException("The state machine of group " + name + " emits no "
                    + type.getSimpleName() + "; add .emitting(" + type.getSimpleName() + ".class) to its builder.");
        }
        for (Class<?> effect : effects) {
            if (isHandled(effect)) {
                throw new IllegalArgumentException(
                        "The effect " + effect.getSimpleName() + " has a handler already; remove one of the two.");
            }
        }
        Map<Class<?>, EffectHandler<?>> all = new HashMap<>(handlers);
        all.put(type, handler);
        return new Group<>(name, machine, all, delivery);
    }

    /**
     * Like {@link #handling(Class, EffectHandler)}, but gives an effect up after some failed attempts.
     *
     * @param type an effect's class, or a sealed interface of several
     * @param handler the handler
     * @param limit the number of attempts, and the command that then tells the fold
     * @param <E> the type of the effects
     * @return a copy of this group with the handler
     */
    public <E> Group<S> handling(Class<E> type, EffectHandler<? super E> handler, AttemptLimit<E> limit) {
        return handling(type, limit.on(handler));
    }

    /**
     * Sets how effects are delivered.
     *
     * @param settings the timeout, backoff and concurrency
     * @return a copy of this group with the settings
     */
    public Group<S> delivering(DeliverySettings settings) {
        return new Group<>(name, machine, handlers, settings);
    }

    void requireHandlers() {
        boolean sendsCommands = machine.options().entities();
        for (Class<?> effect : machine.options().effects()) {
            if (!isHandled(effect) && !(sendsCommands && machine.commands().contains(effect))) {
                throw new IllegalArgumentException("The group \"" + name + "\" cannot be started: the effect "
                        + effect.getSimpleName() + " has no handler. Add .handling(" + effect.getSimpleName()
                        + ".class, ...) to the group.");
            }
        }
    }

    private boolean isHandled(Class<?> effect) {
        return handlers.keySet().stream().anyMatch(type -> type.isAssignableFrom(effect));
    }
}
