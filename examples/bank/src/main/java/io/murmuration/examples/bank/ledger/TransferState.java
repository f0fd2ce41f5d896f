package io.murmuration.examples.bank.ledger;

import org.jspecify.annotations.Nullable;

/**
 * A transfer of the sharded bank, as the payer's shard knows it.
 *
 * @param stage how far it has come
 * @param reason why it was refused or refunded, or null
 * @param from the payer
 * @param to the payee
 * @param cents the amount
 * @param fromBalance the payer's balance right after the debit; 0 if the transfer was refused
 * @param index the index in the log of the payer's shard at which it was debited or refused
 */
public record TransferState(
        Stage stage, @Nullable Refusal reason, String from, String to, long cents, long fromBalance, long index) {
    /** The stages of a transfer. Only {@link #PENDING} changes. */
    public enum Stage {
        /** The payer was not debited. */
        REFUSED,
        /** The payer was debited, and the answer of the payee's shard has not arrived. */
        PENDING,
        /** The payee was credited. */
        COMPLETED,
        /** The payee could not be credited, and the payer has the money back. */
        REFUNDED
    }
}
