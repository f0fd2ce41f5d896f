package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idle workers take turns, so a job costs a few commands however many of them wait. */
final class WorkerQueuesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Replica<JobQueue> jobs =
            TestNode.NODE.start(Group.of("jobs-" + UUID.randomUUID(), JobQueue.machine()));
    private final AtomicInteger commands = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile CompletableFuture<Void> replies = CompletableFuture.completedFuture(null);
    private final Spy spy = new Spy(jobs, (method, result) -> {
        (method.equals("ask") ? commands : reads).incrementAndGet();
        return method.equals("ask") ? replies.thenCompose(released -> result) : result;
    });
    private final Calls.Call take = Calls.commandWhen(
            JobQueue.Take.class,
            any -> new JobQueue.Length(),
            length -> length > 0,
            new WorkerQueues(TestNode.NODE.system().executionContext()));
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();
    private final List<Object> taken = new CopyOnWriteArrayList<>();

    @BeforeEach
    void awaitLeader() {
        jobs.ready().toCompletableFuture().join();
    }

    @AfterEach
    void leave() {
        exchanges.forEach(Exchange::interrupt);
    }

    private CompletionStage<Optional<?>> take(Duration wait) {
        Exchange exchange = new Exchange(
                spy.client(),
                Caller.of(Access.OPEN, HttpRequest.create()),
                new Exchange.Options(null, wait, false, KnownVersions.NONE),
                new CallTimeout(LONG, false),
                null);
        exchanges.add(exchange);
        return take.run(exchange, new JobQueue.Take()).thenApply(answer -> (Optional<?>) answer.value());
    }

    private void work() {
        var _ = take(LONG).thenAccept(job -> {
            job.ifPresent(taken::add);
            work();
        });
    }

    private void submit() {
        jobs.ask(new JobQueue.Submit("job"), LONG).toCompletableFuture().join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tenJobsForAHundredWorkersCostAFewCommandsEach(boolean inABurst) {
        IntStream.range(0, 100).forEach(worker -> work());
        for (int job = 1; job <= 10; job++) {
            submit();
            int awaited = inABurst && job < 10 ? 0 : job;
            await().atMost(LONG)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> taken.size() >= awaited);
        }
        spy.awaitWaiters(1);

        assertThat(taken).hasSize(10).doesNotHaveDuplicates();
        assertThat(commands).hasValueBetween(10, 30);
    }

    @Test
    void aBacklogIsTakenInGrowingRounds() {
        IntStream.range(0, 100).forEach(job -> submit());
        // Otherwise the first worker could take job after job before the others arrive.
        replies = new CompletableFuture<>();
        IntStream.range(0, 100).forEach(worker -> work());
        replies.complete(null);

        await().atMost(LONG).until(() -> taken.size() == 100);
        assertThat(reads).hasValueLessThan(50);
    }

    @Test
    void aWorkerThatLeavesOrTimesOutPassesOnItsTurn() {
        var head = take(LONG);
        var second = take(LONG);
        var impatient = take(Duration.ofMillis(300));
        var patient = take(LONG);
        exchanges.get(1).interrupt();
        exchanges.get(0).interrupt();

        assertThat(impatient).succeedsWithin(LONG).matches(Optional::isEmpty);
        submit();
        assertThat(patient).succeedsWithin(LONG).matches(Optional::isPresent);
        assertThat(head).failsWithin(LONG);
        assertThat(second).failsWithin(LONG);
        assertThat(commands).hasValue(2);
        spy.awaitWaiters(0);
    }
}
