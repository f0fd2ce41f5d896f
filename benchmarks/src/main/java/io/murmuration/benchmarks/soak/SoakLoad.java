package io.murmuration.benchmarks.soak;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The loads that prepare and measure a {@link SoakCluster}, with a bounded number in flight. Not thread-safe. */
final class SoakLoad {
    static final int IN_FLIGHT = 1_024;

    final SoakModel model;
    final SoakClient client;
    private final SoakCluster cluster;
    private final int accounts;

    SoakLoad(SoakCluster cluster, ShardedService service, int accounts, Duration timeout, SoakVerdict verdict) {
        this.cluster = cluster;
        this.accounts = accounts;
        this.model = new SoakModel(accounts, System.nanoTime(), verdict);
        this.client = new SoakClient((key, deposit) -> service.ask(key, deposit, timeout), model, verdict, timeout);
    }

    void createAccounts() throws InterruptedException {
        sendAll("the creation of the accounts", accounts, slot -> client.sendUntilApplied(model.create(slot)));
    }

    /** Returns the successful commands per second. */
    double capacity(Duration time) {
        double capacity = closedLoop(time, () -> client.send(model.next()));
        check(capacity > 0, "No command succeeded while the capacity was measured.");
        return capacity;
    }

    /** Returns the successful requests per second. */
    double closedLoop(Duration time, Supplier<CompletionStage<?>> request) {
        return cluster.await("a closed loop", new ClosedLoop(request).run(IN_FLIGHT, time))
                .perSecond();
    }

    /** Sends commands at a rate, and omits those for which there is no room. */
    void addKeys(long rate, Duration time) throws InterruptedException {
        Semaphore room = new Semaphore(IN_FLIGHT);
        OpenLoop.pace(System.nanoTime(), rate, offset -> offset < time.toNanos(), due -> {
            if (room.tryAcquire()) {
                CompletionStage<?> _ = client.send(model.next()).whenComplete((reply, failure) -> room.release());
            }
        });
        cluster.until(() -> "the last keys", () -> room.availablePermits() == IN_FLIGHT);
    }

    /** The client reports the outcomes to the model and the verdict. */
    void sendAll(String what, int count, IntFunction<CompletionStage<?>> request) throws InterruptedException {
        Semaphore room = new Semaphore(IN_FLIGHT);
        for (int number = 0; number < count; number++) {
            if (!room.tryAcquire(1, TimeUnit.SECONDS)) {
                cluster.until(() -> what, room::tryAcquire);
            }
            CompletionStage<?> _ = request.apply(number).whenComplete((reply, failure) -> room.release());
        }
        cluster.until(() -> what, () -> room.availablePermits() == IN_FLIGHT);
    }
}
