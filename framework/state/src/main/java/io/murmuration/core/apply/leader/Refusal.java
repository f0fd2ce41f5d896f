package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import org.jspecify.annotations.Nullable;

/**
 * The leader's decision not to apply a command.
 *
 * @param why the text for a caller or an operator
 * @param command the class of the command, if its evaluation has failed
 * @param thrown the exception behind it, if there is one
 * @param queue where a timer waits if it is parked
 */
record Refusal(
        FailureCause cause,
        String why,
        String command,
        @Nullable Throwable thrown,
        String queue) {
    Refusal(FailureCause cause, String why) {
        this(cause, why, "", null, "");
    }

    Refusal(FailureCause cause, String why, FoldFailed failure) {
        this(cause, why, failure.command(), failure.getCause(), "");
    }

    /** Names a temporary cause. Only the first timer of a cause is tried again, so it must end for all at once. */
    Refusal awaiting(String what) {
        return new Refusal(cause, why, command, thrown, ManagedState.Parked.AWAITING + what);
    }

    Refusal because(String reason) {
        return new Refusal(cause, reason, command, thrown, queue);
    }

    /** Returns what to log in place of an entry. */
    Payload payloadFor(Payload original, RefusalOutcome outcome) {
        return switch (outcome) {
            case OVERLOADED, FAILED -> aborted(original);
            case PARKED -> new Payload.Held(original, new ManagedState.Parked(queue));
            case SET_ASIDE -> new Payload.Held(original, new ManagedState.SetAside(why));
            // Another shard learns of it as a caller does. In this group, the completion is not logged.
            case RETRIED -> original instanceof Payload.Proposed ? aborted(original) : new Payload.NoOp();
            case STOPS -> original;
            case EXEMPT, REFUSED ->
                throw new InvariantViolation("The cause " + cause + " cannot refuse " + original + ".");
        };
    }

    private Encoded loggedForm(Encoded command) {
        if (cause == FailureCause.FOLD_FAILED || cause == FailureCause.UNREADABLE_ENTITY) {
            return SourcedCommand.wrap(
                    SourcedCommand.sourceOf(command), KeyedCommand.commandOf(SourcedCommand.unwrap(command)));
        }
        // The command would take the room in the log that deletions need.
        return cause == FailureCause.NO_DISK_SPACE ? OmittedCommand.of(command) : command;
    }

    private Payload aborted(Payload original) {
        return new Payload.Aborted(
                original instanceof Payload.Proposed asked
                        ? new Payload.Proposed(
                                asked.session(), asked.sequence(), asked.lowest(), loggedForm(asked.command()))
                        : original,
                new Reply.Aborted(
                        cause.isTemporary() ? Reply.Aborted.Cause.BACKLOG_FULL : Reply.Aborted.Cause.FOLD_THREW, why));
    }
}
