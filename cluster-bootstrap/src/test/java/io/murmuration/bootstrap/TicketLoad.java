package io.murmuration.bootstrap;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmNode;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Requests {@link Tickets} through a client, with the default timeout and no retries, and records every outcome. */
final class TicketLoad {
    private static final int IN_FLIGHT = 4;
    /** At full speed the load would starve the starting JVMs of CPU. */
    private static final Executor PACED = CompletableFuture.delayedExecutor(20, MILLISECONDS);

    private final JvmNode client;
    private final Tickets start;
    private final Queue<Tickets> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger running = new AtomicInteger(IN_FLIGHT);
    private volatile boolean stopped;

    /** Waits until the client reaches the group, and then until the load is under way. */
    TicketLoad(JvmNode client) {
        this.client = client;
        this.start = read();
        for (int i = 0; i < IN_FLIGHT; i++) {
            next();
        }
        awaitProgress();
    }

    private void next() {
        if (stopped) {
            running.decrementAndGet();
            return;
        }
        var _ = client.ask("issue")
                .thenAccept(this::record)
                .whenCompleteAsync(
                        (none, gone) -> {
                            if (gone != null) {
                                failures.add(gone.toString());
                                stopped = true;
                            }
                            next();
                        },
                        PACED);
    }

    private void record(String answer) {
        if (answer.startsWith("!")) {
            failures.add(answer);
        } else {
            acknowledged.add(Tickets.parse(answer));
        }
    }

    private Tickets read() {
        return Tickets.parse(TallyNodes.answer(client, "read"));
    }

    /** The group's state before the first request. */
    Tickets start() {
        return start;
    }

    /** The replies so far, in the order of issue. */
    List<Tickets> acknowledged() {
        return acknowledged.stream()
                .sorted(Comparator.comparingLong(Tickets::count))
                .toList();
    }

    /** Waits for further replies, and checks that no request has failed. */
    void awaitProgress() {
        int wanted = acknowledged.size() + 5 * IN_FLIGHT;
        await().atMost(TallyNodes.LONG).until(() -> acknowledged.size() >= wanted || !failures.isEmpty());
        assertThat(failures).as("failed commands").isEmpty();
    }

    /** Stops, checks that the group has applied each request exactly once, and returns its state. */
    Tickets finish() {
        awaitProgress();
        stopped = true;
        await().atMost(TallyNodes.LONG).until(() -> running.get() == 0);
        assertThat(failures).as("failed commands").isEmpty();
        Tickets previous = start;
        for (Tickets ticket : acknowledged()) {
            assertThat(ticket.count()).isEqualTo(previous.count() + 1);
            assertThat(ticket.token()).isGreaterThan(previous.token());
            previous = ticket;
        }
        assertThat(read()).isEqualTo(previous);
        return previous;
    }
}
