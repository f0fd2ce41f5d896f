package io.murmuration.core.apply.leader;

import static io.murmuration.core.apply.leader.RefusalOutcome.EXEMPT;
import static io.murmuration.core.apply.leader.RefusalOutcome.FAILED;
import static io.murmuration.core.apply.leader.RefusalOutcome.OVERLOADED;
import static io.murmuration.core.apply.leader.RefusalOutcome.PARKED;
import static io.murmuration.core.apply.leader.RefusalOutcome.REFUSED;
import static io.murmuration.core.apply.leader.RefusalOutcome.RETRIED;
import static io.murmuration.core.apply.leader.RefusalOutcome.SET_ASIDE;
import static io.murmuration.core.apply.leader.RefusalOutcome.STOPS;

import java.util.List;

/** Why the leader does not apply a command, and the table of what then happens to it. */
public enum FailureCause {
    // The columns are the origins: caller, timer, effect result, sent command, request, answer.
    BACKLOG_FULL(OVERLOADED, PARKED, EXEMPT, RETRIED, RETRIED, RETRIED),
    KEYS_FULL(OVERLOADED, EXEMPT, EXEMPT, EXEMPT, EXEMPT, EXEMPT),
    NO_MEMORY(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    NO_DISK_SPACE(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    INDEX_NOT_READY(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    /** The command of a machine version has failed, and no other may overtake it. */
    UPGRADE_PENDING(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    /** A voter cannot read the result, or the leader cannot read, or would drop, what another release has stored. */
    RELEASES_DIFFER(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    /** A former leader is still in its dry run of this command. */
    FOLD_UNFINISHED(OVERLOADED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    SENT_TOO_LARGE(FAILED, SET_ASIDE, RETRIED, RETRIED, REFUSED, RETRIED),
    /** This release cannot read a stored command or effect. The delivery of an effect fails before any dry run. */
    UNREADABLE(EXEMPT, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    /** No voter can read an entity or row. The idempotency key stays free for another release. */
    UNREADABLE_ENTITY(FAILED, PARKED, RETRIED, RETRIED, RETRIED, RETRIED),
    /** An entity, a row or an event cannot be stored. In the test kit, also the above. */
    BAD_VALUE(FAILED, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    /** What the fold reads, writes or publishes exceeds a limit in bytes. */
    TOO_LARGE(FAILED, SET_ASIDE, RETRIED, RETRIED, REFUSED, RETRIED),
    /** The reply is too large for a message. That of a request is part of a sent command, and others have no reader. */
    REPLY_TOO_LARGE(FAILED, EXEMPT, EXEMPT, EXEMPT, REFUSED, EXEMPT),
    /** The fold uses too many rows, or an invalid row key, range or indexed value. */
    INVALID_ROWS(FAILED, SET_ASIDE, RETRIED, RETRIED, REFUSED, RETRIED),
    /** The key of its entity, or of one that it sends a command to, is invalid. */
    INVALID_KEY(REFUSED, SET_ASIDE, SET_ASIDE, RETRIED, REFUSED, RETRIED),
    /** The fold has returned something that a rejection after a call discards. */
    REJECTION_HANDLED(EXEMPT, SET_ASIDE, SET_ASIDE, RETRIED, EXEMPT, RETRIED),
    FOLD_THREW(FAILED, SET_ASIDE, SET_ASIDE, RETRIED, RETRIED, RETRIED),
    /** A machine with logged results does not reject on exceptions. The idempotency key stays free for the fix. */
    FOLD_FAILED(FAILED, SET_ASIDE, SET_ASIDE, RETRIED, RETRIED, RETRIED),
    /** Any other machine does not reject on exceptions. */
    UNHANDLED(STOPS, STOPS, STOPS, STOPS, STOPS, STOPS);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<RefusalOutcome> outcomes;

    FailureCause(RefusalOutcome... outcomes) {

        this.outcomes = List.of(outcomes);
    }

    @SuppressWarnings("EnumOrdinal") // the order of the columns
    public RefusalOutcome outcomeFor(Origin origin) {
        return outcomes.get(origin.ordinal());
    }

    /** Whether a program may cause it routinely, so that setting its work aside may add only a limited amount. */
    boolean isBounded() {
        return this == FOLD_THREW || this == INVALID_KEY || this == REJECTION_HANDLED;
    }

    /** Whether it depends on encoded sizes, so that only a logged result can refuse a request for it. */
    boolean isOfSize() {
        return this == SENT_TOO_LARGE || this == TOO_LARGE;
    }

    /** Whether the leader's release has failed to read a stored value. */
    boolean isOfReading() {
        return this == UNREADABLE || this == UNREADABLE_ENTITY;
    }

    /** Whether it ends without a new release or an operator. */
    boolean isTemporary() {
        return outcomeFor(Origin.CALLER) == OVERLOADED;
    }
}
