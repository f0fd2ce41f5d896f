package io.murmuration.examples.ledger.demo;

import io.murmuration.examples.ledger.Tenant;
import io.murmuration.examples.ledger.demo.Caller.Response;
import io.murmuration.examples.ledger.demo.Load.Receipt;
import io.murmuration.examples.support.Calls;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Checks a restored ledger against the operations within its cut. Each check returns a summary, or throws. */
final class RestoredLedger {
    private final Load load;
    private final Model original;
    private final Set<String> kept;
    private final Model model;
    private final List<Caller> auditors;

    /** The load has ended, and the original model has all its operations. */
    RestoredLedger(Load load, Model original, Set<String> kept, List<Caller> auditors) {
        this.load = load;
        this.original = original;
        this.kept = kept;
        this.model = original.withOnly(kept);
        this.auditors = auditors;
    }

    /** A cut that is too early would match its model too. */
    void requireAllAcknowledgedBefore(Instant until) {
        for (Receipt receipt : load.receipts()) {
            if (receipt.acknowledged().isBefore(until) && !kept.contains(receipt.id())) {
                throw new IllegalStateException("The cut lacks " + receipt.id() + ", which was acknowledged at "
                        + receipt.acknowledged() + ".");
            }
        }
    }

    /** The restore revives the holds that ended after the cut. Releasing them changes no balance. */
    String releaseHolds() {
        AtomicInteger released = new AtomicInteger();
        Threads.forEach(
                        auditors,
                        auditor -> load.longHolds().forEach((path, user) -> {
                            if (user.tenant().equals(auditor.tenant())) {
                                Response response = user.delete(path);
                                if (!response.body().contains("no such hold")) {
                                    response.json();
                                    released.incrementAndGet();
                                }
                            }
                        }))
                .join();
        return "Released the " + released + " holds that were open at the cut.";
    }

    /** Payments in flight must end by themselves. */
    String audit() {
        for (Caller auditor : auditors) {
            Calls.until(
                    "Payments of " + auditor.tenant() + " stay in transit",
                    () -> auditor.get("/accounts/" + Tenant.TRANSIT)
                            .required("balance")
                            .asLong(),
                    balance -> balance == 0);
        }
        return Audit.check(model, auditors);
    }

    /** Sends every deposit, transfer and payment within the cut again. */
    String repeatEarlierKeys() {
        List<Receipt> earlier = load.receipts().stream()
                .filter(each -> kept.contains(each.id()))
                .toList();
        List<Caller> users =
                earlier.stream().map(each -> each.request().user()).distinct().toList();
        Threads.forEach(
                        users,
                        user -> earlier.stream()
                                .filter(each -> each.request().user().equals(user))
                                .forEach(each -> requireId(each, each.id())))
                .join();
        return "All " + earlier.size() + " idempotency keys from before the cut return their first result.";
    }

    /** Sends the deposits that the restore has undone again, twice. Unlike the others, they cannot lack funds. */
    String repeatLaterKeys() {
        List<Receipt> undone = load.receipts().stream()
                .filter(each -> each.isDeposit() && !kept.contains(each.id()))
                .limit(50)
                .toList();
        if (undone.isEmpty()) {
            throw new IllegalStateException("The restore has undone no deposit.");
        }
        for (Receipt receipt : undone) {
            String id = Load.idIn(receipt.request().send());
            if (id.equals(receipt.id())) {
                throw new IllegalStateException("The undone deposit " + id + " still has its result.");
            }
            model.repeated(original, receipt.id(), id);
            requireId(receipt, id);
        }
        return undone.size() + " keys from after the cut apply again, once each.";
    }

    private static void requireId(Receipt receipt, String id) {
        Response response = receipt.request().send();
        if (!Load.idIn(response).equals(id)) {
            throw new IllegalStateException(
                    "The key " + receipt.request().key() + " should return " + id + ", but got " + response + ".");
        }
    }
}
