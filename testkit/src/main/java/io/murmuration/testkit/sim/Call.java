package io.murmuration.testkit.sim;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client call and its outcome, with the details that a history checker needs.
 *
 * @param group the group that was called, or the sharded service if the call has read a page from all shards
 * @param caller the caller's number. A caller's calls do not overlap, except those of caller 0, which also makes extra
 *     calls during and at the end of the run
 * @param node the node that received the call
 * @param command the command, or null for a query or a read of the whole state
 * @param local whether the call was a local read, which may be stale
 * @param called the time of the call, since the start of the run
 * @param ended the time at which the call ended, or zero if the run ended first
 * @param outcome how the call ended
 * @param index the log index at which it took effect or read the state; 0 if unknown
 * @param folded the log index at which a replica was seen to apply it, even if the caller never learned that; 0 if none
 *     was
 * @param answer the reply, or the state that was read; null if the call was rejected or refused, its outcome is
 *     unknown, its reply type is {@code Void}, or the reply of its key is no longer retained
 * @param reason why the call was rejected or refused, or why its outcome is unknown; null if there is an answer
 * @param key the idempotency key, or null. A retry is a call of its own, with the index and answer of the first
 * @param rejection the value of a typed rejection, or null
 * @param query the query, or null for a command or a read of the whole state
 */
public record Call(
        String group,
        int caller,
        String node,
        @Nullable Command<?> command,
        boolean local,
        Duration called,
        Duration ended,
        Outcome outcome,
        long index,
        long folded,
        @Nullable Object answer,
        @Nullable String reason,
        @Nullable String key,
        @Nullable Object rejection,
        @Nullable Query<?> query) {

    /** How a call ends. */
    public enum Outcome {
        /** The command took effect, or the read returned a state. */
        ANSWERED,
        /** The fold rejected the command or threw, or another command had its idempotency key. */
        REJECTED,
        /** The call had no effect and never will. */
        NOT_APPLIED,
        /** The call may have taken effect, or may still do so. */
        UNKNOWN
    }
}
