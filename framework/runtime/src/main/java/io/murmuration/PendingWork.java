package io.murmuration;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets an operator see and unblock a group's timers and effects, and rebuild its indices. Thread-safe.
 *
 * <p>Lists show this node's replica and need no quorum. Changes go through the log and take effect at most once for
 * each call. They fail like a command, or with {@link DeclinedException} if there is nothing to change.
 */
public interface PendingWork {
    /** The largest page. */
    int PAGE_MAX = 1_000;

    /**
     * Lists timers by due time, so those that are blocked come first.
     *
     * @param after the {@link Page#next} of the previous page, or null for the first
     * @param limit the size of the page, from 1 to {@link #PAGE_MAX}
     * @return the page
     * @throws IllegalArgumentException if the position or the size is invalid
     */
    CompletionStage<Page<Timer>> timers(@Nullable String after, int limit);

    /**
     * Lists effects, oldest first. Only the leader knows their attempts.
     *
     * @param after the {@link Page#next} of the previous page, or null for the first
     * @param limit the size of the page, from 1 to {@link #PAGE_MAX}
     * @return the page
     * @throws IllegalArgumentException if the position or the size is invalid
     */
    CompletionStage<Page<Effect>> effects(@Nullable String after, int limit);

    /**
     * Lets a timer that was set aside fire. If the leader still cannot read it, it is set aside again.
     *
     * @param id the timer's {@link Timer#id}
     * @param timeout how long to wait
     * @return a stage that completes when the change is applied
     */
    CompletionStage<Void> retryTimer(String id, Duration timeout);

    /**
     * Like {@link #retryTimer}, for all timers that are set aside.
     *
     * @param timeout how long to wait
     * @return a stage that completes when the change is applied
     */
    CompletionStage<Void> retryTimers(Duration timeout);

    /**
     * Removes a timer. No fold is told.
     *
     * @param id the timer's {@link Timer#id}
     * @param timeout how long to wait
     * @return a stage that completes when the change is applied
     */
    CompletionStage<Void> discardTimer(String id, Duration timeout);

    /**
     * Ends the backoff or the suspension of the first effect of a key.
     *
     * @param id the effect's id
     * @param timeout how long to wait
     * @return a stage that completes when the change is applied
     */
    CompletionStage<Void> retryEffect(UUID id, Duration timeout);

    /**
     * Removes an effect, so that the next of its key starts. No fold is told, and an attempt in progress may still
     * reach its receiver.
     *
     * @param id the effect's id
     * @param timeout how long to wait
     * @return a stage that completes when the change is applied
     */
    CompletionStage<Void> discardEffect(UUID id, Duration timeout);

    /**
     * Builds an index again from its rows, in the background. Writes continue, and reads of the index fail until it is
     * complete. In a sharded service, this concerns one shard.
     *
     * @param index the index as {@link Replica#explain} names it, such as {@code orders.status}
     * @param timeout how long to wait
     * @return a stage that completes when the request is applied, which is before the build ends
     */
    CompletionStage<Void> rebuildIndex(String index, Duration timeout);

    /**
     * A part of a list. An item that stays pending is on exactly one page.
     *
     * @param index the last index that this replica had applied
     * @param total the length of the whole list
     * @param items the items
     * @param next the position of the next page, or null if this is the last
     * @param <T> the type of the items
     */
    record Page<T>(
            long index, int total, List<T> items, @Nullable String next) {
        /** Copies the list. */
        public Page {
            items = List.copyOf(items);
        }
    }

    /** What a timer waits for. */
    enum TimerState {
        /** Its due time. */
        SCHEDULED,
        /** Room in the effect backlog, memory, or an index that is being built. */
        PARKED,
        /** An operator, because a leader could not read or apply its command. */
        SET_ASIDE
    }

    /**
     * A pending timer.
     *
     * @param id its key, or a hash of it if the key is empty, longer than 256 characters, not valid Unicode or starts
     *     with {@code sha256:}
     * @param key its key, up to 256 characters
     * @param type the stored name of its command
     * @param dueIn the time until it is due; negative if it is overdue
     * @param state what it waits for
     * @param waitsFor the key of the effect for which it is parked, a hash of it, or another cause such as
     *     {@code //awaiting/memory}; otherwise null
     * @param error why this node cannot read its command, or else why it was set aside; otherwise null
     */
    record Timer(
            String id,
            String key,
            String type,
            Duration dueIn,
            TimerState state,
            @Nullable String waitsFor,
            @Nullable String error) {}

    /**
     * An undelivered effect or sent command.
     *
     * @param id its {@link Delivery#id}
     * @param key its key, up to 256 characters
     * @param type the stored name of its value
     * @param index the index of the command that emitted it
     * @param age the elapsed log time since then
     * @param ahead the number of effects of its key that are delivered before it
     * @param attempts this leader's attempts if the last one has failed; otherwise 0
     * @param error why this node cannot read it, or else why the last attempt has failed; otherwise null
     */
    record Effect(
            UUID id,
            String key,
            String type,
            long index,
            Duration age,
            int ahead,
            int attempts,
            @Nullable String error) {}
}
