package io.murmuration.core.apply.leader;

import io.murmuration.core.model.Payload;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Words the leader's log lines about refused commands. */
final class RefusalLog {
    private RefusalLog() {}

    static void report(SpeculativeState.Decision decision, LeaderPort port) {
        Refusal refusal = decision.refusal();
        if (refusal.cause().isTemporary() || refusal.cause() == FailureCause.UNREADABLE_ENTITY) {
            warnOfWait(decision, port);
            return;
        }
        String sentence = sentence(decision);
        if (sentence != null) {
            port.report(sentence, refusal.thrown());
        }
    }

    private static void warnOfWait(SpeculativeState.Decision decision, LeaderPort port) {
        Refusal refusal = decision.refusal();
        String cause = refusal.cause().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        String why = refusal.why().isEmpty() ? "key=" + refusal.queue() : refusal.why();
        port.warn((decision.outcome() == RefusalOutcome.PARKED ? "parks timers: " : "refuses commands: ") + cause + " ("
                + why + ")");
    }

    private static @Nullable String sentence(SpeculativeState.Decision decision) {
        Refusal refusal = decision.refusal();
        String index = "index=" + decision.entry().index();
        String details = "command=" + refusal.command() + " " + index;
        if (refusal.cause() == FailureCause.SENT_TOO_LARGE) {
            return "refuses a command (it sends one that is too large)";
        }
        if (refusal.cause() == FailureCause.REPLY_TOO_LARGE) {
            return "refuses a command (its reply is too large) " + details;
        }
        if (decision.outcome() == RefusalOutcome.SET_ASIDE) {
            return (decision.entry().timer() == null ? "sets an effect's result aside " : "sets a timer aside ")
                    + switch (refusal.cause()) {
                        case UNREADABLE -> "(this release cannot read its command) " + details;
                        case REJECTION_HANDLED ->
                            "(a rejection would discard its result; use Rows.tryCall, and accept) " + details;
                        case FOLD_THREW, FOLD_FAILED -> "(its fold threw) " + details;
                        default -> "(its entity is refused) " + index;
                    };
        }
        // Deliveries reports an effect that stays pending.
        boolean rejected = refusal.thrown() != null && decision.payload() instanceof Payload.Aborted;
        return rejected ? "rejects a command (its fold threw) " + details : null;
    }
}
