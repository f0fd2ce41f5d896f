package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.time.Fitness;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.scenario.MixedReleases.Release;
import io.murmuration.testkit.sim.scenario.MixedReleases.Typed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts and rollbacks of releases whose results differ in their types. */
final class RollingDeploymentTest {

    private static final String BASE = "Base";
    private static final Table<Value> NOTES = Table.of("notes", Value.class);

    private MixedReleases group;
    private SimNode first;
    private SimNode second;
    private SimNode third;

    /** Where a release uses its own type. */
    enum Place {
        ENTITY,
        ROW,
        REPLY,
        TIMER,
        EFFECT,
        EVENT,
        NEW_TABLE
    }

    record Value(String type) implements Typed {}

    record Count(int value, String type) implements Typed, TableProfile.FewEntities {}

    sealed interface ToCount {}

    record Add() implements ToCount, Command<Value> {}

    record AddLater(String type) implements ToCount, Typed, Command<Void> {}

    private static Release release(String own, Place place, String fingerprint) {
        Function<Place, String> type = at -> at == place ? own : BASE;
        boolean hasTable = place != Place.NEW_TABLE || !own.equals(BASE);
        EntityBuilder<Count> counts = Entities.startingFrom(new Count(0, BASE), ToCount.class, command -> "count")
                .emitting(Value.class)
                .publishing(Value.class, Duration.ofHours(1), 1 << 20)
                .on(
                        AddLater.class,
                        (count, later, meta) -> Applied.of(count).schedule("add", Duration.ofSeconds(1), new Add()));
        StateMachine<?> machine = (hasTable ? counts.table(NOTES) : counts)
                .onRows(Add.class, (count, rows, add, meta) -> {
                    if (hasTable) {
                        rows.put(NOTES, "note", new Value(type.apply(Place.ROW)));
                    }
                    return Applied.of(
                                    new Count(count.value() + 1, type.apply(Place.ENTITY)),
                                    new Value(type.apply(Place.REPLY)))
                            .schedule("later", Duration.ofHours(1), new AddLater(type.apply(Place.TIMER)))
                            .emit("out", new Value(type.apply(Place.EFFECT)))
                            .publish(new Value(type.apply(Place.EVENT)));
                })
                .build();
        return new Release(machine, Set.copyOf(List.of(BASE, own, hasTable ? "table notes" : BASE)), fingerprint, "");
    }

    private static Release writing(String type) {
        return release(type, Place.ENTITY, "Count~1");
    }

    /** Upgrades the first node, and lets it lead. */
    private void begin(Release old, Release next) {
        group = new MixedReleases(old, next);
        first = group.node("n1");
        second = group.node("n2");
        third = group.node("n3");
        deploy(next, first);
        lead(first);
    }

    private void deploy(Release release, SimNode... nodes) {
        Stream.of(nodes).forEach(node -> group.start(node, release));
        group.pass(4_000);
    }

    private void lead(SimNode node) {
        assertThat(group.transferTo(node).failure).isNull();
    }

    private void add() {
        assertThat(group.ask(first, new Add()).failure).isNull();
    }

    private Object countOn(SimNode node) {
        group.pass(200);
        return ((Entities<?>) node.machine().state()).find("count").orElse(null);
    }

    @ParameterizedTest
    @EnumSource
    void anOldVoterLeadsUntilTheLastOneStops(Place place) {
        Release next = release("New", place, "Count~1");
        begin(release(BASE, place, "Count~1"), next);
        add();
        assertThat(group.leader()).isNotEqualTo(first);

        deploy(next, second);
        add();
        assertThat(group.leader()).isEqualTo(third);
        assertThat(countOn(third)).isEqualTo(new Count(2, BASE));

        third.retire();
        group.pass(100);
        third.host().crash(0);
        add();
        deploy(next, third);
        assertThat(countOn(third)).isEqualTo(new Count(3, place == Place.ENTITY ? "New" : BASE));
    }

    /** A release whose only field reads these forms, and is written in the last one. */
    private static Release withField(String... forms) {
        String own = "Count#value:" + forms[forms.length - 1];
        Set<String> names = new HashSet<>(Set.of(BASE, "table notes", "Count#", "Count#value"));
        Stream.of(forms).forEach(form -> names.add("Count#value:" + form));
        String fingerprint = TypeFingerprint.of("Count", own, List.of("value")).text();
        return new Release(writing(own).machine(), names, fingerprint, "");
    }

    @Test
    void aLeaderThatHasRemovedARequiredFieldGivesWay() {
        Release full = withField("long");
        Set<String> wider = new HashSet<>(full.types());
        wider.addAll(Set.of("Count#note", "Count#note:String"));
        Release old = new Release(writing(BASE).machine(), wider, full.fingerprint(), "");
        begin(old, new Release(writing("Count#value").machine(), full.types(), full.fingerprint(), ""));

        add();

        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
    }

    @Test
    void aLeaderThatHasWidenedAFieldGivesWayOnce() {
        begin(withField("long"), withField("long", "BigDecimal"));
        add();
        SimNode old = group.leader();
        add();
        assertThat(group.leader()).isEqualTo(old).isNotEqualTo(first);
        assertThat(countOn(third)).isEqualTo(new Count(2, "Count#value:long"));
    }

    @Test
    void theReleaseThatFitsTheDataLeadsIfTheTypesOfAFieldAreUnrelated() {
        Release old = withField("long");
        Release canary = withField("String");
        group = new MixedReleases(old, canary);
        first = group.node("n1");
        third = group.node("n3");
        lead(third);
        add();
        deploy(canary, first);
        add();
        assertThat(group.leader()).isEqualTo(third);

        lead(first);
        add();
        add();
        assertThat(group.leader()).isNotEqualTo(first);
        assertThat(countOn(third)).isEqualTo(new Count(4, "Count#value:long"));
    }

    @Test
    void aNewReleaseGivesWayToAVoterThatIsFitToLead() {
        begin(writing(BASE), writing("Next"));
        Fitness stalled = new Fitness();
        stalled.stalled("another group", "its disk stalled", MixedReleases.T.toNanos(), second.nanos());
        second.election().shareFitness(stalled);
        group.pass(500);

        add();

        assertThat(group.leader()).isEqualTo(third);
    }

    @Test
    void aTypeThatNoResultUsesMovesNoLeadership() {
        begin(writing(BASE), release("New", null, "Count~1"));
        add();
        assertThat(group.leader()).isEqualTo(first);
    }

    @Test
    void aNewLeaderWaitsForALateAnnouncement() {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), second);
        group.slow = third;
        group.elect(second);
        assertThat(group.ask(second, new Add()).failure).isNull();
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
    }

    @Test
    void aLeaderOfTheAdoptedReleaseWaitsForNoAnnouncement() {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), second, third);
        add();
        lead(first);
        group.slow = third;
        group.elect(second);
        long before = group.now();
        assertThat(group.ask(second, new Add()).failure).isNull();
        assertThat(group.now() - before).isLessThan(MixedReleases.T.toNanos() / 2);
    }

    @Test
    void neitherAPriorityNorARequestReturnsTheLeadershipBeforeTheRolloutEnds() {
        begin(writing(BASE), writing("New"));
        group.preferred = first;
        deploy(writing("New"), first);
        lead(first);
        add();
        long terms = group.checker().leaders();

        group.pass(20_000);
        assertThat(group.transferTo(first).failure).hasMessageContaining("it would return the leadership");
        assertThat(group.checker().leaders()).isEqualTo(terms);

        deploy(writing("New"), second, third);
        add();
        assertThat(group.leader()).isEqualTo(first);
    }

    @Test
    void anOldVoterAndANewMajorityThatLackEachOthersTypesRefuseCommandsAndKeepTimers() {
        begin(writing("Old"), writing("New"));
        deploy(writing("New"), second);
        long terms = group.checker().leaders();

        assertThat(group.ask(first, new Add()).failure)
                .isInstanceOf(NotAppliedException.Overloaded.class)
                .hasMessageContaining("Finish the rollout");
        assertThat(group.ask(first, new AddLater(BASE)).failure).isNull();
        group.pass(10_000);
        assertThat(first.managed().timers().get(0).hold()).isInstanceOf(ManagedState.Parked.class);
        assertThat(group.checker().leaders()).isLessThanOrEqualTo(terms + 2);

        deploy(writing("Old"), first, second);
        group.pass(10_000);
        assertThat(countOn(first)).isEqualTo(new Count(1, "Old"));
    }

    @Test
    void aCommandIsRefusedIfTheOldVoterDoesNotTakeOver() {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), second);
        group.losesCampaigns = true;

        assertThat(group.ask(first, new Add()).failure).hasMessageContaining("which the release on n3 lacks");
        assertThat(group.ask(first, new AddLater(BASE)).failure).isNull();

        group.losesCampaigns = false;
        group.pass(40_000);
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
    }

    private static Release withFields(String type, String... fields) {
        return release(
                BASE,
                Place.ENTITY,
                TypeFingerprint.of(type, String.join(" ", fields), List.of(fields))
                        .text());
    }

    @Test
    void aReleaseThatTheGroupHasSkippedDropsNoFieldUnlessItMigrates() {
        Release newest = withFields("Count", "a", "b", "c");
        begin(withFields("Count", "a"), newest);
        deploy(newest, second, third);
        add();
        deploy(withFields("Count", "a", "b"), first, second, third);
        assertThat(group.ask(first, new Add()).failure).hasMessageContaining("accept-dropped-fields");
        deploy(newest, first, second, third);
        add();
        deploy(withFields("Count@1.2", "d"), first, second, third);
        add();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Count", "Count@1.2"})
    void theEarlierOfTwoUnadoptedReleasesLeads(String type) {
        begin(withFields("Count", "a"), withFields(type, "a", "b", "c"));
        deploy(withFields("Count", "a", "b"), second, third);
        lead(first);
        add();
        assertThat(group.leader()).isNotEqualTo(first);
    }

    @Test
    void aLenientTypeDropsNoFieldOfItsPlainSuccessor() {
        Release old = withFields("Count", "a");
        Release plain = new Release(
                writing("Count#b").machine(),
                Set.of(BASE, "table notes", "Count#", "Count#a", "Count#b"),
                withFields("Count", "a", "b").fingerprint(),
                "");
        begin(old, plain);
        add();
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
        deploy(plain, first, second, third);
        add();

        deploy(old, third);
        lead(third);
        add();
        assertThat(countOn(first)).isEqualTo(new Count(3, "Count#b"));
        deploy(old, first, second);
        assertThat(group.ask(first, new Add()).failure).hasMessageContaining("accept-dropped-fields");
    }

    @Test
    void anUnreadableEntityDoesNotEndTheProtectionOfAnOldVoter() {
        begin(writing(BASE), writing("New"));
        group.thirdReports = true;
        deploy(writing("New"), second);
        add();
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVoterThatPausesOrWhoseAnnouncementIsLostIsAwaited(boolean pauses) {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), second);
        long until = group.now() + 2 * MixedReleases.T.toNanos();
        group.lostFromThird = message -> group.now() < until && (pauses || message instanceof LogRpc.TypesKnown);
        group.elect(second);
        group.pass(pauses ? 600 : 3_000);
        group.ask(second, new Add());
        group.pass(4_000);
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));
    }

    private static Release running(StateMachine<?> machine, String type) {
        return new Release(machine, Set.copyOf(List.of(BASE, type)), "Count~1", "");
    }

    private static EntityBuilder<Count> counting(String initial, String written) {
        return Entities.startingFrom(new Count(0, initial), Add.class, add -> "count")
                .on(
                        Add.class,
                        (count, add, meta) -> Applied.of(new Count(count.value() + 1, written), new Value(BASE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {BASE, "New"})
    void anUpgradeWritesWhatAllVotersRead(String ofThird) {
        Function<String, Release> upgrading = type ->
                running(counting(BASE, type).version(1, (from, to) -> new Add()).build(), type);
        Release next = upgrading.apply("New");
        begin(running(counting(BASE, BASE).build(), BASE), next);
        deploy(next, second);
        deploy(upgrading.apply(ofThird), third);
        group.pass(20_000);
        assertThat(countOn(third)).isEqualTo(new Count(1, ofThird));
    }

    record Relay() implements Command<Void> {}

    private static Release calling(String type, String... fields) {
        StateMachine<?> machine = counting(BASE, type)
                .calling(Add.class)
                .kind(
                        "relays",
                        Entities.startingFrom(0, Relay.class, relay -> "relay")
                                .onRows(Relay.class, (none, rows, relay, meta) -> {
                                    rows.call(new Add());
                                    return Applied.of(none);
                                }))
                .build();
        return new Release(
                machine,
                Set.copyOf(List.of(BASE, type)),
                withFields("Count", fields).fingerprint(),
                "");
    }

    @Test
    void aCalledEntityStaysReadableForOldVotersAndKeepsItsFieldsAfterARollback() {
        Release next = calling("New", "a", "b");
        begin(calling(BASE, "a"), next);
        assertThat(group.ask(first, new Relay()).failure).isNull();
        assertThat(countOn(third)).isEqualTo(new Count(1, BASE));

        deploy(next, second, third);
        assertThat(group.ask(first, new Relay()).failure).isNull();
        deploy(calling("New", "a"), first, second, third);
        assertThat(group.ask(first, new Relay()).failure).hasMessageContaining("accept-dropped-fields");
        assertThat(countOn(third)).isEqualTo(new Count(2, "New"));
    }

    record Counted<S>(int commands, S content) implements StateWrapper<S> {
        @Override
        public Counted<S> withContent(S next) {
            return new Counted<>(commands, next);
        }
    }

    private static Release wrapping(String type) {
        return running(
                counting(type, BASE)
                        .build()
                        .spi()
                        .derive(inner -> StateMachine.startingFrom(new Counted<>(0, inner.initial()))
                                .on(
                                        Add.class,
                                        (state, add, meta) -> Applied.of(
                                                new Counted<>(state.commands() + 1, state.content()), new Value(BASE)))
                                .covering(Add.class)),
                type);
    }

    @Test
    void aLoggedWrapperHoldsAnInitialEntityThatAllVotersRead() {
        begin(wrapping(BASE), wrapping("New"));
        add();
        assertThat(group.leader()).isNotEqualTo(first);
    }

    @Test
    void aRollbackOverwritesANewerFormOnlyWithTheOverride() {
        Release old = writing(BASE);
        Release next = release(BASE, Place.ENTITY, "Count~2 b");
        begin(old, next);
        add();
        add();
        assertThat(group.leader()).as("before the new form is written").isNotEqualTo(first);
        deploy(next, second, third);
        add();

        deploy(old, third);
        lead(second);
        lead(third);
        add();
        assertThat(group.leader()).as("after it").isNotEqualTo(third);
        assertThat(SchemaFinding.of(third.machine().appliedState().schema()))
                .map(SchemaFinding::kind)
                .containsExactly(SchemaFinding.Kind.DROPS_FIELDS);

        deploy(old, first, second);
        deploy(accepting(old, refusedLoss()), first, second, third);
        assertThat(SchemaFinding.of(third.machine().appliedState().schema())).isEmpty();
        add();
        deploy(old, first, second, third);
        add();
        deploy(next, first, second, third);
        add();
        assertThat(countOn(third)).isEqualTo(new Count(7, BASE));
    }

    @Test
    void aLostAnnouncementIsRepeatedInAQuiescentGroup() {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), first, second, third);
        lead(first);
        group.lostFromThird = LogRpc.TypesKnown.class::isInstance;
        group.elect(second);
        group.pass(5_000);
        second.post(ActorKind.ELECTION, ActorKind.LOG, new LogMessage.Quiesce(true));
        group.lostFromThird = message -> false;
        assertThat(group.ask(second, new Add()).failure).isNull();
    }

    @Test
    void aReplayMismatchSuspendsNoShardThatLogsResults() {
        begin(writing(BASE), writing(BASE));
        add();
        group.mismatches.add("other");
        group.pass(2_000);
        assertThat(group.leader()).isEqualTo(first);

        deploy(writing(BASE), first);
        lead(first);
        add();
        assertThat(countOn(first)).isEqualTo(new Count(2, BASE));
    }

    @Test
    void aRollbackToAPlainFormKeepsTheRecordedFields() {
        Release wide = withFields("Count", "a", "b");
        Release lenient = withFields("Count", "a");
        begin(wide, lenient);
        deploy(wide, first);
        add();
        deploy(
                new Release(
                        lenient.machine(), Set.of(BASE, "table notes", "Count#", "Count#a"), lenient.fingerprint(), ""),
                first,
                second,
                third);
        add();
        deploy(lenient, first, second, third);
        assertThat(group.ask(first, new Add()).failure).hasMessageContaining("accept-dropped-fields");
    }

    @Test
    void aLostAnnouncementDelaysCommandsForAboutOneElectionTimeout() {
        begin(writing(BASE), writing("New"));
        deploy(writing("New"), first, second, third);
        lead(first);
        group.lostFromThird = LogRpc.TypesKnown.class::isInstance;
        group.elect(second);
        group.pass(100);
        group.lostFromThird = message -> false;
        long before = group.now();
        assertThat(group.ask(second, new Add()).failure).isNull();
        assertThat(group.now() - before).isLessThan(MixedReleases.T.toNanos());
    }

    /** Leaves two voters with one release, and an empty third node with another. */
    private void beginWithoutThird(Release ofVoters, Release ofThird) {
        begin(ofThird, ofVoters);
        assertThat(group.order(new AdminRequest.RemoveMembers(List.of("n3"))).failure)
                .isNull();
        third.host().crash(0);
        third.host().wipe();
        group.strict = true;
        deploy(ofVoters, first, second);
        deploy(ofThird, third);
    }

    private Throwable addThird() {
        return group.order(new AdminRequest.AddMembers(List.of("n3"))).failure;
    }

    @ParameterizedTest
    @EnumSource(names = {"ENTITY", "ROW", "TIMER", "EFFECT", "EVENT"})
    void aNodeBecomesAVoterOnlyWithAReleaseThatReadsTheData(Place place) {
        Release next = release("New", place, "Count~1");
        beginWithoutThird(next, release(BASE, place, "Count~1"));
        add();

        assertThat(addThird()).hasMessageContaining("The release on n3 cannot read");
        add();
        assertThat(first.machine().members().everyone()).hasSize(2);

        deploy(next, third);
        assertThat(addThird()).isNull();
    }

    @Test
    void aNodeThatWouldDropFieldsBecomesNoVoter() {
        beginWithoutThird(withFields("Count", "a", "b"), withFields("Count", "a"));
        add();
        assertThat(addThird()).hasMessageContaining("would drop stored fields");
    }

    @Test
    void aLearnersCheckDoesNotCoverLaterResults() {
        beginWithoutThird(writing("New"), writing(BASE));
        group.onChecked = () -> group.submit(first, new Add());
        assertThat(addThird()).hasMessageContaining("cannot read stored entities");
    }

    @Test
    void anotherReleaseThatReadsTheDataJoinsUnderLoad() {
        beginWithoutThird(release("Unused", null, "Count~1"), writing("New"));
        add();
        List<SimCall> calls = new ArrayList<>();
        group.onChecked = () -> calls.add(group.submit(first, new Add()));

        assertThat(addThird()).isNull();
        assertThat(countOn(third)).isEqualTo(new Count(1 + calls.size(), BASE));
    }

    @Test
    void anOldVoterDeliversAnEffectWhoseNewResultItLacks() {
        Release next = release("New", null, "Count~1");
        begin(writing(BASE), next);
        group.handlers = release -> Group.of("g", release.machine())
                .handling(
                        Value.class,
                        (value, delivery) ->
                                CompletableFuture.completedFuture(new AddLater(release.equals(next) ? "New" : BASE)));
        deploy(writing(BASE), second, third);
        deploy(next, first);
        lead(first);

        add();
        group.pass(700);

        assertThat(third.managed().effects()).isEmpty();
        assertThat(group.leader()).isNotEqualTo(first);
    }

    private String refusedLoss() {
        Throwable failure = group.ask(first, new Add()).failure;
        assertThat(failure).hasMessageContaining("murmuration.accept-dropped-fields = [\"Count~");
        return failure.getMessage().replaceAll(".*\\[\"|\"].*", "");
    }

    private static Release accepting(Release release, String loss) {
        return new Release(release.machine(), release.types(), release.fingerprint(), loss);
    }

    @Test
    void anOverrideAcceptsNeitherAnotherLossNorALaterOne() {
        Release wide = withFields("Count", "a", "b", "c");
        Release narrow = withFields("Count", "a", "b");
        begin(wide, wide);
        add();
        deploy(narrow, first, second, third);
        String loss = refusedLoss();
        deploy(accepting(withFields("Count", "a"), loss), first, second, third);
        assertThat(refusedLoss()).isNotEqualTo(loss);

        deploy(accepting(narrow, loss), first, second, third);
        add();
        deploy(accepting(wide, loss), first, second, third);
        add();
        deploy(accepting(narrow, loss), first, second, third);
        assertThat(refusedLoss()).isNotEqualTo(loss);
    }

    @Test
    void aTimerWaitsForALeaderThatReadsItsEntity() {
        begin(writing("New"), writing("New"));
        add();
        group.strict = true;
        assertThat(group.ask(first, new AddLater(BASE)).failure).isNull();
        deploy(writing(BASE), first, second, third);
        group.pass(4_000);
        assertThat(first.managed().timers()).anyMatch(timer -> timer.hold() instanceof ManagedState.Parked);

        deploy(writing("New"), first, second, third);
        group.pass(10_000);
        assertThat(countOn(first)).isEqualTo(new Count(2, "New"));
    }

    @Test
    void aLearnerThatCannotDecodeTheSnapshotIsDeclinedBeforeItCatchesUp() {
        beginWithoutThird(writing("New"), writing(BASE));
        group.lostFromThird = message -> {
            third.post(ActorKind.SNAPSHOTS, ActorKind.GROUP, new GroupMessage.Undecodable(1_000, "a new field"));
            return message instanceof LogRpc.Matched;
        };
        assertThat(addThird()).hasMessageContaining("cannot read the group's snapshot");
    }

    @Test
    void anUnreadableReplyInTheLogKeepsNoNodeFromJoining() {
        beginWithoutThird(release("New", Place.REPLY, "Count~1"), writing(BASE));
        add();
        assertThat(addThird()).isNull();
    }
}
