package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Slow work finishes on real threads, while a leader that hangs is replaced. A stall takes 2 s. */
@Tag("slow")
@Tag("alone")
final class SlowFoldsIT {
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final AtomicInteger GROUPS = new AtomicInteger();
    private static LocalCluster cluster;

    private final List<Replica<?>> replicas = new ArrayList<>();
    private final AtomicInteger computations = new AtomicInteger();
    private final AtomicInteger hangs = new AtomicInteger();
    private final AtomicBoolean hung = new AtomicBoolean();
    private final CompletableFuture<Long> release = new CompletableFuture<>();
    private Replica<?> leader;
    private long term;

    sealed interface Work {}

    record Block(int millis) implements Work, Command<Long> {}

    record Compute(int millis) implements Work, Command<Long> {}

    record HangOnce() implements Work, Command<Long> {}

    record Hang() implements Work, Command<Long> {}

    record HangLater() implements Work, Command<Void> {}

    record Schedule(int timers, int millis) implements Work, Command<Void> {}

    record Count(int millis) implements Query<Long> {}

    record Endless() implements Query<Long> {}

    record AlsoEndless() implements Query<Long> {}

    @BeforeAll
    static void startNodes(@TempDir Path directory) {
        cluster = new LocalCluster(directory, 3);
        Stream.of(1, 2, 3).forEach(n -> cluster.start(n, "disk"));
    }

    @AfterAll
    static void stopNodes() {
        cluster.close();
    }

    @BeforeEach
    void startGroup() {
        Group<?> group = Group.of(
                "slow" + GROUPS.incrementAndGet(),
                Entities.startingFrom(0L, Work.class, work -> "one")
                        .fold(Block.class, (count, block) -> after(block.millis(), count + 1))
                        .fold(Compute.class, this::compute)
                        .fold(HangOnce.class, (count, hang) -> hung.getAndSet(true) ? count + 1 : release.join())
                        .fold(Hang.class, (count, hang) -> {
                            hangs.incrementAndGet();
                            return count + 1 + release.join();
                        })
                        .on(
                                HangLater.class,
                                (count, later, meta) ->
                                        Applied.of(count).schedule("hang", Duration.ofMillis(300), new Hang()))
                        .on(Schedule.class, (count, schedule, meta) -> schedule(count, schedule))
                        .answering(Count.class, query -> "one", (count, query) -> after(query.millis(), count))
                        .answering(Endless.class, query -> "one", (count, query) -> hang())
                        .answering(AlsoEndless.class, query -> "one", (count, query) -> hang())
                        .build());
        Stream.of(1, 2, 3).forEach(n -> replicas.add(cluster.node(n).start(group)));
        leader = replicas.get(0);
        join(leader.ask(new Schedule(0, 0), LONG));
        join(leader.admin().transferLeadership("n1", LONG));
        join(leader.ask(new Schedule(0, 0), LONG));
        term = join(leader.status()).term();
    }

    /** Stands for application code that waits for a slow disk or service. */
    private static long after(int millis, long value) {
        return new CompletableFuture<Long>()
                .completeOnTimeout(value, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    private long hang() {
        hangs.incrementAndGet();
        return release.join();
    }

    private long compute(long count, Compute compute) {
        computations.incrementAndGet();
        CompletableFuture<Long> end =
                new CompletableFuture<Long>().completeOnTimeout(count + 1, compute.millis(), TimeUnit.MILLISECONDS);
        while (!end.isDone()) {
            Thread.onSpinWait();
        }
        return end.join();
    }

    private static Applied<Long, Void> schedule(long count, Schedule schedule) {
        Applied<Long, Void> result = Applied.of(count);
        for (int each = 0; each < schedule.timers(); each++) {
            result = result.schedule("report" + each, Duration.ofMillis(300), new Block(schedule.millis()));
        }
        return result;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private long count() {
        return join(replicas.get(1).query(new Count(0), LONG));
    }

    @Test
    void aFoldThatComputesRunsOnceUnderOneLeader() {
        assertThat(join(leader.ask(new Compute(4_000), LONG))).isOne();

        assertThat(computations).hasValue(1);
        assertThat(join(leader.status()).term()).isEqualTo(term);
    }

    @Test
    void aTimerThatBlocksIsNamedAndFinishes() {
        join(leader.ask(new Schedule(1, 3_000), LONG));

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(join(leader.explain()).findings())
                        .anySatisfy(
                                finding -> assertThat(finding.message()).contains("Block for the timer", "report0")));
        await().atMost(LONG).until(() -> count() == 1);
        assertThat(join(leader.status()).term()).isLessThanOrEqualTo(term + 3);
    }

    @Test
    void aLeaderThatHangsIsReplaced() {
        CompletionStage<Long> hanging = replicas.get(1).ask(new HangOnce(), LONG);
        try {
            await().atMost(LONG).untilTrue(hung);
            assertThat(join(replicas.get(1).ask(new Block(0), Duration.ofSeconds(8))))
                    .isOne();
        } finally {
            release.complete(0L);
        }
        assertThat(join(hanging)).isEqualTo(2);
    }

    @Test
    void aCommandThatBlocksOnEveryMemberFinishes() {
        assertThat(join(replicas.get(1).ask(new Block(3_000), LONG))).isOne();
    }

    @Test
    void aCommandThatNeverReturnsCostsOneMember() {
        try {
            for (Replica<?> caller : replicas.subList(1, 3)) {
                assertThat(caller.ask(new Hang(), LONG))
                        .failsWithin(Duration.ofSeconds(25))
                        .withThrowableThat()
                        .withMessageContaining("its fold has not returned on n1");
            }
            assertOnlyTheFirstHangs("$Hang has run");
        } finally {
            release.complete(0L);
        }
    }

    @Test
    void aTimerThatNeverReturnsCostsOneMemberAndIsKept() {
        try {
            join(leader.ask(new HangLater(), LONG));
            await().atMost(LONG).until(() -> hangs.get() > 0);
            // The next leader tries a parked timer again within this time.
            await().during(Duration.ofSeconds(10))
                    .atMost(Duration.ofSeconds(15))
                    .untilAsserted(() -> assertThat(hangs).hasValue(1));
            assertOnlyTheFirstHangs("$Hang for the timer");
        } finally {
            release.complete(0L);
        }
        await().atMost(LONG).until(() -> count() == 2);
    }

    @Test
    void aNodeWhoseQueryNeverReturnsForwardsOthersEachToOneMember() {
        Replica<?> stuck = replicas.get(1);
        try {
            var _ = stuck.query(new Endless(), LONG);
            await().atMost(LONG).until(() -> hangs.get() == 1);
            assertThat(count()).isZero();

            assertThat(stuck.query(new AlsoEndless(), Duration.ofSeconds(4)))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("its own function is still running");

            assertThat(hangs).hasValue(2);
            assertThat(join(stuck.ask(new Block(0), LONG))).isOne();
        } finally {
            release.complete(0L);
        }
    }

    @Test
    void aTypeOfQueryThatOccupiesAQuorumSparesTheLastMember() {
        try {
            for (Replica<?> follower : replicas.subList(1, 3)) {
                var _ = follower.query(new Endless(), LONG);
            }
            for (Replica<?> follower : replicas.subList(1, 3)) {
                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertThat(join(follower.explain()).describe()).contains("$Endless has run"));
            }

            assertThat(leader.query(new Endless(), Duration.ofSeconds(5)))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("have not returned on n2, n3");

            assertThat(join(leader.ask(new Block(0), LONG))).isOne();
            assertThat(count()).isOne();
        } finally {
            release.complete(0L);
        }
        await().atMost(LONG).ignoreExceptions().until(() -> join(leader.query(new Endless(), LONG)) == 0);
    }

    private void assertOnlyTheFirstHangs(String name) {
        assertThat(join(replicas.get(1).ask(new Block(0), LONG))).isOne();
        assertThat(hangs).hasValue(1);
        assertThat(join(leader.explain()).findings())
                .anySatisfy(finding -> assertThat(finding.message()).contains(name, "restart this node"));
    }

    @Test
    void aLeaderWithManySlowTimersIsNotStalled() {
        join(leader.ask(new Schedule(25, 200), LONG));

        assertHealthyUntil(() -> count() == 25);
    }

    @Test
    void aLeaderWithManySlowQueriesIsNotStalled() {
        CompletableFuture<?> queries = CompletableFuture.allOf(
                Stream.generate(() -> leader.query(new Count(200), LONG).toCompletableFuture())
                        .limit(25)
                        .toArray(CompletableFuture<?>[]::new));
        join(leader.explain());
        CompletionStage<Long> command = leader.ask(new Block(0), LONG);

        assertHealthyUntil(queries::isDone);
        assertThat(queries).isCompleted();
        assertThat(join(command)).isOne();
    }

    @Test
    void aLeaderKeepsItsRoleThroughQueriesOfMoreThanAnElectionTimeout() {
        for (int each = 0; each < 6; each++) {
            join(leader.query(new Count(900), LONG));
        }

        assertThat(join(leader.status()).term()).isEqualTo(term);
    }

    private void assertHealthyUntil(Supplier<Boolean> done) {
        List<Finding> findings = new ArrayList<>();
        await().atMost(LONG).until(() -> {
            findings.addAll(join(leader.explain()).findings());
            return done.get();
        });
        assertThat(findings)
                .noneMatch(finding -> finding.kind() == Finding.Kind.STALLED
                        || finding.message().contains("stuck"));
        assertThat(join(leader.status()).term()).isEqualTo(term);
    }
}
