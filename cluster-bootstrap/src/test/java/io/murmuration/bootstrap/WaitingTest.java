package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.micrometer.observation.ObservationRegistry;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Versioned;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits on a real replica, and on a remote client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set by startNodes
final class WaitingTest {
    private static final int WAITERS_MAX = 50;

    /** A mutable state, whose queries return parts of it. */
    record Board(List<String> notes) {}

    record Post(String note) implements Command<Void> {}

    sealed interface Question {}

    record Count(String prefix) implements Question, Query<Integer> {}

    record Notes() implements Question, Query<List<String>> {}

    record Distinct(boolean reversed) implements Question, Query<Set<String>> {}

    /** Throws once the note has been posted. */
    record Without(String note) implements Question, Query<String> {}

    record Padding(int characters) implements Question, Query<String> {}

    record Unregistered() implements Query<String> {}

    private LocalNodes nodes;
    private MurmurationNode member;
    private MurmurationNode other;
    private Replica<Board> replica;
    private GroupClient client;

    private static Group<Board> board(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(new Board(new ArrayList<>()))
                        .on(Post.class, (board, post, meta) -> {
                            board.notes().add(post.note());
                            return Applied.of(board);
                        })
                        .answering(Count.class, (board, count) -> (int) board.notes().stream()
                                .filter(note -> note.startsWith(count.prefix()))
                                .count())
                        .answering(Notes.class, (board, notes) -> board.notes())
                        .answering(
                                Distinct.class,
                                (board, distinct) -> new LinkedHashSet<>(
                                        distinct.reversed() ? List.of("b", "a") : List.of("a", "b")))
                        .answering(Without.class, (board, without) -> {
                            if (board.notes().contains(without.note())) {
                                throw new IllegalStateException("It was posted.");
                            }
                            return "absent";
                        })
                        .answering(Padding.class, (board, padding) -> "x".repeat(padding.characters()))
                        .covering(Post.class, Question.class));
    }

    @BeforeAll
    void startNodes(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
        String[] options = {
            "-Dmurmuration.waiters.max=" + WAITERS_MAX,
            "-Dmurmuration.election-timeout=100ms",
            "-Dmurmuration.bootstrap.management=off"
        };
        member = nodes.start("n1", "n1", options);
        other = nodes.start("n2", "n1", options);
        replica = member.start(board("board"));
        client = other.client("board", Post.class, Question.class);
        result(client.query(new Notes(), LONG));
        // The activation is an entry, and a test counts entries.
        await().atMost(LONG).until(() -> result(replica.status()).featureLevel() == FeatureLevel.LATEST);
    }

    @AfterEach
    void noWaiterIsLeft() {
        awaitWaiters(other, 0);
    }

    @AfterAll
    void stopNodes() {
        nodes.close();
    }

    private GroupClient on(boolean remote) {
        return remote ? client : replica;
    }

    private void post(String note) {
        result(replica.ask(new Post(note), LONG));
    }

    private static void awaitWaiters(MurmurationNode node, int count) {
        await().atMost(LONG)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> NodeMetrics.of(node.system()).waiters().get() == count);
    }

    private static AbstractThrowableAssert<?, ?> failure(CompletableFuture<?> wait) {
        Throwable thrown = result(wait.handle((value, failure) -> failure));
        return assertThat(thrown);
    }

    private static String unique() {
        return UUID.randomUUID().toString();
    }

    /** Returns once the wait has seen its first answer. */
    private CompletableFuture<Integer> parked(GroupClient group, String prefix, int count) {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        CompletableFuture<Integer> wait = group.await(
                new Count(prefix),
                now -> {
                    seen.complete(null);
                    return now >= count;
                },
                LONG);
        result(seen);
        return wait;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void completesWhenTheConditionHoldsAndWritesNothing(boolean remote) {
        String prefix = unique();
        post("first");
        long index = result(replica.readLocal(state -> 0)).index();
        CompletableFuture<Integer> two = parked(on(remote), prefix, 2);

        post(prefix);
        assertThat(two).isNotDone();
        post(prefix);

        assertThat(result(two)).isEqualTo(2);
        assertThat(result(replica.readLocal(state -> 0)).index()).isEqualTo(index + 2);
    }

    @Test
    void runsTheSamplesOfTheGuide() {
        GroupClient board = client;
        // sample await begins
        CompletableFuture<Integer> enough = board.await(new Count("vote"), n -> n >= 2, Duration.ofMinutes(1));
        // sample await ends
        // sample change begins
        Versioned<List<String>> now =
                board.awaitChange(new Notes(), null, Duration.ofSeconds(10)).join();
        CompletableFuture<Versioned<List<String>>> next =
                board.awaitChange(new Notes(), now.version(), Duration.ofMinutes(1));
        // sample change ends

        post("vote 1");
        assertThat(result(next).value()).hasSize(now.value().size() + 1).endsWith("vote 1");
        post("vote 2");
        assertThat(result(enough)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionFromOneNodeHoldsOnAnotherAndIgnoresTheOrderOfSets(boolean remote) {
        String version =
                result(on(!remote).awaitChange(new Distinct(false), null, LONG)).version();

        assertThat(version).matches("[0-9a-f]{32}");
        assertThat(result(on(remote).awaitChange(new Distinct(true), "unknown", LONG)))
                .isEqualTo(new Versioned<>(Set.of("a", "b"), version));
        // Only a wait that has had its first answer can time out. Before that, NoLeader is correct.
        Throwable ended = await().atMost(LONG)
                .until(
                        () -> result(on(remote)
                                .awaitChange(new Distinct(true), version, Duration.ofMillis(700))
                                .handle((value, failure) -> failure)),
                        failure -> !(failure instanceof NotAppliedException.NoLeader));
        assertThat(ended)
                .isInstanceOf(TimeoutException.class)
                .hasMessage("The answer to a query of group board was not seen to change within 700 ms.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seesChangesOfAMutableAnswerAndGivesEachWaiterItsOwnCopy(boolean remote) {
        String note = unique();
        CompletableFuture<Void> seen = new CompletableFuture<>();
        CompletableFuture<List<String>> one = on(remote).await(new Notes(), notes -> notes.contains(note), LONG);
        CompletableFuture<List<String>> two =
                on(remote).await(new Notes(), notes -> !seen.complete(null) && notes.contains(note), LONG);
        result(seen);

        post(note);
        result(one).clear();

        assertThat(result(two)).contains(note);
        assertThat(result(replica.query(new Notes()))).contains(note);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConditionThatThrowsOrBlocksAffectsOnlyItsOwnWait(boolean remote) throws InterruptedException {
        String prefix = unique();
        RuntimeException thrown = new IllegalStateException("A bug in the condition.");
        CompletableFuture<Integer> healthy = parked(on(remote), prefix, 1);
        CountDownLatch blocking = new CountDownLatch(1);
        CompletableFuture<Integer> blocked = on(remote)
                .await(
                        new Count(prefix),
                        count -> {
                            blocking.countDown();
                            return nodes.block(false);
                        },
                        LONG);
        blocking.await();

        failure(on(remote)
                        .await(
                                new Count(prefix),
                                count -> {
                                    throw thrown;
                                },
                                LONG))
                .isSameAs(thrown);
        post(prefix);

        assertThat(result(healthy)).isEqualTo(1);
        assertThat(blocked.cancel(false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsWhenTheQueryStartsToThrow(boolean remote) {
        String note = unique();
        String version =
                result(on(remote).awaitChange(new Without(note), null, LONG)).version();
        CompletableFuture<?> wait = on(remote).awaitChange(new Without(note), version, LONG);

        post(note);

        failure(wait).isInstanceOf(NotAppliedException.QueryFailed.class).hasMessageContaining("It was posted.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesAWaiterBeyondTheLimitUntilOneIsCancelled(boolean remote) {
        awaitWaiters(remote ? other : member, 0);
        String prefix = unique();
        List<CompletableFuture<Integer>> waits = IntStream.range(0, WAITERS_MAX)
                .mapToObj(each -> on(remote).await(new Count(prefix), count -> count > 0, LONG))
                .toList();

        failure(on(remote).await(new Count(prefix), count -> true, LONG))
                .isInstanceOf(NotAppliedException.Overloaded.class)
                .hasMessageContaining("murmuration.waiters.max (50)");
        // If the node has other groups, this one leaves a reserve to them.
        int held = NodeMetrics.of((remote ? other : member).system()).waiters().get();
        assertThat(held).isBetween(WAITERS_MAX - (WAITERS_MAX + 3) / 4, WAITERS_MAX);
        waits.get(0).cancel(false);
        awaitWaiters(remote ? other : member, held - 1);
        CompletableFuture<Integer> admitted = parked(on(remote), prefix, 1);
        post(prefix);

        assertThat(result(admitted)).isEqualTo(1);
        waits.subList(1, held).forEach(wait -> assertThat(result(wait)).isEqualTo(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("NullAway") // passes null on purpose
    void refusesBadInput(boolean remote) {
        GroupClient group = on(remote);

        assertThatIllegalArgumentException().isThrownBy(() -> group.await(null, any -> true, LONG));
        assertThatIllegalArgumentException().isThrownBy(() -> group.await(new Notes(), null, LONG));
        assertThatIllegalArgumentException().isThrownBy(() -> group.awaitChange(new Notes(), null, Duration.ZERO));
        failure(group.awaitChange(new Unregistered(), null, LONG)).isInstanceOf(NotAppliedException.Unsupported.class);
        failure(group.awaitChange(new Count("x".repeat(200_000)), null, LONG))
                .isInstanceOf(NotAppliedException.TooLarge.class);
    }

    @Test
    void freesAnObservedWaiterWhoseFutureTheCallerCompletes() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(context -> true);
        Murmuration.get(other.system()).observeWith(registry);
        try {
            client.await(new Count("never"), count -> false, Duration.ofDays(1)).complete(0);
            parked(client, "never", 1).complete(0);

            await().atMost(Duration.ofSeconds(10))
                    .until(() -> NodeMetrics.of(other.system()).waiters().get() == 0);
        } finally {
            Murmuration.get(other.system()).observeWith(ObservationRegistry.NOOP);
        }
    }

    @Test
    void limitsTheSizeOfAnAnswerOnlyBetweenNodes() {
        Padding large = new Padding(300_000);

        assertThat(result(replica.awaitChange(large, null, LONG)).value()).hasSize(300_000);
        failure(client.awaitChange(large, null, LONG))
                .isInstanceOf(NotAppliedException.QueryFailed.class)
                .hasMessageContaining("exceeds the message limit");
    }

    @Test
    void failsWithNoLeaderIfNoMemberAnswers() {
        GroupClient lost = other.client("missing", Post.class, Question.class);

        failure(lost.awaitChange(new Notes(), null, Duration.ofMillis(100)))
                .isInstanceOf(NotAppliedException.NoLeader.class);
    }

    @Test
    void failsWithClosedWhenTheGroupStops() {
        Replica<Board> stopping = member.start(board("stopping"));
        CompletableFuture<Integer> wait = parked(stopping, "never", 1);

        result(Murmuration.get(member.system()).stop("stopping"));

        failure(wait).isInstanceOf(NotAppliedException.Closed.class);
        failure(stopping.awaitChange(new Notes(), null, LONG)).isInstanceOf(NotAppliedException.Closed.class);
    }
}
