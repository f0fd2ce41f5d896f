package io.murmuration.examples.bank.ledger;

/** Validates the components of commands. */
final class Checks {
    private Checks() {}

    static void requireAccount(String account) {
        if (!BankCommand.ACCOUNT.matcher(account).matches()) {
            throw new IllegalArgumentException("The account id \"" + account
                    + "\" is invalid; use 1 to 64 letters, digits, hyphens and underscores.");
        }
    }

    static void requirePayment(long cents, String paymentId) {
        if (cents <= 0) {
            throw new IllegalArgumentException("The amount is " + cents + "; it must be positive.");
        }
        if (!BankCommand.isPaymentId(paymentId)) {
            throw new IllegalArgumentException("The payment id must have 1 to 128 printable ASCII characters.");
        }
    }

    static void requireTransfer(String from, String to, long cents, String paymentId) {
        requireAccount(from);
        requireAccount(to);
        requirePayment(cents, paymentId);
        if (from.equals(to)) {
            throw new IllegalArgumentException("A transfer goes to another account, not from " + from + " to itself.");
        }
    }
}
