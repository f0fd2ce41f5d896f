package io.murmuration.actor.dispatch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class UserCodeExecutorTest {
    private final EventLoopGroup loops = new EventLoopGroup(1, Thread::new);
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final UserCodeExecutor userCode = new UserCodeExecutor(task -> new Thread(task).start(), 2, now::get);

    @AfterEach
    void stop() {
        loops.shutdown();
    }

    /** Whether this user code runs on the event loop itself when the loop submits it. */
    private boolean isOnTheLoop(UserCodeExecutor userCode, Runnable code) throws Exception {
        CompletableFuture<Boolean> here = new CompletableFuture<>();
        loops.execute(() -> userCode.execute(() -> {
            boolean onLoop = EventLoop.current() != null;
            code.run();
            here.complete(onLoop);
        }));
        return here.get(30, SECONDS);
    }

    private boolean isOnTheLoop(long nanos) throws Exception {
        return isOnTheLoop(userCode, () -> now.addAndGet(nanos));
    }

    @Test
    void userCodeRunsOnTheSubmittingLoopOrElseOnThePool() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        userCode.execute(() -> thread.complete(Thread.currentThread()));

        assertThat(thread.get(30, SECONDS)).isNotSameAs(Thread.currentThread());
        assertThat(isOnTheLoop(0)).isTrue();
    }

    @Test
    void userCodeMovesToThePoolForAWhileAfterThreeSlowTasks() throws Exception {
        for (long nanos : new long[] {1, 1, 0, 1, 1, 1}) {
            assertThat(isOnTheLoop(UserCodeExecutor.SLOW_NANOS + nanos)).isTrue();
        }

        assertThat(isOnTheLoop(UserCodeExecutor.FALLBACK_NANOS - 1)).isFalse();
        assertThat(isOnTheLoop(1)).isFalse();
        assertThat(isOnTheLoop(0)).isTrue();
    }

    @Test
    void userCodeMovesToThePoolWhenATaskBlocks() throws Exception {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> began = new CompletableFuture<>();
        loops.execute(() -> userCode.execute(() -> {
            began.complete(null);
            end.join();
        }));
        began.get(30, SECONDS);
        for (int i = 0; i < 11; i++) {
            loops.checkForStall();
        }

        assertThat(isOnTheLoop(0)).isFalse();
        end.complete(null);
    }

    @Test
    void userCodeOfOtherGroupsAlsoLeavesTheLoopWhenATaskBlocks() throws Exception {
        UserCodeExecutor others = new UserCodeExecutor(task -> new Thread(task).start(), 2, now::get);
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Boolean> queuedOnLoop = new CompletableFuture<>();
        loops.execute(() -> {
            userCode.execute(() -> {
                began.complete(null);
                end.join();
            });
            others.execute(() -> queuedOnLoop.complete(EventLoop.current() != null));
        });
        began.get(30, SECONDS);

        for (int i = 0; i < 11; i++) {
            loops.checkForStall();
        }

        assertThat(queuedOnLoop.get(30, SECONDS)).isFalse();
        assertThat(isOnTheLoop(others, () -> now.addAndGet(UserCodeExecutor.FALLBACK_NANOS)))
                .isFalse();
        assertThat(isOnTheLoop(others, () -> {})).isTrue();
        end.complete(null);
    }

    @Test
    void userCodeLeavesABusyLoopIfThereAreEnoughCores() throws Exception {
        UserCodeExecutor ofMany = new UserCodeExecutor(task -> new Thread(task).start(), 4, now::get);
        CompletableFuture<Boolean> free = new CompletableFuture<>();
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        loops.execute(() -> {
            ofMany.execute(() -> free.complete(EventLoop.current() != null));
            ofMany.execute(() -> busy.complete(EventLoop.current() != null));
        });

        assertThat(free.get(30, SECONDS)).isTrue();
        assertThat(busy.get(30, SECONDS)).isFalse();
    }
}
