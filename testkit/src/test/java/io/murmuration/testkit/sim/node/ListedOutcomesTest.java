package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.MovedOutcomes;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.rows.UndoneTime;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.Source.Origin;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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

    /** Leads to a charge through a sent command, or with a delay through a timer. */
    record Order(String key, int cents, Duration delay) implements Change, Command<Void> {}

    /** Charges under a key that a repetition does not have. */
    record Bill(String key, int cents) implements Change, Command<Void> {}

    record Plan(String key, String timer, Bill bill) implements Change, Command<Void> {}

    /** Charges at each full minute of the clock, and skips those that it has missed. */
    record Chime(String key, int times) implements Change, Command<Void> {}

    /** Charges after a minute, under a key that all entities share. */
    record Share(String key, int cents, boolean due) implements Change, Command<Void> {}

    /** After a minute, it mails a receipt, and then sends a command that charges. */
    record Notify(String key, boolean due) implements Change, Command<Void> {}

    record Charge(String key, int cents) {}

    record Receipt(String key, String number) {}

    private static final StateMachine<Entities<Integer>> MACHINE = machine(false);

    private LoneLeader leader = restored(false);
    private final List<ListedOutcome> list = new ArrayList<>();
    private long cut;

    /** From the cut to the start of the restored group. */
    private Duration ranOn = Duration.ZERO;

    private long uncoveredMillis = -1;
    private long unheldMillis = Long.MAX_VALUE;

    private static StateMachine<Entities<Integer>> machine(boolean renewalsThrow) {
        return Entities.startingFrom(0, Change.class, Change::key)
                .on(
                        Subscribe.class,
                        (paid, it, meta) -> Applied.of(paid)
                                .schedule(
                                        "renew", it.period(), new Renew(it.key(), it.cents(), it.times(), it.period())))
                .on(Renew.class, (paid, it, meta) -> {
                    if (renewalsThrow) {
                        throw new IllegalStateException("A bug.");
                    }
                    var charged = Applied.of(paid).emit(it.key(), new Charge(it.key(), it.cents()));
                    Renew next = new Renew(it.key(), it.cents(), it.times() - 1, it.period());
                    return next.times() == 0 ? charged : charged.schedule("renew", it.period(), next);
                })
                .on(Buy.class, (paid, it, meta) -> Applied.of(paid).emit(it.key(), new Charge(it.key(), it.cents())))
                .on(
                        Order.class,
                        (paid, it, meta) -> it.delay().isZero()
                                ? Applied.of(paid).emit(it.key(), new Buy(it.key(), it.cents()))
                                : Applied.of(paid).schedule("order", it.delay(), new Buy(it.key(), it.cents())))
                .on(Chime.class, (paid, it, meta) -> {
                    var charged = Applied.of(paid).emit(it.key(), new Charge(it.key(), 10));
                    Instant next = meta.clock().truncatedTo(ChronoUnit.MINUTES).plus(MINUTE);
                    return it.times() == 1
                            ? charged
                            : charged.scheduleAt("chime", next, new Chime(it.key(), it.times() - 1));
                })
                .on(
                        Share.class,
                        (paid, it, meta) -> it.due()
                                ? Applied.of(paid).emit("shared", new Charge(it.key(), it.cents()))
                                : Applied.of(paid).schedule("share", MINUTE, new Share(it.key(), it.cents(), true)))
                .on(
                        Notify.class,
                        (paid, it, meta) -> it.due()
                                ? Applied.of(paid)
                                        .emit(it.key(), new Receipt(it.key(), "notice"))
                                        .emit(it.key(), new Buy(it.key(), 10))
                                : Applied.of(paid).schedule("notify", MINUTE, new Notify(it.key(), true)))
                .on(Plan.class, (paid, it, meta) -> Applied.of(paid).schedule(it.timer(), MINUTE, it.bill()))
                .on(
                        Bill.class,
                        (paid, it, meta) ->
                                Applied.of(paid).emit(meta.id().toString(), new Charge(it.key(), it.cents())))
                .on(
                        Charged.class,
                        (paid, it, meta) -> Applied.of(paid + 1).emit(it.key(), new Receipt(it.key(), it.number())))
                .emitting(Charge.class)
                .emitting(Receipt.class)
                .emitting(Buy.class)
                .build();
    }

    private static LoneLeader restored(boolean onDisk) {
        LoneLeader leader = new LoneLeader(MACHINE, onDisk);
        leader.intervene(Kind.HOLD, "timers,effects");
        leader.results = effect -> effect instanceof Buy sent ? sent : null;
        return leader;
    }

    private void list(String key, Object effect, Duration after, Certainty certainty, Command<?> result) {
        list(key, key, effect, after, certainty, result, new UUID(0, list.size()));
    }

    private void list(
            String entity,
            String key,
            Object effect,
            Duration after,
            Certainty certainty,
            Command<?> result,
            UUID replaces) {
        Encoded value = leader.codec.encode(effect);
        list.add(new ListedOutcome(
                entity,
                cut,
                new UUID(0, list.size()),
                replaces,
                1,
                ListedOutcome.identityOf(key, value),
                ListedOutcome.similarityOf(CellKeys.entity("", entity), key, value),
                ListedOutcome.emitterOf(CellKeys.entity("", entity), value),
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
        store(part, MACHINE);
    }

    private void store(List<ListedOutcome> part, StateMachine<?> folds) {
        List<ListedOutcome> outcomes = List.copyOf(part);
        long span =
                outcomes.stream().mapToLong(ListedOutcome::afterMillis).max().orElse(0);
        long clock = leader.machine.appliedState().time().clockMillis();
        UndoneTime undone = new UndoneTime(cut, span, uncoveredMillis, unheldMillis, clock - ranOn.toMillis());
        leader.amend(folds, state -> {
            state.managed().outcomes.begin(undone, state.time().elapsedMillis());
            outcomes.forEach(state.managed().outcomes::store);
        });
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
    void eachOutcomeStandsForOneEffectThroughRestartsAndRepeatedUndos() {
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
    void aDecisionForAllEndsTheBackoffOfTheEffectsThatWait() {
        decideAllWithoutBackoff(Kind.COMPLETE_EFFECT, new Receipt("ann", "old"));
        decideAllWithoutBackoff(Kind.DELIVER_EFFECTS, new Charge("ann", 10));
    }

    private void decideAllWithoutBackoff(Kind decision, Object expected) {
        list.clear();
        leader = restored(false);
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 99, Certainty.REPEATS);
        release();
        leader.skip(MINUTE.multipliedBy(3));
        assertThat(waiting()).hasSize(1);

        leader.intervene(decision, "");
        leader.pass(5);

        assertThat(leader.delivered).containsExactly(expected);
    }

    @Test
    void deliveringAnotherValueLeavesTheOutcomeForItsRepetition() {
        leader.ask(null, new Order("ann", 3, Duration.ofMillis(1)));
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 10, Certainty.REPEATS);
        release();
        leader.pass(10);
        leader.intervene(Kind.RETRY_EFFECT, idOf("ann"));

        leader.skip(MINUTE.multipliedBy(2));

        assertThat(leader.delivered).containsExactly(new Charge("ann", 3), new Receipt("ann", "old"));
    }

    @Test
    void anOutcomeWithoutARepetitionSkipsNoLaterEffectAndExpires() {
        listCharge("ann", 10, Certainty.REPEATS);
        listCharge("bob", 10, Certainty.REPEATS);
        leader.ask(null, new Subscribe("ann", 10, 1, Duration.ofMinutes(30)));
        leader.ask(null, new Subscribe("bob", 10, 1, Duration.ofHours(2)));
        release();

        leader.skip(Duration.ofMinutes(31));
        assertThat(waiting()).singleElement().asString().contains("may be a new one");
        leader.intervene(Kind.RETRY_EFFECT, idOf("ann"));
        leader.skip(Duration.ofMinutes(80));
        leader.intervene(Kind.DISCARD_EFFECT, list.get(1).id().toString());
        leader.skip(MINUTE.multipliedBy(5));
        assertThat(tables().outcomes.isActive()).isFalse();

        leader.skip(Duration.ofMinutes(10));
        assertThat(leader.delivered).containsExactly(new Charge("ann", 10), new Charge("bob", 10));
    }

    /** The other shard may have waited for a decision, a release or its quorum, which this one cannot know. */
    @Test
    void aRepetitionThatAnotherShardCausesAfterTheExpiryWaits() {
        List.of("ann", "bob", "cy").forEach(key -> listCharge(key, 10, Certainty.REPEATS));
        release();
        leader.skip(Duration.ofHours(3));
        leader.restart(MACHINE);
        assertThat(tables().outcomes.unrepeatedCount()).isEqualTo(3);
        leader.intervene(Kind.DISCARD_EFFECT, list.get(1).id().toString());

        List.of("ann", "bob", "new").forEach(key -> sendFromAnotherShard(new Buy(key, 10)));
        leader.ask(null, new Order("cy", 10, MINUTE));
        leader.skip(MINUTE.multipliedBy(2));

        assertThat(leader.delivered)
                .containsExactlyInAnyOrder(new Charge("bob", 10), new Charge("new", 10), new Charge("cy", 10));
        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.pass(10);
        assertThat(leader.delivered).hasSize(4).endsWith(new Receipt("ann", "old"));
        assertThat(tables().outcomes.unrepeatedCount()).isEqualTo(1);
    }

    @Test
    void whatFollowsFromAnEffectThatWasHeldUpIsStillCompared() {
        leader.ask(null, new Subscribe("bob", 10, 1, MINUTE));
        listCharge("bob", 10, Certainty.REPEATS);
        list("bob", new Receipt("bob", "old"), MINUTE, Certainty.REPEATS, null);
        list("bob", new Charge("bob", 5), MINUTE, Certainty.UNKNOWN, null);
        leader.ask(null, new Order("bob", 5, Duration.ofMillis(1)));
        release();
        leader.skip(Duration.ofHours(3));

        leader.intervene(Kind.DISCARD_EFFECT, idOf("bob"));
        leader.skip(MINUTE);

        assertThat(leader.delivered).doesNotContain(new Receipt("bob", "old"));
        assertThat(waiting()).singleElement().asString().contains("may be a new one");
    }

    @Test
    void aTimerThatWasSetAsideForLongIsStillCompared() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 10, Certainty.REPEATS);
        store(list, machine(true));
        leader.intervene(Kind.RELEASE, "timers,effects");
        leader.skip(Duration.ofMinutes(70));
        assertThat(tables().timers.setAsideCount()).isOne();

        leader.restart(MACHINE);
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.skip(MINUTE);

        assertThat(leader.delivered).isEmpty();
        assertThat(waiting()).hasSize(1);
    }

    @Test
    void aResultThatWasSetAsideStillFollowsFromItsCaller() {
        listCharge("ann", 10, Certainty.REPEATS);
        store(list, machine(true));
        leader.intervene(Kind.RELEASE, "timers,effects");
        leader.results = effect -> effect.equals(new Charge("ann", 3)) ? new Renew("ann", 10, 1, MINUTE) : null;
        leader.ask(null, new Buy("ann", 3));
        leader.pass(10);
        assertThat(tables().timers.setAsideCount()).isOne();

        leader.restart(MACHINE);
        leader.skip(MINUTE);

        assertThat(leader.delivered).containsExactly(new Charge("ann", 3), new Charge("ann", 10));
    }

    @Test
    void theAnswerToADiscardedRequestStillFollowsFromItsCaller() {
        StateMachine<?> requests = Entities.startingFrom(0, Buy.class, Buy::key)
                .on(Buy.class, (paid, it, meta) -> Applied.of(paid).request("stock", new Buy("bob", it.cents())))
                .onAnswer(
                        Buy.class,
                        (paid, rows, it, answer, meta) -> Applied.of(paid).emit("ann", new Charge("ann", it.cents())))
                .emitting(Charge.class)
                .build();
        leader = new LoneLeader(requests, false);
        listCharge("ann", 10, Certainty.REPEATS);
        store(list, requests);
        leader.hangs = effect -> effect instanceof Request<?>;
        leader.results = effect -> effect instanceof Command<?> answer ? answer : null;
        leader.ask(null, new Buy("ann", 10));

        leader.intervene(Kind.DISCARD_EFFECT, tables().effects.oldest().id().toString());
        leader.pass(20);

        assertThat(leader.delivered).contains(new Charge("ann", 10));
    }

    @Test
    void anExpiredOutcomeCompletesNothingAfterASecondUndo() {
        listCharge("ann", 10, Certainty.REPEATS);
        release();
        leader.skip(Duration.ofHours(3));
        leader.intervene(Kind.HOLD, "timers,effects");
        UUID id = new UUID(1, 1);
        store(List.of(new ListedOutcome("", cut, id, id, 1L << 30, id, id, id, 0, Certainty.UNKNOWN, null)));
        leader.intervene(Kind.RELEASE, "timers,effects");

        sendFromAnotherShard(new Buy("ann", 10));
        leader.skip(MINUTE);

        assertThat(waiting()).singleElement().asString().contains("may be a new one");
    }

    @Test
    void aSecondUndoRecognizesWhatCallersHaveBegunSinceTheFirst() {
        listCharge("ann", 10, Certainty.REPEATS);
        release();
        leader.ask(null, new Subscribe("ann", 10, 2, MINUTE));
        leader.intervene(Kind.HOLD, "timers,effects");
        cut = leader.machine.applied().index();
        list("ann", new Charge("ann", 10), MINUTE, Certainty.REPEATS, new Charged("ann", "second"));
        list.removeFirst();
        release();

        leader.ask(null, new Order("ann", 10, Duration.ofMillis(1)));
        leader.skip(MINUTE.multipliedBy(3));

        // The outcome of the first list is older than the subscription, so it stands for neither of its periods.
        assertThat(leader.delivered)
                .containsExactly(new Charge("ann", 10), new Receipt("ann", "second"), new Charge("ann", 10));
    }

    @Test
    void deliveringOtherValuesDoesNotKeepTheListAliveForEver() {
        leader.ask(null, new Subscribe("ann", 10, 9, Duration.ofMinutes(30)));
        list("ann", new Charge("ann", 666), Duration.ofMinutes(30), Certainty.REPEATS, null);
        release();

        for (int period = 1; period <= 7; period++) {
            leader.skip(Duration.ofMinutes(period == 1 ? 45 : 30));
            if (!waiting().isEmpty()) {
                leader.intervene(Kind.RETRY_EFFECT, idOf("ann"));
            }
        }
        leader.skip(Duration.ofMinutes(30));

        assertThat(leader.delivered).hasSize(8);
        assertThat(tables().outcomes.unrepeatedCount()).isOne();
    }

    @Test
    void aRunAtATimeThatTheOldServiceHasNotSeenTakesNoOutcomeByItself() {
        leader.intervene(Kind.RELEASE, "effects");
        leader.ask(null, new Chime("ann", 3));
        leader.pass(10);
        leader.intervene(Kind.HOLD, "effects");
        leader.skip(MINUTE.multipliedBy(3));
        leader.delivered.clear();
        IntStream.rangeClosed(1, 3)
                .forEach(run -> list("ann", new Charge("ann", 10), MINUTE.multipliedBy(run), Certainty.REPEATS, null));
        release();

        leader.skip(MINUTE.multipliedBy(2));

        assertThat(leader.delivered).isEmpty();
        assertThat(tables().outcomes.unusedCount()).isEqualTo(2);
        assertThat(leader.follower(MACHINE).appliedState().table().rowBytes())
                .isEqualTo(leader.machine.appliedState().table().rowBytes());
        assertThat(waiting()).singleElement().asString().contains("may be a new one");
    }

    private void sendFromAnotherShard(Command<?> sent) {
        sendFromAnotherShard(sent, Origin.BACKUP);
    }

    private void sendFromAnotherShard(Command<?> sent, Origin origin) {
        leader.propose(SourcedCommand.wrap(new Source.Dependency(OLD, 1, origin), leader.codec.encode(sent)));
    }

    @Test
    void theOriginOfAnotherShardsCommandDecidesWhetherItsEffectRepeats() {
        Stream.of(Origin.values()).forEach(origin -> listCharge(origin.name(), 10, Certainty.REPEATS));
        release();

        Stream.of(Origin.values()).forEach(origin -> sendFromAnotherShard(new Buy(origin.name(), 10), origin));
        leader.skip(MINUTE);
        assertThat(leader.delivered).containsExactlyInAnyOrder(new Receipt("BACKUP", "old"), new Charge("CALLER", 10));

        leader.intervene(Kind.COMPLETE_EFFECT, "");
        leader.skip(MINUTE);
        assertThat(leader.delivered).hasSize(3).endsWith(new Receipt("POSTPONED", "old"));
        assertThat(tables().effects.first("UNKNOWN")).isNotNull();
    }

    @Test
    void aShardNamesTheBackupAsAnOriginOnlyWithinTheUndoneTime() {
        leader.ask(null, new Subscribe("timer", 10, 1, MINUTE));
        leader.ask(null, new Chime("job", 1));
        assertThat(originOf("job")).isEqualTo(Origin.UNKNOWN);
        leader.ask(null, new Subscribe("late", 10, 1, Duration.ofMinutes(30)));
        release();
        leader.handler = effect -> new IllegalStateException("It is down.");

        leader.ask(null, new Buy("caller", 10));
        Stream.of(Origin.values()).forEach(origin -> sendFromAnotherShard(new Buy(origin.name(), 10), origin));
        leader.skip(Duration.ofMinutes(35));

        assertThat(Stream.of("timer", "caller", "late").map(this::originOf))
                .containsExactly(Origin.BACKUP, Origin.CALLER, Origin.UNKNOWN);
        assertThat(Origin.values()).allMatch(origin -> originOf(origin.name()) == origin);
    }

    private Origin originOf(String key) {
        return tables().outcomes.originOf(tables().effects.first(key));
    }

    @Test
    void anOldServiceThatWasNotHeldMayHaveRunUntilTheRestoredOneStarts() {
        leader.ask(null, new Subscribe("ann", 10, 1, Duration.ofMinutes(30)));
        leader.ask(null, new Subscribe("later", 10, 1, Duration.ofMinutes(60)));
        unheldMillis = Duration.ofMinutes(30).toMillis();
        ranOn = Duration.ofMinutes(35);
        release();

        leader.skip(Duration.ofMinutes(61));

        assertThat(waiting()).singleElement().asString().contains("that the archive lacks");
        assertThat(leader.delivered).containsExactly(new Charge("later", 10));
    }

    @Test
    void nothingWaitsIfTheRestoredServiceStartsBeforeTheOldOneHadWorkToDo() {
        leader.ask(null, new Subscribe("ann", 10, 1, Duration.ofMinutes(30)));
        unheldMillis = Duration.ofMinutes(30).toMillis();
        ranOn = Duration.ofMinutes(25);
        release();

        leader.skip(Duration.ofMinutes(31));

        assertThat(leader.delivered).containsExactly(new Charge("ann", 10));
    }

    @Test
    void movedOutcomesNeedADecisionOnceACallersWorkIsPending() {
        listCharge("ann", 10, Certainty.REPEATS);
        store(list);
        assertThat(moved()).containsExactly(Certainty.REPEATS);

        leader.ask(null, new Order("bob", 10, MINUTE));

        assertThat(moved()).containsExactly(Certainty.COMPLETED);
    }

    private List<Certainty> moved() {
        MovedOutcomes moved = new MovedOutcomes();
        List<ListedOutcome> taken = new ArrayList<>();
        try (RowCursor rows = leader.machine.appliedState().table().cursor()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                assertThat(!MovedOutcomes.reads(row) || moved.read(row, taken::add))
                        .isTrue();
            }
        }
        List<Row> written = new ArrayList<>();
        taken.forEach(moved.shard((key, value) -> written.add(new Row(key, value)))::add);
        return written.stream()
                .filter(ListedOutcomes::isUnused)
                .map(row -> ListedOutcome.of(row.value()).certainty())
                .toList();
    }

    @Test
    void whatTheOldServiceMayHaveDoneAfterTheArchiveWaitsHoweverItIsReached() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        leader.ask(null, new Order("bob", 20, Duration.ZERO));
        leader.ask(null, new Subscribe("later", 30, 1, Duration.ofMinutes(20)));
        uncoveredMillis = 90_000;
        release();
        leader.ask(null, new Order("new", 40, Duration.ZERO));

        leader.skip(Duration.ofMinutes(21));
        assertThat(waiting()).hasSize(2).allMatch(why -> why.contains("that the archive lacks"));

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.intervene(Kind.RETRY_EFFECT, idOf("bob"));
        leader.pass(10);
        assertThat(leader.delivered)
                .filteredOn(Charge.class::isInstance)
                .containsExactly(new Charge("new", 40), new Charge("later", 30), new Charge("bob", 20));
    }

    @Test
    void aRepetitionWithAnotherKeyOrTypeWaitsAndOneOutcomeCompletesOnlyOne() {
        leader.ask(null, new Plan("ann", "first", new Bill("ann", 10)));
        leader.ask(null, new Plan("ann", "second", new Bill("ann", 10)));
        leader.ask(null, new Subscribe("bob", 10, 1, MINUTE));
        list(
                "ann",
                "old id",
                new Charge("ann", 10),
                MINUTE,
                Certainty.REPEATS,
                new Charged("ann", "old"),
                new UUID(0, 0));
        list("bob", new Receipt("bob", "renamed"), MINUTE, Certainty.REPEATS, null);
        leader.intervene(Kind.HOLD, "effects");
        store(list);
        leader.intervene(Kind.RELEASE, "timers");
        leader.skip(MINUTE.multipliedBy(2));

        leader.intervene(Kind.COMPLETE_EFFECT, "");
        leader.intervene(Kind.RELEASE, "effects");
        leader.skip(MINUTE);

        assertThat(leader.delivered).containsExactlyInAnyOrder(new Charge("ann", 10), new Receipt("ann", "old"));
        assertThat(waiting()).singleElement().asString().contains("of another type");
    }

    @Test
    void anEffectWithASharedKeyTakesNoOutcomeOfAnotherEntity() {
        for (String entity : List.of("cancelled", "ann")) {
            Charged result = new Charged(entity, "old");
            list(entity, "shared", new Charge(entity, 99), MINUTE, Certainty.REPEATS, result, new UUID(0, list.size()));
        }
        List.of("ann", "new").forEach(key -> leader.ask(null, new Share(key, 10, false)));
        release();

        leader.intervene(Kind.COMPLETE_EFFECT, "");
        leader.skip(MINUTE.multipliedBy(2));
        assertThat(leader.delivered).containsExactly(new Receipt("ann", "old"));
        assertThat(waiting()).singleElement().asString().contains("another entity");

        leader.intervene(Kind.RETRY_EFFECT, idOf("shared"));
        leader.pass(10);
        assertThat(leader.delivered).hasSize(2).endsWith(new Charge("new", 10));
    }

    @Test
    void eachPeriodOfAnEffectWithAnotherTypeWaits() {
        Duration period = Duration.ofMinutes(15);
        leader.ask(null, new Subscribe("ann", 10, 3, period));
        list("ann", new Receipt("ann", "first"), period, Certainty.REPEATS, null);
        list("ann", new Receipt("ann", "second"), period.multipliedBy(2), Certainty.REPEATS, null);
        release();
        leader.skip(Duration.ofMinutes(31));

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.skip(MINUTE);

        assertThat(leader.delivered).isEmpty();
        assertThat(waiting()).singleElement().asString().contains("of another type");
    }

    @Test
    void theTimeThatTheArchiveLacksDoesNotPassForWorkThatWaitsBehindADecision() {
        leader.sent = SentCommands.of(MACHINE, effect -> !(effect instanceof Buy), SentCommands.BYTES_MAX);
        leader.ask(null, new Notify("ann", false));
        uncoveredMillis = 90_000;
        release();
        leader.skip(Duration.ofMinutes(30));
        leader.restart(MACHINE);

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.skip(MINUTE);

        assertThat(leader.delivered).containsExactly(new Buy("ann", 10));
        assertThat(waiting()).singleElement().asString().contains("that the archive lacks");
    }

    @Test
    void theTimeThatTheArchiveLacksDoesNotPassForATimerThatIsSetAside() {
        leader.ask(null, new Subscribe("ann", 10, 2, Duration.ofMinutes(8)));
        uncoveredMillis = 90_000;
        store(list, machine(true));
        leader.intervene(Kind.RELEASE, "timers,effects");
        leader.skip(Duration.ofMinutes(70));

        leader.restart(MACHINE);
        leader.skip(MINUTE);
        assertThat(waiting()).singleElement().asString().contains("that the archive lacks");

        leader.intervene(Kind.COMPLETE_EFFECT, idOf("ann"));
        leader.skip(Duration.ofMinutes(9));
        assertThat(leader.delivered).containsExactly(new Charge("ann", 10));
    }

    @Test
    void theTimeThatTheArchiveLacksDoesNotPassForTheWorkOfAShardThatIsDown() {
        uncoveredMillis = 90_000;
        release();
        leader.skip(Duration.ofMinutes(30));
        sendFromAnotherShard(new Buy("early", 10));
        leader.skip(MINUTE);
        assertThat(waiting()).singleElement().asString().contains("that the archive lacks");
        leader.intervene(Kind.COMPLETE_EFFECT, idOf("early"));
        leader.skip(Duration.ofMinutes(90));

        sendFromAnotherShard(new Order("late", 10, MINUTE));
        sendFromAnotherShard(new Order("beyond", 10, Duration.ofMinutes(13)));
        sendFromAnotherShard(new Buy("new", 10), Origin.UNKNOWN);
        leader.skip(Duration.ofMinutes(14));

        assertThat(leader.delivered).containsExactly(new Charge("new", 10), new Charge("beyond", 10));
        assertThat(waiting()).singleElement().asString().contains("that the archive lacks");
        assertThat(originOf("late")).isEqualTo(Origin.UNKNOWN);
    }

    @Test
    void aDecisionForAllCompletesNothingThatMayFollowFromANewCommand() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE.multipliedBy(3)));
        listCharge("ann", 99, Certainty.REPEATS);
        listCharge("bob", 99, Certainty.REPEATS);
        release();
        leader.intervene(Kind.COMPLETE_EFFECT, "");

        leader.ask(null, new Order("ann", 500, Duration.ZERO));
        leader.ask(null, new Order("ann", 600, MINUTE));
        sendFromAnotherShard(new Buy("bob", 700), Origin.UNKNOWN);
        leader.skip(MINUTE.multipliedBy(4));

        assertThat(leader.delivered)
                .containsExactly(
                        new Buy("ann", 500), new Charge("ann", 500), new Charge("ann", 600), new Receipt("ann", "old"));
        assertThat(waiting()).singleElement().asString().contains("value differs");
    }

    @Test
    void outcomesThatExpireUnusedAreShownUntilTheyAreDiscarded() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 10, Certainty.REPEATS);
        IntStream.range(0, 300).forEach(each -> listCharge("wrong" + each, 10, Certainty.REPEATS));
        release();
        leader.skip(Duration.ofMinutes(90));
        leader.restart(MACHINE);

        leader.intervene(Kind.DISCARD_EFFECT, list.get(1).id().toString());
        leader.intervene(Kind.DISCARD_EFFECT, "no id");
        List<UUID> shown = new ArrayList<>();
        long after = -1;
        for (boolean more = true; more; ) {
            var page = tables().outcomes.withUnrepeated(((RowEffects) tables().effects).page(after, 70), after, 70);
            page.items().forEach(item -> shown.add(item.value().id()));
            after = page.items().get(page.items().size() - 1).sequence();
            more = page.more();
            assertThat(page.total()).isEqualTo(299);
        }
        assertThat(shown)
                .containsExactlyInAnyOrderElementsOf(
                        list.stream().skip(2).map(ListedOutcome::id).toList());

        leader.skip(Duration.ofDays(7).plusHours(1));
        assertThat(tables().outcomes.unrepeatedCount()).isZero();
        assertThat(tables().outcomes.isActive()).isFalse();
    }

    @Test
    void aPurgeCountsAnOutcomeUntilItsResultIsGone() {
        leader.ask(null, new Subscribe("ann", 10, 1, MINUTE));
        listCharge("ann", 10, Certainty.REPEATS);
        release();
        assertThat(leader.machine.appliedState().expiry().holders().effects()).isOne();

        leader.skip(MINUTE.multipliedBy(2));

        assertThat(leader.machine.appliedState().expiry().holders().effects()).isZero();
    }

    @Test
    void aHandlerThatReturnsItsEffectIsToldFromASentCommand() {
        leader.intervene(Kind.RELEASE, "timers,effects");
        leader.ask(null, new Order("ann", 10, Duration.ZERO));
        leader.pass(10);

        assertThat(leader.log)
                .map(entry -> entry.payload().unevaluated())
                .filteredOn(Payload.EffectCompleted.class::isInstance)
                .map(payload -> ((Payload.EffectCompleted) payload).note())
                .containsExactly(Payload.EffectCompleted.Note.ECHOED, Payload.EffectCompleted.Note.NONE);
    }

    @Test
    void anOutcomeOfASecondUndoReplacesTheOneThatItsEffectHasUsedUp() {
        leader.ask(null, new Subscribe("ann", 10, 2, MINUTE));
        listCharge("ann", 10, Certainty.UNKNOWN);
        store(list);
        list(
                "ann",
                "ann",
                new Charge("ann", 10),
                MINUTE,
                Certainty.REPEATS,
                new Charged("ann", "old"),
                list.get(0).id());
        release();

        leader.skip(MINUTE.multipliedBy(3));

        assertThat(leader.delivered).containsExactly(new Receipt("ann", "old"), new Charge("ann", 10));
    }

    @Test
    void theStoredFormDoesNotChange() {
        Encoded value = new Encoded(33, "Charge#2", new byte[] {1});
        ListedOutcome outcome = new ListedOutcome(
                "ann",
                2,
                new UUID(1, 2),
                new UUID(1, 1),
                3,
                ListedOutcome.identityOf("ann", value),
                ListedOutcome.similarityOf(new byte[] {1}, "ann", value),
                ListedOutcome.emitterOf(new byte[] {1}, value),
                4,
                Certainty.COMPLETED,
                value);

        assertThat(Base64.getEncoder().encodeToString(outcome.bytes()))
                .isEqualTo("AQNhbm4BAgEB+8uQ/bCrhLxM+JXJqKv4nJNZvcOYnb67ksuZAdPwwvOlx5T3"
                        + "XdPwwvOlx5T3Xa2S/uL9sZ/fagIDBAEhCENoYXJnZSMyAQE=");
        assertThat(ListedOutcome.of(outcome.bytes())).isEqualTo(outcome);
    }
}
