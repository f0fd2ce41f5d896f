package io.murmuration.machine.spi;

import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Copies, wraps and inspects a state machine. Get it from {@link StateMachine#spi}.
 *
 * @param <S> the type of the state
 */
public interface MachineSpi<S> {
    /**
     * Builds a state machine whose folds call those of this one. This machine's observers then see what its own folds
     * receive and return, and still see no dry run.
     *
     * @param definition builds the new machine around the one that it is given; it may be called twice
     * @param <T> the type of the new machine's state, usually a {@link StateWrapper}
     * @return the new machine
     */
    <T> StateMachine<T> derive(Function<StateMachine<S>, StateMachine<T>> definition);

    /**
     * Returns a copy of this state machine with another initial state. It shares everything else, so it is cheap.
     *
     * @param state the state before the first command, of the same types as the present one
     * @return a state machine with the same folds, query functions, options and observers
     */
    StateMachine<S> startingAt(S state);

    /**
     * Returns a copy of this state machine that reports to no observer. The leader uses it for dry runs.
     *
     * @return a state machine with the same folds and query functions
     */
    StateMachine<S> unobserved();

    /**
     * Returns the state machine that the builder returned. Its copies have the same types, so they can share a codec.
     *
     * @return the machine of which this one is a copy, or else this one
     */
    StateMachine<S> origin();

    /**
     * Returns the command types that were declared with {@link Builder#relaying}.
     *
     * @return the classes, in declaration order
     */
    List<Class<?>> relayed();

    /**
     * Returns whether a command declares {@code Void} as its reply type.
     *
     * @param command a command that has a fold
     * @return true if null is its normal reply
     */
    boolean repliesVoid(Command<?> command);

    /** The declarations of a machine that is being built. Get it from {@link StateMachine.Builder#spi}. */
    interface Builder<S> {
        /**
         * Declares a {@link Relayed} effect like {@link StateMachine.Builder#emitting}, and the commands that folds put
         * into it. A group does not start if one of them cannot be carried.
         *
         * @param carrier a record that implements {@link Relayed} and has a fold
         * @param commands the classes of the carried commands, which have folds too
         * @return the machine's builder
         * @throws IllegalArgumentException if the carrier does not implement {@link Relayed}
         */
        StateMachine.Builder<S> relaying(Class<?> carrier, Collection<Class<?>> commands);
    }
}
