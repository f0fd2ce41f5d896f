package io.murmuration.actor.dispatch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TurnExecutorTest {
    private final EventLoop loop = new EventLoop(Thread::new);
    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final TurnExecutor executor = new TurnExecutor(pool);
    private final CompletableFuture<Boolean> blocker = new CompletableFuture<>();
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    TurnExecutorTest() throws IOException {
        loop.start();
    }

    @AfterEach
    void stop() {
        blocker.complete(true);
        loop.end();
        pool.shutdown();
    }

    @Test
    void theTasksOfOneTurnWakeOneThread() throws Exception {
        List<Runnable> submitted = new CopyOnWriteArrayList<>();
        List<Integer> ran = new CopyOnWriteArrayList<>();
        TurnExecutor counted = new TurnExecutor(new ForwardingExecutor(pool) {
            @Override
            public void execute(Runnable task) {
                submitted.add(task);
                // Holds the loop, so that its timer cannot fire on a slow machine.
                CompletableFuture.runAsync(task, pool).join();
            }
        });

        loop.execute(() -> {
            IntStream.range(0, 5).forEach(i -> counted.execute(() -> ran.add(i)));
            loop.soon(() -> done.complete(true));
        });

        done.get(30, SECONDS);
        assertThat(ran).containsExactly(0, 1, 2, 3, 4);
        assertThat(submitted).hasSize(1);
        assertThat(loop.timers().isEmpty()).isTrue();
    }

    @Test
    void blockedTasksHoldUpNoOther() throws Exception {
        inOneTurn(blocker::join, blocker::join, () -> done.complete(EventLoop.current() == null));

        assertThat(done.get(30, SECONDS)).isTrue();
    }

    @Test
    void aBlockedTaskHoldsUpNoReplyToTheLoop() throws Exception {
        inOneTurn(() -> loop.execute(() -> done.complete(true)), blocker::join);

        assertThat(done.get(30, SECONDS)).isTrue();
    }

    @Test
    void theEndOfARoundFollowsTheCallersNextRequests() throws Exception {
        List<String> ran = new CopyOnWriteArrayList<>();
        UserCodeExecutor callers = new UserCodeExecutor(pool, 1, () -> 0);

        loop.execute(() -> {
            loop.executeWhenIdle(() -> done.complete(ran.add("end")));
            callers.execute(() -> loop.execute(() -> ran.add("request")));
        });

        done.get(30, SECONDS);
        assertThat(ran).containsExactly("request", "end");
    }

    @Test
    void anInterruptDoesNotReachTheNextTask() throws Exception {
        inOneTurn(() -> Thread.currentThread().interrupt(), () -> done.complete(Thread.interrupted()));

        assertThat(done.get(30, SECONDS)).isFalse();
    }

    @Test
    void anAcceptedTaskRunsDespiteAShutdown() throws Exception {
        loop.execute(() -> {
            executor.execute(() -> done.complete(true));
            executor.shutdown();
        });

        assertThat(done.get(30, SECONDS)).isTrue();
    }

    private void inOneTurn(Runnable... tasks) {
        loop.execute(() -> List.of(tasks).forEach(executor::execute));
    }
}
