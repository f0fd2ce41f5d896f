package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.Batches;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.ReleaseDigests;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of indices, tables and kinds while reports go astray and members fail. */
final class SchemaScenariosTest {
    private static final Table<Note> NOTES = Table.of("notes", Note.class);
    private static final OperatorCall REBUILD = new OperatorCall(SystemCommand.Kind.REBUILD_INDEX, "notes.round");

    private static final StateMachine<?> THIRDS = indexing(3);
    private static final StateMachine<?> HALVES = indexing(2);
    private static final StateMachine<?> EVERY = indexing(1);
    private static final StateMachine<?> UNINDEXED = writing().build();
    private static final StateMachine<?> DROPPING = books().on(Write.class, (book, write, meta) -> Applied.of(book))
            .droppingTable("notes")
            .droppingKind("alarms")
            .build();

    private int setting = 3;
    private final StateMachine<?> unstable = indexing(() -> setting);
    private final RedeployedGroup group = new RedeployedGroup(THIRDS, HALVES, EVERY, UNINDEXED, DROPPING, unstable);

    record Book(int opened) implements Batches.Small, TableProfile.FewEntities {}

    record Note(int number) {}

    sealed interface ToBook {}

    record Open() implements ToBook, Command<Void> {}

    record Write(int number) implements ToBook, Command<Void> {}

    record Arm(String alarm, int seconds) implements Command<Void> {}

    /** The numbers that the release's divisor divides. */
    record Round() implements Query<List<Integer>> {}

    private static EntityBuilder<Book> books() {
        return Entities.startingFrom(new Book(0), ToBook.class, command -> "book")
                .on(Open.class, (book, open, meta) -> Applied.of(new Book(book.opened() + 1)));
    }

    private static EntityBuilder<Book> writing() {
        EntityBuilder<Integer> alarms = Entities.startingFrom(0, Arm.class, Arm::alarm)
                .on(
                        Arm.class,
                        (count, arm, meta) ->
                                Applied.of(count + 1).schedule("ring", Duration.ofSeconds(arm.seconds()), arm));
        return books().table(NOTES).kind("alarms", alarms).onRows(Write.class, (book, rows, write, meta) -> {
            rows.put(NOTES, "n" + write.number(), new Note(write.number()));
            return Applied.of(book);
        });
    }

    private static StateMachine<?> indexing(int divisor) {
        return indexing(() -> divisor);
    }

    private static StateMachine<?> indexing(IntSupplier divisor) {
        Index<Note, Boolean> round = NOTES.index("round", note -> note.number() % divisor.getAsInt() == 0);
        return writing()
                .index(round)
                .pagingRows(
                        Round.class,
                        query -> round.is(true),
                        (page, query) ->
                                page.values().stream().map(Note::number).toList())
                .build();
    }

    SchemaScenariosTest() {
        IntStream.rangeClosed(1, 8).forEach(number -> group.ask(new Write(number)));
        group.snapshot();
    }

    @Test
    void aChangedFunctionIsFoundWithoutAReadOrAWriteAndCostsOnlyItsOwnReaders() {
        SimNode changed = group.follower();
        group.deploy(HALVES, List.of(changed));
        group.pass(10);

        assertThat(changed.machine().appliedState().schema().mismatched()).containsExactly("notes.round");
        assertRefuses(List.of(changed), "is not built correctly");
        assertRefuses(List.of(changed), "rebuild-index notes.round --group ");
        group.ask(new Write(9));
        assertThat(group.query(group.leader(), new Round())).isEqualTo(List.of(3, 6, 9));

        group.deploy(THIRDS, List.of(changed));
        assertAllAnswer(3, 6, 9);
        assertThat(digests().rebuilt()).isEmpty();
    }

    @Test
    void aLeaderWithoutAnIndexGivesWayToAVoterThatDeclaresIt() {
        assertGivesWay(UNINDEXED);
    }

    @Test
    void aLeaderWithAnotherFunctionGivesWayToAVoterThatMatches() {
        assertGivesWay(HALVES);
    }

    private void assertGivesWay(StateMachine<?> release) {
        SimNode canary = group.follower();
        long deployedAt = group.leader().machine().applied().index() + 1;
        group.deploy(release, List.of(canary));
        group.pass(2);

        elect(canary);
        group.ask(new Write(9));
        group.pass(10);

        assertThat(group.leader()).isNotSameAs(canary);
        assertThat(group.query(group.leader(), new Round())).isEqualTo(List.of(3, 6, 9));
        assertThat(group.leader().machine().appliedState().schema().resetAt("notes.round"))
                .isLessThan(deployedAt);
        group.deploy(THIRDS, List.of(canary));
        assertAllAnswer(3, 6, 9);
        assertThat(digests().rebuilt()).isEmpty();
    }

    /** It alone has the longest log when its peer restarts. */
    private void elect(SimNode node) {
        SimNode leader = group.leader();
        SimNode other = group.nodes().stream()
                .filter(each -> each != node && each != leader)
                .findFirst()
                .orElseThrow();
        crash(other);
        group.ask(new Open());
        crash(leader);
        group.deploy(THIRDS, List.of(other));
        group.await("the election", node::leads);
        group.deploy(THIRDS, List.of(leader));
    }

    @Test
    void aRolloutRemovesAnIndexOnceItsLastVoterHasStopped() {
        for (SimNode node : List.copyOf(group.nodes())) {
            assertThat(group.query(group.leader(), new Round())).isEqualTo(List.of(3, 6));
            group.deploy(UNINDEXED, List.of(node));
            group.pass(5);
            group.ask(new Open());
        }

        group.settle();
        assertThat(States.contents(group.leader().state(), IndexStates::isLocal))
                .isEmpty();
    }

    @Test
    void aRolloutOfAChangedFunctionEndsInARebuild() {
        rollOutAChangedFunction();
    }

    private void rollOutAChangedFunction() {
        for (SimNode node : List.copyOf(group.nodes())) {
            assertThat(group.query(group.leader(), new Round())).isEqualTo(List.of(3, 6));
            group.deploy(HALVES, List.of(node));
            group.pass(5);
            group.ask(new Open());
        }

        assertAllAnswer(2, 4, 6, 8);
    }

    @Test
    void aStoppedMemberWithAnUnknownReleasePreventsTheRebuild() {
        SimNode down = crash(group.follower());
        group.deploy(HALVES, group.running());
        group.pass(15);
        assertRefuses(group.running(), "did not match its rows");

        group.deploy(HALVES, List.of(down));

        assertAllAnswer(2, 4, 6, 8);
    }

    @Test
    void theLastDigestOfAStoppedMemberCountsThoughItsFirstReportWasLost() {
        SimNode down = group.follower();
        group.withholdsReports = true;
        group.deploy(HALVES, List.of(down));
        group.pass(3);
        group.withholdsReports = false;
        group.pass(3);
        crash(down);
        group.snapshot();

        group.deploy(HALVES, group.running());

        assertAllAnswer(2, 4, 6, 8);
    }

    @Test
    void aReleaseGetsOneRebuildWhoeverLeads() {
        setting = 2;
        group.deploy(unstable, group.nodes());
        assertAllAnswer(2, 4, 6, 8);
        group.snapshot();

        setting = 4;
        group.deploy(unstable, group.nodes());
        group.pass(15);

        assertRefuses(group.nodes(), "did not match its rows");
        group.ask(REBUILD);
        assertAllAnswer(4, 8);
    }

    @Test
    void aChangedResourceCostsTheIndexOnlyAtTheEndOfItsRollout() {
        group.sharesCode = true;
        group.deploy(THIRDS, group.nodes());
        group.pass(5);
        group.deploy(HALVES, List.of(group.follower()));
        group.pass(10);
        assertThat(digests().rebuilt()).isEmpty();

        rollOutAChangedFunction();
    }

    @Test
    void aRollbackGetsAnotherRebuild() {
        group.deploy(HALVES, group.nodes());
        assertAllAnswer(2, 4, 6, 8);
        crash(group.follower());
        group.deploy(THIRDS, group.running());
        group.pass(10);
        group.snapshot();

        group.deploy(HALVES, group.nodes());

        assertAllAnswer(2, 4, 6, 8);
    }

    @Test
    void aMemberThatReturnsWithoutAnIndexDoesNotDiscardIt() {
        List<SimNode> lacking = List.of(crash(group.follower()));
        group.ask(REBUILD);
        assertAllAnswer(3, 6);

        group.deploy(UNINDEXED, lacking);
        group.pass(10);

        assertThat(group.query(group.leader(), new Round())).isEqualTo(List.of(3, 6));
    }

    private ReleaseDigests digests() {
        return group.leader().machine().appliedState().schema().digests();
    }

    @Test
    void aMemberRefusesAnIndexWhoseEntriesAreRightButIncomplete() {
        List<SimNode> changed = List.of(group.follower());
        group.withholdsReports = true;
        group.deploy(EVERY, changed);
        group.pass(3);

        assertRefuses(changed, "is not built correctly");
    }

    @Test
    void lateAndDoubledReportsDoNotUndoARebuild() {
        group.withholdsReports = true;
        group.deploy(HALVES, group.nodes());
        group.pass(5);
        group.withholdsReports = false;
        group.ask(REBUILD);
        assertAllAnswer(2, 4, 6, 8);
        assertWithheldReportsChangeNothing();

        // A leader that starts from a snapshot has not seen the rebuild.
        group.snapshot();
        group.deploy(HALVES, group.nodes());
        group.settle();
        assertWithheldReportsChangeNothing();
    }

    @Test
    void anIndexIsNotBuiltWhileAMemberLacksIt() {
        List<SimNode> lacking = List.of(group.follower());
        group.deploy(UNINDEXED, lacking);
        group.ask(new Write(9));
        group.ask(REBUILD);
        group.pass(2);
        long changes = changes();
        group.pass(10);

        assertThat(changes()).isEqualTo(changes);
        assertRefuses(List.of(group.leader()), "once all members declare it");
        group.deploy(THIRDS, lacking);
        assertAllAnswer(3, 6, 9);
    }

    @Test
    void aMemberThatLacksAnIndexGetsItsEntriesFromTheLoggedResults() {
        SimNode lacking = group.follower();
        long changes = changes();
        group.deploy(UNINDEXED, List.of(lacking));
        group.ask(new Write(9));
        group.snapshot();
        group.deploy(THIRDS, List.of(lacking));

        assertAllAnswer(3, 6, 9);
        assertThat(changes()).isEqualTo(changes);
    }

    @Test
    void aSnapshotRemembersThatAnIndexHasMissedItsBuild() {
        List<SimNode> lacking = List.of(crash(group.follower()));
        group.ask(REBUILD);
        assertAllAnswer(3, 6);

        group.withholdsReports = true;
        group.deploy(UNINDEXED, lacking);
        group.ask(new Write(9));
        group.snapshot();
        group.deploy(THIRDS, lacking);

        assertRefuses(lacking, "is not built on this replica");
        group.withholdsReports = false;
        assertAllAnswer(3, 6, 9);
        assertWithheldReportsChangeNothing();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatWasDownThroughARebuildDoesNotInvalidateIt(boolean compacted) {
        SimNode down = crash(group.follower());
        group.deploy(HALVES, group.running());
        group.pass(5);
        group.ask(REBUILD);
        assertAllAnswer(2, 4, 6, 8);

        bringBack(down, HALVES, compacted);

        assertAllAnswer(2, 4, 6, 8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatWasDownThroughTheDropOfAnIndexKeepsNoEntries(boolean compacted) {
        SimNode down = crash(group.follower());
        group.deploy(UNINDEXED, group.running());
        group.ask(new Write(9));
        group.settle();

        bringBack(down, UNINDEXED, compacted);

        group.settle();
        assertThat(States.contents(down.state(), IndexStates::isLocal)).isEmpty();
    }

    @Test
    void aDropWaitsForEveryMemberHoweverOftenTheOthersConfirmIt() {
        SimNode old = crash(group.follower());
        group.withholdsReports = true;
        group.deploy(DROPPING, group.running());
        group.pass(5);
        group.withholdsReports = false;
        assertWithheldReportsChangeNothing();
        group.deploy(THIRDS, List.of(old));
        group.pass(10);

        group.deploy(THIRDS, group.nodes());

        assertAllAnswer(3, 6);
    }

    @Test
    void anOldLeaderParksTheTimersOfAKindThatItsFollowersDrop() {
        SimNode leader = group.leader();
        group.ask(new Arm("a", 10));
        group.snapshot();
        for (SimNode node : group.nodes()) {
            if (!node.equals(leader)) {
                group.deploy(DROPPING, List.of(node));
                group.pass(2);
            }
        }

        group.pass(15);

        group.ask(new Open());
        assertThat(leader.managed().timers().get(0).hold()).isInstanceOf(ManagedState.Parked.class);
        group.deploy(DROPPING, List.of(leader));
        group.settle();
        assertThat(leader.managed().timers()).isEmpty();
    }

    @Test
    void theNextLeaderFinishesDroppingATableAndAKindWithTimers() {
        dropAcrossAFailover(false);
    }

    @Test
    void aMemberThatWasDownThroughTheDeletionGetsASnapshotWithoutTheData() {
        dropAcrossAFailover(true);
    }

    private void dropAcrossAFailover(boolean compacted) {
        IntStream.range(0, 8).forEach(number -> group.ask(new Arm("a" + number, number < 2 ? 6 : 600)));
        group.snapshot();
        SimNode last = crash(group.follower());
        group.deploy(DROPPING, group.running());
        group.pass(10);
        SimNode leader = group.leader();
        assertThat(leader.managed().timers())
                .hasSize(8)
                .filteredOn(timer -> timer.hold() instanceof ManagedState.Parked)
                .hasSize(2);

        long changes = changes();
        group.deploy(DROPPING, List.of(last));
        group.await("both drops", () -> changes() >= changes + 2);
        crash(leader);
        assertThat(StoredRelations.in(States.cells(group.running().get(0).state())))
                .containsExactly("/", "/alarms", "notes");
        group.ask(new Open());
        group.settle();
        bringBack(leader, DROPPING, compacted);
        group.settle();

        for (SimNode node : group.nodes()) {
            assertThat(StoredRelations.in(States.cells(node.state()))).containsExactly("/");
            assertThat(node.managed().timers()).isEmpty();
        }
    }

    private static SimNode crash(SimNode node) {
        node.host().crash(0);
        return node;
    }

    private void bringBack(SimNode node, StateMachine<?> release, boolean compacted) {
        if (compacted) {
            group.snapshot();
        }
        group.deploy(release, List.of(node));
    }

    private long changes() {
        return group.leader().machine().appliedState().schema().changes();
    }

    private void assertWithheldReportsChangeNothing() {
        long before = changes();
        assertThat(group.withheld).isNotEmpty();
        for (Runnable report : group.withheld) {
            report.run();
            report.run();
            group.pass(1);
        }
        assertThat(changes()).isEqualTo(before);
    }

    private void assertRefuses(List<SimNode> nodes, String cause) {
        nodes.forEach(
                node -> assertThat(group.query(node, new Round())).asString().contains(cause));
    }

    private void assertAllAnswer(Integer... numbers) {
        group.settle();
        group.running()
                .forEach(node -> assertThat(group.query(node, new Round())).isEqualTo(List.of(numbers)));
    }
}
