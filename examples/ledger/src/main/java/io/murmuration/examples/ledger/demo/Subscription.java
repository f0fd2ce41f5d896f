package io.murmuration.examples.ledger.demo;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Meta;
import java.time.Duration;
import java.time.Instant;

/** What a tenant pays for the ledger. A timer charges its card, and each payment schedules the next one. */
record Subscription(Instant since, int periods) {
    static final Duration PERIOD = Duration.ofSeconds(3);

    sealed interface Change {
        String tenant();
    }

    record Subscribe(String tenant) implements Change, Command<Void> {}

    record Renew(String tenant) implements Change, Command<Void> {}

    record Paid(String tenant) implements Change, Command<Void> {}

    record Charge(String tenant, int period) {}

    static EntityBuilder<Subscription> kind() {
        return Entities.startingFrom(new Subscription(Instant.EPOCH, 0), Change.class, Change::tenant)
                .on(Subscribe.class, Subscription::subscribe)
                .on(Renew.class, Subscription::renew)
                .on(Paid.class, Subscription::paid);
    }

    private Applied<Subscription, Void> subscribe(Subscribe subscribe, Meta meta) {
        return since.equals(Instant.EPOCH)
                ? Applied.of(new Subscription(meta.time(), 0)).schedule("renew", PERIOD, new Renew(subscribe.tenant))
                : Applied.of(this);
    }

    private Applied<Subscription, Void> renew(Renew renew, Meta meta) {
        return Applied.of(new Subscription(since, periods + 1)).emit("card", new Charge(renew.tenant, periods + 1));
    }

    /** It catches up after an outage. */
    private Applied<Subscription, Void> paid(Paid paid, Meta meta) {
        Duration left = Duration.between(meta.time(), since.plus(PERIOD.multipliedBy(periods + 1L)));
        return Applied.of(this).schedule("renew", left, new Renew(paid.tenant));
    }
}
