package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A restored leader recognizes the effects that the outside world has already. */
class ListedOutcomesTest {
    private static final UUID OLD = new UUID(7, 7);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    sealed interface Change {
        String key();
    }

    /** Charges this often, once in each period. */
    record Subscribe(String key, int cents, int times, Duration period) implements Change, Command<Void> {}

    record Renew(String key, int cents, int times, Duration period) implements Change, Command<Void> {}

    record Buy(String key, int cents) implements Change, Command<Void> {}

    record Charged(String key, String number) implements Change, Command<Void> {}

    record Charge(String key, int cents) {}

    record Receipt(String key, String number) {}

    private static final StateMachine<Entities<Integer>> MACHINE = Entities.startingFrom(0, Change.class, Change::key)
            .on(
                    Subscribe.class,
                    (paid, it, meta) -> Applied.of(paid)
                            .schedule("renew", it.period(), new Renew(it.key(), it.cents(), it.times(), it.period())))
            .on(Renew.class, (paid, it, meta) -> {
                var charged = Applied.of(paid).emit(it.key(), new Charge(it.key(), it.cents()));
                Renew next = new Renew(it.key(), it.cents(), it.times() - 1, it.period());
                return next.times() == 0 ? charged : charged.schedule("renew", it.period(), next);
            })
            .on(Buy.class, (paid, it, meta) -> Applied.of(paid).emit(it.key(), new Charge(it.key(), it.cents())))
            .on(
                    Charged.class,
                    (paid, it, meta) -> Applied.of(paid + 1).emit(it.key(), new Receipt(it.key(), it.number())))
            .emitting(Charge.class)
            .emitting(Receipt.class)
            .build();

    private LoneLeader leader = restored(false);
    private final List<ListedOutcome> list = new ArrayList<>();

    private static LoneLeader restored(boolean onDisk) {
        LoneLeader leader = new LoneLeader(MACHINE, FeatureLevel.BOUNDED_REPLIES, onDisk);
        leader.commit(new Payload.MembersSet(
                leader.machine.appliedState().members().withPredecessors(Predecessors.restoredFrom(OLD))));
        leader.intervene(Kind.HOLD, "timers,effects");
        return leader;
    }

    private void list(String key, Object effect, Duration after, Certainty certainty, Command<?> result) {
        Encoded value = leader.codec.encode(effect);
        list.add(new ListedOutcome(
                OLD,
                new UUID(0, list.size()),
                1,
                ListedOutcome.identityOf(key, value),
                ListedOutcome.similarityOf(key, value),
                after.toMillis(),
                certainty,
                result == null ? null : leader.codec.encode(result)));
    }

    private void listCharge(String key, int cents, Certainty certainty) {
        list(
                key,
                new Charge(key, cents),
                MINUTE,
                certainty,
                certainty == Certainty.UNKNOWN ? null : new Charged(key, "old"));
    }

    private void store(List<ListedOutcome> part) {
        leader.intervene(
                Kind.STORE_OUTCOMES, part.stream().map(ListedOutcome::text).collect(Collectors.joining(" ")));
    }

    private void release() {
        store(list);
        leader.intervene(Kind.RELEASE, "timers,effects");
    }

    private ManagedTables tables() {
        return leader.machine.appliedState().managed();
    }

    private List<String> waiting() {
        return leader.tasks.failing().stream().map(ManagedView.Failing::error).toList();
    }

    private String idOf(String key) {
        return tables().effects.first(key).id().toString();
    }

    @Test
    void eachOutcomeStandsForOneEffectThroughRestartsAndRepeatedUploads() {
        LongStream.rangeClosed(1, 6).forEach(this::runWithFaults);
    }

    private void runWithFaults(long seed) {
        list.clear();
        Random random = new Random(seed);
        leader = restored(random.nextBoolean());
        List<Object> expected = new ArrayList<>();
        for (int customer = 0; customer < 12; customer++) {
            String key = "c" + customer;
            Duration period = MINUTE.multipliedBy(1 + random.nextInt(3));
            int undone = random.nextInt(4);
            leader.ask(null, new Subscribe(key, 10, 4, period));
            for (int count = 1; count <= undone; count++) {
                list(
                        key,
                        new Charge(key, 10),
                        period.multipliedBy(count),
                        Certainty.REPEATS,
                        new Charged(key, "r" + count));
                // The archive ends before the last receipt of some.
                if (count < undone || random.nextBoolean()) {
                    list(key, new Receipt(key, "r" + count), period.multipliedBy(count), Certainty.REPEATS, null);
                } else {
                    expected.add(new Receipt(key, "r" + count));
                }
            }
            IntStream.range(undone, 4).forEach(count -> expected.add(new Charge(key, 10)));
        }
        store(list.subList(0, 1 + random.nextInt(list.size())));
        leader.restart(MACHINE);
        leader.skip(MINUTE.multipliedBy(random.nextInt(20)));
        release();

        for (int step = 0; step < 90; step++) {
            leader.skip(Duration.ofSeconds(10));
            switch (random.nextInt(8)) {
                case 0 -> leader.restart(MACHINE);
                case 1 -> leader.winNextTerm();
                case 2 -> {
                    leader.intervene(Kind.HOLD, "timers,effects");
                    release();
                }
                default -> {}
            }
        }

        assertThat(leader.delivered).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(tables().isEmpty()).isTrue();
        RowTable follower = leader.follower(MACHINE).appliedState().table();
        assertThat(follower.rowBytes())
                .isEqualTo(leader.machine.appliedState().table().rowBytes());
    }

    @Test
    void theNewEffectOfACallerIsNeitherSkippedNorQuestioned() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 10, Certainty.REPEATS);
        release();

        leader.ask(null, new Buy("ann", 10));
        leader.ask(null, new Buy("ann", 3));
        leader.pass(10);
        assertThat(leader.delivered).containsExactly(new Charge("ann", 10), new Charge("ann", 3));

        leader.skip(MINUTE.multipliedBy(2));
        assertThat(leader.delivered).hasSize(3).endsWith(new Receipt("ann", "old"));
    }

    @Test
    void doubtfulEffectsWaitForADecisionWithoutBlockingOthers() {
        List.of("changed", "unknown", "gap", "new").forEach(key -> leader.ask(null, new Subscribe(key, 10, 1, MINUTE)));
        listCharge("changed", 99, Certainty.REPEATS);
        listCharge("unknown", 10, Certainty.UNKNOWN);
        listCharge("gap", 10, Certainty.COMPLETED);
        release();

        leader.skip(Duration.ofHours(2));
        assertThat(leader.delivered).containsExactly(new Charge("new", 10));
        assertThat(waiting())
                .hasSize(3)
                .anyMatch(why -> why.contains("value differs"))
                .anyMatch(why -> why.contains("is unknown"))
                .anyMatch(why -> why.contains("may be a new one"));

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("changed"));
        leader.intervene(Kind.RETRY_EFFECT, idOf("unknown"));
        leader.intervene(Kind.DISCARD_EFFECT, idOf("gap"));
        leader.pass(10);
        assertThat(leader.delivered)
                .containsExactlyInAnyOrder(
                        new Charge("new", 10), new Receipt("changed", "old"), new Charge("unknown", 10));
    }

    @Test
    void aDecisionForAllCoversLaterRepetitionsButCompletesNoUnknownOutcome() {
        List.of("changed", "unknown").forEach(key -> leader.ask(null, new Subscribe(key, 10, 1, MINUTE)));
        listCharge("changed", 99, Certainty.REPEATS);
        listCharge("unknown", 10, Certainty.UNKNOWN);
        release();

        leader.intervene(Kind.COMPLETE_EFFECT, "");
        leader.skip(MINUTE.multipliedBy(2));
        assertThat(leader.delivered).containsExactly(new Receipt("changed", "old"));

        leader.intervene(Kind.DELIVER_EFFECTS, "");
        leader.skip(MINUTE);
        assertThat(leader.delivered).hasSize(2).endsWith(new Charge("unknown", 10));
    }

    @Test
    void deliveringAnotherValueLeavesTheOutcomeForItsRepetition() {
        listCharge("ann", 10, Certainty.REPEATS);
        release();
        leader.ask(null, new Subscribe("ann", 3, 1, Duration.ZERO));
        leader.pass(10);
        leader.intervene(Kind.RETRY_EFFECT, idOf("ann"));

        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        leader.skip(MINUTE.multipliedBy(2));

        assertThat(leader.delivered).containsExactly(new Charge("ann", 3), new Receipt("ann", "old"));
    }

    @Test
    void anOutcomeWithoutARepetitionSkipsNoLaterEffectAndExpires() {
        listCharge("ann", 10, Certainty.REPEATS);
        listCharge("bob", 10, Certainty.REPEATS);
        release();
        leader.ask(null, new Subscribe("ann", 10, 1, Duration.ofMinutes(30)));
        leader.ask(null, new Subscribe("bob", 10, 1, Duration.ofHours(2)));

        leader.skip(Duration.ofMinutes(31));
        assertThat(waiting()).singleElement().asString().contains("may be a new one");
        leader.intervene(Kind.RETRY_EFFECT, idOf("ann"));
        leader.skip(Duration.ofMinutes(80));
        assertThat(tables().outcomes.isActive()).isFalse();

        leader.intervene(Kind.HOLD, "timers,effects");
        release();
        leader.skip(Duration.ofMinutes(10));
        assertThat(leader.delivered).containsExactly(new Charge("ann", 10), new Charge("bob", 10));
    }

    @Test
    void theEffectOfATimerThatMayHaveFiredAfterTheArchiveWaits() {
        leader.ask(null, new Subscribe("ann", 10, 2, MINUTE));
        UUID timer = ListedOutcome.ofTimer("ann/renew");
        list.add(new ListedOutcome(OLD, timer, 1, timer, timer, 90_000, Certainty.UNKNOWN, null));
        release();

        leader.skip(MINUTE.multipliedBy(3));
        assertThat(waiting()).singleElement().asString().contains("its timer may have fired");

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.pass(10);
        assertThat(leader.delivered).containsExactly(new Charge("ann", 10));
    }

    @Test
    void aListIsRefusedWithoutAHoldOrForAnotherGroupOrIfMalformed() {
        listCharge("ann", 10, Certainty.REPEATS);

        store(List.of(list.get(0).forRestoreOf(LoneLeader.ID, 0)));
        leader.intervene(Kind.STORE_OUTCOMES, list.get(0).text() + " AQ==");
        leader.intervene(Kind.RELEASE, "effects");
        store(list);

        assertThat(tables().outcomes.isActive()).isFalse();
    }

    @Test
    void theStoredFormDoesNotChange() {
        Encoded value = new Encoded(33, "Charge#2", new byte[] {1});
        ListedOutcome outcome = new ListedOutcome(
                OLD,
                new UUID(1, 2),
                3,
                ListedOutcome.identityOf("ann", value),
                ListedOutcome.similarityOf("ann", value),
                4,
                Certainty.COMPLETED,
                value);

        assertThat(outcome.text())
                .isEqualTo("AQcHAQL7y5D9sKuEvEz4lcmoq/ick1m9w5idvruSy5kBgZXH1Y+w7v1hAwQBIQhDaGFyZ2UjMgEB");
        assertThat(ListedOutcome.parse(outcome.text())).isEqualTo(outcome);
    }
}
