package io.murmuration;

import io.murmuration.machine.StateMachine;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The definition of a replicated state machine. Nodes that start a group with the same name and state machine form one
 * Raft cluster.
 *
 * @param name 1 to 64 letters, digits, hyphens and underscores; it is part of the persistence id, so it cannot be
 *     changed later
 * @param machine the initial state and the folds
 * @param <S> the type of the state
 * @since 0.1.0
 */
public record Group<S>(String name, StateMachine<S> machine) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public Group {
        Objects.requireNonNull(machine);
        requireName(name);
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
        return new Group<>(name, machine);
    }
}
