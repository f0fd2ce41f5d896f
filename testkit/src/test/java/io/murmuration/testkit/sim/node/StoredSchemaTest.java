package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.EntityScan;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.result.ResultReader;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.IndexSample;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Later releases of one application meet the snapshot of its first. */
class StoredSchemaTest {
    record Team(int size) {}

    record Room(int seats) {}

    record Member(String mail) {}

    record Join(String team, String id, String mail) implements Command<Void> {}

    record Book(String room) implements Command<Void> {}

    private static final Table<Member> MEMBERS = Table.of("members", Member.class);
    private static final Table<Member> PEOPLE = Table.of("people", Member.class);
    private static final Index<Member, String> MAIL = MEMBERS.index("mail", Member::mail);
    private static final Index<Member, String> LOWER = byMail(mail -> mail.toLowerCase(Locale.ROOT));
    private static final Index<Member, Integer> LENGTH = MEMBERS.index("size", member -> member.mail.length());

    private LoneLeader leader;
    private int level = FeatureLevel.LATEST;

    private static Index<Member, String> byMail(UnaryOperator<String> form) {
        return MEMBERS.index("mail", member -> form.apply(member.mail));
    }

    private static EntityBuilder<Team> teams(Table<Member> table) {
        return Entities.startingFrom(new Team(0), Join.class, Join::team)
                .table(table)
                .onRows(Join.class, (team, rows, join, meta) -> {
                    rows.put(table, join.id, new Member(join.mail));
                    return Applied.of(team);
                });
    }

    private static EntityBuilder<Team> teamsWithoutRows() {
        return Entities.startingFrom(new Team(0), Join.class, Join::team)
                .on(Join.class, (team, join, meta) -> Applied.of(team));
    }

    private static EntityBuilder<Room> rooms() {
        return Entities.startingFrom(new Room(0), Book.class, Book::room)
                .on(
                        Book.class,
                        (room, book, meta) -> Applied.of(new Room(1)).schedule("end", Duration.ofDays(1), book));
    }

    private void start(EntityBuilder<?> release, int members) {
        leader = LoneLeader.startingAt(level, release.build());
        IntStream.range(0, members).forEach(at -> join(at, "User" + at));
    }

    private void startWithRooms() {
        start(teams(MEMBERS).kind("rooms", rooms()), 300);
        IntStream.range(0, 300).forEach(at -> leader.ask(null, new Book("r" + at)));
    }

    private Payload join(int id, String mail) {
        return leader.ask(null, new Join("team", "id" + (10_000 + id), mail));
    }

    private ReplicaSchema schema() {
        return leader.machine.appliedState().schema();
    }

    private RowTable table() {
        return leader.machine.appliedState().table();
    }

    private Entities<?> state() {
        return (Entities<?>) leader.machine.state();
    }

    private int count(RowRange<Member> range) {
        return state().rows(range.limitedTo(1_000)).entries().size();
    }

    private List<SchemaFinding.Kind> findings() {
        return SchemaFinding.of(schema()).stream().map(SchemaFinding::kind).toList();
    }

    /** These members report that they run the leader's release. */
    private void confirm(Peer... members) {
        for (Peer member : members) {
            leader.receive(member, schema().report(leader.machine.applied().index(), false, ""));
        }
        leader.pass(1);
    }

    private void deploy(EntityBuilder<?> release) {
        leader.restart(release.build());
        confirm(LoneLeader.SECOND, LoneLeader.THIRD);
    }

    private void assertRefused(EntityBuilder<?> release, String... words) {
        assertThatThrownBy(() -> leader.restart(release.build()))
                .isInstanceOfSatisfying(
                        FoldFailed.class,
                        failure -> assertThat(failure.schemaMismatch()).isTrue())
                .hasMessageContainingAll(words);
    }

    private List<String> scan() {
        try (EntityScan scan = table().newScan(new IndexCheck(schema().kinds(), table()), any -> true)) {
            while (!scan.next(() -> false).ended()) {}
            return scan.mismatched();
        }
    }

    @Test
    void aReleaseThatWouldMisreadTheDataIsRefusedWithARemedy() {
        startWithRooms();

        assertRefused(teams(PEOPLE).kind("rooms", rooms()), "The table members", ".formerly(\"members\")");
        assertRefused(teams(MEMBERS).kind("halls", rooms()), "The kind rooms", ".droppingKind(\"rooms\")");
        assertRefused(rooms().kind("rooms", teams(MEMBERS)), "Keep the first kind first");
        assertRefused(teamsWithoutRows().kind("rooms", rooms().table(MEMBERS)), "on its former kind");
        assertRefused(
                teamsWithoutRows().table(Table.of("members", Room.class)).kind("rooms", rooms()),
                "holds values of the type");
    }

    @Test
    void anAliasKeepsTheDataAndTheRollback() {
        startWithRooms();
        Table<Member> renamed = PEOPLE.formerly("members");

        deploy(teams(renamed).kind("halls", "rooms", rooms()));
        join(300, "new");

        assertThat(count(renamed.all())).isEqualTo(301);
        assertThat(state().kind("halls", Room.class).size()).isEqualTo(300);
        deploy(teams(MEMBERS).kind("rooms", rooms()));
        assertThat(count(MEMBERS.all())).isEqualTo(301);
    }

    @Test
    void aReplicasStateEqualsThatOfTheSameFoldsElsewhere() {
        EntityBuilder<Team> release = teams(MEMBERS).index(MAIL);
        start(release, 0);

        assertThat(state()).isEqualTo(release.build().initial());
        join(1, "ann");
        assertThat(state()).isNotEqualTo(release.build().initial());
    }

    private void announce(Peer member, String... relations) {
        leader.receive(member, new MachineRpc.Declares(List.of(relations), false));
    }

    @Test
    void aFoldWaitsUntilTheMembersDeclareItsNewTable() {
        start(teamsWithoutRows(), 0);
        leader.restart(teams(MEMBERS).build());
        assertThat(leader.told).contains(new MachineRpc.Declares(List.of("/", "members"), true));
        assertThat(join(1, "a").toString()).contains("The table members is not declared on a majority");

        announce(LoneLeader.SECOND, "/", "members");
        announce(LoneLeader.THIRD, "/");
        assertThat(join(1, "a").toString()).contains("The table members is not declared on n3");

        leader.pass(3_000); // That member is down.
        assertThat(join(1, "a")).isInstanceOf(Payload.Proposed.class);
    }

    @Test
    void aTimerIsParkedWhileAMemberLacksItsKind() {
        start(
                teams(MEMBERS)
                        .kind(
                                "rooms",
                                Entities.startingFrom(new Room(0), Book.class, Book::room)
                                        .on(
                                                Book.class,
                                                (room, book, meta) -> Applied.of(new Room(room.seats + 1))
                                                        .schedule(
                                                                "end",
                                                                Duration.ofSeconds(room.seats == 0 ? 1 : 1_000),
                                                                book))),
                0);
        leader.ask(null, new Book("r"));

        announce(LoneLeader.THIRD, "/", "members");
        leader.pass(2_000);

        assertThat(leader.machine.managed().timers().get(0).hold()).isInstanceOf(ManagedState.Parked.class);
        assertThat(join(1, "a")).isInstanceOf(Payload.Proposed.class);
        leader.pass(10_000);
        assertThat(state().kind("rooms", Room.class).find("r")).contains(new Room(2));
    }

    @Test
    void aTimerIsParkedWhileItsCommandHasAnotherKey() {
        start(rooms(), 0);
        leader.ask(null, new Book("r"));

        deploy(Entities.startingFrom(new Room(0), Book.class, book -> "hall/" + book.room)
                .on(Book.class, (room, book, meta) -> Applied.of(new Room(2))));
        leader.pass(Duration.ofDays(1).toMillis() + 1_000);

        assertThat(state().find("hall/r")).isEmpty();
        assertThat(leader.machine.managed().timers().get(0).hold()).isInstanceOf(ManagedState.Parked.class);

        deploy(Entities.startingFrom(new Room(0), Book.class, Book::room)
                .on(Book.class, (room, book, meta) -> Applied.of(new Room(3))));
        leader.pass(60_000);

        assertThat(state().find("r").orElseThrow()).isEqualTo(new Room(3));
    }

    @Test
    void aDeclarationWithoutDataDoesNotBlockARollback() {
        start(
                teams(MEMBERS)
                        .table(PEOPLE)
                        .index(PEOPLE.index("mail", Member::mail))
                        .kind("rooms", rooms()),
                1);

        deploy(teams(MEMBERS));

        assertThat(StoredSchema.read(table()).relations()).containsOnlyKeys("/", "members");
        assertThat(findings()).isEmpty();
    }

    @Test
    void undeclaredDataFromBeforeTheDescriptionIsKeptAndReported() {
        level = FeatureLevel.CHECKED_REPLAY;
        startWithRooms();
        deploy(teams(PEOPLE).kind("rooms", rooms()));
        leader.activate();
        leader.pass(1);

        deploy(teams(PEOPLE).kind("rooms", rooms()));

        assertThat(schema().isStored()).isTrue();
        assertThat(findings()).containsExactly(SchemaFinding.Kind.UNDECLARED_DATA);
        deploy(teams(PEOPLE.formerly("members")).kind("rooms", rooms()));
        assertThat(count(MEMBERS.all())).isEqualTo(300);
    }

    @Test
    void theFirstDescriptionTakesOverABuildFromTheTimer() {
        Index<Member, String> added = MAIL.addedIn(1);
        level = FeatureLevel.CHECKED_REPLAY;
        start(teams(MEMBERS).index(added).version(1), 3);
        leader.commit(new Payload.MembersSet(leader.machine.members().withMachineVersion(1)));
        leader.activate();
        assertThat(leader.machine.managed().timers()).hasSize(1);

        leader.commit(new Payload.SchemaChanged(schema().description().text()));

        assertThat(leader.machine.managed().timers()).isEmpty();
        confirm(LoneLeader.SECOND, LoneLeader.THIRD);
        assertThat(count(added.all())).isEqualTo(3);
    }

    @Test
    void anAliasThatWasForgottenAtTheFirstDescriptionCanBeAdded() {
        level = FeatureLevel.CHECKED_REPLAY;
        start(rooms().kind("teams", teams(MEMBERS)), 3);
        deploy(rooms().kind("squads", teams(MEMBERS)));
        leader.activate();
        leader.pass(1);
        StoredSchema mistaken = StoredSchema.read(table());

        deploy(rooms().kind("squads", "teams", teams(MEMBERS)));

        assertThat(state().kind("squads", Team.class).size()).isOne();
        assertThat(findings()).isEmpty();
        assertThat(new SchemaCheck(mistaken, StoredSchema.read(table()), schema().kinds()).refusals(table(), true))
                .isEmpty();
    }

    @Test
    void aKindIsNotDroppedWhileItsRequestIsUndelivered() {
        start(
                teams(MEMBERS)
                        .kind(
                                "rooms",
                                Entities.startingFrom(new Room(0), Book.class, Book::room)
                                        .on(
                                                Book.class,
                                                (room, book, meta) ->
                                                        Applied.of(new Room(1)).request("k", new Join("t", "a", "b")))
                                        .onAnswer(Join.class, (room, rows, join, answer, meta) -> Applied.of(room))),
                0);
        leader.handler = effect -> new IllegalStateException("undelivered");
        leader.ask(null, new Book("r"));

        deploy(teams(MEMBERS).droppingKind("rooms"));

        assertThat(StoredRelations.in(table())).contains("/rooms");
        assertThat(leader.tasks.permitDrops(true))
                .as("what a shard tells its service")
                .isFalse();
    }

    @Test
    void aTableThatAwaitsItsDropIsHashedWithoutItsTypeAndCanBeDeclaredAgain() {
        start(teams(MEMBERS), 3);

        leader.restart(teamsWithoutRows().droppingTable("members").build());
        assertThat(StoredSchema.read(table()).hasTypeOf("members")).isFalse();

        deploy(teams(MEMBERS));
        assertThat(StoredSchema.read(table()).hasTypeOf("members")).isTrue();
        assertThat(count(MEMBERS.all())).isEqualTo(3);
    }

    @Test
    void aDropWaitsForEveryMemberAndCannotBeRolledBack() {
        startWithRooms();
        leader.restart(teamsWithoutRows()
                .droppingTable("members")
                .droppingKind("rooms")
                .build());
        leader.pass(20_000);
        confirm(LoneLeader.SECOND);
        assertThat(StoredRelations.in(table())).containsExactly("/", "/rooms", "members");
        assertRefused(teamsWithoutRows(), "The table members is stored");
        assertRefused(teamsWithoutRows(), "If a later release has written the data, deploy that one");

        confirm(LoneLeader.THIRD);

        assertThat(StoredRelations.in(table())).containsExactly("/");
        assertThat(leader.machine.managed().timers()).isEmpty();
        assertRefused(teams(MEMBERS), "The table members was dropped");
        assertThatThrownBy(() -> leader.restart(teams(MEMBERS).build())).hasMessageNotContaining("roll this node back");
        deploy(teamsWithoutRows());
        assertThat(findings()).isEmpty();
    }

    @Test
    void anIndexIsBuiltOnceAllDeclareItAndAgainAfterARollback() {
        start(teams(MEMBERS), 300);
        MachineRpc.SchemaReport old = schema().report(leader.machine.applied().index(), false, "");
        leader.restart(teams(MEMBERS).index(MAIL).build());
        for (int second = 0; second < 10; second++) {
            leader.receive(LoneLeader.THIRD, old);
            confirm(LoneLeader.SECOND);
            leader.pass(1_000);
        }
        assertThatThrownBy(() -> count(MAIL.all())).hasMessageContaining("once all members declare it");
        assertThat(findings()).containsExactly(SchemaFinding.Kind.PENDING);

        confirm(LoneLeader.THIRD);
        assertThat(count(MAIL.all())).isEqualTo(300);

        deploy(teams(MEMBERS));
        join(7, "changed");
        deploy(teams(MEMBERS).index(MAIL));
        assertThat(count(MAIL.is("changed"))).isOne();
        assertThat(scan()).isEmpty();
    }

    @Test
    void aRowBlocksOnlyItsIndexUntilItIsCorrected() {
        start(teams(MEMBERS), 300);
        join(7, "x".repeat(2_000));

        deploy(teams(MEMBERS).index(MAIL).index(LENGTH));

        assertThat(count(LENGTH.all())).isEqualTo(300);
        assertThatThrownBy(() -> count(MAIL.all())).hasMessageContainingAll("blocked", "id10007");
        assertThat(findings()).containsExactly(SchemaFinding.Kind.INDEX_BLOCKED);
        assertThat(join(7, "y".repeat(2_000))).isInstanceOf(Payload.Proposed.class);
        assertThat(join(8, "y".repeat(2_000))).isInstanceOf(Payload.Aborted.class);
        join(7, "short");
        leader.pass(2_000);
        assertThat(count(MAIL.all())).isEqualTo(300);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aBlockedBuildLogsNothingInAnIdleGroup() {
        start(teams(MEMBERS), 0);
        join(7, "x".repeat(2_000));
        deploy(teams(MEMBERS).index(MAIL));
        leader.pass(2_000);
        long changes = schema().changes();

        leader.pass(60_000);

        assertThat(findings()).containsExactly(SchemaFinding.Kind.INDEX_BLOCKED);
        assertThat(schema().changes()).isEqualTo(changes);
    }

    @Test
    void aBlockedBuildDoesNotReadADryRunCopyThatTheDiskHasOvertaken() {
        start(teams(MEMBERS), 0);
        join(7, "x".repeat(2_000));
        deploy(teams(MEMBERS).index(MAIL));
        leader.pass(2_000);
        long changes = schema().changes();

        EntryId next = new EntryId(leader.machine.applied().index() + 1, 1);
        leader.apply(
                new Entry(next, 2_002, leader.log.get(leader.log.size() - 1).payload()));
        table().backing().write(table());
        leader.pass(60_000);

        assertThat(findings()).containsExactly(SchemaFinding.Kind.INDEX_BLOCKED);
        assertThat(schema().changes()).isBetween(changes + 1, changes + 2);
    }

    @Test
    void anUnfinishedBuildIsCheckedToo() {
        start(teams(MEMBERS), 300);
        join(7, "x".repeat(2_000));
        deploy(teams(MEMBERS).index(MAIL));
        join(8, "Before the cursor");
        join(299, "After it");
        assertThat(scan()).isEmpty();

        deploy(teams(MEMBERS).index(LOWER));

        assertThat(scan()).containsExactly("members.mail");
        assertThat(IndexSample.mismatched(schema().kinds(), table())).containsExactly("members.mail");
    }

    @Test
    void aWriteThatMissesItsOldEntryInvalidatesTheIndexUntilItIsRebuilt() {
        start(teams(MEMBERS).index(MAIL), 300);
        deploy(teams(MEMBERS).index(LOWER));

        assertThat(join(7, "Ann")).isInstanceOf(Payload.Proposed.class);

        assertThatThrownBy(() -> count(LOWER.is("user8"))).hasMessageContaining("does not match its rows");
        leader.pass(20_000);
        assertThatThrownBy(() -> count(LOWER.is("user8"))).hasMessageContaining("rebuild-index members.mail");
        assertThat(findings()).containsExactly(SchemaFinding.Kind.INDEX_INVALID);
        leader.commit(new Payload.Proposed(
                1, 999, 999, new SystemCommand(SystemCommand.Kind.REBUILD_INDEX, "members.mail").encoded()));
        leader.pass(6_000); // The other members are silent.
        assertThat(count(LOWER.is("user8"))).isOne();
        assertThat(scan()).isEmpty();
    }

    @Test
    void aWriteThatMissesItsOldEntryIsLeftToAVoterThatMatches() {
        start(teams(MEMBERS).index(MAIL), 300);
        deploy(teams(MEMBERS).index(LOWER));
        VoterTypes voters = new VoterTypes(
                List.of(), List.of(), false, true, true, List.of(), false, Map.of("n2", 1, "n3", 0), List.of());
        Payload write = new Payload.Proposed(1, 999, 999, leader.codec.encode(new Join("team", "id10007", "Ann")));

        assertThat(leader.dryRun(write, voters).successors()).containsExactly("n3");
    }

    private static EntityBuilder<Team> reading(Index<Member, String> index) {
        return Entities.startingFrom(new Team(0), Join.class, Join::team)
                .table(MEMBERS)
                .onRows(
                        Join.class,
                        (team, rows, join, meta) -> Applied.of(new Team(
                                rows.page(index.is(join.mail)).entries().size())));
    }

    @Test
    void aFoldCannotReadAMismatchedIndexBeforeItsInvalidationIsLogged() {
        start(teams(MEMBERS).index(MAIL), 3);
        deploy(reading(LOWER).index(LOWER));
        var _ = new LoneMachine(leader.machine);

        assertThat(join(1, "user1")).isInstanceOf(Payload.Aborted.class);
    }

    @Test
    void aFunctionThatFailsInACommittedStepMarksOnlyItsIndex() {
        start(teams(MEMBERS), 3);
        deploy(teams(MEMBERS).index(byMail(mail -> {
            throw new StackOverflowError();
        })));
        assertThat(findings()).containsExactly(SchemaFinding.Kind.INDEX_BLOCKED);

        follow(new Payload.SchemaChanged("BUILD members.mail "));

        assertThat(schema().stale(IndexStates.Stale.MISMATCHED)).containsExactly("members.mail");
    }

    private static final class WithoutMessage extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException();
        }
    }

    static List<Throwable> survivable() {
        return List.of(
                new OutOfMemoryError(),
                new ServiceConfigurationError("none"),
                new InterruptedException(),
                new Throwable(),
                new IllegalStateException("wrapped", new WithoutMessage()),
                new WithoutMessage());
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> String sneak(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Test
    void whatAFoldSurvivesAnIndexFunctionSurvivesToo() {
        for (Throwable thrown : survivable()) {
            Index<Member, String> throwing = byMail(mail -> sneak(thrown));
            start(teams(MEMBERS).index(MAIL), 3);
            ReplicaSchema followed = leader.follower(
                            teams(MEMBERS).index(throwing).build())
                    .appliedState()
                    .schema();
            assertThat(followed.mismatched()).containsExactly("members.mail");

            deploy(teams(MEMBERS).index(throwing));
            assertThat(IndexSample.mismatched(schema().kinds(), table())).containsExactly("members.mail");
            assertThat(scan()).containsExactly("members.mail");
            assertThat(join(9, "Ann")).isInstanceOf(Payload.Aborted.class);

            start(
                    Entities.startingFrom(new Team(0), Join.class, Join::team)
                            .on(
                                    Join.class,
                                    (team, join, meta) ->
                                            Applied.of(new Team(sneak(thrown).length()))),
                    0);
            assertThat(join(9, "Ann")).isInstanceOf(Payload.Aborted.class);
        }
    }

    @Test
    void aFollowerWithoutAnIndexAppliesTheFoldsThatHaveReadIt() {
        start(teams(MEMBERS).index(MAIL), 3);
        deploy(reading(MAIL).index(MAIL));
        join(9, "User1");

        Entities<?> followed =
                (Entities<?>) leader.follower(reading(MAIL).build()).state();

        assertThat(followed.find("team").orElseThrow()).isEqualTo(new Team(1));
    }

    @Test
    void aFollowerWithAnotherFunctionRefusesTheLoggedEntries() {
        start(teams(MEMBERS).index(MAIL), 3);

        Entities<?> same = (Entities<?>)
                leader.follower(teams(MEMBERS).index(MAIL).build()).state();
        Entities<?> changed = (Entities<?>)
                leader.follower(teams(MEMBERS).index(LOWER).build()).state();

        assertThat(same.rows(MAIL.is("User1")).entries()).hasSize(1);
        assertThatThrownBy(() -> changed.rows(LOWER.is("user1"))).hasMessageContaining("does not match");
    }

    /** An empty address deletes the row. */
    private static EntityBuilder<Team> leavable() {
        return Entities.startingFrom(new Team(0), Join.class, Join::team)
                .table(MEMBERS)
                .onRows(Join.class, (team, rows, join, meta) -> {
                    rows.put(MEMBERS, join.id, new Member("overwritten in the same fold"));
                    if (join.mail.isEmpty()) {
                        rows.delete(MEMBERS, join.id);
                    } else {
                        rows.put(MEMBERS, join.id, new Member(join.mail));
                    }
                    return Applied.of(team);
                });
    }

    private boolean followerDistrusts(Index<Member, String> index) {
        return leader.follower(leavable().index(index).build())
                .appliedState()
                .schema()
                .mismatched()
                .contains("members.mail");
    }

    /** Each member builds the index over the address User0 with its own function, and then the leader changes it. */
    private void assertNoticed(String mail, Index<Member, String> ofFollower) {
        start(leavable(), 1);
        deploy(leavable().index(MAIL));
        assertThat(count(MAIL.all())).isOne();
        assertThat(followerDistrusts(ofFollower)).isFalse();

        join(0, mail);

        assertThat(followerDistrusts(MAIL)).isFalse();
        assertThat(followerDistrusts(ofFollower))
                .as("after a change to '%s'", mail)
                .isTrue();
    }

    @Test
    void aFollowerNoticesThatAResultLeavesAnEntryOfItsOwnBuild() {
        assertNoticed("", LOWER);
        assertNoticed("ann", LOWER);
    }

    @Test
    void aFollowerNoticesThatAResultKeepsAnEntryThatItWouldMoveOrDelete() {
        start(teams(MEMBERS).index(LOWER), 0);
        join(0, "ann");
        assertThat(followerDistrusts(MAIL)).isFalse();
        join(0, "Ann");
        assertThat(followerDistrusts(LOWER)).isFalse();
        assertThat(followerDistrusts(MAIL)).isTrue();
        assertThat(followerDistrusts(byMail(mail -> mail.equals("Ann") ? null : mail)))
                .isTrue();
    }

    /** A wrong length would falsify the size of its snapshots. */
    private void assertFollowerKnowsWhatItReplaces(EntityBuilder<?> release) {
        Entry last = leader.log.remove(leader.log.size() - 1);
        AppliedState<?> follower = leader.follower(release.build()).appliedState();
        byte[] result = ((Payload.Evaluated) last.payload()).result();
        assertThat(new ResultReader(result, PreparedEntry.of(last, follower), follower)
                        .read()
                        .edits())
                .isNotEmpty()
                .allSatisfy(
                        edit -> assertThat(follower.table().valueOf(edit.key())).hasSize(edit.lengthBefore()));
    }

    @Test
    void aFollowerThatHasBuiltOtherEntriesIgnoresTheLeadersLengths() {
        start(leavable(), 1);
        deploy(leavable().index(MAIL));
        join(0, "user0");
        assertFollowerKnowsWhatItReplaces(leavable().index(LOWER));
    }

    @Test
    void aFollowerThatHadOtherCellsBeforeTheFirstResultIgnoresTheLeadersLengths() {
        level = FeatureLevel.CHECKED_REPLAY;
        start(leavable().index(MAIL), 1);
        leader.activate();
        leader.pass(1);
        join(0, "user0");
        assertFollowerKnowsWhatItReplaces(leavable().index(LOWER));
    }

    @Test
    void aFollowerNoticesThatAResultAddsASurplusEntry() {
        assertNoticed("USER0", LOWER);
        assertNoticed("ann", byMail(mail -> mail.equals("ann") ? null : mail));
    }

    @Test
    void aReleaseThatWouldMisreadALoggedResultIsRefused() {
        start(teams(MEMBERS), 1);

        assertThatThrownBy(() -> leader.follower(teams(PEOPLE).build())).hasMessageContaining(".formerly(");
        assertThatThrownBy(() -> leader.follower(teamsWithoutRows()
                        .table(Table.of("members", Room.class))
                        .build()))
                .hasMessageContaining("holds values of the type");
        assertThat(leader.follower(teamsWithoutRows().droppingTable("members").build())
                        .applied())
                .isEqualTo(leader.machine.applied());
    }

    @Test
    void aTableThatIsEmptyAtTheEndOfTheReplayDoesNotBlockARollback() {
        start(teams(MEMBERS), 1);
        leader.commit(new Payload.NoOp()); // The replay must not end at the write, which has its own check.
        assertThatThrownBy(() -> leader.follower(teamsWithoutRows().build(), true))
                .hasMessageContaining("is stored");

        deploy(Entities.startingFrom(new Team(0), Join.class, Join::team)
                .table(MEMBERS)
                .on(Join.class, (team, join, meta) -> Applied.of(team).delete()));
        leader.commit(new Payload.SchemaChanged(schema().description().text()));
        join(0, "");

        assertThat(leader.follower(teamsWithoutRows().build(), true).applied()).isEqualTo(leader.machine.applied());
    }

    @Test
    void aMismatchThatAQueryMeetsInvalidatesTheIndexBeforeAnyScan() {
        start(teams(MEMBERS).index(MAIL), 3);
        deploy(teams(MEMBERS).index(LOWER));

        assertThatThrownBy(() -> count(LOWER.all())).hasMessageContaining("does not match");

        assertThatThrownBy(() -> count(LOWER.is("user1"))).hasMessageContaining("does not match");
        leader.step();
        leader.pass(1);
        assertThat(schema().indices().problems()).containsOnlyKeys("members.mail");
    }

    /** Applies an entry of another leader. */
    private void follow(Payload payload) {
        leader.machine
                .appliedState()
                .fold(new Entry(new EntryId(leader.machine.applied().index() + 1, 2), 0, payload), null);
    }

    @Test
    void aFollowerRefusesARequestsRowDuringABuildAsTheLeaderDoes() {
        start(teams(MEMBERS), 0);
        join(1, "x".repeat(2_000));
        deploy(teams(MEMBERS).index(MAIL).onAnswer(Join.class, (team, rows, join, answer, meta) -> Applied.of(team)));
        var request = new Request<>(LoneLeader.ID, "", "other", "key", new Join("team", "a", "y".repeat(2_000)));

        leader.ask(null, request);

        Entities<?> withoutIndex =
                (Entities<?>) leader.follower(teams(MEMBERS).build()).state();
        assertThat(withoutIndex.rows(MEMBERS.all()).entries()).hasSize(1);
    }

    @Test
    void aTableThatAwaitsItsDropLosesRowsOnlyWithTheirOwnEntity() {
        start(teams(MEMBERS).kind("rooms", rooms()), 1);
        var closing = Entities.startingFrom(new Room(0), Book.class, Book::room)
                .on(Book.class, (room, book, meta) -> Applied.of(room).delete())
                .droppingTable("members");
        leader.restart(Entities.startingFrom(new Team(0), Join.class, Join::team)
                .on(Join.class, (team, join, meta) -> Applied.of(team).delete())
                .kind("rooms", closing)
                .build());

        leader.ask(null, new Book("team"));
        assertThat(StoredRelations.hasData(table(), "members")).isTrue();
        join(0, "");
        assertThat(StoredRelations.hasData(table(), "members")).isFalse();
    }

    @Test
    void onlyAShardRefusesToRenameAnEmptyTable() {
        start(teams(MEMBERS), 0);
        StoredSchema before = StoredSchema.read(table());
        deploy(teams(PEOPLE));

        assertThat(new SchemaCheck(before, StoredSchema.read(table()), schema().kinds()).refusals(table(), true))
                .hasSize(1);
    }

    @Test
    void theCheckAtStartReadsNoMoreOfTenTimesTheRows() {
        List<Integer> calls = new ArrayList<>();
        for (int rows : List.of(200, 2_000)) {
            List<String> seen = new ArrayList<>();
            start(teams(MEMBERS).index(MAIL), rows);
            deploy(teams(MEMBERS).index(byMail(mail -> seen.add(mail) && mail.equals("User1500") ? "rare" : mail)));
            var _ = new LoneMachine(leader.machine);
            calls.add(seen.size());
        }

        assertThat(calls.get(1)).isPositive().isEqualTo(calls.get(0));
        assertThat(schema().mismatched()).isEmpty();
        assertThat(scan()).as("what the sample has missed").containsExactly("members.mail");
    }

    @Test
    void aDescriptionKeepsItsStoredText() {
        String text = "1\nrelation\t/\tChange\tTeam\nrelation\tmembers\t/\tMember\tmembers.mail\tmembers.size@2"
                + "\ntype\tMember\tmail:String\nmigration\tMember\t2\ndropped\t/rooms\nfeed\tEvent 1000 4096\nimported";

        assertThat(StoredSchema.parse(text).text()).isEqualTo(text);
        assertThat(StoredSchema.parse(text).indices()).containsOnlyKeys("members.mail", "members.size@2");
        assertThatThrownBy(() -> StoredSchema.parse("2")).hasMessageContaining("newer release");
    }
}
