package io.murmuration.examples.bank.ledger;

import static io.murmuration.examples.bank.ledger.Checks.requireAccount;
import static io.murmuration.examples.bank.ledger.Checks.requirePayment;
import static io.murmuration.examples.bank.ledger.Checks.requireTransfer;

import io.murmuration.machine.Command;
import java.util.regex.Pattern;

/** The bank's commands. Their constructors validate them, so that the ledger never sees an invalid one. */
public sealed interface BankCommand {
    /** The pattern of a stored account id. {@link Names} converts ids in other scripts to it. */
    Pattern ACCOUNT = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /** The longest payment id. */
    int PAYMENT_ID_MAX = 128;

    /**
     * Opens an empty account. The reply shows whether it was already open.
     *
     * @param account its id
     */
    record Open(String account) implements BankCommand, Command<Opened> {
        /** Checks the id. */
        public Open {
            requireAccount(account);
        }
    }

    /**
     * Deposits money into an account.
     *
     * @param account the receiving account
     * @param cents the amount; positive
     * @param paymentId identifies this payment across retries
     */
    record Deposit(String account, long cents, String paymentId) implements BankCommand, Command<Receipt> {
        /** Checks each component. */
        public Deposit {
            requireAccount(account);
            requirePayment(cents, paymentId);
        }
    }

    /**
     * Withdraws money from an account.
     *
     * @param account the paying account
     * @param cents the amount; positive
     * @param paymentId identifies this payment across retries
     */
    record Withdraw(String account, long cents, String paymentId) implements BankCommand, Command<Receipt> {
        /** Checks each component. */
        public Withdraw {
            requireAccount(account);
            requirePayment(cents, paymentId);
        }
    }

    /**
     * Moves money from one account to another.
     *
     * @param from the paying account
     * @param to the receiving account, which must differ
     * @param cents the amount; positive
     * @param paymentId identifies this payment across retries
     */
    record Transfer(String from, String to, long cents, String paymentId)
            implements BankCommand, Command<TransferReceipt> {
        /** Checks each component. */
        public Transfer {
            requireTransfer(from, to, cents, paymentId);
        }
    }

    /**
     * The outcome of opening an account.
     *
     * @param account its id
     * @param balance its balance
     * @param created false if it was already open
     * @param index the log index of the command
     */
    record Opened(String account, long balance, boolean created, long index) {}

    /**
     * The outcome of a deposit or a withdrawal.
     *
     * @param account the account
     * @param balance its balance right after the payment
     * @param index the index at which the payment took effect
     */
    record Receipt(String account, long balance, long index) {}

    /**
     * The outcome of a transfer.
     *
     * @param from the account that paid, right after
     * @param to the account that was paid, right after
     * @param index the index at which the payment took effect
     */
    record TransferReceipt(Balance from, Balance to, long index) {}

    /**
     * The balance of an account.
     *
     * @param account its id
     * @param balance in cents; never negative
     */
    record Balance(String account, long balance) {}

    /**
     * Whether a string is a valid payment id.
     *
     * @param text any string
     * @return true for 1 to 128 printable ASCII characters without a leading or trailing space
     */
    static boolean isPaymentId(String text) {
        return !text.isEmpty()
                && text.length() <= PAYMENT_ID_MAX
                && text.chars().allMatch(c -> c >= ' ' && c <= '~')
                && text.strip().length() == text.length();
    }
}
