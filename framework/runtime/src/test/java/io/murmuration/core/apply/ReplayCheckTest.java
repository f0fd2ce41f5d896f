package io.murmuration.core.apply;

import static io.murmuration.core.apply.Payments.LIMITED;
import static io.murmuration.core.apply.Payments.PAID;
import static io.murmuration.core.apply.Payments.PAYING;
import static io.murmuration.core.apply.Payments.entities;
import static io.murmuration.core.apply.Payments.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.Releases;
import io.murmuration.core.apply.Payments.Account;
import io.murmuration.core.apply.Payments.Audit;
import io.murmuration.core.apply.Payments.Change;
import io.murmuration.core.apply.Payments.Letter;
import io.murmuration.core.apply.Payments.Mail;
import io.murmuration.core.apply.Payments.Paid;
import io.murmuration.core.apply.Payments.Pay;
import io.murmuration.core.apply.Payments.Queued;
import io.murmuration.core.apply.Payments.Receipt;
import io.murmuration.core.apply.Payments.Refusal;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Fold;
import io.murmuration.machine.StateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica notices when a new release replays its log with other results, and only then. */
class ReplayCheckTest {
    private static final Releases RELEASES = new Releases();
    private static final String ACCOUNT = Account.class.getName();
    private static ActorSystem<Void> system;

    record Noted(long balance, Optional<String> note) {}

    record Wallet(long cents) {}

    /** Changes the unit of a balance, and none of its types. */
    public static final class ToCents extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return ((ObjectNode) json).put("balance", 100 * json.get("balance").asLong());
        }
    }

    @BeforeAll
    static void start() {
        system = RELEASES.system("");
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static JournaledMachine.Codecs codecs(ActorSystem<?> configured) {
        return release -> GroupCodec.forGroup(configured, Group.of("bank", release));
    }

    private static JournaledMachine history(StateMachine<?> release) {
        return JournaledMachine.history(codecs(system), release);
    }

    private static Applied<Account, Receipt> replying(Receipt reply) {
        return Applied.of(new Account(1), reply);
    }

    static Stream<Arguments> changes() {
        Applied<Account, Receipt> paid = replying(PAID);
        Applied<Account, Receipt> mails = paid.emit("a", new Mail(1));
        Applied<Account, Receipt> waits = paid.schedule("a", Duration.ofSeconds(1), new Pay(1));
        return Stream.of(
                arguments(Applied.rejected(new Account(1), "No."), paid, "which commands are rejected"),
                arguments(paid, replying(new Paid(1, Set.of())), "the replies to Pay"),
                arguments(paid, replying(new Queued(0, Set.of())), "the replies to Pay"),
                arguments(paid, mails, "timers, effects"),
                arguments(paid, paid.cancel("a"), "timers, effects"),
                arguments(mails, paid.emit("b", new Mail(1)), "timers, effects"),
                arguments(mails, paid.emit("a", new Mail(2)), "the emitted or scheduled Mail"),
                arguments(mails, paid.emit("a", new Letter(1)), "the emitted or scheduled Mail"),
                arguments(waits, paid.schedule("a", Duration.ofSeconds(2), new Pay(1)), "timers, effects"),
                arguments(waits, paid.schedule("a", Duration.ofSeconds(1), new Pay(2)), "scheduled Pay"),
                arguments(paid, Applied.of(new Account(2), PAID), "the state after them"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void eachKindOfChangeStopsTheReplay(
            Applied<Account, Receipt> before, Applied<Account, Receipt> after, String what) {
        StateMachine<Account> first = plain((account, pay, meta) -> before);
        JournaledMachine node = history(first).noteState();

        assertThat(node.restart(plain((account, pay, meta) -> after)).alarm()).contains(what);
        assertThat(node.restart(first).alarm()).as("after a rollback").isEmpty();
        assertThat(node.tracker.compared()).isEqualTo(4);
    }

    @Test
    void aChangedOrDeletedEntityIsFoundAlthoughNoReplyShowsIt() {
        JournaledMachine node = history(entities(new Account(100), PAYING));

        assertThat(node.restart(entities(new Account(99), PAYING)).alarm()).contains("the entities");
        node.restart(entities(
                new Account(100),
                (account, pay, meta) -> PAYING.apply(account, pay, meta).delete()));
        assertThat(node.alarm()).contains("the entities");
    }

    @Test
    void rewordedRejectionsAndTheOrderOfASetRaiseNoAlarm() {
        BiFunction<String, String, StateMachine<Account>> release =
                (one, two) -> plain((account, pay, meta) -> pay.amount() == 10
                        ? Applied.rejected(account, one)
                        : pay.amount() == 15
                                ? Applied.rejectedWith(account, new Refusal(one))
                                : replying(new Paid(1, new LinkedHashSet<>(List.of(one, two)))));

        assertThat(history(release.apply("a", "b"))
                        .restart(release.apply("b", "a"))
                        .alarm())
                .isEmpty();
    }

    @Test
    void inDigestsWithoutPartsAnAddedFieldSkipsOnlyTheValuesOfItsType() {
        ActorSystem<Void> added = RELEASES.system(ReplayCheckTest.class, "\"~Noted\" = \"" + ACCOUNT + "\"", "");
        Noted noted = new Noted(1, Optional.of("new"));
        Fold<Noted, Pay, Receipt> same = (state, pay, meta) -> Applied.of(noted, PAID);
        JournaledMachine node = history(entities(new Account(100), PAYING)).withoutParts();

        assertThat(history(plain(PAYING))
                        .noteState()
                        .withoutParts()
                        .restart(codecs(added), plain(noted, same))
                        .alarm())
                .isEmpty();
        assertThat(node.restart(codecs(added), entities(noted, same)).alarm()).isEmpty();
        assertThat(node.tracker.typesChanged()).isTrue();
        node.restart(codecs(added), entities(noted, (state, pay, meta) -> Applied.of(noted, new Paid(1, Set.of()))));
        assertThat(node.alarm()).contains("the replies to Pay");
    }

    private static JournaledMachine described(StateMachine<?> release) {
        return JournaledMachine.history(codecs(system), release).noteState();
    }

    enum Tier {
        BASIC
    }

    enum MoreTiers {
        GOLD,
        BASIC
    }

    record Card(long balance, Tier tier) {}

    record NewCard(long balance, MoreTiers tier, Optional<String> note) {}

    private static <S> StateMachine<S> emitting(S state, S effect) {
        return StateMachine.startingFrom(state)
                .emitting(effect.getClass())
                .on(
                        Pay.class,
                        (before, pay, meta) ->
                                Applied.<S, Receipt>of(state, PAID).emit("a", effect))
                .covering(Pay.class);
    }

    @Test
    void addedConstantsAndFieldsHideNoChangedFold() {
        String self = ReplayCheckTest.class.getName();
        JournaledMachine.Codecs added = codecs(RELEASES.system(
                ReplayCheckTest.class,
                "\"~NewCard\" = \"" + self + "$Card\", \"~MoreTiers\" = \"" + self + "$Tier\"",
                ""));
        StateMachine<Card> first = emitting(new Card(12, Tier.BASIC), new Card(12, Tier.BASIC));
        NewCard same = new NewCard(12, MoreTiers.BASIC, Optional.empty());
        NewCard filled = new NewCard(12, MoreTiers.BASIC, Optional.of("new"));
        JournaledMachine node = described(first);
        node.snapshot =
                Till.only(Effect.Take.class, node.machine.snapshotNow()).get(0).image();
        node.ranges.clear();
        node.ask(new Pay(1)).ask(new Pay(2)).noteState();
        assertThat(node.ranges).map(range -> range.parts().size()).containsExactly(2, 0);

        for (NewCard changed : List.of(
                new NewCard(9, MoreTiers.BASIC, Optional.empty()), new NewCard(12, MoreTiers.GOLD, Optional.empty()))) {
            assertThat(node.restart(added, emitting(changed, same)).alarm()).contains("the state");
            assertThat(node.restart(added, emitting(same, changed)).alarm()).contains("scheduled NewCard");
        }
        for (NewCard unchanged : List.of(filled, same)) {
            assertThat(node.restart(added, emitting(unchanged, unchanged)).alarm())
                    .isEmpty();
            assertThat(node.tracker.skipped()).isEmpty();
        }

        node.ask(new Pay(3)).noteState();
        assertThat(node.restart(codecs(system), first).alarm())
                .as("after a rollback")
                .isEmpty();
        assertThat(node.tracker.skipped()).isEmpty();
    }

    @Test
    void whatAMigrationHidesIsReportedUntilTheNextSnapshot() {
        ActorSystem<Void> migrated = RELEASES.system(ReplayCheckTest.class, "", "\"" + ACCOUNT + "\" = \"~ToCents\"");
        JournaledMachine node = described(plain(PAYING)).restart(codecs(migrated), plain(new Account(10_000), PAYING));

        assertThat(node.alarm()).isEmpty();
        assertThat(node.tracker.skipped()).contains("skipped the state up to index 5");

        node.machine.snapshotNow();
        assertThat(node.tracker.skipped()).isEmpty();
    }

    /** The test converts the snapshot's state itself, because the Machine starts from a decoded one. */
    @Test
    void anEditedMigrationStopsAPlainStateThatHasFoldedNothingSinceItsSnapshot() {
        ActorSystem<Void> migrated = RELEASES.system(ReplayCheckTest.class, "", "\"" + ACCOUNT + "\" = \"~ToCents\"");
        StateMachine<Account> release = plain(PAYING);
        JournaledMachine node = new JournaledMachine(codecs(system), release);
        LongFunction<Image<?>> snapshotWith =
                balance -> new JournaledMachine(codecs(system), plain(new Account(balance), PAYING))
                        .machine
                        .appliedState()
                        .image();

        node.snapshot = snapshotWith.apply(100);
        node.restart(release).apply(new Payload.NoOp());
        assertThat(node.tracker.hasStateAfter(0)).as("without a migration").isFalse();

        node.snapshot = snapshotWith.apply(10_000);
        assertThat(node.restart(codecs(migrated), release).alarm()).isEmpty();
        assertThat(node.tracker.hasStateAfter(0)).isTrue();
        node.noteState();
        assertThat(node.tracker.hasStateAfter(node.log.size())).isFalse();

        node.snapshot = snapshotWith.apply(1_000);
        assertThat(node.restart(release).alarm()).contains("the state", "an edited migration");
        node.snapshot = snapshotWith.apply(100);
        assertThat(node.restart(codecs(system), release).alarm())
                .as("after a rollback")
                .isEmpty();
    }

    /** Stands for a number that its serializer prints as the JDK does. */
    record Printed(@JsonValue String text) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Printed {}
    }

    @Test
    void aSerializerThatPrintsDifferentlyOnAnotherJdkRaisesNoAlarm() {
        Function<String, StateMachine<Printed>> printing =
                text -> plain(new Printed(text), (state, pay, meta) -> Applied.of(state, PAID));
        JournaledMachine node = described(printing.apply("1.9999999999999998E23"));
        assertThat(node.restart(printing.apply("2.0E23")).alarm()).contains("the state");

        long thisJdk = ByteBuffer.wrap(
                        new Digest().text("JDK " + Runtime.version().feature()).finish())
                .getLong();
        node.states.replaceAll(state -> new StoreRecord.StateNoted(
                state.index(),
                state.shape(),
                state.hash(),
                state.parts().stream().map(part -> part == thisJdk ? 0 : part).toList()));

        assertThat(node.restart(printing.apply("2.0E23")).alarm()).isEmpty();
        assertThat(node.tracker.skipped()).contains("the JDK");
    }

    /** Members with either order would have different outcome hashes, so the first node of a rollout must stop. */
    @Test
    void reorderedActionsStopAPlainStateUntilTheRollback() {
        StateMachine<Account> first =
                plain((account, pay, meta) -> replying(PAID).cancel("a").emit("b", new Mail(1)));
        StateMachine<Account> tidied = plain(
                (account, pay, meta) -> replying(PAID).emit("b", new Mail(1)).cancel("a"));
        JournaledMachine node = described(first);

        assertThat(node.restart(tidied).alarm()).contains("timers, effects", "Deploy the release");
        assertThat(node.restart(first).alarm()).isEmpty();
    }

    @Test
    void theStoredPartsNeverChange() {
        assertThat(described(plain(PAYING)).states.get(0).parts().hashCode()).isEqualTo(-1606855487);
    }

    /** Has its own JSON form, and a cache. */
    static final class Labels {
        private final Map<String, String> byKey;
        int lookups;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Labels(Map<String, String> byKey) {
            this.byKey = byKey;
        }

        @JsonValue
        Map<String, String> byKey() {
            return byKey;
        }
    }

    record Profile(
            long balance,
            Labels labels,
            Optional<String> note,
            @JsonIgnore Optional<String> cache) {}

    @Test
    @SuppressWarnings("NullOptional") // the bug that the second release fixes
    void whatASnapshotWouldNotKeepRaisesNoAlarm() {
        Profile initial = new Profile(0, new Labels(Map.of()), Optional.empty(), Optional.empty());
        Function<Profile, StateMachine<Profile>> leaving =
                next -> plain(initial, (state, pay, meta) -> Applied.of(next, PAID));
        Labels used = new Labels(Map.of());
        used.lookups++;
        JournaledMachine node = history(leaving.apply(new Profile(0, used, null, Optional.of("x"))))
                .noteState();

        assertThat(node.restart(leaving.apply(initial)).alarm()).isEmpty();
        assertThat(node.restart(leaving.apply(new Profile(1, used, null, Optional.empty())))
                        .alarm())
                .contains("the state");
    }

    @Test
    void aMigrationRaisesNoAlarm() {
        ActorSystem<Void> migrated = RELEASES.system(ReplayCheckTest.class, "", "\"" + ACCOUNT + "\" = \"~ToCents\"");
        StateMachine<Account> cents = plain(
                new Account(10_000), (account, pay, meta) -> PAYING.apply(account, new Pay(100 * pay.amount()), meta));

        assertThat(history(plain(PAYING))
                        .noteState()
                        .restart(codecs(migrated), cents)
                        .alarm())
                .isEmpty();
    }

    @Test
    void renamedTypesAreStillCompared() {
        ActorSystem<Void> renamed = RELEASES.system(
                ReplayCheckTest.class, "\"~Wallet\" = \"" + ACCOUNT + "\", \"~Wallet#cents\" = balance", "");
        Fold<Wallet, Pay, Receipt> fold =
                (wallet, pay, meta) -> Applied.of(new Wallet(wallet.cents() - pay.amount()), PAID);
        JournaledMachine node = history(plain(PAYING)).noteState();

        assertThat(node.restart(codecs(renamed), plain(new Wallet(100), fold)).alarm())
                .isEmpty();
        assertThat(node.restart(codecs(renamed), plain(new Wallet(99), fold)).alarm())
                .contains("the state");
    }

    @Test
    void aNewCommandAndAMachineVersionRaiseNoAlarmAndSkipNothing() {
        StateMachine<Account> next = StateMachine.startingFrom(new Account(100))
                .on(
                        Pay.class,
                        (account, pay, meta) -> (meta.version() == 0 ? PAYING : LIMITED).apply(account, pay, meta))
                .on(Audit.class, (account, audit, meta) -> Applied.of(account))
                .version(1)
                .covering(Change.class);
        JournaledMachine node = history(plain(PAYING)).noteState().restart(next);

        assertThat(node.alarm()).isEmpty();
        assertThat(node.tracker.typesChanged()).isFalse();
    }

    /** A build with other digests would stop every replica that an earlier one has written. */
    @Test
    void theStoredDigestsNeverChange() {
        Fold<Account, Pay, Receipt> fold = (account, pay, meta) -> replying(new Paid(pay.amount(), Set.of("a", "b")))
                .schedule("later", Duration.ofSeconds(1), pay)
                .cancel("earlier");

        StoreRecord.ResultsNoted range =
                history(entities(new Account(100), fold)).ranges.get(2);
        StoreRecord.StateNoted state = history(plain(fold)).noteState().states.get(0);

        assertThat(List.of(range.decisions(), (long) range.values().hashCode(), state.shape(), state.hash()))
                .containsExactly(-7794157656742715021L, 1232361529L, 3825124813133118581L, -3976912839923193142L);
    }
}
