package io.murmuration.testkit.sim;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.node.SimCall;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client call and its outcome, with the details that a history checker needs.
 *
 * @param group the group that was called
 * @param caller the caller's number. A caller's calls do not overlap, except those of caller 0, which also makes extra
 *     calls during and at the end of the run
 * @param node the node that received the call
 * @param command the command, or null for a read of the whole state
 * @param local whether the call was a local read, which may be stale
 * @param called the time of the call, since the start of the run
 * @param ended the time at which the call ended, or zero if the run ended first
 * @param outcome how the call ended
 * @param index the log index at which it took effect or read the state; 0 if unknown
 * @param folded the log index at which a replica was seen to apply it, even if the caller never learned that; 0 if none
 *     was
 * @param answer the reply, or the state that was read; null if the call was rejected or refused, or its outcome is
 *     unknown
 * @param reason why the call was rejected or refused, or why its outcome is unknown; null if there is an answer
 * @since 0.1.0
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
        @Nullable String reason) {
    /** How a call ends. */
    public enum Outcome {
        /** The command took effect, or the read returned a state. */
        ANSWERED,
        /** The fold rejected the command. */
        REJECTED,
        /** The call had no effect and never will. */
        NOT_APPLIED,
        /** The call may have taken effect, or may still do so. */
        UNKNOWN
    }

    static Call of(String group, SimCall call) {
        boolean answered = call.status == SimCall.Status.OK;
        Object told = call.answer;
        String reason = null;
        if (told instanceof Reply.Declined declined) {
            reason = declined.reason();
        } else if (!answered) {
            reason = told == null ? "The run ended first." : told.toString();
        }
        return new Call(
                group,
                call.caller,
                call.node,
                call.command,
                call.local,
                Duration.ofNanos(call.calledAt),
                Duration.ofNanos(call.endedAt),
                outcome(call.status, reason != null),
                call.index,
                call.foldedAt,
                reason == null ? told : null,
                reason);
    }

    private static Outcome outcome(SimCall.Status status, boolean declined) {
        return switch (status) {
            case OK -> declined ? Outcome.REJECTED : Outcome.ANSWERED;
            case FAILED -> Outcome.NOT_APPLIED;
            // OPEN: still in flight when a violation ended the run.
            case UNKNOWN, OPEN -> Outcome.UNKNOWN;
        };
    }
}
