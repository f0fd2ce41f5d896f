package io.murmuration.examples.bank.client;

import io.murmuration.examples.bank.ledger.Names;
import io.murmuration.examples.bank.payments.Row;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request to the bank, for any node. It is safe to retry, because a payment carries its idempotency key. Ids are sent
 * in their {@linkplain Names stored form}, which fits into a header, and which every release accepts.
 *
 * @param method GET, PUT or POST
 * @param path the path, with the query if there is one
 * @param body JSON, or null
 * @param key the {@code Idempotency-Key}, or null if it is not a payment
 */
public record Call(
        String method,
        String path,
        @Nullable String body,
        @Nullable String key) {
    /**
     * Creates a read.
     *
     * @param path the path to read
     * @return the call
     */
    public static Call get(String path) {
        return new Call("GET", path, null, null);
    }

    /**
     * Opens an account.
     *
     * @param account its id
     * @return the call
     */
    public static Call open(String account) {
        return new Call("PUT", "/accounts/" + Names.stored(account), null, null);
    }

    /**
     * Creates a deposit, withdrawal or transfer.
     *
     * @param from the account that pays, or null for a deposit
     * @param to the account that is paid, or null for a withdrawal
     * @param amount in cents
     * @param key the idempotency key, or null to generate one
     * @return the call
     */
    public static Call payment(@Nullable String from, @Nullable String to, long amount, @Nullable String key) {
        String known = key == null ? UUID.randomUUID().toString() : Names.stored(key);
        String only = "{\"amount\":" + amount + "}";
        String payer = from == null ? null : Names.stored(from);
        String payee = to == null ? null : Names.stored(to);
        if (payer == null) {
            return new Call("POST", "/accounts/" + payee + "/deposits", only, known);
        }
        if (payee == null) {
            return new Call("POST", "/accounts/" + payer + "/withdrawals", only, known);
        }
        String both = "{\"from\":\"" + payer + "\",\"to\":\"" + payee + "\",\"amount\":" + amount + "}";
        return new Call("POST", "/transfers", both, known);
    }

    /**
     * Creates the payment of a row.
     *
     * @param row the row, whose id is the idempotency key
     * @return the call
     */
    public static Call payment(Row row) {
        return payment(row.from(), row.to(), row.amount(), row.id());
    }

    /**
     * Asks a sharded bank for the state of a transfer.
     *
     * @param from the account that paid
     * @param key the transfer's idempotency key
     * @return the call
     */
    public static Call transferState(String from, String key) {
        return get("/transfers?from=" + Names.stored(from) + "&key="
                + URLEncoder.encode(Names.stored(key), StandardCharsets.UTF_8));
    }

    boolean reads() {
        return method.equals("GET");
    }
}
