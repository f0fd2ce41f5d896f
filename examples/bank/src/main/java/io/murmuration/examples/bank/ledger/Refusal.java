package io.murmuration.examples.bank.ledger;

import io.murmuration.NotAppliedException;
import java.util.Optional;

/**
 * The reasons for which the ledger refuses a payment. A rejection carries one of these codes, followed by the index of
 * the first refusal if the payment is a retry.
 */
public enum Refusal {
    /** An account that the payment names is not open. */
    NO_SUCH_ACCOUNT("no-such-account", "No such account"),
    /** The balance is less than the amount. */
    INSUFFICIENT_FUNDS("insufficient-funds", "Insufficient funds"),
    /** The balance would exceed what a {@code long} holds. */
    BALANCE_OVERFLOW("balance-overflow", "Balance overflow"),
    /** The payment id was used before for another payment. */
    IDEMPOTENCY_CONFLICT("idempotency-conflict", "Idempotency key used for another payment");

    private static final String FIRST = "; first said at index ";

    private final String code;
    private final String title;

    Refusal(String code, String title) {
        this.code = code;
        this.title = title;
    }

    /**
     * Returns the machine-readable code.
     *
     * @return lower case words joined by hyphens
     */
    public String code() {
        return code;
    }

    /**
     * Returns the human-readable title.
     *
     * @return a few words
     */
    public String title() {
        return title;
    }

    String again(long firstIndex) {
        return code + FIRST + firstIndex;
    }

    /**
     * A refusal and the index at which it was first decided.
     *
     * @param refusal the reason
     * @param index the index of the entry that was refused first
     */
    public record At(Refusal refusal, long index) {}

    /**
     * Parses the refusal in a rejection.
     *
     * @param rejected the replica's exception
     * @return the refusal with the index of its first outcome; empty if the reason is not one of the ledger's codes
     */
    public static Optional<At> of(NotAppliedException.Rejected rejected) {
        String reason = rejected.reason();
        int first = reason.indexOf(FIRST);
        String code = first < 0 ? reason : reason.substring(0, first);
        long index = first < 0 ? rejected.index() : Long.parseLong(reason.substring(first + FIRST.length()));
        for (Refusal refusal : values()) {
            if (refusal.code.equals(code)) {
                return Optional.of(new At(refusal, index));
            }
        }
        return Optional.empty();
    }
}
