package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.internal.Request;
import io.murmuration.testkit.sim.model.SimCodec;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of tenants whose names begin with "loud" fail or hang, and the others must not notice. */
final class PartitionedEffectsTest {
    /** The half of the backlog that any partition may fill. */
    private static final int LIMIT = 100;

    private final Throwable down = new IllegalStateException();

    sealed interface Change {
        String tenant();
    }

    record Send(String tenant, String key, String text) implements Change, Command<Void> {}

    record Later(String tenant, String key, String text) implements Change, Command<Void> {}

    record Fail(String tenant, String text) implements Change, Command<Void> {}

    record FailLater(String tenant, String text) implements Change, Command<Void> {}

    record Broadcast(String tenant) implements Change, Command<Void> {}

    record BroadcastLater(String tenant) implements Change, Command<Void> {}

    record Charge(String tenant) implements Change, Command<Void>, SimCodec.Heavy {}

    record ChargeLater(String tenant) implements Change, Command<Void> {}

    record Debit(String tenant) implements Change, Command<Void> {}

    record Pay(String tenant, String payee, String key) implements Change, Command<Void> {}

    record Mail(String tenant, String text) implements SimCodec.Heavy {}

    private LoneLeader leader;

    private static EntityBuilder<Integer> shared() {
        return Entities.startingFrom(0, Change.class, change -> change.tenant() + "/a")
                .partitionedAt('/')
                .emitting(Mail.class)
                .emitting(Send.class)
                .on(
                        Pay.class,
                        (sum, pay, meta) -> Applied.of(sum).emit(pay.key(), new Send(pay.payee(), pay.key(), "")))
                .calling(Debit.class)
                .on(Debit.class, (sum, debit, meta) -> Applied.rejected(sum, "No funds."))
                .on(
                        ChargeLater.class,
                        (sum, later, meta) ->
                                Applied.of(sum).schedule("t" + meta.index(), Duration.ZERO, new Charge(later.tenant())))
                .onRows(
                        Charge.class,
                        (sum, rows, charge, meta) -> Applied.of(
                                rows.call(new Debit(charge.tenant() + "/main")).accepted() ? 1 : 2))
                .on(
                        Send.class,
                        (sum, send, meta) -> Applied.of(sum).emit(send.key(), new Mail(send.tenant(), send.text())))
                .on(
                        Later.class,
                        (sum, later, meta) -> Applied.of(sum)
                                .schedule(
                                        "t" + meta.index(),
                                        Duration.ofMillis(5),
                                        new Send(later.tenant(), later.key(), later.text())))
                .on(
                        Broadcast.class,
                        (sum, broadcast, meta) -> Applied.of(sum)
                                .withActions(IntStream.range(0, 2 * LIMIT)
                                        .mapToObj(n -> new Action.Emit("k" + n, new Mail(broadcast.tenant(), "")))
                                        .toList()))
                .on(
                        BroadcastLater.class,
                        (sum, later, meta) ->
                                Applied.of(sum).schedule("t", Duration.ofMillis(5), new Broadcast(later.tenant())))
                .on(Fail.class, (sum, fail, meta) -> {
                    throw new IllegalStateException("planted");
                })
                .on(
                        FailLater.class,
                        (sum, later, meta) -> Applied.of(sum)
                                .schedule(
                                        "t" + meta.index(),
                                        Duration.ofMillis(1),
                                        new Fail(later.tenant(), later.text())));
    }

    private static EntityBuilder<Integer> scoped() {
        return shared().scopingEffectKeys().limitingEffects(2 * LIMIT, 1 << 20);
    }

    private static boolean isLoud(Object mail) {
        return ((Mail) mail).tenant().startsWith("loud");
    }

    private void start(EntityBuilder<Integer> folds) {
        leader = new LoneLeader(folds.build());
        leader.handler = mail -> isLoud(mail) ? down : null;
    }

    private boolean sends(String tenant, String key, String text) {
        return !(leader.ask(null, new Send(tenant, key, text)) instanceof Payload.Aborted);
    }

    /** Returns how many commands were admitted before the first refusal. */
    private int flood(String tenant, String prefix) {
        int count = 0;
        while (count < 4 * LIMIT && sends(tenant, prefix + "k" + count, "")) {
            count++;
        }
        return count;
    }

    private void assertQuietIsServed(int count) {
        leader.delivered.clear();
        for (int n = 0; n < count; n++) {
            assertThat(sends("quiet", "k" + n, "")).as("command %d", n).isTrue();
            leader.pass(3);
        }
        assertThat(leader.delivered).hasSize(count);
    }

    @Test
    void thePartitionsThatFillTheBacklogAreRefusedAlone() {
        start(scoped());
        assertThat(flood("loud", "")).isEqualTo(LIMIT);
        assertThat(IntStream.range(0, 3).map(n -> flood("loud" + n, ""))).containsExactly(17, 9, 6);
        assertQuietIsServed(40);

        leader.restart(scoped().build());
        assertThat(((Payload.Aborted) leader.ask(null, new Send("loud1", "x", "")))
                        .reply()
                        .why())
                .contains("about 9 effects")
                .doesNotContain("loud", "132");
        assertQuietIsServed(3);
        leader.winNextTerm();
        assertThat(sends("loud", "x", "")).isFalse();
        assertQuietIsServed(3);
    }

    @Test
    void bytesAreSharedAlike() {
        start(scoped().limitingEffects(100_000, 100_000));
        String text = "x".repeat(2_000);
        assertThat(flood("loud", text)).isBetween(15, 30);
        assertThat(flood("loud2", text)).isBetween(3, 8);
        assertQuietIsServed(3);
    }

    @Test
    void manySmallPartitionsEndAtTheLimit() {
        start(scoped());
        IntStream.range(0, 4 * LIMIT).forEach(n -> sends("loud" + n, "k", ""));
        assertThat(leader.view().effects()).isEqualTo(2 * LIMIT);
    }

    @Test
    void partitionsThatExceedTheLimitInOneFoldLeaveRoomForOthers() {
        start(scoped());
        leader.results = mail -> new Broadcast(((Mail) mail).tenant());
        leader.handler = mail -> down;
        IntStream.range(0, 4).forEach(n -> sends("loud" + n, "first", "first"));
        leader.handler = mail -> ((Mail) mail).text().isEmpty() ? down : null;
        leader.pass(200);
        leader.results = mail -> null;
        leader.handler = mail -> isLoud(mail) ? down : null;
        leader.delivered.clear();
        assertThat(leader.view().effects()).isGreaterThanOrEqualTo(6 * LIMIT);

        assertThat(IntStream.range(0, 3)).allMatch(n -> sends("quiet", "k" + n, ""));
        leader.pass(2_500);
        assertThat(leader.delivered).hasSize(3);
    }

    @Test
    void aNewLeaderCountsALargeBacklogInSlices() {
        EntityBuilder<Integer> folds = scoped().limitingEffects(5_000, 1 << 30);
        start(folds);
        leader.hangs = PartitionedEffectsTest::isLoud;
        IntStream.range(0, 2_500).forEach(n -> sends("loud", "k" + n % 20, ""));
        leader.restart(folds.build());
        assertQuietIsServed(3);
        assertThat(((Payload.Aborted) leader.ask(null, new Send("loud", "x", "")))
                        .reply()
                        .why())
                .contains("about 2,500 effects");
    }

    @Test
    void aTimerWaitsOnlyForItsOwnPartition() {
        start(scoped());
        IntStream.range(0, 2 * LIMIT).forEach(n -> leader.ask(null, new Later("loud", "k" + n, "")));
        leader.pass(20);
        leader.ask(null, new Later("quiet", "k", ""));
        leader.pass(20);
        assertThat(leader.view().blocked().parked()).isEqualTo(LIMIT);
        assertThat(leader.delivered).hasSize(1);
        assertQuietIsServed(3);

        // It parks timers for one key, and others because it has outgrown the reserve.
        leader.delivered.clear();
        leader.handler = mail -> down;
        IntStream.range(0, 50).forEach(n -> leader.ask(null, new Later("quiet", n < 25 ? "k" : "k" + n, "")));
        leader.pass(20);
        assertThat(leader.view().blocked().parked()).isEqualTo(LIMIT + 33);
        leader.handler = mail -> isLoud(mail) ? down : null;
        leader.pass(2_500);
        assertThat(leader.delivered).hasSize(50);
        assertThat(leader.view().blocked().parked()).isEqualTo(LIMIT);
    }

    @Test
    void attemptsThatHangLeaveRoomForOtherPartitions() {
        start(scoped());
        leader.hangs = PartitionedEffectsTest::isLoud;
        flood("loud", "");
        assertQuietIsServed(3);
        leader.pass(2_500);
        assertQuietIsServed(3);

        leader.delivered.clear();
        IntStream.range(0, 17).forEach(n -> sends("quiet", "k" + n, ""));
        leader.pass(900);
        assertThat(leader.delivered).hasSize(17);
    }

    @Test
    void largeAttemptsThatHangLeaveMemoryForOtherPartitions() {
        start(scoped());
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 16 * 20_000;
            }
        });
        leader.hangs = PartitionedEffectsTest::isLoud;
        leader.codec.weigh(4_000);
        IntStream.range(0, 20).forEach(n -> sends("loud", "k" + n, ""));
        IntStream.range(0, 3).forEach(n -> sends("quiet", "k" + n, ""));
        leader.pass(20);
        assertThat(leader.delivered).hasSize(3);
    }

    @Test
    void handlersThatBlockLeaveSlotsForOtherPartitions() {
        start(scoped());
        leader.hangs = PartitionedEffectsTest::isLoud;
        leader.slots = 3;
        flood("loud", "");
        assertQuietIsServed(3);
    }

    @Test
    void aSharedKeyIsReportedAndAScopedOneHoldsUpNobody() {
        start(shared());
        sends("loud", "other", "");
        sends("loud", "1", "");
        sends("loud", "1", "");
        sends("quiet", "1", "");
        leader.pass(100);
        assertThat(leader.delivered).isEmpty();
        assertThat(leader.view().delivering().longest().partitions()).containsExactly("loud", "quiet");

        start(scoped());
        sends("loud", "k0", "");
        assertQuietIsServed(1);
    }

    @Test
    void aPartitionKeepsItsOrderWhenTheOptionChanges() {
        for (boolean turnsOn : List.of(true, false)) {
            start(turnsOn ? shared() : scoped());
            Mail first = new Mail("acme", "first");
            leader.handler = mail -> mail.equals(first) ? down : null;
            sends("acme", "1", "first");
            leader.restart((turnsOn ? scoped() : shared()).build());
            sends("bolt", "1", "other");
            sends("acme", "1", "second");
            leader.pass(200);
            assertThat(leader.delivered).containsExactly(new Mail("bolt", "other"));

            leader.handler = mail -> null;
            leader.pass(2_100);
            assertThat(leader.delivered).containsExactly(new Mail("bolt", "other"), first, new Mail("acme", "second"));
        }
    }

    @Test
    void theRoomForWorkThatIsSetAsideIsNotOnePartitions() {
        leader = new LoneLeader(scoped().rejectingOnException().build(), false);
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 80_000;
            }
        });
        for (int term = 0; term < 30; term++) {
            leader.winNextTerm();
            IntStream.range(0, 5).forEach(n -> leader.ask(null, new FailLater("loud", "")));
            leader.pass(20);
        }
        var before = leader.view().blocked();
        assertThat(before.setAside()).isEqualTo(150);

        leader.ask(null, new FailLater("quiet", ""));
        leader.pass(20);
        assertThat(leader.view().blocked().setAside()).isEqualTo(before.setAside() + 1);

        leader.results = mail -> new Charge(((Mail) mail).tenant());
        sends("loud", "1", "charge");
        sends("still", "2", "charge");
        leader.pass(20);
        assertThat(leader.view().blocked().setAside())
                .as("with the result of another")
                .isEqualTo(before.setAside() + 2);
        assertThat(leader.view().effects()).as("the effect of loud").isOne();
    }

    @Test
    void theLargestBacklogIsRefusedBeforeTheMemoryIsFull() {
        leader = new LoneLeader(shared().scopingEffectKeys().build(), false);
        leader.handler = mail -> isLoud(mail) ? down : null;
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public long free() {
                return (8 << 20) - HeapData.of(leader.tasks.latest());
            }

            @Override
            public String growTo(long bytes) {
                return free() < 0 ? "It is full." : null;
            }
        });
        leader.winNextTerm();
        leader.codec.weigh(16 << 10);
        assertThat(IntStream.range(0, 400)
                        .filter(n -> sends("loud", "k" + n, ""))
                        .count())
                .isBetween(32L, 65L);
        IntStream.range(0, 100).forEach(n -> sends("loud" + n % 4, "k" + n, ""));
        assertQuietIsServed(3);
        assertThat(leader.view().waits().backlogFull()).contains("free memory");

        leader.ask(null, new Later("loud", "later", ""));
        leader.ask(null, new Later("quiet", "later", ""));
        leader.pass(20);
        assertThat(leader.view().blocked().parked()).isOne();
        leader.handler = mail -> null;
        leader.pass(2_500);
        assertThat(leader.view().blocked().parked()).isZero();
        assertThat(leader.view().effects()).isZero();
    }

    @Test
    void theLargestBacklogIsRefusedBeforeAnotherPartitionLosesItsKeys() {
        leader = new LoneLeader(shared().scopingEffectKeys().build(), false);
        leader.handler = mail -> isLoud(mail) ? down : null;
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public long free() {
                return (3 << 20) - HeapData.of(leader.tasks.latest());
            }

            @Override
            public boolean isScarce() {
                return true;
            }

            @Override
            public long share() {
                return 400_000;
            }
        });
        leader.winNextTerm();
        IntStream.range(0, 600).forEach(n -> leader.ask("k" + n, new Debit("quiet")));
        leader.codec.weigh(16 << 10);

        long admitted =
                IntStream.range(0, 400).filter(n -> sends("loud", "k" + n, "")).count();
        leader.pass(11_000);

        assertThat(leader.view().keys()).isEqualTo(600);
        assertThat(admitted).isBetween(16L, 64L);
    }

    @Test
    void workThatIsNeverDroppedLeavesRoomForOthers() {
        leader = new LoneLeader(scoped().rejectingOnException().build(), false);
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 800_000;
            }
        });
        leader.winNextTerm();
        leader.codec.weigh(5_000);
        IntStream.range(0, 30).forEach(n -> leader.ask(null, new ChargeLater("loud")));
        leader.pass(20);
        assertThat(leader.view().blocked().setAside()).isEqualTo(30);

        leader.ask(null, new FailLater("quiet", ""));
        leader.pass(20);
        assertThat(leader.view().blocked().setAside()).isEqualTo(31);

        leader.results = mail -> new Charge(((Mail) mail).tenant());
        sends("still", "k", "");
        leader.pass(20);
        assertThat(leader.view().blocked().setAside()).isEqualTo(32);
    }

    @Test
    void answersCountTowardThePartitionThatHasAsked() {
        start(scoped().onAnswer(Debit.class, (sum, rows, debit, answer, meta) -> Applied.of(sum)));
        leader.handler = effect -> effect instanceof Mail ? null : down;
        long answered = IntStream.range(0, 2 * LIMIT)
                .mapToObj(n -> new Request<>(new UUID(0, n), "", "loud/a", "k" + n, new Debit("quiet")))
                .filter(request -> !(leader.ask(null, request) instanceof Payload.Aborted))
                .count();
        assertThat(answered).isEqualTo(LIMIT);
        assertQuietIsServed(3);
        assertThat(sends("loud", "x", "")).isFalse();
    }

    @Test
    void aSmallSenderCannotFillAnotherPartitionWithoutBound() {
        start(scoped());
        leader.sent = SentCommands.of(scoped().build(), Mail.class::isInstance, SentCommands.BYTES_MAX);
        leader.restart(scoped().build());
        leader.results = effect -> effect instanceof Send send ? send : null;
        leader.handler = effect -> effect instanceof Mail && isLoud(effect) ? down : null;
        for (int n = 0; n < 4 * LIMIT; n++) {
            leader.ask(null, new Pay("payer", "loud", "k" + n));
            leader.pass(1);
        }
        assertThat(leader.view().effects()).isBetween(2 * LIMIT, 3 * LIMIT);
        assertThat(sends("quiet", "k", "")).isTrue();

        leader.handler = effect -> null;
        leader.pass(5_000);
        assertThat(leader.view().effects()).isZero();
    }

    @Test
    void aFullBacklogRefusesALargeFirstCommandOfAPartition() {
        start(scoped().limitingEffects(100_000, 100_000));
        IntStream.range(0, 100).forEach(n -> sends("loud" + n, "k".repeat(2_000), ""));
        assertThat(leader.view().effectBytes()).isBetween(50_000L, 53_000L);
        assertQuietIsServed(3);

        start(scoped());
        IntStream.range(0, 10).forEach(n -> leader.ask(null, new Broadcast("loud" + n)));
        assertThat(leader.view().effects()).isEqualTo(2 * LIMIT);
    }

    @Test
    void timersThatEmitTooMuchForTheReserveWaitQuietlyAndHoldUpNoOtherPartition() {
        start(scoped());
        IntStream.range(0, 10).forEach(n -> leader.ask(null, new BroadcastLater("loud" + n)));
        leader.pass(100);
        assertThat(leader.view().effects()).isEqualTo(2 * LIMIT);
        assertThat(leader.view().blocked().parked()).isEqualTo(9);

        // Each delivery is a reason to look at the parked timers again.
        long index = leader.machine.appliedState().applied().index();
        assertQuietIsServed(40);
        assertThat(leader.machine.appliedState().applied().index() - index).isLessThan(2 * 40 + 30);

        leader.delivered.clear();
        leader.handler = mail -> down;
        IntStream.range(0, 50).forEach(n -> leader.ask(null, new Later("quiet", "k" + n, "")));
        leader.pass(50);
        assertThat(leader.view().blocked().parked()).isEqualTo(9 + 33);
        leader.handler = mail -> isLoud(mail) ? down : null;
        leader.pass(15_000);
        assertThat(leader.delivered).hasSize(50);

        leader.handler = mail -> null;
        leader.pass(5_000);
        assertThat(leader.delivered).hasSize(50 + 10 * 2 * LIMIT);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void partitionsOfAnySizesKeepTheBacklogBoundedAndLoseNothingBelowTheLimit(long seed) {
        int limit = 40_000;
        start(scoped().limitingEffects(100_000, 2L * limit));
        leader.hangs = PartitionedEffectsTest::isLoud;
        Random random = new Random(seed);
        for (int n = 0; n < 300; n++) {
            String tenant = "loud" + random.nextInt(1 << random.nextInt(12));
            String key = "k".repeat(random.nextInt(3_500)) + n;
            long before = leader.view().effectBytes();
            if (random.nextInt(3) < seed - 1) {
                leader.ask(null, new Later(tenant, key, ""));
                leader.pass(6);
            } else {
                assertThat(sends(tenant, key, "") || before >= limit * 9L / 10).isTrue();
            }
        }
        assertThat(leader.view().effectBytes()).isBetween((long) limit, 2L * limit);

        long index = leader.machine.appliedState().applied().index();
        leader.pass(50);
        assertThat(leader.machine.appliedState().applied().index())
                .as("parked timers wait without log entries")
                .isLessThan(index + 5);
        leader.hangs = mail -> false;
        leader.handler = mail -> null;
        leader.pass(5_000);
        assertThat(leader.view().blocked().parked()).isZero();
    }
}
