package io.murmuration.actor.dispatch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Waiting tasks run although application code holds every thread. */
final class ElasticPoolTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger held = new AtomicInteger();
    private final List<ElasticPool> pools = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        release.countDown();
        for (ElasticPool pool : pools) {
            pool.shutdown();
            assertThat(pool.awaitTermination(30, SECONDS)).isTrue();
        }
    }

    private ElasticPool pool(int threadsMax, long busyChecks) {
        ElasticPool pool = new ElasticPool(
                "test",
                new ElasticPool.Settings(2, threadsMax, busyChecks, true),
                ForkJoinPool.defaultForkJoinWorkerThreadFactory);
        pools.add(pool);
        return pool;
    }

    private void block() {
        held.incrementAndGet();
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void checkUntil(ElasticPool pool, Callable<Boolean> condition) {
        await().atMost(LONG).pollInterval(Duration.ofMillis(10)).until(() -> {
            pool.check();
            return condition.call();
        });
    }

    @Test
    void tasksThatKeepResubmittingThemselvesLetOthersRun() throws InterruptedException {
        ElasticPool pool = pool(2, Long.MAX_VALUE);
        CountDownLatch running = new CountDownLatch(2);
        for (int busy = 0; busy < 2; busy++) {
            pool.execute(new Runnable() {
                @Override
                public void run() {
                    running.countDown();
                    if (release.getCount() > 0) {
                        pool.execute(this);
                    }
                }
            });
        }
        running.await();
        CountDownLatch ran = new CountDownLatch(20);
        for (int other = 0; other < 20; other++) {
            pool.execute(ran::countDown);
        }

        assertThat(ran.await(30, SECONDS)).isTrue();
    }

    @Test
    void growsPastBlockedThreadsAndShrinksAgain() {
        ElasticPool pool = pool(1_024, Long.MAX_VALUE);
        for (int i = 0; i < 40; i++) {
            pool.execute(this::block);
        }

        CompletableFuture<Void> last = CompletableFuture.runAsync(() -> {}, pool);
        checkUntil(pool, () -> last.isDone() && held.get() == 40);

        assertThat(pool.parallelism()).isGreaterThan(2);
        for (int i = 0; i < ElasticPool.SHRINK_AFTER_CHECKS; i++) {
            pool.check();
        }
        assertThat(pool.parallelism()).isEqualTo(2);
        assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(LONG);
    }

    @Test
    void growsPastAThreadThatIsStillMarkedAsIdle() {
        ElasticPool pool = pool(1_024, Long.MAX_VALUE);
        Object monitor = new Object();
        pool.execute(this::block);
        await().atMost(LONG).until(() -> held.get() == 1);

        synchronized (monitor) {
            pool.execute(() -> {
                pool.execute(() -> {
                    held.incrementAndGet();
                    synchronized (monitor) {
                        held.decrementAndGet();
                    }
                });
                LockSupport.setCurrentBlocker(ForkJoinTask.getPool());
            });
            await().atMost(LONG).until(() -> held.get() == 2);

            checkUntil(pool, CompletableFuture.runAsync(() -> {}, pool)::isDone);
        }
    }

    @Test
    void runsWhatABlockedThreadQueuedForItself() {
        ElasticPool pool = pool(1_024, Long.MAX_VALUE);
        CompletableFuture<Void> inner = new CompletableFuture<>();
        pool.execute(this::block);
        await().atMost(LONG).until(() -> held.get() == 1);

        pool.execute(() -> {
            pool.execute(() -> inner.complete(null));
            block();
        });

        checkUntil(pool, inner::isDone);
    }

    @Test
    void replacesThreadsThatComputeForTooLong() {
        ElasticPool pool = pool(1_024, 5);
        for (int i = 0; i < 2; i++) {
            pool.execute(() -> {
                held.incrementAndGet();
                while (release.getCount() > 0) {
                    Thread.onSpinWait();
                }
            });
        }
        await().atMost(LONG).until(() -> held.get() == 2);

        checkUntil(pool, CompletableFuture.runAsync(() -> {}, pool)::isDone);
    }

    @Test
    void addsNoThreadsBeyondItsBoundAndLosesNoTask() {
        ElasticPool pool = pool(9, Long.MAX_VALUE);
        for (int i = 0; i < 40; i++) {
            pool.execute(this::block);
        }

        checkUntil(pool, () -> held.get() >= 8);
        for (int i = 0; i < 20; i++) {
            pool.check();
        }

        assertThat(held.get()).isLessThan(20);
        release.countDown();
        await().atMost(LONG).until(() -> held.get() == 40);
    }

    @Test
    void keepsItsSizeWhileNothingWaits() {
        ElasticPool pool = pool(1_024, 2);
        pool.execute(this::block);
        pool.execute(this::block);
        await().atMost(LONG).until(() -> held.get() == 2);

        for (int i = 0; i < 20; i++) {
            pool.check();
        }

        assertThat(pool.parallelism()).isEqualTo(2);
    }

    /** Between checks in quick succession, the threads get as little CPU time as under throttling. */
    @Test
    void doesNotTakeThreadsThatWaitForAProcessorAsBlocked() {
        ElasticPool pool = pool(1_024, Long.MAX_VALUE);
        for (int i = 0; i < 3; i++) {
            pool.execute(() -> {
                held.incrementAndGet();
                while (release.getCount() > 0) {
                    Thread.onSpinWait();
                }
            });
        }
        await().atMost(LONG).pollInterval(Duration.ofMillis(5)).until(() -> held.get() == 2);

        for (int i = 0; i < 100; i++) {
            pool.check();
        }

        assertThat(pool.parallelism()).isEqualTo(2);
    }

    @Test
    void growsPastThreadsThatBlockInNativeCode() throws IOException {
        ElasticPool pool = pool(1_024, Long.MAX_VALUE);
        try (Selector one = Selector.open();
                Selector other = Selector.open()) {
            for (Selector selector : List.of(one, other)) {
                pool.execute(new FutureTask<>(() -> held.incrementAndGet() + selector.select()));
            }
            await().atMost(LONG).until(() -> held.get() == 2);

            checkUntil(pool, CompletableFuture.runAsync(() -> {}, pool)::isDone);
        }
    }
}
