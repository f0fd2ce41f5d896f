package io.murmuration;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to a group from any node. Every {@link Replica} is a client; a node without a replica gets
 * one from {@link Murmuration#client(String, Class, Class)}. Thread-safe.
 *
 * <p>A timeout is always the last parameter, and must be positive. A command, query or read without one uses
 * {@code murmuration.ask-timeout}. That is too short for many admin requests, so they have no such default.
 *
 * <p>The returned stages complete on Murmuration's threads, so callbacks attached without an {@code Async} method
 * should be fast. A callback that blocks delays the completion of other stages, but does not stall the group.
 */
public interface GroupClient {
    /**
     * Returns the group's name.
     *
     * @return the name given to {@link Group#of} or {@link Murmuration#client(String, Class, Class)}
     */
    String group();

    /**
     * Tells, without a request, whether the state machine has a function for a command or query. A remote client does
     * not know, and returns true.
     *
     * @param type the class of the command or query
     * @return false if every request of this class would fail with {@link NotAppliedException.Unsupported}
     */
    boolean supports(Class<?> type);

    /**
     * Waits, without a timeout, until requests can be served for the first time: a replica has caught up with a leader,
     * or a client has found the members. Requests need not wait for it.
     *
     * @return a stage that fails with an {@link IllegalStateException} if the group is stopped on this node first, or
     *     cannot serve because the deployed release cannot use its stored data. It also fails while a restored service
     *     of this name has not been started
     */
    CompletionStage<Void> ready();

    /**
     * Submits a command, with {@code murmuration.ask-timeout} as the timeout. The client finds the leader and retries
     * until the outcome is known or the timeout expires. The group deduplicates these retries, so a command that gets a
     * reply was applied exactly once. Calling this method again submits a new command.
     *
     * @param command the command
     * @param <R> the type of the reply
     * @return the fold's reply. Fails with a {@link NotAppliedException} if the command had no effect, and with an
     *     {@link OutcomeUnknownException} if it may have taken effect
     */
    <R> CompletionStage<R> ask(Command<R> command);

    /**
     * Submits a command like {@link #ask(Command)}, with the given timeout.
     *
     * @param command the command
     * @param timeout how long to keep trying; must be positive
     * @param <R> the type of the reply
     * @return the fold's reply; fails as described for {@link #ask(Command)}
     */
    <R> CompletionStage<R> ask(Command<R> command, Duration timeout);

    /**
     * Submits a command under an idempotency key, with {@code murmuration.ask-timeout} as the timeout. The group
     * applies at most one command for each key while it retains the key, by default for 24 hours. A repeated call, from
     * any node or process, gets the first reply or rejection. It is therefore safe to retry after an
     * {@link OutcomeUnknownException}. Its subclass {@link OutcomeUnknownException.ReplyLost} is final for the key.
     *
     * @param key a value that identifies the request within the group, such as an order number; 1 to 256 characters
     * @param command the command, which must be equal in each call with this key
     * @param <R> the type of the reply
     * @return the first reply. Fails with {@link NotAppliedException.KeyReused} if the key was used for a command that
     *     does not match. After a redeployment, that may have been this request, so check its result before you send it
     *     with another key. Otherwise fails like {@link #ask(Command)}. Except for a
     *     {@link NotAppliedException.Rejected}, a failure says nothing about earlier calls with this key
     * @throws IllegalArgumentException if the key is invalid
     */
    <R> CompletionStage<R> ask(String key, Command<R> command);

    /**
     * Submits a command like {@link #ask(String, Command)}, with the given timeout.
     *
     * @param key the idempotency key
     * @param command the command
     * @param timeout how long to keep trying; must be positive
     * @param <R> the type of the reply
     * @return the first reply; fails as described for {@link #ask(String, Command)}
     */
    <R> CompletionStage<R> ask(String key, Command<R> command, Duration timeout);

    /**
     * Runs a linearizable query, with {@code murmuration.ask-timeout} as the timeout. The reply reflects every command
     * that was acknowledged on any node before this call (thesis 6.4). A query has no effect and is not written to the
     * log.
     *
     * <p>A replica answers from its local state. A remote client sends queries to the members in turn, and tries
     * another member if one refuses or does not respond.
     *
     * <p>Cancelling the stage's {@code toCompletableFuture()} keeps a query that is still queued from running.
     *
     * @param query the query; its class must be registered with {@code StateMachine.Builder.answering}
     * @param <R> the type of the reply
     * @return the reply. Fails with {@link NotAppliedException.NoLeader} if no member could answer in time, with
     *     {@link NotAppliedException.QueryFailed} if the query's function threw or the reply does not fit in a message,
     *     or with another {@link NotAppliedException}
     */
    <R> CompletionStage<R> query(Query<R> query);

    /**
     * Runs a query like {@link #query(Query)}, with the given timeout.
     *
     * @param query the query
     * @param timeout how long to keep trying; must be positive
     * @param <R> the type of the reply
     * @return the reply; fails as described for {@link #query(Query)}
     */
    <R> CompletionStage<R> query(Query<R> query, Duration timeout);

    /**
     * Waits until the answer to a query satisfies a condition. The first answer is linearizable, like that of
     * {@link #query(Query)}, and later ones never go back to an earlier state. The query is evaluated again after
     * commands, but not after each one, so only an answer that lasts is certain to be seen. Nothing is written to the
     * log. The wait continues through elections, restarts of a replica and moves of a shard.
     *
     * <p>Cancel the returned future to end the wait early. Cancelling a stage that depends on it has no such effect.
     *
     * @param query the query; its class must be registered with {@code StateMachine.Builder.answering}
     * @param condition a fast, pure function of the answer. It runs on this node, when the answer has changed
     * @param timeout how long to wait; must be positive
     * @param <R> the type of the answer
     * @return the first answer that was seen to satisfy the condition; the state may have changed since. Fails with a
     *     {@link java.util.concurrent.TimeoutException} if there was none, with {@link NotAppliedException.NoLeader} if
     *     the query was not answered even once, with {@link NotAppliedException.Overloaded} at a limit of
     *     {@code murmuration.waiters}, with the exception that the condition threw, or like {@link #query(Query)}
     */
    <R> CompletableFuture<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout);

    /**
     * Waits like {@link #await}, until the answer to a query differs from an earlier one. To follow an answer, pass the
     * version of each result to the next call, on this node or another.
     *
     * @param query the query
     * @param version the version of the earlier answer, or null to get the current answer at once
     * @param timeout how long to wait; must be positive
     * @param <R> the type of the answer
     * @return the first answer that was seen to have another version; fails as described for {@link #await}
     */
    <R> CompletableFuture<Versioned<R>> awaitChange(Query<R> query, @Nullable String version, Duration timeout);
}
