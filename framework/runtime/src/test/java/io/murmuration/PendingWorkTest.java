package io.murmuration;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.PendingWork.Page;
import io.murmuration.PendingWork.Timer;
import io.murmuration.PendingWork.TimerState;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Timers and effects under overload and redeployment, on a real single-node group. */
class PendingWorkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);

    private static ActorTestKit kit;

    /** Stands for a release whose constructors refuse the text "old". */
    private static final AtomicBoolean STRICT = new AtomicBoolean();

    sealed interface Reminder {}

    record Remind(List<String> keys, Duration delay) implements Reminder, Command<Mail> {}

    record Ring(String text) implements Reminder, Command<Void> {
        Ring {
            requireCurrent(text);
        }
    }

    record Undeliverable(String text, String error) implements Reminder, Command<Void> {}

    record Mail(String text) {
        Mail {
            requireCurrent(text);
        }
    }

    private static void requireCurrent(String text) {
        if (STRICT.get() && text.equals("old")) {
            throw new IllegalArgumentException("too old");
        }
    }

    /** The state is the last undeliverable mail. */
    private static StateMachine.Builder<String> reminders() {
        return StateMachine.startingFrom("")
                .emitting(Mail.class)
                .on(
                        Remind.class,
                        (state, remind, meta) -> Applied.of(
                                        state, new Mail(remind.keys().get(0)))
                                .withActions(remind.keys().stream()
                                        .<Action>map(key -> new Action.Schedule(key, remind.delay(), new Ring(key)))
                                        .toList()))
                .on(
                        Ring.class,
                        (state, ring, meta) -> Applied.of(state)
                                .emit("k" + Math.floorMod(ring.text().hashCode(), 10), new Mail(ring.text())))
                .on(Undeliverable.class, (state, lost, meta) -> Applied.of(lost.text() + ": " + lost.error()));
    }

    private static Group<String> group(String name, StateMachine.Builder<String> folds, EffectHandler<Mail> handler) {
        return Group.of(name, folds.covering(Reminder.class)).handling(Mail.class, handler);
    }

    private static Replica<String> start(Group<String> group) {
        return Murmuration.get(kit.system()).start(group);
    }

    private static Replica<String> restart(Group<String> group, boolean strict) {
        result(Murmuration.get(kit.system()).stop(group.name()));
        STRICT.set(strict);
        Replica<String> replica = start(group);
        result(replica.read(state -> state));
        return replica;
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
    }

    private static Page<Timer> timers(Replica<String> replica) {
        return result(replica.admin().pendingWork().timers(null, 10));
    }

    private static Page<PendingWork.Effect> effects(Replica<String> replica) {
        return result(replica.admin().pendingWork().effects(null, 10));
    }

    private static List<String> findings(Replica<String> replica, Finding.Kind kind) {
        return result(replica.explain()).findings().stream()
                .filter(finding -> finding.kind() == kind)
                .map(Finding::message)
                .toList();
    }

    @BeforeAll
    static void startSystem(@TempDir Path directory) {
        kit = ActorTestKit.create(
                "pending",
                ConfigFactory.parseMap(Map.of(
                                "murmuration.node", "n1",
                                "murmuration.members", List.of("n1"),
                                "murmuration.data-dir", directory.toString(),
                                "murmuration.ask-timeout", "30 s",
                                "pekko.actor.provider", "local"))
                        .withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void anyKeyIsAcceptedListedOnceAndCanBeDiscardedAfterARestart() {
        Group<String> group = group("keys", reminders(), (mail, delivery) -> completedFuture(null));
        List<String> keys = List.of("", " ", "a/b", "k".repeat(300), "k".repeat(100_000), "\ud800", "\udc00", "\0");
        Replica<String> first = start(group);
        keys.forEach(key -> result(first.ask(new Remind(List.of(key), HOUR))));
        result(first.admin().snapshot(TIMEOUT));
        PendingWork pending = restart(group, false).admin().pendingWork();

        List<Timer> listed = new ArrayList<>();
        String position = null;
        do {
            Page<Timer> page = result(pending.timers(position, 3));
            listed.addAll(page.items());
            result(pending.discardTimer(page.items().get(0).id(), TIMEOUT));
            position = page.next();
        } while (position != null);

        assertThat(listed).extracting(Timer::id).hasSameSizeAs(keys).doesNotHaveDuplicates();
        assertThat(listed).allSatisfy(timer -> assertThat(timer.dueIn()).isBetween(HOUR.minusMinutes(5), HOUR));
        assertThat(result(pending.timers(null, 1)).total()).isEqualTo(keys.size() - 3);
        assertThatThrownBy(() -> result(pending.discardTimer("missing", TIMEOUT)))
                .hasCauseInstanceOf(DeclinedException.class);
        assertThatThrownBy(() -> pending.timers("nonsense", 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> pending.effects(null, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReleaseReportsAtItsStartWhatItCannotRead() {
        Group<String> group = group("check", reminders(), (mail, delivery) -> new CompletableFuture<>());
        Replica<String> first = start(group);
        result(first.ask("request", new Remind(List.of("old"), Duration.ZERO)));
        await().atMost(TIMEOUT).until(() -> effects(first).total() == 1);
        result(first.ask(new Remind(List.of("old", "new"), HOUR)));
        result(first.admin().snapshot(TIMEOUT));

        Replica<String> strict = restart(group, true);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(findings(strict, Finding.Kind.UNREADABLE_VALUES))
                        .singleElement()
                        .asString()
                        .contains("timers 1, effects 1, replies of idempotency keys 1", "too old"));
        assertThat(timers(strict).items())
                .filteredOn(timer -> timer.error() != null)
                .extracting(Timer::id)
                .containsExactly("old");
        result(strict.admin().pendingWork().discardTimer("old", TIMEOUT));
        result(strict.admin()
                .pendingWork()
                .discardEffect(effects(strict).items().get(0).id(), TIMEOUT));
        assertThat(findings(strict, Finding.Kind.UNREADABLE_VALUES).get(0)).contains("timers 0, effects 0, replies");

        assertThat(findings(restart(group, false), Finding.Kind.UNREADABLE_VALUES))
                .isEmpty();
    }

    @Test
    void anEffectIsGivenUpAfterItsLastAttempt() {
        AtomicInteger attempts = new AtomicInteger();
        EffectHandler<Mail> mailer =
                (mail, delivery) -> failedFuture(new IOException("no " + attempts.incrementAndGet()));
        Group<String> reminders = Group.of("limit", reminders().covering(Reminder.class));
        // sample limit begins
        Group<String> group = reminders.handling(
                Mail.class, mailer, new AttemptLimit<>(3, (mail, error) -> new Undeliverable(mail.text(), error)));
        // sample limit ends
        Replica<String> replica = start(group);

        result(replica.ask(new Remind(List.of("hello"), Duration.ZERO)));

        await().atMost(TIMEOUT)
                .until(() -> result(replica.<String>read(state -> state)), "hello: java.io.IOException: no 3"::equals);
        assertThat(effects(replica).total()).isZero();
    }

    @Test
    void anInvalidResultKeepsItsEffectForTheFixedHandler() {
        List<UUID> calls = new CopyOnWriteArrayList<>();
        Replica<String> replica = start(group("invalid", reminders(), (mail, delivery) -> {
            calls.add(delivery.id());
            return completedFuture(Optional.of(new Undeliverable(mail.text(), "wrapped")));
        }));

        result(replica.ask(new Ring("hello")));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(findings(replica, Finding.Kind.EFFECT_FAILING))
                        .singleElement()
                        .asString()
                        .contains("completed with a java.util.Optional", "It is suspended"));
        PendingWork.Effect pending = effects(replica).items().getFirst();
        assertThat(pending.error()).contains("java.util.Optional");

        Replica<String> fixed = restart(
                group("invalid", reminders(), (mail, delivery) -> {
                    calls.add(delivery.id());
                    return completedFuture(new Undeliverable(mail.text(), "fixed"));
                }),
                false);

        await().atMost(TIMEOUT).until(() -> result(fixed.<String>read(state -> state)), "hello: fixed"::equals);
        assertThat(calls).containsExactly(pending.id(), pending.id());
        assertThat(effects(fixed).total()).isZero();
    }

    @Test
    @Tag("slow")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aHundredThousandParkedTimersWriteNothingAndAllFireWhenTheReceiverReturns() {
        AtomicBoolean up = new AtomicBoolean();
        Set<String> received = ConcurrentHashMap.newKeySet();
        Replica<String> replica = start(group(
                "flood",
                reminders().limitingEffects(1_000, 64 << 20),
                (mail, delivery) -> up.get()
                        ? completedFuture(mail.text()).thenAccept(received::add)
                        : failedFuture(new IOException("down"))));
        for (int from = 0; from < 101_000; from += 1_000) {
            List<String> keys = IntStream.range(from, from + 1_000)
                    .mapToObj(String::valueOf)
                    .toList();
            replica.ask(new Remind(keys, Duration.ZERO), Duration.ofMinutes(5))
                    .toCompletableFuture()
                    .join();
        }
        // Parking takes a log entry for each timer.
        await().atMost(Duration.ofMinutes(5))
                .until(() ->
                        findings(replica, Finding.Kind.BACKLOG_FULL).toString().contains("100,000 parked"));
        long began = System.nanoTime();
        long index = timers(replica).index();

        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> timers(replica).index() >= index + 3);

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("one entry in 5 s")
                .isGreaterThan(Duration.ofSeconds(9));
        assertThat(index).as("one entry for each timer").isLessThan(101_000 + 500);
        assertThat(timers(replica).items()).extracting(Timer::state).containsOnly(TimerState.PARKED);
        assertThat(effects(replica).total()).isEqualTo(1_000);
        up.set(true);
        await().atMost(Duration.ofMinutes(8)).until(() -> received.size() == 101_000);
    }

    @Test
    void blockedHandlersAreBoundedAndWaitingEffectsLoseNoAttempt() {
        Semaphore database = new Semaphore(0);
        AtomicInteger calls = new AtomicInteger();
        Set<String> firstAttempts = ConcurrentHashMap.newKeySet();
        CompletableFuture<String> other = new CompletableFuture<>();
        StateMachine<String> machine = StateMachine.startingFrom("")
                .emitting(Mail.class)
                .emitting(Alert.class)
                .on(
                        Ring.class,
                        (state, ring, meta) -> Applied.of(state)
                                .emit(
                                        ring.text(),
                                        ring.text().equals("alert") ? new Alert("up") : new Mail(ring.text())))
                .covering(Ring.class);
        Replica<String> replica = start(Group.of("blocked", machine)
                .delivering(DeliverySettings.DEFAULT.withTimeout(HOUR))
                .handling(
                        Alert.class,
                        (alert, delivery) -> completedFuture(alert.text()).thenAccept(other::complete))
                .handling(Mail.class, (mail, delivery) -> {
                    calls.incrementAndGet();
                    database.acquire();
                    if (delivery.attempt() == 1) {
                        firstAttempts.add(mail.text());
                    }
                    return completedFuture(null);
                }));
        try {
            IntStream.range(0, 400)
                    .mapToObj(i -> replica.ask(new Ring("m" + i)))
                    .toList()
                    .forEach(PendingWorkTest::result);
            result(replica.ask(new Ring("alert")));

            assertThat(other).succeedsWithin(TIMEOUT);
            await().atMost(TIMEOUT).until(() -> calls.get() >= 64);
            assertThat(calls).hasValue(64);
        } finally {
            database.release(400);
        }
        await().atMost(TIMEOUT).until(() -> firstAttempts.size() == 400);
    }

    record Alert(String text) {}
}
