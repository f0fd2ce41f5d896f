package io.murmuration.actor.gateway;

import static io.murmuration.actor.gateway.GatewayFixture.failure;
import static io.murmuration.actor.gateway.GatewayFixture.result;
import static io.murmuration.actor.gateway.GatewayFixture.stateAt;
import static io.murmuration.actor.gateway.GatewayFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.gateway.GatewayFixture.Add;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Outcomes;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.ReadReady;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A caller's callback may block, even on another caller's result. */
@Timeout(60)
class CallerCompletionTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static void answerBoth(GatewayFixture fixture) {
        Propose propose = fixture.next("n2", Propose.class);
        Reply reply = new Reply.Replied(text("6"));
        List<Outcome> both = List.of(new Outcome(2, 102, reply), new Outcome(3, 103, new Reply.Replied(text("12"))));
        fixture.answer("n2", new Outcomes(propose.gatewayId(), propose.session(), both));
    }

    @Test
    void callbackCanWaitForAnotherReplyOfTheSameMessage() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec()).inSession();
        CompletableFuture<Long> second = new CompletableFuture<>();
        CompletionStage<Long> both = fixture.replica.ask(new Add(5)).thenApply(sum -> sum + result(second));
        fixture.replica.ask(new Add(6)).thenAccept(second::complete);

        answerBoth(fixture);

        assertThat(result(both)).isEqualTo(18);
    }

    @Test
    void replyThatBreaksTheCodecFailsOnlyItsOwnCaller() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec() {
                    @Override
                    public Object decode(Encoded encoded) {
                        if (encoded.equals(text("6"))) {
                            throw new AssertionError("a user's serializer");
                        }
                        return super.decode(encoded);
                    }
                })
                .inSession();
        CompletionStage<Long> first = fixture.replica.ask(new Add(5));
        CompletionStage<Long> second = fixture.replica.ask(new Add(6));

        answerBoth(fixture);

        assertThat(failure(first)).hasMessageContaining("a user's serializer");
        assertThat(result(second)).isEqualTo(12);
    }

    /** Outside an event loop, nothing detects that a thread is blocked. */
    @Test
    void callbacksOnAThreadPoolCanWaitForEachOther() throws Exception {
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            CompletionDispatcher completions = new CompletionDispatcher(pool);
            List<PendingResult> promises = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                promises.add(new PendingResult());
            }
            CompletionStage<Long> sum = promises.get(4).stage();
            for (int i = 3; i >= 0; i--) {
                CompletionStage<Long> next = sum;
                sum = promises.get(i).<Long>stage().thenApply(own -> own + result(next));
            }
            promises.forEach(promise -> completions.decided(promise, caller -> caller.complete(1L)));

            completions.tell();

            assertThat(result(sum)).isEqualTo(5);
        } finally {
            pool.shutdown();
            assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void readCallbackDoesNotBlockTheMachine() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec()).up();
        CompletableFuture<Long> later = new CompletableFuture<>();
        CompletionStage<Long> read = fixture.replica.<Long>read(sum -> sum).thenApply(sum -> sum + result(later));
        ReadIndex asked = fixture.next("n2", ReadIndex.class);
        fixture.answer("n2", new ReadReady(asked.gatewayId(), asked.id(), 17));

        fixture.machine.expectMessageClass(MachineMessage.Read.class).reader().accept(stateAt(5L, 17));
        later.complete(2L);

        assertThat(result(read)).isEqualTo(7);
    }

    @Test
    void statusCallbackDoesNotBlockTheGateway() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec());
        CompletionStage<Throwable> asked = fixture.replica
                .status()
                .thenApply((Status status) -> failure(fixture.replica.ask(new Add(1), Duration.ofMillis(50))));

        assertThat(result(asked)).isInstanceOf(NotAppliedException.class);
    }

    /** Slow callbacks may occupy all their threads, because actors and the journal use others. */
    @Test
    void blockedCallbacksDoNotOccupyPekkosDispatcher() {
        CountDownLatch end = new CountDownLatch(1);
        try {
            CompletionDispatcher completions = new CompletionDispatcher(CompletionDispatcher.threads(KIT.system()));
            for (int i = 0; i < 12; i++) {
                PendingResult promise = new PendingResult();
                CompletionStage<Void> _ = promise.stage().thenAccept(one -> awaitUninterruptibly(end));
                completions.decided(promise, caller -> caller.complete(1L));
            }

            completions.tell();
            CompletionStage<String> other =
                    CompletableFuture.supplyAsync(() -> "done", KIT.system().executionContext());

            assertThat(result(other)).isEqualTo("done");
        } finally {
            end.countDown();
        }
    }

    /** All timeouts of futures in a process share one thread. */
    @Test
    void blockedStatusCallbackOfAStalledGatewayDoesNotDelayTheNextStatus() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec());
        ActorRef<GatewayMessage> hangs =
                KIT.createTestProbe(GatewayMessage.class).ref();
        Replica<Long> replica = fixture.faceOf(hangs);
        CountDownLatch end = new CountDownLatch(1);
        try {
            CompletionStage<Void> _ = replica.status().thenAccept(status -> awaitUninterruptibly(end));

            assertThat(result(replica.status()).role()).isEqualTo("stalled");
        } finally {
            end.countDown();
        }
    }

    private static void awaitUninterruptibly(CountDownLatch end) {
        try {
            assertThat(end.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void askOnAStoppedGatewayFailsAsClosed() {
        GatewayFixture fixture = new GatewayFixture(KIT, new GatewayFixture.TextCodec());
        KIT.stop(fixture.gateway);

        assertThat(failure(fixture.another().ask(new Add(1)))).isInstanceOf(NotAppliedException.Closed.class);
    }
}
