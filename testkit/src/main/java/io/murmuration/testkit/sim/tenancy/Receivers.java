package io.murmuration.testkit.sim.tenancy;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The tenants' receivers of webhooks. Each is down until it is opened. Not thread-safe. */
final class Receivers {
    private final Set<String> open = new HashSet<>();
    private final Map<String, Set<Billing.Webhook>> received = new HashMap<>();

    /** A receiver that is down refuses some webhooks, and lets the others time out. */
    CompletionStage<?> receive(Billing.Webhook webhook) {
        if (open.contains(webhook.tenant())) {
            receivedBy(webhook.tenant()).add(webhook);
            return CompletableFuture.completedFuture(null);
        }
        return webhook.number() % 4 == 0
                ? new CompletableFuture<>()
                : CompletableFuture.failedFuture(new IOException("Connection refused"));
    }

    void open(String tenant) {
        open.add(tenant);
    }

    void close(String tenant) {
        open.remove(tenant);
    }

    /** In the order of their first delivery. */
    Set<Billing.Webhook> receivedBy(String tenant) {
        return received.computeIfAbsent(tenant, first -> new LinkedHashSet<>());
    }
}
