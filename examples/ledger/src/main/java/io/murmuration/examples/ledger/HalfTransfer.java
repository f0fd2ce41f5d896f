package io.murmuration.examples.ledger;

import io.murmuration.machine.Command;

/** Gives the demos' bugs an internal command that unbalances the books. The service does not use it. */
public final class HalfTransfer {
    private HalfTransfer() {}

    public static Command<Void> of(String tenant, String account, long amount) {
        return new Account.Post(tenant, account, amount, "planted", "A leg without its counterpart");
    }
}
