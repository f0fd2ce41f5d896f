package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads trial balances during the load, and remembers the first one that is wrong. Thread-safe. */
final class TrialBalances {
    private final Model model;
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicReference<@Nullable String> wrong = new AtomicReference<>();

    TrialBalances(Model model) {
        this.model = model;
    }

    CompletableFuture<Void> start(List<Caller> auditors, BooleanSupplier goOn) {
        return Threads.forEach(auditors, auditor -> {
            do {
                read(auditor);
            } while (goOn.getAsBoolean());
        });
    }

    void read(Caller auditor) {
        JsonNode total = auditor.get("/trial-balance");
        int accounts = model.accountsOf(auditor.tenant()).size(); // the sum of no accounts would be zero too
        if (!total.path("sum").asText().equals("0") || total.path("accounts").asInt() != accounts) {
            wrong.compareAndSet(
                    null, "A trial balance of the " + accounts + " accounts of " + auditor.tenant() + " was " + total);
        }
        reads.incrementAndGet();
    }

    /** Returns a summary, or throws. */
    String check() {
        String problem = reads.get() == 0 ? "No trial balance was read." : wrong.get();
        if (problem != null) {
            throw new IllegalStateException(problem);
        }
        return "All " + reads + " trial balances that were read during the load are zero.";
    }
}
