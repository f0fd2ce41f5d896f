package io.murmuration.testkit.history;

import java.util.Optional;

/**
 * The sequential specification against which a history is checked. Implementations must have no side effects, and are
 * called from one thread.
 *
 * <p>A model may consist of many independent objects, identified by {@link #key}. Checking them separately is as strict
 * and much faster, because linearizability is a local property (Herlihy and Wing 1990, theorem 1).
 *
 * @param <S> the state of one object: an immutable value with {@code equals}, {@code hashCode} and {@code toString}
 */
public interface Model<S> {
    /**
     * Returns the state before the first operation.
     *
     * @return the initial state, which is the same for every key
     */
    S initial();

    /**
     * Applies an operation and checks its answer. The result may depend only on the state and the operation's op, key,
     * input, status and output, and not on its client or times.
     *
     * @param state the state before the operation
     * @param operation an {@link Operation.Status#OK OK} operation, whose answer must match this state, or an
     *     {@link Operation.Status#UNKNOWN UNKNOWN} one, which has no answer and may always take effect
     * @return the state after the operation, equal to the given one if nothing changes; empty if the answer does not
     *     match
     * @throws IllegalArgumentException if the model does not support the operation
     */
    Optional<S> step(S state, Operation operation);

    /**
     * Returns whether operations of this kind leave every state unchanged.
     *
     * @param operation any operation
     * @return true for a read; false for a write, even if it was rejected
     */
    boolean readsOnly(Operation operation);

    /**
     * Returns the partition of an operation, which identifies the object that it accesses. All entities that one
     * command or query can reach are one object, so return their common partition, such as the tenant.
     *
     * @param operation any operation
     * @return the partition's name; by default, the operation's key
     */
    default String key(Operation operation) {
        return operation.key();
    }
}
