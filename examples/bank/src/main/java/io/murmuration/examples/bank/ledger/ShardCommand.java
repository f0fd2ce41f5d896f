package io.murmuration.examples.bank.ledger;

import static io.murmuration.examples.bank.ledger.Checks.requireAccount;
import static io.murmuration.examples.bank.ledger.Checks.requirePayment;
import static io.murmuration.examples.bank.ledger.Checks.requireTransfer;

import io.murmuration.examples.bank.ledger.BankCommand.Receipt;
import io.murmuration.machine.Command;
import java.util.Objects;
import java.util.UUID;

/** The commands of the sharded bank. Each changes one account, and is applied on that account's shard. */
public sealed interface ShardCommand {
    /** {@return the account that this command changes, which is its key} */
    String account();

    /** Opens an empty account. */
    record Open(String account) implements ShardCommand, Command<Opened> {
        /** Checks the id. */
        public Open {
            requireAccount(account);
        }
    }

    /**
     * The outcome of opening an account.
     *
     * @param balance its balance
     * @param created false if it was already open
     * @param group the random id of its shard's group, which a restore changes
     */
    record Opened(long balance, boolean created, UUID group) {}

    /** Deposits money into an account. */
    record Deposit(String account, long cents, String paymentId) implements ShardCommand, Command<Receipt> {
        /** Checks each component. */
        public Deposit {
            requireAccount(account);
            requirePayment(cents, paymentId);
        }
    }

    /** Withdraws money from an account. */
    record Withdraw(String account, long cents, String paymentId) implements ShardCommand, Command<Receipt> {
        /** Checks each component. */
        public Withdraw {
            requireAccount(account);
            requirePayment(cents, paymentId);
        }
    }

    /** Debits an account, and sends a {@link Credit} to the payee. */
    record Transfer(String account, String payee, long cents, String paymentId)
            implements ShardCommand, Command<TransferState> {
        /** Checks each component. */
        public Transfer {
            requireTransfer(account, payee, cents, paymentId);
        }
    }

    /** The commands that folds send to other accounts. Callers never submit them. */
    sealed interface Sent extends ShardCommand, Command<Void> {}

    /** Credits the payee of a transfer, whose shard answers the payer with a {@link Confirm} or a {@link Refund}. */
    record Credit(String account, String payer, long cents, String paymentId) implements Sent {
        /** Checks each component. */
        public Credit {
            requireTransfer(payer, account, cents, paymentId);
        }
    }

    /** Tells the payer that the payee was credited. */
    record Confirm(String account, String paymentId) implements Sent {
        /** Checks each component. */
        public Confirm {
            requireAccount(account);
            Objects.requireNonNull(paymentId);
        }
    }

    /** Returns the money to the payer, because the payee refused it. */
    record Refund(String account, String paymentId, Refusal reason) implements Sent {
        /** Checks each component. */
        public Refund {
            requireAccount(account);
            Objects.requireNonNull(paymentId);
            Objects.requireNonNull(reason);
        }
    }
}
