package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads trial balances during the load, and remembers the first one that is wrong. Thread-safe. */
final class TrialBalances {
    /** The time is when the response had arrived. */
    record Wrong(String description, Instant time) {}

    private final Model model;
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicReference<@Nullable Wrong> wrong = new AtomicReference<>();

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
            String text = "A trial balance of the " + accounts + " accounts of " + auditor.tenant() + " was " + total;
            wrong.compareAndSet(null, new Wrong(text, Instant.now()));
        }
        reads.incrementAndGet();
    }

    Optional<Wrong> firstWrong() {
        return Optional.ofNullable(wrong.get());
    }

    /** Returns a summary, or throws. */
    String check() {
        String problem = reads.get() == 0
                ? "No trial balance was read."
                : firstWrong().map(Wrong::description).orElse(null);
        if (problem != null) {
            throw new IllegalStateException(problem);
        }
        return "All " + reads + " trial balances that were read during the load are zero.";
    }
}
