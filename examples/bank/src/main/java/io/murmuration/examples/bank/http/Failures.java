package io.murmuration.examples.bank.http;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.examples.bank.ledger.Refusal;
import java.util.concurrent.CompletionException;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps failures to HTTP problem responses. */
final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private static final String USE_NEW_KEY = "then retry with a new Idempotency-Key: this key will always be refused.";

    private Failures() {}

    static HttpResponse response(Throwable thrown) {
        return problem(thrown).response();
    }

    static Problem problem(Throwable thrown) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (failure instanceof Problem.Thrown malformed) {
            return malformed.problem();
        }
        if (failure instanceof NotAppliedException notApplied) {
            return notApplied(notApplied);
        }
        if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return Problem.outcomeUnknown(message(failure));
        }
        if (failure instanceof OutcomeUnknownException) {
            return Problem.outcomeUnknown(
                    message(failure) + " Retry with the same Idempotency-Key: the payment is executed at most once.");
        }
        LOG.error("A request failed with an unexpected error.", failure);
        return Problem.of(500, "internal", "Internal error", "The node could not process the request; see its log.");
    }

    private static Problem notApplied(NotAppliedException failure) {
        if (failure instanceof NotAppliedException.Rejected rejected) {
            return Refusal.of(rejected).map(Failures::refused).orElseGet(() -> unknownReason(rejected));
        }
        if (failure instanceof NotAppliedException.Overloaded overloaded) {
            return Problem.overloaded(message(failure), overloaded.retryAfter());
        }
        if (failure instanceof NotAppliedException.TooLarge) {
            return Problem.of(413, "too-large", "Command too large", message(failure));
        }
        if (failure instanceof NotAppliedException.Unsupported) {
            LOG.error("The ledger does not support one of the bank's own commands.", failure);
            return Problem.of(500, "internal", "Internal error", message(failure));
        }
        return Problem.of(
                503,
                "not-applied",
                "Not applied",
                message(failure) + " The request had no effect and is safe to retry.");
    }

    /** The texts use the past tense, because a retry with the same key gets the same refusal in any later state. */
    private static Problem refused(Refusal.At at) {
        int status = at.refusal() == Refusal.NO_SUCH_ACCOUNT ? 404 : 409;
        String detail = switch (at.refusal()) {
            case NO_SUCH_ACCOUNT ->
                "An account of the payment was not open; open it with PUT" + " /accounts/{id}, " + USE_NEW_KEY;
            case INSUFFICIENT_FUNDS -> "The balance was less than the amount; deposit money, " + USE_NEW_KEY;
            case BALANCE_OVERFLOW -> "The balance would have exceeded " + Long.MAX_VALUE + " cents.";
            case IDEMPOTENCY_CONFLICT -> "The Idempotency-Key was used for another payment; use a new one.";
        };
        return new Problem(status, at.refusal().code(), at.refusal().title(), detail, null, at.index(), 0);
    }

    private static Problem unknownReason(NotAppliedException.Rejected rejected) {
        return new Problem(409, "rejected", "Rejected", message(rejected), null, rejected.index(), 0);
    }

    private static String message(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
}
