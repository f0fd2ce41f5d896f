package io.murmuration.machine;

/**
 * Applies one type of command to the state. Folds run one at a time. With a plain state, they run on every replica and
 * again at every replay, so they must be pure. The same state, command and meta must give the same result, and the
 * given state must not be modified. Do not depend on clocks, random numbers, I/O or the iteration order of hash
 * collections. With {@link Entities}, the leader logs the result, so a later release may change the fold.
 *
 * <p>If the fold of an entity throws, its command fails. That of a plain state stops the replica, unless the machine is
 * built with {@link StateMachine.Builder#rejectingOnException}. To refuse a command, return {@link Applied#rejected}.
 *
 * @param <S> the type of the state, an immutable value
 * @param <C> the type of the command
 * @param <R> the type of the reply
 */
@FunctionalInterface
public interface Fold<S, C, R> {
    /**
     * Applies a command.
     *
     * @param state the current state
     * @param command the command
     * @param meta the entry's index, term and time
     * @return the next state, with a reply or the reason for a rejection
     */
    Applied<S, R> apply(S state, C command, Meta meta);
}
