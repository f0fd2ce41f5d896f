package io.murmuration.examples.bank.ledger;

import org.jspecify.annotations.Nullable;

/**
 * A payment that was executed or refused, with everything needed to repeat its reply.
 *
 * @param paymentId its id
 * @param from the account that paid, or null for a deposit
 * @param to the account that was paid, or null for a withdrawal
 * @param cents the amount
 * @param index the log index at which it was decided
 * @param elapsedMillis when it was decided, in {@code Meta.elapsed()}
 * @param refusal why it was refused, or null if it was executed
 * @param fromBalance the balance of {@code from} right after; 0 if there is none
 * @param toBalance the balance of {@code to} right after; 0 if there is none
 */
record Remembered(
        String paymentId,
        @Nullable String from,
        @Nullable String to,
        long cents,
        long index,
        long elapsedMillis,
        @Nullable Refusal refusal,
        long fromBalance,
        long toBalance) {}
