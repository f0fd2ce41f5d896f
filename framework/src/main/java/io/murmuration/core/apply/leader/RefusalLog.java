package io.murmuration.core.apply.leader;

import io.murmuration.core.model.Payload;
import org.jspecify.annotations.Nullable;

/** Words the leader's log lines about refused commands. */
final class RefusalLog {
    private RefusalLog() {}

    static void report(SpeculativeState.Decision decision, LeaderPort port) {
        String sentence = sentence(decision);
        if (sentence != null) {
            port.report(sentence, decision.refusal().thrown());
        }
    }

    private static @Nullable String sentence(SpeculativeState.Decision decision) {
        Refusal refusal = decision.refusal();
        String index = "index=" + decision.entry().index();
        String details = "command=" + refusal.command() + " " + index;
        if (refusal.cause() == FailureCause.SENT_TOO_LARGE) {
            return "refuses a command (it sends one that is too large)";
        }
        if (decision.outcome() == RefusalOutcome.SET_ASIDE) {
            return "sets a timer aside "
                    + switch (refusal.cause()) {
                        case NO_MEMORY -> "(the heap has no room for its rows)";
                        case UNREADABLE -> "(this release cannot read its command) " + details;
                        default -> "(its entity is refused) " + index;
                    };
        }
        // Deliveries reports an effect that stays pending.
        boolean rejected = refusal.thrown() != null && decision.payload() instanceof Payload.Aborted;
        return rejected ? "rejects a command (its fold threw) " + details : null;
    }
}
