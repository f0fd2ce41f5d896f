package io.murmuration.testkit.sim.shards;

import io.murmuration.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What the receivers of a service's effects have seen. Not thread-safe. */
final class Receipts {
    /**
     * One call of a handler.
     *
     * @param result what it has returned, or null
     */
    record Receipt(
            UUID group,
            Delivery delivery,
            long at,
            Object effect,
            @Nullable Object result) {}

    final List<Receipt> all = new ArrayList<>();

    private @Nullable UUID running;

    /** Runs a job of a group's handlers. */
    void run(@Nullable UUID group, Runnable job) {
        running = group;
        job.run();
    }

    void add(Delivery delivery, long at, Object effect, @Nullable Object result) {
        all.add(new Receipt(Objects.requireNonNull(running), delivery, at, effect, result));
    }
}
