package io.murmuration.testkit.sim.tenancy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.SimCodec;
import java.time.Duration;
import java.util.List;

/** A partitioned machine with one partition for each tenant, which uses everything that tenants share. */
final class Billing {
    /** A larger payment is rejected. */
    static final int CENTS_MAX = 100;

    private Billing() {}

    record Account(int payments, int bills) {}

    sealed interface Order {
        String account();
    }

    /** Replies with the number of payments, which shows whether a retry was applied again. */
    record Pay(String account, int cents) implements Order, Command<Integer> {}

    /** A payment with a large reply. */
    record PayForReceipt(String account) implements Order, Command<Receipt> {}

    record Receipt(int payments) implements SimCodec.Heavy {}

    /** Emits each webhook under its key. */
    record Bill(String account, List<Webhook> webhooks) implements Order, Command<Void> {}

    record BillLater(String account, String timer, Duration delay, Bill bill) implements Order, Command<Void> {}

    record SendBill(String account, String key, Bill bill) implements Order, Command<Void> {}

    sealed interface Webhook {
        String tenant();

        String key();

        int number();
    }

    record SmallWebhook(String tenant, String key, int number) implements Webhook {}

    record LargeWebhook(String tenant, String key, int number) implements Webhook, SimCodec.Heavy {}

    record Show(String account) implements Query<Account> {}

    record ShowLarge(String account) implements Query<Account>, SimCodec.Heavy {}

    static StateMachine<Entities<Account>> machine(TenancyProfile profile) {
        EntityBuilder<Account> builder = Entities.startingFrom(new Account(0, 0), Order.class, Order::account)
                .partitionedAt('/')
                .on(
                        Pay.class,
                        (account, pay, meta) -> pay.cents() > CENTS_MAX
                                ? Applied.rejected(account, "No funds.")
                                : Applied.of(paid(account), account.payments() + 1))
                .on(
                        PayForReceipt.class,
                        (account, pay, meta) -> Applied.of(paid(account), new Receipt(account.payments() + 1)))
                .on(Bill.class, (account, bill, meta) -> bill(account, bill))
                .on(
                        BillLater.class,
                        (account, later, meta) ->
                                Applied.of(account).schedule(later.timer(), later.delay(), later.bill()))
                .on(SendBill.class, (account, send, meta) -> Applied.of(account).emit(send.key(), send.bill()))
                .answering(Show.class, Show::account, (account, show) -> account)
                .answering(ShowLarge.class, ShowLarge::account, (account, show) -> account)
                .emitting(SmallWebhook.class)
                .emitting(LargeWebhook.class)
                .emitting(Bill.class)
                .retainingKeys(Duration.ofDays(1), profile.keyBytesMax())
                .limitingEffects(profile.effectsMax(), profile.effectBytesMax());
        builder = profile.limit() == SharedLimit.REFUSED_KEYS ? builder.refusingKeysWhenFull() : builder;
        return (profile.scopesEffectKeys() ? builder.scopingEffectKeys() : builder).build();
    }

    private static Account paid(Account account) {
        return new Account(account.payments() + 1, account.bills());
    }

    private static Applied<Account, Void> bill(Account account, Bill bill) {
        Applied<Account, Void> billed = Applied.of(new Account(account.payments(), account.bills() + 1));
        for (Webhook webhook : bill.webhooks()) {
            billed = billed.emit(webhook.key(), webhook);
        }
        return billed;
    }
}
