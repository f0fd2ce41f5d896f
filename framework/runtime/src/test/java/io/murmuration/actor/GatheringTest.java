package io.murmuration.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.model.Encoded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A timer cannot fire during a task of its loop, so what a task sees does not depend on the machine's speed. */
final class GatheringTest {
    private final EventLoop loop = new EventLoop(Thread::new);
    private final TestInbox<GatewayMessage> gateway = TestInbox.create();
    private final AtomicLong now = new AtomicLong();
    private final RequestInbox inbox = new RequestInbox(gateway.getRef()::tell, 1 << 30, now::get);

    GatheringTest() throws IOException {
        loop.start();
    }

    @AfterEach
    void endLoop() {
        loop.end();
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    private static GatewayMessage.Asked command(long askedAt) {
        return new GatewayMessage.Ask(new Encoded(0, "", new byte[0]), askedAt, 0, new PendingResult());
    }

    /** Answers that many callers, and returns how many commands, that far apart, it takes to notify the Gateway. */
    private int commandsUntilNotified(int answered, long apartNanos) {
        return onLoop(() -> {
            inbox.answering(answered);
            int offered = 0;
            while (!gateway.hasMessages()) {
                inbox.offer(command(now.addAndGet(apartNanos)));
                offered++;
            }
            gateway.receiveMessage();
            inbox.read(asked -> {});
            return offered;
        });
    }

    @Test
    void waitsForAsManyRequestsAsWereAnswered() {
        assertThat(commandsUntilNotified(20, 0)).isEqualTo(20);
        assertThat(commandsUntilNotified(Gathering.ANSWERS_MIN - 1, 0)).isOne();
        assertThat(commandsUntilNotified(10_000, 0)).isEqualTo(Gathering.AWAITED_MAX);
    }

    @Test
    void backsOffWhileRequestsTrickleInAndResumesWhenTheyComeInBursts() {
        List<Integer> gathered = IntStream.range(0, 300)
                .filter(round -> commandsUntilNotified(10, 40_000) > 1)
                .boxed()
                .toList();
        assertThat(gathered).containsExactly(0, 2, 6, 14, 30, 62, 126, 190, 254);

        IntStream.range(0, Gathering.SKIPS_MAX).forEach(round -> commandsUntilNotified(10, 0));
        assertThat(commandsUntilNotified(10, 0)).isEqualTo(10);
    }

    @Test
    void requestsWithinHalfOfASlowRoundAreABurst() {
        for (int round = 0; round < 10; round++) {
            now.addAndGet(1_000_000);
            assertThat(commandsUntilNotified(10, 40_000)).isEqualTo(10);
        }
    }

    /** Advances the clock, lets the gathering's timer fire, and returns whether the Gateway is notified. */
    private boolean isNotifiedAfter(long nanos) {
        now.addAndGet(nanos);
        for (int tick = 0; tick < 2; tick++) {
            CompletableFuture<Boolean> fired = new CompletableFuture<>();
            loop.timers().start(() -> fired.complete(true));
            fired.join();
        }
        return gateway.hasMessages();
    }

    private void answerAfterARoundOf(long nanos) {
        now.addAndGet(nanos);
        CompletableFuture.runAsync(() -> inbox.answering(200), loop).join();
    }

    @Test
    void waitsForSlowCallersButReleasesALoneRequestAfterAShortGap() {
        answerAfterARoundOf(10_000_000);
        assertThat(isNotifiedAfter(3_000_000)).isFalse();
        inbox.offer(command(now.get()));
        assertThat(isNotifiedAfter(499_000)).isFalse();
        assertThat(isNotifiedAfter(1_000)).isTrue();
    }

    @Test
    void aRequestBetweenTheLastTimerAndTheReadDoesNotProlongTheGathering() {
        answerAfterARoundOf(10_000_000);
        inbox.offer(command(now.get()));
        assertThat(isNotifiedAfter(500_000)).isTrue();
        inbox.offer(command(now.get()));
        gateway.receiveMessage();
        CompletableFuture.runAsync(() -> inbox.read(asked -> {}), loop).join();

        inbox.offer(command(now.get()));

        assertThat(gateway.hasMessages()).isTrue();
    }

    @Test
    void aSteadyStreamIsHeldForTwentyMillisecondsAtMost() {
        answerAfterARoundOf(60_000_000_000L);
        int held = 0;
        do {
            inbox.offer(command(now.get()));
            held++;
        } while (!isNotifiedAfter(400_000));
        assertThat(held).isEqualTo(50);
    }

    @Test
    void holdsNoLocalRead() {
        boolean notified = onLoop(() -> {
            inbox.answering(20);
            inbox.offer(new GatewayMessage.Read(context -> 0, true, 0, 0, new PendingResult()));
            return gateway.hasMessages();
        });

        assertThat(notified).isTrue();
    }

    @Test
    void holdsNothingOutsideAnEventLoop() {
        inbox.answering(20);
        inbox.offer(command(0));

        assertThat(gateway.hasMessages()).isTrue();
    }

    @Test
    void leavesNoRequestBehindHoweverManyCallersReturn() throws InterruptedException {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        AtomicInteger arrived = new AtomicInteger();
        Semaphore released = new Semaphore(0);
        List<Gathering> self = new ArrayList<>();
        Runnable read = () -> {
            self.get(0).end();
            released.release(arrived.getAndSet(0));
        };
        Gathering gathering = new Gathering(() -> loop.execute(read), System::nanoTime);
        self.add(gathering);

        for (int round = 0; round < 300; round++) {
            int answered = 4 + random.nextInt(4);
            int returning = 1 + random.nextInt(8);
            loop.execute(() -> gathering.answering(answered));
            for (int caller = 0; caller < returning; caller++) {
                arrived.incrementAndGet();
                if (!gathering.holds(System.nanoTime())) {
                    loop.execute(read);
                }
            }

            assertThat(released.tryAcquire(returning, 30, TimeUnit.SECONDS))
                    .as("round %d of seed %d", round, seed)
                    .isTrue();
        }
    }
}
