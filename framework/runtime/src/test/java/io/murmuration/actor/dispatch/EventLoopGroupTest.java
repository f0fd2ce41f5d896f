package io.murmuration.actor.dispatch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EventLoopGroupTest {
    private final List<Throwable> uncaught = new ArrayList<>();
    private final ThreadFactory daemons = task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((which, failure) -> uncaught.add(failure));
        return thread;
    };

    @Test
    void runsTasksSubmittedWhileIdleAndWhileBusy() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(2, daemons);
        ExecutorService others = Executors.newFixedThreadPool(4);
        AtomicInteger ran = new AtomicInteger();
        // Sequential tasks expose a lost wake-up, which costs a second each. Concurrent ones fill the queue.
        for (int i = 0; i < 20_000; i++) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            loops.execute(() -> done.complete(null));
            done.get(30, SECONDS);
        }
        CountDownLatch all = new CountDownLatch(40_000);
        for (int t = 0; t < 4; t++) {
            others.execute(() -> {
                for (int i = 0; i < 10_000; i++) {
                    loops.execute(() -> {
                        ran.incrementAndGet();
                        all.countDown();
                    });
                }
            });
        }
        assertThat(all.await(30, SECONDS)).isTrue();
        assertThat(ran).hasValue(40_000);
        others.shutdown();
        loops.shutdown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
    }

    @Test
    void neitherRemotingNorOtherTasksStarveEachOther() throws Exception {
        EventLoop loop = new EventLoop(daemons);
        CountDownLatch remoting = new CountDownLatch(1_000);
        CountDownLatch others = new CountDownLatch(1_000);
        BooleanSupplier needed = () -> remoting.getCount() + others.getCount() > 0;
        repeat(loop::executeRemoting, remoting, needed);
        repeat(loop, others, needed);

        loop.start();

        assertThat(remoting.await(30, SECONDS) && others.await(30, SECONDS)).isTrue();
        loop.end();
    }

    /** Submits a task that submits the next one, so that its queue is never empty. */
    private static void repeat(Executor queue, CountDownLatch runs, BooleanSupplier needed) {
        queue.execute(() -> {
            runs.countDown();
            if (needed.getAsBoolean()) {
                repeat(queue, runs, needed);
            }
        });
    }

    @Test
    void electionsAndHeartbeatsRunBeforeAllElse() throws Exception {
        ActorTestKit kit = ActorTestKit.create(
                ConfigFactory.parseString("murmuration.loops.loops.parallelism-max = 1\npekko.actor.provider = local")
                        .withFallback(ManualTime.config()) // no stall check moves a loop
                        .withFallback(ConfigFactory.load()));
        List<String> order = new CopyOnWriteArrayList<>();
        CountDownLatch all = new CountDownLatch(4);
        Behavior<String> noting = Behaviors.receive((context, message) -> {
            order.add(context.getSelf().path().name());
            all.countDown();
            return Behaviors.same();
        });
        DispatcherSelector onLoop = DispatcherSelector.fromConfig("murmuration.loops");
        List<ActorRef<String>> actors = List.of(
                kit.spawn(noting, "log", onLoop),
                kit.spawn(noting, "machine", onLoop),
                kit.spawn(noting, ActorNames.ELECTION, onLoop),
                kit.spawn(noting, ActorNames.HEARTBEATS, onLoop));
        ActorRef<String> holding = kit.spawn(
                Behaviors.receive((context, message) -> {
                    actors.forEach(actor -> actor.tell("run"));
                    return Behaviors.same();
                }),
                "holding",
                onLoop);

        holding.tell("hold the loop");
        assertThat(all.await(30, SECONDS)).isTrue();

        assertThat(order).containsExactly(ActorNames.ELECTION, ActorNames.HEARTBEATS, "log", "machine");
        kit.shutdownTestKit();
    }

    @Test
    void exceptionOfATaskIsReportedAndTheNextTaskRuns() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Thread> next = new CompletableFuture<>();
        loops.execute(() -> {
            throw new IllegalStateException("of the first task");
        });
        loops.execute(() -> next.complete(Thread.currentThread()));
        next.get(30, SECONDS);
        assertThat(uncaught).singleElement().satisfies(e -> assertThat(e).hasMessage("of the first task"));
        loops.shutdown();
    }

    @Test
    void loopClearsTheInterruptFlagThatATaskHasSet() {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        loops.execute(() -> Thread.currentThread().interrupt());

        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
            CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
            loops.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
            return !interrupted.get(30, SECONDS);
        });
        loops.shutdown();
    }

    /** Otherwise the next task that writes to a socket would close it, as channels do on an interrupted thread. */
    @Test
    void interruptFlagOfOneTaskDoesNotReachTheNext() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        loops.execute(() -> {
            loops.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
        });

        assertThat(interrupted.get(30, SECONDS)).isFalse();
        loops.shutdown();
    }

    @Test
    void shutdownRunsAcceptedTasksAndRejectsNewOnes() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger ran = new AtomicInteger();
        loops.execute(() -> {
            try {
                go.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        for (int i = 0; i < 1_000; i++) {
            loops.execute(ran::incrementAndGet);
        }
        loops.shutdown();
        assertThat(loops.isShutdown()).isTrue();
        assertThatThrownBy(() -> loops.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        go.countDown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
        assertThat(loops.isTerminated()).isTrue();
        assertThat(ran).hasValue(1_000);
    }

    /** Callers do this when they retry while their node stops. */
    @Test
    void taskThatBlocksOnALaterTaskCompletesEvenDuringShutdown() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Void> next = new CompletableFuture<>();
        loops.execute(() -> {
            loops.execute(() -> next.complete(null));
            loops.shutdown();
            next.join();
        });

        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
        assertThat(next).isDone();
    }

    @Test
    void loopMovesToANewThreadWhenATaskBlocks() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<EventLoop> before = new CompletableFuture<>();
        CompletableFuture<EventLoop> after = new CompletableFuture<>();
        AtomicReference<Thread> thread = new AtomicReference<>();
        loops.execute(() -> {
            thread.set(Thread.currentThread());
            before.complete(EventLoop.current());
            end.join();
            after.complete(EventLoop.current());
        });
        CompletableFuture<EventLoop> next = new CompletableFuture<>();
        loops.execute(() -> next.complete(EventLoop.current()));
        EventLoop loop = before.get(30, SECONDS);
        Thread waiting = thread.get();
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> waiting.getState() == Thread.State.WAITING);
        loops.checkForStall();
        loops.checkForStall();
        loops.checkForStall();
        assertThat(next).isNotDone();

        loops.checkForStall();

        assertThat(next.get(30, SECONDS)).isSameAs(loop);
        end.complete(null);
        assertThat(after.get(30, SECONDS)).isNull();
        loops.shutdown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
    }

    @Test
    void computingTaskGetsMoreTimeThanABlockedOneBeforeTheLoopMoves() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> next = new CompletableFuture<>();
        loops.execute(() -> {
            began.complete(null);
            while (!end.isDone()) {
                Thread.onSpinWait();
            }
        });
        loops.execute(() -> next.complete(null));
        began.get(30, SECONDS);
        for (int i = 0; i < 10; i++) {
            loops.checkForStall();
        }
        assertThat(next).isNotDone();

        loops.checkForStall();

        next.get(30, SECONDS);
        end.complete(null);
        loops.shutdown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
    }

    @Test
    void everyTaskRunsOnceHoweverOftenTheThreadChanges() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        int tasks = 20_000;
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < tasks; i++) {
            boolean stays = i % 100 == 0;
            loops.execute(() -> {
                threads.add(Thread.currentThread());
                while (stays && EventLoop.current() != null) {
                    Thread.onSpinWait();
                }
                ran.incrementAndGet();
            });
        }
        // Often enough to also hit short tasks and their completion.
        while (ran.get() < tasks) {
            loops.checkForStall();
        }
        loops.shutdown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
        assertThat(ran).hasValue(tasks);
        assertThat(threads).hasSizeGreaterThan(tasks / 100);
    }

    /** It may be the last message to another node. */
    @Test
    void endOfTurnActionOfTheLastUserTaskRunsDespiteShutdown() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Void> done = new CompletableFuture<>();
        loops.execute(() -> {
            EventLoop loop = EventLoop.current();
            loop.execute(guest(() -> {
                loops.shutdown();
                loop.soon(() -> done.complete(null));
            }));
        });

        assertThat(done.get(30, SECONDS)).isNull();
    }

    @Test
    void userTaskRunsAfterQueuedTasksAndEndOfTurnActions() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        loops.execute(() -> {
            EventLoop loop = EventLoop.current();
            loop.execute(guest(() -> {
                order.add("guest");
                loop.soon(() -> done.complete(null));
            }));
            loop.execute(() -> loop.soon(() -> order.add("soon")));
            loop.execute(() -> order.add("next"));
        });
        done.get(30, SECONDS);
        assertThat(order).containsExactly("next", "soon", "guest");
        loops.shutdown();
    }

    @Test
    void userTaskIsNotStarvedByAStreamOfOtherTasks() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CompletableFuture<Void> ran = new CompletableFuture<>();
        loops.execute(new Runnable() {
            @Override
            public void run() {
                if (!ran.isDone()) {
                    loops.execute(this);
                }
            }
        });

        loops.execute(() -> EventLoop.current().execute(guest(() -> ran.complete(null))));

        ran.get(30, SECONDS);
        loops.shutdown();
        assertThat(loops.awaitTermination(30, SECONDS)).isTrue();
    }

    @Test
    void urgentTaskRunsBeforeTheNextUserTask() throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        loops.execute(() -> {
            EventLoop loop = EventLoop.current();
            loop.execute(guest(() -> {
                order.add("guest");
                loop.executeFirst(() -> order.add("urgent"));
            }));
            loop.execute(guest(() -> order.add("second guest")));
            loop.execute(guest(() -> done.complete(null)));
        });
        done.get(30, SECONDS);
        assertThat(order).containsExactly("guest", "urgent", "second guest");
        loops.shutdown();
    }

    @Test
    void severalQueuedUserTasksRunSoonerThanASingleOne() throws Exception {
        int alone = tasksBefore(1);
        int several = tasksBefore(3);
        assertThat(several).isPositive().isLessThan(alone);
    }

    /** How many tasks run before the last user task, while another task is always waiting. */
    private int tasksBefore(int guests) throws Exception {
        EventLoopGroup loops = new EventLoopGroup(1, daemons);
        CountDownLatch ran = new CountDownLatch(guests);
        AtomicInteger tasks = new AtomicInteger();
        loops.execute(() -> {
            for (int i = 0; i < guests; i++) {
                EventLoop.current().execute(guest(ran::countDown));
            }
            loops.execute(new Runnable() {
                @Override
                public void run() {
                    if (ran.getCount() > 0) {
                        tasks.incrementAndGet();
                        loops.execute(this);
                    }
                }
            });
        });
        assertThat(ran.await(30, SECONDS)).isTrue();
        loops.shutdown();
        return tasks.get();
    }

    @Test
    void endsATurnWhoseTasksHaveUsedUpItsTime() throws Exception {
        long turnNanos = 1_000_000;
        EventLoopGroup loops = new EventLoopGroup(1, daemons, turnNanos);
        List<String> order = new CopyOnWriteArrayList<>();
        CountDownLatch done = new CountDownLatch(1);

        loops.execute(() -> {
            Objects.requireNonNull(EventLoop.current()).soon(() -> order.add("flush"));
            loops.execute(() -> {
                order.add("next task");
                done.countDown();
            });
            long began = System.nanoTime();
            while (System.nanoTime() - began <= turnNanos) {
                Thread.onSpinWait();
            }
        });

        assertThat(done.await(30, SECONDS)).isTrue();
        loops.shutdown();
        assertThat(order).containsExactly("flush", "next task");
    }

    @Test
    void answersAHeartbeatBetweenTwoSlowUserTasks() throws Exception {
        long turnNanos = 1_000_000;
        EventLoop loop = new EventLoop(daemons, turnNanos);
        List<String> order = new CopyOnWriteArrayList<>();
        CountDownLatch done = new CountDownLatch(1);
        Pipe connection = Pipe.open();
        try (Pipe.SourceChannel in = connection.source();
                Pipe.SinkChannel out = connection.sink()) {
            // As with Artery, remoting reads the heartbeat, the election handles it, and remoting writes the reply.
            Runnable election = () -> loop.executeRemoting(() -> order.add("reply"));
            SelectionKey key = loop.register(in.configureBlocking(false), 0, ready -> {
                ready.interestOps(0);
                loop.executeRemoting(() -> loop.executeFirst(election));
            });
            out.write(ByteBuffer.allocate(1));
            loop.execute(guest(() -> {
                key.interestOps(SelectionKey.OP_READ);
                long began = System.nanoTime();
                while (System.nanoTime() - began <= turnNanos) {
                    Thread.onSpinWait();
                }
            }));
            loop.execute(guest(() -> order.add("second user task")));
            loop.execute(guest(done::countDown));

            loop.start();

            assertThat(done.await(30, SECONDS)).isTrue();
            assertThat(order).containsExactly("reply", "second user task");
        } finally {
            loop.end();
        }
    }

    private static EventLoop.UserTask guest(Runnable task) {
        return new EventLoop.UserTask() {
            @Override
            public void run() {
                task.run();
            }

            @Override
            public void onStall() {
                throw new AssertionError("It took long.");
            }
        };
    }

    @Test
    void theChildrenOfOneParentRunOnOneThread() throws Exception {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("murmuration.loops.loops.parallelism-min = 4")
                .withFallback(ManualTime.config()) // no stall check moves a loop
                .withFallback(ConfigFactory.load()));
        try {
            Set<Thread> all = ConcurrentHashMap.newKeySet();
            for (int g = 0; g < 32; g++) {
                ActorRef<CompletableFuture<Set<Thread>>> parent =
                        kit.spawn(parentOfThree(), DispatcherSelector.fromConfig("murmuration.loops"));
                CompletableFuture<Set<Thread>> threads = new CompletableFuture<>();
                parent.tell(threads);
                assertThat(threads.get(30, SECONDS)).hasSize(1);
                all.addAll(threads.join());
            }
            assertThat(all).hasSizeBetween(2, 4);
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static Behavior<CompletableFuture<Set<Thread>>> parentOfThree() {
        return Behaviors.setup(context -> Behaviors.receiveMessage(answer -> {
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            AtomicInteger left = new AtomicInteger(3);
            for (int i = 0; i < 3; i++) {
                context.spawn(
                                Behaviors.receiveMessage(hello -> {
                                    threads.add(Thread.currentThread());
                                    if (left.decrementAndGet() == 0) {
                                        answer.complete(threads);
                                    }
                                    return Behaviors.stopped();
                                }),
                                "child" + i,
                                DispatcherSelector.sameAsParent())
                        .tell("hello");
            }
            return Behaviors.same();
        }));
    }
}
