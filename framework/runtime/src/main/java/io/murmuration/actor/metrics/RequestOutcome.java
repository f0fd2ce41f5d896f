package io.murmuration.actor.metrics;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** How a request ended, named after the exception that its caller received. */
enum RequestOutcome {
    OK,
    REJECTED,
    NO_LEADER,
    SESSION_ENDED,
    UNKNOWN,
    REPLY_LOST,
    /** A read function or query threw, or a fold whose exceptions reject the command. */
    FAILED,
    OVERLOADED,
    TOO_LARGE,
    UNSUPPORTED,
    CLOSED,
    /** The caller has cancelled a query or a wait. */
    CANCELLED;

    static RequestOutcome of(@Nullable Throwable failure) {
        if (failure == null) {
            return OK;
        } else if (failure instanceof NotAppliedException.FoldThrew) {
            return FAILED;
        } else if (failure instanceof NotAppliedException.Rejected) {
            return REJECTED;
        } else if (failure instanceof NotAppliedException.NoLeader) {
            return NO_LEADER;
        } else if (failure instanceof NotAppliedException.SessionEnded) {
            return SESSION_ENDED;
        } else if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return REPLY_LOST;
        } else if (failure instanceof OutcomeUnknownException) {
            return UNKNOWN;
        } else if (failure instanceof NotAppliedException.Overloaded) {
            return OVERLOADED;
        } else if (failure instanceof NotAppliedException.TooLarge) {
            return TOO_LARGE;
        } else if (failure instanceof NotAppliedException.Unsupported) {
            return UNSUPPORTED;
        } else if (failure instanceof NotAppliedException.Closed) {
            return CLOSED;
        } else if (failure instanceof CancellationException) {
            return CANCELLED;
        }
        return FAILED;
    }

    /** Refusals usually take no time, and timing them would make an overloaded node look fast. */
    boolean isRefusal() {
        return this == OVERLOADED || this == TOO_LARGE || this == UNSUPPORTED || this == CLOSED;
    }
}
