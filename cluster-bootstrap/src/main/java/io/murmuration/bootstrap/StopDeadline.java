package io.murmuration.bootstrap;

import io.murmuration.pekko.ForcedTermination;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's ActorSystem terminate in a bounded time once its shutdown has begun. Thread-safe.
 *
 * <p>Pekko waits without a timeout for each actor, which may be blocked in application code, and for Artery's streams.
 * Artery aborts those in no fixed order. If the inbound control stream ends first, the outbound ones complete normally
 * instead: each half-closes its connection, and waits for the peer to close the other half.
 */
final class StopDeadline {
    private static final Logger LOG = LoggerFactory.getLogger(StopDeadline.class);
    private static final String LAST_PHASE = CoordinatedShutdown.PhaseActorSystemTerminate();
    private static final Duration ACTORS_TIMEOUT = Duration.ofSeconds(2);

    /** Longer than the journal waits for its last writes. */
    private static final Duration CALLBACKS_TIMEOUT = Duration.ofSeconds(9);

    private static final Duration PORTS_TIMEOUT = Duration.ofSeconds(1);

    /** The guardians can be stopped directly, and the provider's termination future is a promise. */
    private static final PekkoAssumption FORCES = new PekkoAssumption(
            "end a shutdown that hangs", "The node may keep its ports and its data directory until the process exits.");

    private final ExtendedActorSystem system;
    private final CompletableFuture<?> terminated;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CompletableFuture<Done> inLastPhase = new CompletableFuture<>();
    private final CompletableFuture<Done> released = new CompletableFuture<>();

    /** Also bounds the last phase of a shutdown that the node did not begin, as after SIGTERM or its removal. */
    StopDeadline(ActorSystem<?> typed) {
        this.system = (ExtendedActorSystem) typed.classicSystem();
        // Users see the typed system's future. It may complete after the classic one, or earlier if they cancel it.
        this.terminated = CompletableFuture.allOf(
                system.getWhenTerminated().toCompletableFuture(),
                typed.getWhenTerminated().toCompletableFuture());
        CoordinatedShutdown.get(system).addTask(LAST_PHASE, "murmuration-stop-deadline", () -> {
            inLastPhase.complete(Done.done());
            if (system.settings().config().getBoolean("pekko.coordinated-shutdown.terminate-actor-system")) {
                var _ = begin();
            }
            return inLastPhase;
        });
    }

    /**
     * Starts the deadline unless it runs. The stage completes when the system has terminated and its ports are free.
     */
    CompletionStage<Done> begin() {
        if (begun.compareAndSet(false, true)) {
            // The system's own scheduler and threads end with it.
            new Thread(this::run, "murmuration-stop-deadline").start();
        }
        return released.copy();
    }

    private void run() {
        try {
            awaitTermination();
            Ports.awaitFree(system.settings().config(), PORTS_TIMEOUT);
            released.complete(Done.done());
        } catch (TimeoutException | RuntimeException failure) {
            released.completeExceptionally(failure);
        }
    }

    private void awaitTermination() throws TimeoutException {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        Duration last = Duration.ofNanos(shutdown.timeout(LAST_PHASE).toNanos());
        Duration earlier = Duration.ofNanos(shutdown.totalTimeout().toNanos()).minus(last);
        var _ = completes(CompletableFuture.anyOf(inLastPhase, terminated), earlier);
        if (completes(terminated, last)) {
            return;
        }
        String node = system.settings().config().getString("murmuration.node");
        FORCES.check(() -> {
            ForcedTermination.stopActors(system);
            return true;
        });
        LOG.info("[{}] closes its connections and stops all actors (the graceful shutdown timed out)", node);
        if (completes(terminated, ACTORS_TIMEOUT)) {
            return;
        }
        FORCES.check(() -> {
            ForcedTermination.abandonActors(system);
            return true;
        });
        LOG.warn(
                "[{}] no longer waits for its actors to stop. Look in a thread dump for a fold, an actor or a disk"
                        + " write that blocks.",
                node);
        if (!completes(terminated, CALLBACKS_TIMEOUT)) {
            throw new TimeoutException("Node " + node + " may still hold its data directory, because its disk or a"
                    + " termination callback of its ActorSystem blocks. Restart the process.");
        }
    }

    private static boolean completes(CompletableFuture<?> future, Duration timeout) {
        return future.handle((result, failure) -> true)
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }
}
