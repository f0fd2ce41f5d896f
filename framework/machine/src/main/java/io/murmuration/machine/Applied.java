package io.murmuration.machine;

import io.murmuration.machine.internal.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The result of a fold: the next state, either a reply or the reason for a rejection, and changes to timers and
 * effects. A null reply is the normal result of a {@code Command<Void>}. Any other command takes effect, and its caller
 * is told that the reply was lost.
 *
 * <pre>{@code
 * Applied.of(next, reply)
 *     .schedule("order-17", Duration.ofMinutes(15), new Expire("order-17"))
 *     .emit("order-17", new Reserved("order-17"));
 * }</pre>
 *
 * @param state the next state
 * @param reply the reply, or null if the command was rejected or the fold replied null
 * @param reason why the command was rejected, or null if it was not
 * @param rejection the value of a typed rejection, or null
 * @param actions the changes to timers and effects, in order
 * @param <S> the type of the state
 * @param <R> the type of the reply
 */
public record Applied<S, R>(
        S state,
        @Nullable R reply,
        @Nullable String reason,
        @Nullable Object rejection,
        List<Action> actions) {
    /**
     * Validates the result.
     *
     * @throws NullPointerException if the state is null
     * @throws IllegalArgumentException if there is both a reply and a reason, or a rejection without a reason
     */
    public Applied {
        Objects.requireNonNull(state, "A fold returned no state; return the state it was given if nothing changes.");
        if (reply != null && reason != null) {
            throw new IllegalArgumentException("A fold answers with a reply or with a reason, not with both.");
        }
        if (rejection != null && reason == null) {
            throw new IllegalArgumentException("A rejection needs a reason.");
        }
        actions = List.copyOf(actions);
    }

    /**
     * Creates a result without actions.
     *
     * @param state the next state
     * @param reply the reply, or null
     * @param reason why the command was rejected, or null if it was not
     */
    public Applied(S state, @Nullable R reply, @Nullable String reason) {
        this(state, reply, reason, null, List.of());
    }

    /**
     * Creates the result of a successful {@code Command<Void>}.
     *
     * @param state the next state
     * @param <S> the type of the state
     * @return the next state
     */
    public static <S> Applied<S, Void> of(S state) {
        return new Applied<>(state, null, null);
    }

    /**
     * Creates the result of a successful command.
     *
     * @param state the next state
     * @param reply the reply; if it is null for a type other than {@code Void}, the command still takes effect, and the
     *     caller gets {@code OutcomeUnknownException.ReplyLost}
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @return the next state and the reply
     */
    public static <S, R> Applied<S, R> of(S state, R reply) {
        return new Applied<>(state, reply, null);
    }

    /**
     * Creates the result of a command that your business rules reject. The caller gets
     * {@code NotAppliedException.Rejected} with the reason. The given state is kept, so a fold can record its
     * rejections, unless it is part of an {@linkplain Rows#call atomic command}.
     *
     * @param state the next state, usually the one that the fold received
     * @param reason the reason to report to the caller
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @return the state and the reason
     */
    public static <S, R> Applied<S, R> rejected(S state, String reason) {
        return new Applied<>(state, null, Objects.requireNonNull(reason, "A rejection needs a reason."));
    }

    /**
     * Rejects a command like {@link #rejected}, with a value that the caller can inspect.
     *
     * @param state the next state, usually the one that the fold received
     * @param rejection a value of the type that the command declares with {@link Rejects}; its {@code toString()} is
     *     the reason
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @return the state and the rejection
     */
    public static <S, R> Applied<S, R> rejectedWith(S state, Object rejection) {
        Objects.requireNonNull(rejection, "A rejection needs a value.");
        return new Applied<>(state, null, rejection.toString(), rejection, List.of());
    }

    /**
     * Schedules a command, and replaces any timer with the same key. Unless it is cancelled or replaced, the command is
     * applied exactly once, as an entry of its own whose {@link Meta#elapsed} is at least {@code delay} later. Its
     * reply is discarded.
     *
     * @param key identifies the timer within the group; any text
     * @param delay the delay, rounded up to milliseconds; zero or less means as soon as possible
     * @param command a command that has a fold
     * @return a copy of this result with the timer
     */
    public Applied<S, R> schedule(String key, Duration delay, Command<?> command) {
        return with(new Action.Schedule(key, delay, command));
    }

    /**
     * Like {@link #schedule}, for a wall-clock time. The command's {@link Meta#clock} is at least that time. Unlike a
     * delay, it is not postponed by an outage.
     *
     * <p>If such a timer is more than seven days late, the clock may be wrong, so it waits until an operator runs
     * {@code murmuration release}, or a later one of its entity is due. In a plain state, later ones wait with it.
     *
     * @param key identifies the timer, as for {@link #schedule}
     * @param at the time, rounded up to milliseconds; one that has passed means as soon as possible
     * @param command a command that has a fold
     * @return a copy of this result with the timer
     */
    public Applied<S, R> scheduleAt(String key, Instant at, Command<?> command) {
        return with(new Action.Schedule(key, at, command));
    }

    /**
     * Cancels a timer. Does nothing if none with this key is pending.
     *
     * @param key the timer's key
     * @return a copy of this result with the cancellation
     */
    public Applied<S, R> cancel(String key) {
        return with(new Action.Cancel(key));
    }

    /**
     * Emits an effect. Once this command is committed, the leader passes it to its handler, at least once.
     *
     * @param key effects with the same key are first delivered in order, but a duplicate can arrive late; any text
     * @param effect a value of a type that was declared with {@link StateMachine.Builder#emitting}
     * @return a copy of this result with the effect
     */
    public Applied<S, R> emit(String key, Object effect) {
        return with(new Action.Emit(key, effect));
    }

    /**
     * Publishes an event to the group's {@code Feed}, atomically with the state. In a machine of {@link Entities}, it
     * has the entity's key; otherwise its key is empty.
     *
     * @param event a value of the type that was declared with {@link StateMachine.Builder#publishing}, of at most 120
     *     KiB. The events of one fold may have 4 MiB
     * @return a copy of this result with the event
     */
    public Applied<S, R> publish(Object event) {
        return publish("", event);
    }

    /**
     * Publishes an event like {@link #publish(Object)}, with a key.
     *
     * @param key what the event is about, such as an account
     * @param event the event
     * @return a copy of this result with the event
     */
    public Applied<S, R> publish(String key, Object event) {
        return with(new Action.Publish(key, event));
    }

    /**
     * Sends a command to an entity, in a machine of {@link Entities}. It is applied exactly once, in whichever shard.
     * This entity then gets the {@link Answer} exactly once, in the fold that {@link EntityBuilder#onAnswer} has
     * registered.
     *
     * @param key requests and emitted commands with the same key are applied in order
     * @param command a command of the machine, of at most half of {@code murmuration.command-bytes-max}, because its
     *     answer carries it back
     * @return a copy of this result with the request
     */
    public Applied<S, R> request(String key, Command<?> command) {
        return emit(
                key,
                new Request<>(
                        new UUID(0, 0), "", "", key, Objects.requireNonNull(command, "A request needs a command.")));
    }

    /**
     * Deletes the entity and its rows, in a machine of {@link Entities}. The state of this result is ignored. The
     * entity's timers stay pending, so cancel them too.
     *
     * @return a copy of this result with the deletion
     */
    public Applied<S, R> delete() {
        return with(new Action.Delete());
    }

    /**
     * Adds many actions at once. Use it instead of a loop, because each of the other methods copies the list.
     *
     * @param more the actions that follow those of this result
     * @return a copy of this result with the actions
     */
    public Applied<S, R> withActions(List<? extends Action> more) {
        List<Action> all = new ArrayList<>(actions);
        all.addAll(more);
        return new Applied<>(state, reply, reason, rejection, all);
    }

    private Applied<S, R> with(Action action) {
        return withActions(List.of(action));
    }
}
