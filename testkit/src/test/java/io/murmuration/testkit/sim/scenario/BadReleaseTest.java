package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.scenario.MixedReleases.Code;
import io.murmuration.testkit.sim.scenario.MixedReleases.Release;
import io.murmuration.testkit.sim.scenario.MixedReleases.Typed;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose release cannot use the data costs no more than a stopped one. */
final class BadReleaseTest {
    private static final String BASE = "Base";
    private static final Release GOOD = release("Count", "Tick");

    private MixedReleases group;
    private SimNode first;
    private SimNode second;
    private SimNode third;

    record Count(int value, String type) implements Typed, TableProfile.FewEntities {}

    sealed interface ToCount {
        String key();
    }

    record Add(String key) implements ToCount, Command<Integer> {}

    record AddLater(String key, int seconds) implements ToCount, Command<Void> {}

    record Tick(String key, String type) implements ToCount, Typed, Command<Void> {}

    record AddToTotal(String type) implements Typed, Command<Void> {}

    private static EntityBuilder<Count> counts(String entity, String timer) {
        return Entities.startingFrom(new Count(0, BASE), ToCount.class, ToCount::key)
                .on(
                        AddLater.class,
                        (count, later, meta) -> Applied.of(count)
                                .schedule("tick", Duration.ofSeconds(later.seconds()), new Tick(later.key(), timer)))
                .on(Tick.class, (count, tick, meta) -> Applied.of(new Count(count.value() + 1, entity)));
    }

    /** A release that writes these types for its entities and timers, and also reads the others. */
    private static Release release(String entity, String timer, String... others) {
        StateMachine<?> machine = counts(entity, timer)
                .on(
                        Add.class,
                        (count, add, meta) -> Applied.of(new Count(count.value() + 1, entity), count.value() + 1))
                .build();
        Set<String> types = new HashSet<>(List.of(BASE, entity, timer));
        types.addAll(List.of(others));
        return new Release(machine, types, "Count~1", "");
    }

    private void begin(Release adopted, Release... others) {
        group = new MixedReleases(
                Stream.concat(Stream.of(adopted), Stream.of(others)).toArray(Release[]::new));
        group.strict = true;
        first = group.node("n1");
        second = group.node("n2");
        third = group.node("n3");
        deploy(adopted, first, second, third);
        assertThat(group.ask(second, new AddLater("unused", 86_400)).failure).isNull();
    }

    private void deploy(Release release, SimNode... nodes) {
        Stream.of(nodes).forEach(node -> group.start(node, release));
        group.pass(4_000);
    }

    private void add(String key) {
        long before = group.now();
        assertThat(group.ask(second, new Add(key)).failure).isNull();
        assertThat(group.now() - before).isLessThan(2 * MixedReleases.T.toNanos());
    }

    private Object countOf(String key) {
        group.pass(200);
        return ((Entities<?>) second.machine().state()).find(key).orElse(null);
    }

    private void assertLeadershipRests() {
        long terms = group.checker().leaders();
        for (int second = 0; second < 20; second++) {
            add("rest");
            group.pass(1_000);
        }
        assertThat(group.checker().leaders()).isEqualTo(terms);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCanaryThatCannotReadTheEntitiesHoldsUpNone(boolean anotherIsDown) {
        Release renamed = release("Renamed", "Tick");
        begin(GOOD, renamed);
        add("old");
        group.preferred = first;
        deploy(renamed, first);
        if (anotherIsDown) {
            third.host().crash(0);
            group.pass(4_000);
        }

        add("old");
        add("new");
        add("new");

        assertThat(countOf("old")).isEqualTo(new Count(2, "Count"));
        assertThat(countOf("new")).isEqualTo(new Count(2, "Count"));
        assertThat(group.transferTo(first).failure).hasMessageContaining("cannot read some of the group's data");
        assertLeadershipRests();
    }

    @Test
    void aCanaryThatConflictsBeforeAnythingIsStoredLosesToTheMajority() {
        List.of("n1", "n2").forEach(this::conflictUnder);
    }

    private void conflictUnder(String leader) {
        Release renamed = release("Renamed", "Tick");
        begin(GOOD, renamed);
        deploy(renamed, first);
        assertThat(group.transferTo(group.node(leader)).failure).isNull();

        add("new");

        assertThat(countOf("new")).isEqualTo(new Count(1, "Count"));
        assertLeadershipRests();
    }

    @Test
    void aCanaryThatCannotDecodeTheOthersCommandsGivesWay() {
        Release renamed = release("Count", "Renamed", "Tick");
        Release sending = release("Count", "Tick", "Sent");
        begin(sending, renamed);
        deploy(renamed, first);
        assertThat(group.transferTo(first).failure).isNull();

        assertThat(group.ask(second, new Tick("a", "Sent")).failure).isNull();

        assertThat(countOf("a")).isEqualTo(new Count(1, "Count"));
        assertLeadershipRests();
    }

    /** Starts two releases with the same types and other code, the second one on the first node. */
    private void beginCanary(Release adopted, Code old, Release canary, Code next) {
        begin(adopted, canary);
        group.codes.put(adopted, old);
        group.codes.put(canary, next);
        deploy(adopted, first, second, third);
        add("a");
        deploy(canary, first);
    }

    @Test
    void aCanaryWithAStricterCommandGivesWayToTheMajority() {
        beginCanary(
                release("Count", "Tick", "Sent"),
                new Code("1", "", ""),
                release("Count", "Tick", "Sent"),
                new Code("2", "", "Sent"));
        assertThat(group.transferTo(first).failure).isNull();

        assertThat(group.ask(second, new Tick("a", "Sent")).failure).isNull();

        assertThat(group.transferTo(first).failure).isNotNull();
        assertLeadershipRests();
    }

    @Test
    void theMajorityDoesNotGiveWayToACanaryWithALooserCommand() {
        beginCanary(
                release("Count", "Tick", "Loose"), new Code("1", "", "Loose"),
                release("Count", "Tick", "Loose"), new Code("2", "", ""));
        assertThat(group.transferTo(second).failure).isNull();

        assertThat(group.ask(first, new Tick("a", "Loose")).failure).isInstanceOf(NotAppliedException.Overloaded.class);

        assertThat(group.leader()).isSameAs(second);
    }

    @Test
    void aCanaryThatLacksAClassGivesWayToTheMajority() {
        StateMachine<?> broken = counts("Count", "Tick")
                .rejectingOnException()
                .on(Add.class, (count, add, meta) -> {
                    throw new NoClassDefFoundError("Helper");
                })
                .build();
        beginCanary(
                GOOD,
                new Code("1", "", ""),
                new Release(broken, GOOD.types(), GOOD.fingerprint(), ""),
                new Code("2", "", ""));
        assertThat(group.transferTo(first).failure).isNull();

        assertThat(group.ask(second, new Add("a")).failure).isNull();

        assertThat(countOf("a")).isEqualTo(new Count(2, "Count"));
        assertThat(findingOf(first)).contains("Helper");
        assertThat(findingOf(second)).isEmpty();
    }

    private static String findingOf(SimNode node) {
        return node.statusParts().stream()
                .filter(StatusPart.OfMachine.class::isInstance)
                .map(part -> ((StatusPart.OfMachine) part).table().unreadable())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aCanaryGivesWayThoughNoVoterReadsAnOlderValue() {
        Release ancient = release("Ancient", "Tick");
        Release renamed = release("Renamed", "Tick");
        begin(ancient, GOOD, renamed);
        add("lost");
        group.codes.put(GOOD, new Code("1", "", ""));
        group.codes.put(renamed, new Code("2", "", ""));
        deploy(GOOD, first, second, third);
        add("a");
        deploy(renamed, first);
        assertThat(group.transferTo(first).failure).isNull();

        assertThat(group.ask(second, new Add("a")).failure).isNull();

        assertThat(countOf("a")).isEqualTo(new Count(2, "Count"));
        assertThat(group.ask(second, new Add("lost")).failure).isInstanceOf(NotAppliedException.FoldThrew.class);
        assertLeadershipRests();
    }

    @Test
    void aCanaryThatDiffersOnlyInItsEffectsLosesToTheMajority() {
        List.of("n1", "n2").forEach(this::emitUnder);
    }

    private void emitUnder(String leader) {
        Release canary = release("Count", "an effect B");
        beginCanary(release("Count", "an effect A"), new Code("1", "A", ""), canary, new Code("2", "B", ""));
        group.strict = leader.equals("n2"); // A canary that has found an unreadable value declines to lead.
        deploy(canary, first);
        assertThat(group.transferTo(group.node(leader)).failure).isNull();
        assertThat(group.ask(second, new AddLater("b", 60)).failure).isNull();
    }

    @Test
    void keysAreKeptUntilAllVotersHaveTheShorterRetention() {
        StateMachine<?> forgetful = counts("Count", "Tick")
                .retainingKeys(Duration.ofSeconds(1), 1 << 20)
                .on(Add.class, (count, add, meta) -> Applied.of(count, 0))
                .build();
        Release next = new Release(forgetful, GOOD.types(), GOOD.fingerprint(), "");
        beginCanary(GOOD, new Code("1", "day", ""), next, new Code("2", "second", ""));
        assertThat(group.transferTo(first).failure).isNull();
        add("a");
        group.pass(1_000);
        assertThat(first.managed().retention()).isEqualTo(ManagedState.Retention.INITIAL);

        deploy(next, second, third);
        add("a");
        group.pass(1_000);
        assertThat(first.managed().retention()).isEqualTo(new ManagedState.Retention(1_000, 1 << 20));
    }

    private static Release retainingKeys(Duration time, long bytes, boolean refuses) {
        EntityBuilder<Count> builder = counts("Count", "Tick")
                .retainingKeys(time, bytes)
                .on(Add.class, (count, add, meta) -> Applied.of(new Count(count.value() + 1, "Count"), 0));
        return new Release(
                (refuses ? builder.refusingKeysWhenFull() : builder).build(), GOOD.types(), GOOD.fingerprint(), "");
    }

    /** The previous release has room for more keys, or is full and drops the oldest. */
    @Test
    void keysThatAreKeptForARollbackCrowdOutNoNewOnes() {
        shortenKeysOf(retainingKeys(Duration.ofDays(1), 1 << 20, true));
        shortenKeysOf(retainingKeys(Duration.ofDays(1), 4_096, false));
    }

    private void shortenKeysOf(Release old) {
        Release next = retainingKeys(Duration.ofSeconds(1), 4_096, true);
        begin(old, next);
        group.codes.put(old, new Code("1", "day", ""));
        group.codes.put(next, new Code("2", "second", ""));
        deploy(old, first, second, third);
        for (int key = 0; key < 100; key++) {
            assertThat(group.ask(second, "k" + key, new Add("a")).failure).isNull();
        }

        deploy(next, first);
        assertThat(group.transferTo(first).failure).isNull();
        group.pass(2_000);
        assertThat(group.ask(second, "canary", new Add("a")).failure).isNull();

        deploy(next, second, third);
        assertThat(group.ask(second, "deployed", new Add("a")).failure).isNull();
        group.pass(2_000);
        assertThat(first.managed().retention().millis()).isEqualTo(1_000);
    }

    private static Release publishing(Duration time, long bytes) {
        StateMachine<?> machine = counts("Count", "Tick")
                .publishing(Added.class, time, bytes)
                .on(Add.class, (count, add, meta) -> Applied.of(count, 0).publish(new Added("Added")))
                .build();
        return new Release(machine, Set.of(BASE, "Count", "Tick", "Added"), GOOD.fingerprint(), "");
    }

    private static long eventsOn(SimNode node) {
        return node.machine().appliedState().feed().count();
    }

    @Test
    void eventsAreKeptUntilAllVotersHaveTheShorterRetention() {
        shortenFeedTo(publishing(Duration.ofSeconds(1), 1 << 20));
        shortenFeedTo(publishing(Duration.ofDays(1), 4_096));
    }

    private void shortenFeedTo(Release next) {
        Release old = publishing(Duration.ofDays(1), 1 << 20);
        beginCanary(old, new Code("1", "long", ""), next, new Code("2", "short", ""));
        for (SimNode leader : List.of(second, first)) {
            assertThat(group.transferTo(leader).failure).isNull();
            IntStream.range(0, 30).forEach(any -> add("a"));
            group.pass(3_000);
        }
        deploy(next, first);
        add("a");
        group.pass(200);
        assertThat(group.nodes()).map(BadReleaseTest::eventsOn).containsOnly(62L);

        deploy(next, second, third);
        add("a");
        group.pass(3_000);
        assertThat(group.nodes()).map(BadReleaseTest::eventsOn).allMatch(count -> count < 30);
    }

    @Test
    void aCanaryThatLacksACommandGivesWayThoughTheGroupWasIdleUnderTheLastRelease() {
        Release sending = release("Count", "Tick", "Sent");
        Release idle = release("Count", "Tick", "Sent");
        Release canary = release("Count", "Renamed", "Tick");
        begin(sending, idle, canary);
        group.codes.put(sending, new Code("1", "first", ""));
        group.codes.put(idle, new Code("2", "second", ""));
        group.codes.put(canary, new Code("3", "third", ""));
        deploy(sending, first, second, third);
        add("a");
        deploy(idle, first, second, third);
        deploy(canary, first);
        assertThat(group.transferTo(first).failure).isNull();

        assertThat(group.ask(second, new Tick("a", "Sent")).failure).isNull();

        assertThat(countOf("a")).isEqualTo(new Count(2, "Count"));
        assertLeadershipRests();
    }

    @Test
    void theFactsOfAReleaseAreRecordedOnceAllVotersHaveIt() {
        Release next = release("Count", "Tick");
        beginCanary(GOOD, new Code("1", "old", ""), next, new Code("2", "new", ""));
        assertThat(group.transferTo(first).failure).isNull();
        add("a");
        assertThat(recordedFacts()).isEqualTo("old");

        deploy(next, second, third);
        add("a");

        assertThat(recordedFacts()).isEqualTo("new");
    }

    @Test
    void aCanaryRecordsNoFactsThoughTheGroupWasIdleUnderTheLastRelease() {
        Release idle = release("Count", "Tick");
        Release canary = release("Count", "Tick");
        beginCanary(GOOD, new Code("1", "first", ""), idle, new Code("2", "second", ""));
        deploy(idle, second, third);
        group.codes.put(canary, new Code("3", "third", ""));
        deploy(canary, first);
        assertThat(group.transferTo(first).failure).isNull();
        add("a");
        assertThat(recordedFacts()).isEqualTo("first");

        // Other code with the same facts holds nothing back.
        group.codes.put(canary, new Code("4", "second", ""));
        deploy(canary, first);
        add("a");
        assertThat(recordedFacts()).isEqualTo("second");
    }

    @Test
    void theFirstFactsAreRecordedOnceTheLastVoterHasThem() {
        Release next = release("Count", "Tick");
        begin(GOOD, next);
        group.codes.put(GOOD, new Code("1", "old", ""));
        group.codes.put(next, new Code("2", "new", ""));
        deploy(GOOD, third);
        deploy(next, first, second);
        assertThat(group.transferTo(first).failure).isNull();
        add("a");

        deploy(next, third);
        add("a");

        assertThat(recordedFacts()).isEqualTo("new");
    }

    private String recordedFacts() {
        return recorded(DeclaredSchema.FACTS);
    }

    private String recorded(String entry) {
        return DeclaredSchema.recorded(
                StoredSchema.read(group.leader().machine().appliedState().table()), entry);
    }

    @Test
    void anIdleGroupRecordsTheSamplesOnceAllMembersHaveThemAndAdoptsNothing() {
        Release next = release("Count", "Tick");
        beginCanary(GOOD, new Code("1", "old", ""), next, new Code("2", "new", ""));
        deploy(next, second);
        assertThat(group.transferTo(first).failure).isNull();
        group.pass(120_000);
        assertThat(recorded(DeclaredSchema.SAMPLES)).isEmpty();

        deploy(next, third);
        assertThat(recorded(DeclaredSchema.SAMPLES)).isEqualTo("new");
        assertThat(recordedFacts()).isEqualTo("old");

        long recordedAt = first.machine().applied().index();
        deploy(GOOD, first, second, third);
        assertThat(recorded(DeclaredSchema.SAMPLES)).as("after a rollback").isEmpty();
        assertThat(group.nodes())
                .allMatch(node -> node.disk().snapshots().higherKey(recordedAt) != null, "has a snapshot without them");

        deploy(next, first, second, third);
        add("a");
        assertThat(recorded(DeclaredSchema.SAMPLES)).as("after a write").isEmpty();
        assertThat(recordedFacts()).isEqualTo("new");
    }

    record Added(String type) implements Typed {}

    @Test
    void aLeaderKeepsPublishingBesideACanaryWithoutTheFeed() {
        StateMachine<?> publishing = counts("Count", "Tick")
                .publishing(Added.class, Duration.ofDays(1), 1 << 20)
                .on(Add.class, (count, add, meta) -> Applied.of(count, 0).publish(new Added("Added")))
                .build();
        begin(new Release(publishing, Set.of(BASE, "Count", "Tick", "Added"), GOOD.fingerprint(), ""), GOOD);
        deploy(GOOD, first);
        assertThat(group.transferTo(second).failure).isNull();

        add("a");

        assertThat(group.leader()).isSameAs(second);
    }

    @Test
    void aStaleNodeAfterARolloutHoldsUpNothing() {
        Release next = release("Wider", "Tick", "Count");
        begin(next, GOOD);
        add("a");
        deploy(GOOD, first);

        add("a");
        add("b");
        add("b");

        assertThat(countOf("b")).isEqualTo(new Count(2, "Wider"));
        assertLeadershipRests();
    }

    @Test
    void aVoterThatAppliesNothingIsNotProtected() {
        Release next = release("Wider", "Tick", "Count");
        begin(GOOD, next);
        deploy(next, first, second);
        assertThat(group.transferTo(first).failure).isNull();
        group.hang(third, ActorKind.MACHINE);
        group.pass(6_000);

        add("a");

        assertThat(countOf("a")).isEqualTo(new Count(1, "Wider"));
    }

    @Test
    void oneNewNodeWritesNothingThatAStalledMajorityCannotRead() {
        Release next = release("Wider", "Tick", "Count");
        begin(GOOD, next);
        deploy(next, first);
        assertThat(group.transferTo(first).failure).isNull();
        group.hang(second, ActorKind.MACHINE);
        group.hang(third, ActorKind.MACHINE);
        group.pass(6_000);

        assertThat(group.ask(first, new Add("a")).failure).isInstanceOf(NotAppliedException.Overloaded.class);
    }

    @Test
    void aLeaderGivesWayOnceItsScanFindsAnUnreadableValue() {
        begin(GOOD);
        assertThat(group.transferTo(first).failure).isNull();

        var fit = new ReleaseFit(ReleaseFit.Adoption.ADOPTED, true);
        first.post(ActorKind.MACHINE, ActorKind.LOG, new LogMessage.ReleaseIs(fit));
        group.pass(2_000);

        assertThat(group.leader()).isNotEqualTo(first);
    }

    @Test
    void aTimerThatTheLeaderCannotReadIsParkedUntilAVoterCanFireIt() {
        Release renamed = release("Count", "Renamed");
        begin(GOOD, renamed);
        assertThat(group.ask(second, new AddLater("a", 8)).failure).isNull();
        third.host().crash(0);
        deploy(renamed, first, second);
        group.pass(8_000);
        assertThat(first.managed().timers()).anyMatch(timer -> timer.hold() instanceof ManagedState.Parked);

        deploy(GOOD, third);
        group.pass(10_000);

        assertThat(countOf("a")).isEqualTo(new Count(1, "Count"));
    }

    @Test
    void anEntityThatNoVoterReadsFailsForGoodAndMovesNoLeadership() {
        Release renamed = release("Renamed", "Tick");
        begin(GOOD, renamed);
        add("old");
        deploy(renamed, first, second, third);

        assertThat(group.ask(second, new Add("old")).failure).isInstanceOf(NotAppliedException.FoldThrew.class);
        assertLeadershipRests();
    }

    @Test
    void aFoldThatCallsANewKindIsLeftToAnOldVoter() {
        StateMachine<?> calling = counts("Count", "Tick")
                .calling(AddToTotal.class)
                .onRows(Add.class, (count, rows, add, meta) -> {
                    rows.call(new AddToTotal("Total"));
                    return Applied.of(new Count(count.value() + 1, "Count"), count.value() + 1);
                })
                .kind(
                        "totals",
                        Entities.startingFrom(0, AddToTotal.class, total -> "total")
                                .on(AddToTotal.class, (sum, total, meta) -> Applied.of(sum + 1)))
                .build();
        Release next = new Release(calling, Set.of(BASE, "Count", "Tick", "Total"), "Count~1", "");
        begin(GOOD, next);
        deploy(next, first);
        assertThat(group.transferTo(first).failure).isNull();

        add("a");
        assertThat(group.leader()).isNotEqualTo(first);

        deploy(next, second, third);
        add("a");
        assertThat(countOf("a")).isEqualTo(new Count(2, "Count"));
    }

    static LongStream seeds() {
        long from = Long.getLong("seeds.from", 1);
        return LongStream.range(from, from + Long.getLong("seeds", 8));
    }

    /** One node runs random releases and asks to lead, while the others restart. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theMajorityServesWhateverOneNodeRuns(long seed) {
        Random random = new Random(seed);
        List<Release> releases = List.of(
                GOOD,
                release("Renamed", "Tick"),
                release("Count", "Renamed"),
                release("Renamed", "Other"),
                release("Wider", "Tick", "Count"),
                release("Wider", "Renamed", "Count"));
        begin(GOOD, releases.subList(1, releases.size()).toArray(Release[]::new));
        Map<String, Integer> model = new HashMap<>();
        for (int step = 0; step < 60; step++) {
            String key = "k" + random.nextInt(2 + step / 10);
            switch (random.nextInt(10)) {
                case 0, 1 -> {
                    group.preferred = random.nextBoolean() ? first : null;
                    group.start(first, releases.get(random.nextInt(releases.size())));
                }
                case 2 -> group.transferTo(group.nodes().get(random.nextInt(3)));
                case 3 -> deploy(GOOD, third);
                case 4 -> {
                    assertThat(group.ask(second, new AddLater("t" + step, 1 + random.nextInt(4))).failure)
                            .isNull();
                    model.put("t" + step, 1);
                }
                default -> {
                    assertThat(group.ask(second, new Add(key)).failure).isNull();
                    model.merge(key, 1, Integer::sum);
                }
            }
            group.pass(random.nextInt(random.nextBoolean() ? 20 : 1_000));
        }
        group.pass(10_000);
        model.forEach((key, value) -> assertThat(countOf(key)).as(key).isEqualTo(new Count(value, "Count")));
    }
}
