package io.murmuration.tool;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.stream.Stream;

/** The state machine of the guide's machine versions. Version 1 rounds the tax, which version 0 truncated. */
record Invoices(long taxCents, List<String> upgrades) {
    static final Invoices EMPTY = new Invoices(0, List.of());

    sealed interface Change<R> extends Command<R> {}

    /** Replies with the tax. */
    record Bill(long cents) implements Change<Long> {
        Bill {
            if (cents < 0 || cents > 1_000_000_000) {
                throw new IllegalArgumentException("The amount is " + cents + "; it must be 0 to 1,000,000,000.");
            }
        }
    }

    /** Replies with the active version. */
    record Version() implements Change<Integer> {}

    record Upgrade(int from, int to) implements Change<Void> {}

    // sample fold begins
    Applied<Invoices, Long> bill(Bill bill, Meta meta) { // Bill's constructor bounds the cents
        long tax = meta.version() >= 1
                ? (bill.cents() * 19 + 50) / 100
                : bill.cents() * 19 / 100; // Version 0 truncated. Old entries must still do so.
        return Applied.of(new Invoices(taxCents + tax, upgrades), tax);
    }
    // sample fold ends

    Applied<Invoices, Void> upgrade(Upgrade upgrade, Meta meta) {
        String step = upgrade.from() + " to " + upgrade.to();
        return Applied.of(new Invoices(
                taxCents, Stream.concat(upgrades.stream(), Stream.of(step)).toList()));
    }

    private static StateMachine.Builder<Invoices> folds() {
        return StateMachine.startingFrom(EMPTY)
                .on(Bill.class, Invoices::bill)
                .on(Upgrade.class, Invoices::upgrade)
                .on(Version.class, (state, asked, meta) -> Applied.of(state, meta.version()));
    }

    static StateMachine<Invoices> release(int version) {
        return folds().version(version, Upgrade::new).covering(Change.class);
    }

    static StateMachine<Invoices> firstFix() {
        StateMachine.Builder<Invoices> builder = folds();
        // sample version begins
        StateMachine<Invoices> machine = builder.version(1, Upgrade::new).covering(Change.class);
        // sample version ends
        return machine;
    }
}
