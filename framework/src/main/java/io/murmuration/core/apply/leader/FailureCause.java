package io.murmuration.core.apply.leader;

import static io.murmuration.core.apply.leader.RefusalOutcome.DROPPED;
import static io.murmuration.core.apply.leader.RefusalOutcome.EXEMPT;
import static io.murmuration.core.apply.leader.RefusalOutcome.FAILED;
import static io.murmuration.core.apply.leader.RefusalOutcome.OVERLOADED;
import static io.murmuration.core.apply.leader.RefusalOutcome.PARKED;
import static io.murmuration.core.apply.leader.RefusalOutcome.POSTPONED;
import static io.murmuration.core.apply.leader.RefusalOutcome.RETRIED;
import static io.murmuration.core.apply.leader.RefusalOutcome.SET_ASIDE;
import static io.murmuration.core.apply.leader.RefusalOutcome.STOPS;

import io.murmuration.core.apply.LevelRules;
import java.util.List;

/** Why the leader does not apply a command, and the table of what then happens to it. */
public enum FailureCause {
    // The columns are the origins: caller, timer, effect result, sent command, request, answer.
    BACKLOG_FULL(OVERLOADED, PARKED, EXEMPT, RETRIED, RETRIED, RETRIED),
    KEYS_FULL(OVERLOADED, EXEMPT, EXEMPT, EXEMPT, EXEMPT, EXEMPT),
    NO_MEMORY(OVERLOADED, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    SENT_TOO_LARGE(FAILED, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    /** This release cannot read a stored command or effect. The delivery of an effect fails before any dry run. */
    UNREADABLE(EXEMPT, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    /** An entity, a row or an event is too large, or cannot be read or stored. */
    BAD_VALUE(FAILED, SET_ASIDE, RETRIED, RETRIED, RETRIED, RETRIED),
    FOLD_THREW(FAILED, DROPPED, DROPPED, RETRIED, RETRIED, RETRIED),
    /** The machine does not reject on exceptions. */
    UNHANDLED(STOPS, STOPS, STOPS, STOPS, STOPS, STOPS);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<RefusalOutcome> outcomes;

    FailureCause(RefusalOutcome... outcomes) {

        this.outcomes = List.of(outcomes);
    }

    /** The outcome at the highest feature level. */
    @SuppressWarnings("EnumOrdinal") // the order of the columns
    public RefusalOutcome outcomeFor(Origin origin) {
        return outcomes.get(origin.ordinal());
    }

    RefusalOutcome outcomeFor(Origin origin, LevelRules rules) {
        RefusalOutcome outcome = outcomeFor(origin);
        if (origin == Origin.TIMER && !rules.holdsTimers()) {
            return outcome == PARKED ? POSTPONED : outcome == SET_ASIDE ? DROPPED : outcome;
        }
        return outcome;
    }

    /** Whether it ends without a new release or an operator. */
    boolean isTemporary() {
        return outcomeFor(Origin.CALLER) == OVERLOADED;
    }
}
