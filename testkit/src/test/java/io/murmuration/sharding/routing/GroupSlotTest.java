package io.murmuration.sharding.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Status;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves groups between three real nodes in one JVM, each with the embedded journal. */
@Tag("extended")
final class GroupSlotTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ExecutorService BLOCKING = Executors.newCachedThreadPool();
    private static final List<ActorSystem<?>> SYSTEMS = new ArrayList<>();
    private static final StateMachine<Long> COUNTER = StateMachine.startingFrom(0L)
            .fold(Add.class, (count, add) -> count + 1)
            .answering(Count.class, (count, asked) -> count)
            .covering(Add.class, Count.class);

    record Add() implements Command<Long> {}

    record Count() implements Query<Long> {}

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<Integer> ports = FreePorts.take(3);
        String addresses = IntStream.range(0, 3)
                .mapToObj(n -> "n" + n + " = \"127.0.0.1:" + ports.get(n) + "\"")
                .collect(Collectors.joining(", "));
        for (int n = 0; n < 3; n++) {
            String config = """
                    pekko.actor.provider = remote
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                    pekko.remote.warn-about-direct-use = off
                    murmuration { node = n%d, addresses { %s }, election-timeout = 200 ms }
                    murmuration.data-dir = "%s"
                    """.formatted(ports.get(n), n, addresses, directory.resolve("n" + n));
            SYSTEMS.add(ActorSystem.create(
                    Behaviors.empty(), "slots", ConfigFactory.load(ConfigFactory.parseString(config))));
        }
    }

    @AfterAll
    static void stop() {
        SYSTEMS.forEach(ActorSystem::terminate);
        SYSTEMS.forEach(system -> result(system.getWhenTerminated()));
        BLOCKING.shutdown();
    }

    private static Murmuration node(int n) {
        return Murmuration.get(SYSTEMS.get(n));
    }

    private static GroupSlot slot(int n, String name) {
        return new GroupSlot(
                Murmuration.get(SYSTEMS.get(n)).host(),
                () -> Group.of(name, COUNTER),
                name,
                List::of,
                Scheduler.of(BLOCKING));
    }

    private static List<GroupSlot> slots(String name) {
        return IntStream.range(0, 3).mapToObj(n -> slot(n, name)).toList();
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
    }

    private static CompletionStage<Long> add(GroupSlot slot) {
        return slot.call(TIMEOUT, (client, left) -> client.ask(new Add(), left));
    }

    private static CompletionStage<Long> count(GroupSlot slot) {
        return slot.call(TIMEOUT, (client, left) -> client.query(new Count(), left));
    }

    private static Status await(GroupSlot slot, Predicate<Status> condition) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> result(Objects.requireNonNull(slot.replica()).status()), condition);
    }

    private static void awaitRemoval(GroupSlot slot) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> result(Objects.requireNonNull(slot.replica()).explain()).findings().stream()
                        .anyMatch(finding -> finding.kind() == Finding.Kind.NOT_A_MEMBER));
    }

    /** Callers on every node that add, and then check that a query reflects their addition. */
    private static final class Load {
        final AtomicLong added = new AtomicLong();
        final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        final List<CompletableFuture<Void>> callers = new ArrayList<>();
        volatile boolean stopped;

        Load(List<GroupSlot> slots) {
            for (int caller = 0; caller < 3 * slots.size(); caller++) {
                callers.add(new CompletableFuture<>());
                next(slots.get(caller % slots.size()), callers.get(caller));
            }
        }

        private void next(GroupSlot slot, CompletableFuture<Void> ended) {
            var _ = add(slot)
                    .thenCompose(sum ->
                            count(slot).thenAccept(seen -> assertThat(seen).isGreaterThanOrEqualTo(sum)))
                    .whenCompleteAsync(
                            (checked, failure) -> {
                                added.incrementAndGet();
                                if (failure != null) {
                                    failures.add(failure);
                                }
                                if (stopped || failure != null) {
                                    ended.complete(null);
                                } else {
                                    next(slot, ended);
                                }
                            },
                            BLOCKING);
        }

        void awaitProgress() {
            long goal = added.get() + 30;
            Awaitility.await().atMost(TIMEOUT).until(() -> added.get() >= goal || !failures.isEmpty());
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void noCallFailsWhileAGroupMovesAwayAndBackUnderLoad() {
        List<GroupSlot> slots = slots("moving");
        Load load = new Load(slots);
        result(slots.get(0).create(List.of("n0")));
        load.awaitProgress();

        for (int from = 0; from < 3; from++) {
            int to = (from + 1) % 3;
            // The request comes first, from the node whose client is about to make way for the replica.
            var moved = slots.get(to).setMembers(List.of("n" + to), TIMEOUT);
            load.awaitProgress();
            result(slots.get(to).join());
            assertThat(result(moved).voters()).containsExactly("n" + to);
            awaitRemoval(slots.get(from));
            assertThat(result(count(slots.get(from)))).isPositive();
            result(slots.get(from).erase(false));
            assertThat(result(node(from).host().hasReplica("moving"))).isFalse();
            load.awaitProgress();
        }
        load.stopped = true;
        load.callers.forEach(GroupSlotTest::result);

        assertThat(load.failures).isEmpty();
        assertThat(result(count(slots.get(1)))).isEqualTo(load.added.get());
    }

    @Test
    void aReplicaThatWasRemovedWhileDownServesAndIsErasedAfterItsPeersHaveLeft() {
        List<GroupSlot> slots = slots("absent");
        result(slots.get(0).create(List.of("n0", "n1")));
        result(slots.get(1).create(List.of("n0", "n1")));
        result(slots.get(2).join());
        result(slots.get(2).setMembers(List.of("n0", "n1", "n2"), TIMEOUT));
        await(
                slots.get(0),
                status -> status.featureLevel() >= 2 && status.outgoing().isEmpty());
        assertThat(result(add(slots.get(0)))).isEqualTo(1);
        result(slots.get(0).close("Stopped by the test."));
        assertThatThrownBy(() -> result(add(slots.get(0))))
                .hasCauseInstanceOf(NotAppliedException.Closed.class)
                .hasMessageContaining("Stopped by the test.");
        result(slots.get(2).setMembers(List.of("n2"), TIMEOUT));
        result(slots.get(1).erase(true));
        assertThat(result(add(slots.get(1)))).isEqualTo(2);

        GroupSlot restarted = slot(0, "absent");
        assertThat(result(restarted.resume())).isTrue();

        assertThat(result(count(restarted))).isEqualTo(2);
        awaitRemoval(restarted);
        result(restarted.erase(false));
        assertThat(result(restarted.resume())).isFalse();
    }

    @Test
    void aWaitingReplicaServesAndCanBeErasedButAVoterCannot() {
        List<GroupSlot> slots = slots("waiting");
        assertThat(result(slots.get(0).resume())).isFalse();
        result(slots.get(0).join());
        assertThat(await(slots.get(0), status -> status.role().equals("founding"))
                        .problem())
                .doesNotContain("--bootstrap");
        result(slots.get(0).create(List.of("n0")));
        result(slots.get(1).join());

        assertThat(result(add(slots.get(1)))).isEqualTo(1);
        assertThat(result(count(slots.get(1)))).isEqualTo(1);
        assertThat(await(slots.get(1), status -> !status.members().isEmpty()).members())
                .containsExactly("n0");
        result(slots.get(1).erase(false));
        assertThat(slots.get(1).replica()).isNull();
        assertThatThrownBy(() -> result(slots.get(0).erase(false))).hasMessageContaining("is a member");
        assertThat(result(count(slots.get(0)))).isEqualTo(1);
    }

    @Test
    void survivesAnOperatorsEraseAndStopAndReportsTheLostDisk() {
        List<GroupSlot> slots = slots("lost");
        slots.forEach(slot -> result(slot.create(List.of("n0", "n1", "n2"))));
        assertThat(result(add(slots.get(2)))).isEqualTo(1);

        result(node(2).host().removeReplica("lost", true));
        assertThat(result(add(slots.get(2)))).isEqualTo(2);
        assertThat(result(slots.get(2).transferLeadership("n1", TIMEOUT)).voters())
                .hasSize(3);
        result(node(2).stop("lost"));
        assertThat(result(count(slots.get(2)))).isEqualTo(2);

        result(slots.get(2).join());
        await(
                slots.get(2),
                status -> status.role().equals("waiting") && status.members().contains("n2"));
        result(slots.get(2).replace("n2", TIMEOUT));
        await(slots.get(2), status -> status.problem() == null && status.applied() > 0);
    }

    @Test
    void heldCallsAreBoundedInTimeAndNumber() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        GroupSlot slot = new GroupSlot(
                Murmuration.get(SYSTEMS.get(0)).host(),
                () -> {
                    gate.join();
                    return Group.of("held", COUNTER);
                },
                "held",
                List::of,
                Scheduler.of(BLOCKING));

        assertThatThrownBy(
                        () -> result(slot.call(Duration.ofMillis(20), (client, left) -> client.ask(new Add(), left))))
                .hasCauseInstanceOf(NotAppliedException.NoLeader.class);
        List<CompletionStage<Long>> held =
                IntStream.range(0, HeldCalls.CALLS_MAX).mapToObj(n -> add(slot)).toList();
        assertThatThrownBy(() -> result(add(slot))).hasCauseInstanceOf(NotAppliedException.Overloaded.class);
        CompletionStage<Void> closed = slot.close("Closed in mid-switch.");
        gate.complete(null);
        result(closed);

        assertThatThrownBy(() -> result(held.get(0))).hasMessageContaining("Closed in mid-switch.");
        assertThat(held).allMatch(call -> call.toCompletableFuture().isCompletedExceptionally());
        // The name is free again, so the client that was being created has been stopped.
        assertThat(node(0).host().join(Group.of("held", COUNTER), List::of).group())
                .isEqualTo("held");
    }

    @Test
    void refusesInitialMembersThatCannotWork() {
        Group<Long> group = Group.of("wrong", COUNTER);

        assertThatThrownBy(() -> node(0).host().create(group, List.of("n1"), List::of))
                .hasMessageContaining("n0, is not among");
        assertThatThrownBy(() -> node(0).host().create(group, List.of("n0", "n0"), List::of))
                .hasMessageContaining("each once");
        assertThatThrownBy(() -> node(0).host().create(group, List.of(), List::of))
                .hasMessageContaining("at least one node");
    }
}
