package io.murmuration.core.apply.leader;

/** What happens to a command that the leader does not apply. */
public enum RefusalOutcome {
    /** The cause does not affect a command of this origin. */
    EXEMPT,
    /** The caller may retry, and its idempotency key stays free. */
    OVERLOADED,
    /** The caller gets the failure, and its idempotency key retains that. */
    FAILED,
    /** The entry is logged unchanged. Its result is a rejection that is marked as the framework's. */
    REFUSED,
    /** The timer fires when the cause has ended. */
    PARKED,
    /** The command waits for an operator, and holds up nothing else. */
    SET_ASIDE,
    /** The effect stays first in its key's queue, and is delivered again. */
    RETRIED,
    /** The entry is logged unchanged, and the replicas stop at it. */
    STOPS
}
