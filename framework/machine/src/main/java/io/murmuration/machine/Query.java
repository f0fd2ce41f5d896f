package io.murmuration.machine;

/**
 * A read request that can be sent from any node, including one without a replica. A query is an immutable value,
 * usually a record, that declares the type of its reply. Register its function with
 * {@link StateMachine.Builder#answering}.
 *
 * <p>A query changes nothing and is not logged. It is linearizable: the reply reflects every command that was
 * acknowledged on any node before the query was submitted (thesis 6.4).
 *
 * <p>Queries and their replies are encoded like commands, and their types are checked when the group starts.
 *
 * @param <R> the type of the reply
 */
public interface Query<R> {}
