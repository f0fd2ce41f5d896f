package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/** Runs small services with timers, effects, idempotency keys and rejections on a real single-node group. */
class ServiceSamplesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Starts on first use, because HostileValuesTest loads only the state machines. */
    private static final class Node {
        static final ActorTestKit KIT = ActorTestKit.create("service", config());
    }

    record Locks(PMap<String, String> owners) {
        Locks with(String lock, String owner) {
            return new Locks(owners.plus(lock, owner));
        }

        Locks without(String lock) {
            return new Locks(owners.minus(lock));
        }
    }

    sealed interface LockCommand {}

    // sample rejects begins
    record Held(String owner) {}

    record Acquire(String lock, String owner, Duration lease) implements LockCommand, Command<Long>, Rejects<Held> {}
    // sample rejects ends

    record Release(String lock) implements LockCommand, Command<Void> {}

    static StateMachine<Locks> locks() {
        return StateMachine.startingFrom(new Locks(TreePMap.empty()))
                .rejectingOnException() // or a null in a command would stop the group
                .on(Acquire.class, (locks, acquire, meta) -> {
                    String owner = locks.owners().getOrDefault(acquire.lock(), acquire.owner());
                    if (!owner.equals(acquire.owner())) {
                        return Applied.rejectedWith(locks, new Held(owner));
                    }
                    return Applied.of(locks.with(acquire.lock(), owner), meta.index()) // a renewal replaces the timer
                            .schedule(acquire.lock(), acquire.lease(), new Release(acquire.lock()));
                })
                .on(
                        Release.class,
                        (locks, release, meta) ->
                                Applied.of(locks.without(release.lock())).cancel(release.lock()))
                .covering(LockCommand.class);
    }

    sealed interface OrderCommand {}

    record Place(String order) implements OrderCommand, Command<Void> {}

    record Charged(String order, String receipt) implements OrderCommand, Command<Void> {}

    record Charge(String order) {}

    interface Payments {
        CompletionStage<String> charge(UUID id, String order);
    }

    static StateMachine<String> orders() {
        return StateMachine.startingFrom("")
                .emitting(Charge.class)
                .rejectingOnException() // or a null in a command would stop the group
                .on(Place.class, (receipts, place, meta) -> {
                    if (place.order().length() > 100) { // Charged repeats it, and must fit in a command too
                        return Applied.rejected(receipts, "An order id has at most 100 characters.");
                    }
                    return Applied.of(receipts).emit(place.order(), new Charge(place.order()));
                })
                .on(Charged.class, (receipts, charged, meta) -> Applied.of(receipts + charged.receipt()))
                .covering(OrderCommand.class);
    }

    static Group<String> orders(String name, Payments payments) {
        // sample handler begins
        return Group.of(name, orders())
                .handling(
                        Charge.class,
                        (charge, delivery) -> payments.charge(delivery.id(), charge.order())
                                .thenApply(receipt -> new Charged(charge.order(), receipt))); // applied once
        // sample handler ends
    }

    record Divide(long by) implements Command<Long> {}

    static StateMachine<Long> dividing() {
        return StateMachine.startingFrom(1_000L)
                .rejectingOnException()
                .fold(Divide.class, (value, divide) -> value / divide.by()) // rejects a division by zero
                .covering(Divide.class);
    }

    private static Config config() {
        return ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 100 ms\n"
                        + "ask-timeout = 30 s\n"
                        + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                        + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                        + "pekko.actor.provider = local")
                .withFallback(PersistenceTestKitPlugin.config())
                .withFallback(PersistenceTestKitSnapshotPlugin.config())
                .withFallback(ConfigFactory.load());
    }

    @AfterAll
    static void stop() {
        Node.KIT.shutdownTestKit();
    }

    private static <S> Replica<S> start(Group<S> group) {
        return Murmuration.get(Node.KIT.system()).start(group);
    }

    private static <S> Replica<S> restart(Group<S> group) {
        result(Murmuration.get(Node.KIT.system()).stop(group.name()));
        return start(group);
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
    }

    private static Throwable failure(CompletionStage<?> stage) {
        return result(stage.handle((value, failure) -> failure));
    }

    private static <S> void awaitState(Replica<S> replica, S expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(result(replica.<S>read(state -> state))).isEqualTo(expected));
    }

    @Test
    void aLeaseEndsInAnIdleGroupAfterARestart() {
        Group<Locks> group = Group.of("locks", locks());
        Replica<Locks> replica = start(group);
        result(replica.ask(new Acquire("long", "a", Duration.ofHours(1))));
        result(replica.ask(new Acquire("short", "a", Duration.ofMillis(500))));

        replica = restart(group);

        awaitState(replica, new Locks(TreePMap.singleton("long", "a")));
        assertThat(failure(replica.ask(new Acquire("long", "b", Duration.ZERO))))
                .isInstanceOfSatisfying(
                        NotAppliedException.Rejected.class,
                        rejected -> assertThat(rejected.value(Held.class)).contains(new Held("a")));
        assertThat(result(replica.ask(new Release("long")))).isNull();
    }

    @Test
    void anEffectKeepsItsIdUntilItSucceedsAndItsResultIsApplied() {
        List<UUID> ids = new CopyOnWriteArrayList<>();
        Replica<String> replica = start(orders("orders", (id, order) -> {
            ids.add(id);
            throw new IllegalStateException("down");
        }));
        result(replica.ask(new Place("1")));
        await().atMost(TIMEOUT).until(() -> ids.size() >= 2);

        replica = restart(orders("orders", (id, order) -> CompletableFuture.completedFuture(id + ";")));

        awaitState(replica, ids.get(0) + ";");
        assertThat(ids).containsOnly(ids.get(0));
    }

    @Test
    void anOrderWhoseResultCouldNotBeLoggedIsNeverCharged() {
        Replica<String> replica =
                start(orders("long-order", (id, order) -> CompletableFuture.completedFuture("r".repeat(200))));

        assertThat(failure(replica.ask(new Place("x".repeat(130_900)))))
                .isInstanceOf(NotAppliedException.Rejected.class);
    }

    @Test
    void aHandlerThatBlocksIsInterruptedAndDelaysNoOtherKey() {
        CountDownLatch interrupted = new CountDownLatch(2);
        Replica<String> replica = start(orders("blocking", (id, order) -> {
                    try {
                        new CountDownLatch(order.equals("blocks") ? 1 : 0).await();
                    } catch (InterruptedException e) {
                        interrupted.countDown();
                        return CompletableFuture.failedFuture(e);
                    }
                    return CompletableFuture.completedFuture(order);
                })
                .delivering(DeliverySettings.DEFAULT.withTimeout(Duration.ofMillis(300))));

        result(replica.ask(new Place("blocks")));
        result(replica.ask(new Place("passes")));

        awaitState(replica, "passes");
        await().atMost(TIMEOUT).until(() -> interrupted.getCount() == 0);
    }

    @Test
    void anEffectWithoutAHandlerIsReportedAtTheStart() {
        assertThatThrownBy(() -> start(Group.of("unhandled", orders())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(".handling(Charge.class");
    }

    @Test
    void aKeyReturnsTheFirstReplyAfterARestart() {
        Group<Long> group = Group.of("keys", dividing());
        Replica<Long> replica = start(group);
        String requestId = "request-1";

        CompletionStage<Long> reply = replica.ask(requestId, new Divide(2)); // safe to repeat, on any node
        assertThat(result(reply)).isEqualTo(500);
        Replica<Long> restarted = restart(group);

        assertThat(result(restarted.ask(new Divide(5)))).isEqualTo(100);
        assertThat(result(restarted.ask(requestId, new Divide(2)))).isEqualTo(500);
        assertThat(failure(restarted.ask(requestId, new Divide(4)))).isInstanceOf(NotAppliedException.KeyReused.class);
        awaitState(restarted, 100L);
        for (String invalid : Arrays.asList(null, "", "x".repeat(257), "\ud800")) {
            assertThatThrownBy(() -> restarted.ask(invalid, new Divide(1)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aRejectionByExceptionSurvivesAFixedRelease() {
        Replica<Long> replica = start(Group.of("policy", dividing()));

        assertThat(failure(replica.ask(new Divide(0))))
                .isInstanceOf(NotAppliedException.FoldThrew.class)
                .hasMessageContaining("ArithmeticException");
        assertThat(result(replica.ask(new Divide(2)))).isEqualTo(500);
        replica = restart(Group.of(
                "policy",
                StateMachine.startingFrom(1_000L)
                        .fold(Divide.class, (value, divide) -> divide.by() == 0 ? 0 : value / divide.by())
                        .covering(Divide.class)));

        awaitState(replica, 500L);
    }

    record Names(List<String> all) {}

    record Append(String name) implements Command<Integer> {}

    @Test
    void aDryRunNeverTouchesAMutableState() {
        Replica<Names> replica = start(Group.of(
                "mutable",
                StateMachine.startingFrom(new Names(new ArrayList<>()))
                        .rejectingOnException()
                        .on(Append.class, (names, append, meta) -> {
                            names.all().add(append.name());
                            return Applied.of(
                                    names, names.all().size() / append.name().length());
                        })
                        .covering(Append.class)));

        result(replica.ask(new Append("a")));
        assertThat(failure(replica.ask(new Append("")))).isInstanceOf(NotAppliedException.FoldThrew.class);

        assertThat(result(replica.ask(new Append("b")))).isEqualTo(2);
        awaitState(replica, new Names(List.of("a", "b")));
    }

    record Teams(PMap<String, Names> byName) {}

    @Test
    void anAbortedFoldLeavesNoTraceInAStateThatHasBecomeMutable() {
        Replica<Teams> replica = start(Group.of(
                "becomes-mutable",
                StateMachine.startingFrom(new Teams(TreePMap.empty()))
                        .rejectingOnException()
                        .on(Append.class, (teams, append, meta) -> {
                            Names team = teams.byName().getOrDefault("team", new Names(new ArrayList<>()));
                            team.all().add(append.name());
                            if (team.all().contains("")) {
                                throw new IllegalArgumentException("empty name");
                            }
                            return Applied.of(
                                    new Teams(teams.byName().plus("team", team)),
                                    team.all().size());
                        })
                        .covering(Append.class)));

        result(replica.ask(new Append("a")));
        assertThat(failure(replica.ask(new Append("")))).isInstanceOf(NotAppliedException.FoldThrew.class);

        assertThat(result(replica.ask(new Append("b")))).isEqualTo(2);
    }
}
