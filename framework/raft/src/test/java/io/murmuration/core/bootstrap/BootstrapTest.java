package io.murmuration.core.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.bootstrap.Bootstrap.Join;
import io.murmuration.core.bootstrap.Bootstrap.Persist;
import io.murmuration.core.bootstrap.Bootstrap.Send;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.FoundingRpc.BootstrapProbe;
import io.murmuration.core.model.FoundingRpc.CreateGroup;
import io.murmuration.core.model.FoundingRpc.Empty;
import io.murmuration.core.model.FoundingRpc.GroupExists;
import io.murmuration.core.model.FoundingRpc.Invited;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord.Founded;
import io.murmuration.core.model.StoreRecord.Prepared;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BootstrapTest {
    private static final List<String> INITIAL_MEMBERS = List.of("n1", "n2", "n3");
    private static final UUID GROUP = new UUID(7, 7);
    private static final Peer N1 = new Peer("n1", new UUID(0, 1));
    private static final Peer N2 = new Peer("n2", new UUID(0, 2));
    private static final Peer N3 = new Peer("n3", new UUID(0, 3));
    private static final Peer N4 = new Peer("n4", new UUID(0, 4));
    private static final Members ALL = Members.voting(List.of(N1, N2, N3));

    private static final Recovered KNOWN =
            new Recovered(N1.incarnation(), GROUP, Ballot.NONE, EntryId.NONE, ALL, List.of());

    private static Bootstrap node(Peer self, @Nullable UUID inStore) {
        return new Bootstrap(self.node(), INITIAL_MEMBERS, true, inStore, self.incarnation(), GROUP);
    }

    private static Bootstrap prepared(Peer self) {
        Bootstrap node = node(self, self.incarnation());
        node.start(Recovered.NOTHING);
        return node;
    }

    @Test
    void reportsEmptyOnlyOnceItsIncarnationIsDurable() {
        Bootstrap n2 = node(N2, null);

        assertThat(n2.start(Recovered.NOTHING)).containsExactly(new Persist(new Prepared(N2.incarnation())));
        assertThat(n2.on("n1", new BootstrapProbe())).isEmpty();
        n2.written();

        assertThat(n2.on("n1", new BootstrapProbe())).containsExactly(new Send("n1", new Empty(N2.incarnation())));
    }

    @Test
    void aNodeThatIsHeldBackTakesNoPartInABootstrap() {
        Bootstrap n1 = prepared(N1);
        n1.holdBack("It has a namesake.");
        n1.on("n2", new Empty(N2.incarnation()));

        assertThat(n1.on("n3", new Empty(N3.incarnation()))).isEmpty();
        assertThat(n1.on("n2", new BootstrapProbe())).isEmpty();
        assertThat(n1.obstacle()).contains("It has a namesake.");
        assertThat(n1.needsOperator()).isTrue();

        n1.holdBack(null);
        assertThat(n1.tick()).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void aNodeThatIsHeldBackJoinsAGroupThatExists() {
        Bootstrap n2 = prepared(N2);
        n2.holdBack("It has a namesake.");

        assertThat(n2.on("n1", new GroupExists(GROUP, ALL, ALL))).containsExactly(new Persist(new Founded(GROUP, ALL)));
        n2.written();
        assertThat(n2.obstacle()).isEmpty();
    }

    @Test
    void bootstrapsOnceEveryInitialMemberReportsEmpty() {
        Bootstrap n1 = prepared(N1);

        assertThat(n1.on("n2", new Empty(N2.incarnation()))).isEmpty();
        assertThat(n1.obstacle()).get().asString().contains("n3").doesNotContain("n2,");

        assertThat(n1.on("n3", new Empty(N3.incarnation()))).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void joinsAndNotifiesTheOthersOnlyOnceTheGroupIsDurable() {
        Bootstrap n1 = prepared(N1);
        n1.on("n2", new Empty(N2.incarnation()));
        n1.on("n3", new Empty(N3.incarnation()));

        assertThat(n1.on("n2", new BootstrapProbe()))
                .as("neither empty nor founded")
                .isEmpty();

        assertThat(n1.written())
                .containsExactly(
                        new Join(GROUP, N1, ALL),
                        new Send("n2", new CreateGroup(GROUP, ALL)),
                        new Send("n3", new CreateGroup(GROUP, ALL)));
    }

    @Test
    void onlyTheFirstInitialMemberBootstraps() {
        Bootstrap n2 = prepared(N2);

        n2.on("n1", new Empty(N1.incarnation()));

        assertThat(n2.on("n3", new Empty(N3.incarnation()))).isEmpty();
    }

    @Test
    void neverBootstrapsWhenTheConfigurationForbidsIt() {
        Bootstrap n1 = new Bootstrap("n1", INITIAL_MEMBERS, false, N1.incarnation(), N1.incarnation(), GROUP);
        n1.start(Recovered.NOTHING);

        n1.on("n2", new Empty(N2.incarnation()));

        assertThat(n1.on("n3", new Empty(N3.incarnation()))).isEmpty();
    }

    @Test
    void neverBootstrapsAnEmptyGroupWhileAnyNodeHoldsABackup() {
        Bootstrap n1 = prepared(N1);
        n1.on("n4", new FoundingRpc.HoldsBackup(N4.incarnation(), 5));
        n1.on("n2", new Empty(N2.incarnation()));

        assertThat(n1.on("n3", new Empty(N3.incarnation()))).isEmpty();
        assertThat(n1.obstacle()).get().asString().contains("a backup was restored on n4");

        n1.on("n4", new Empty(new UUID(0, 44)));
        assertThat(n1.tick()).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void aNodeThatWaitsFollowsAnotherGroupOnlyOnceTheKnownOneIsSilent() {
        Bootstrap n4 = prepared(N4);
        UUID recovered = new UUID(8, 8);
        for (int tick = 0; tick < 200; tick++) {
            n4.tick();
            n4.on("n1", new GroupExists(GROUP, ALL, ALL));
            n4.on("n2", new GroupExists(recovered, ALL, ALL));
        }
        for (int tick = 0; tick < 80; tick++) {
            assertThat(n4.elsewhere()).contains(GROUP);
            n4.tick();
            n4.on("n2", new GroupExists(recovered, ALL, ALL));
        }

        assertThat(n4.elsewhere()).contains(recovered);
    }

    @Test
    void neverBootstrapsOnceAnyNodeReportsAnExistingGroup() {
        Bootstrap n1 = prepared(N1);
        Members others = Members.voting(List.of(new Peer("n1", new UUID(0, 99)), N2, N3));

        n1.on("n2", new GroupExists(new UUID(8, 8), others, others));
        n1.on("n2", new Empty(N2.incarnation()));

        assertThat(n1.on("n3", new Empty(N3.incarnation()))).isEmpty();
        assertThat(n1.tick()).doesNotHaveAnyElementsOfTypes(Persist.class);
        assertThat(n1.obstacle()).get().asString().contains("lost or replaced");
    }

    @Test
    void wipedNodeNeedsAnOperatorAndRoutesItsClientsToTheExistingGroup() {
        Bootstrap wiped = prepared(new Peer("n2", new UUID(0, 22)));
        assertThat(wiped.needsOperator()).isFalse();
        assertThat(wiped.elsewhere()).isEmpty();

        wiped.on("n1", new GroupExists(GROUP, ALL, ALL));
        wiped.on("n3", new GroupExists(new UUID(8, 8), ALL, ALL));

        assertThat(wiped.needsOperator()).isTrue();
        assertThat(wiped.elsewhere()).contains(GROUP);
        assertThat(wiped.obstacle()).get().asString().contains("never with an older copy", "continues without it");
    }

    @Test
    void joinedNodeServesClientsFromItsOwnReplica() {
        Bootstrap n2 = prepared(N2);

        n2.on("n1", new CreateGroup(GROUP, ALL));
        n2.written();

        assertThat(n2.elsewhere()).isEmpty();
        assertThat(n2.needsOperator()).isFalse();
    }

    @Test
    void memberDetectsAWipedPeerByItsIncarnation() {
        Bootstrap n1 = node(N1, N1.incarnation());
        Peer wiped = new Peer("n2", new UUID(0, 22));
        assertThat(n1.stranger(wiped)).as("knows no member yet").isEmpty();

        n1.start(KNOWN);

        assertThat(n1.stranger(N2)).isEmpty();
        assertThat(n1.stranger(wiped))
                .get()
                .asString()
                .contains("n2", "lost or replaced", "two processes", "replaces a lost disk by itself");
        assertThat(n1.stranger(new Peer("n4", new UUID(0, 4)))).as("not named").isEmpty();
    }

    @Test
    void persistsTheGroupOnlyIfItListsThisNodesIncarnation() {
        Bootstrap n2 = prepared(N2);
        Bootstrap wiped = prepared(new Peer("n2", new UUID(0, 22)));

        assertThat(n2.on("n1", new CreateGroup(GROUP, ALL))).containsExactly(new Persist(new Founded(GROUP, ALL)));

        assertThat(wiped.on("n1", new CreateGroup(GROUP, ALL)))
                .containsExactly(new Send("n1", new Empty(new UUID(0, 22))));
        assertThat(wiped.obstacle()).get().asString().contains("lost or replaced", "n2");
    }

    @Test
    void nodeThatIsNoInitialMemberWaitsToBeAdded() {
        Bootstrap n4 = new Bootstrap("n4", INITIAL_MEMBERS, true, new UUID(0, 4), new UUID(0, 4), GROUP);
        n4.start(Recovered.NOTHING);

        n4.on("n1", new GroupExists(GROUP, ALL, ALL));

        assertThat(n4.obstacle()).get().asString().contains("waits to be added");
    }

    @Test
    void lostBootstrapMessageIsResentWhenThePeerReportsEmpty() {
        Bootstrap n1 = node(N1, N1.incarnation());
        n1.start(KNOWN);

        assertThat(n1.on("n3", new BootstrapProbe())).containsExactly(new Send("n3", new GroupExists(GROUP, ALL, ALL)));
        assertThat(n1.on("n3", new Empty(N3.incarnation())))
                .containsExactly(new Send("n3", new CreateGroup(GROUP, ALL)));
        assertThat(n1.on("n3", new Empty(new UUID(0, 33)))).as("another disk").isEmpty();
    }

    @Test
    void adoptsTheGroupFromAnyNodeThatKnowsIt() {
        Bootstrap n3 = prepared(N3);

        assertThat(n3.on("n2", new GroupExists(GROUP, ALL, ALL))).containsExactly(new Persist(new Founded(GROUP, ALL)));
        assertThat(n3.written()).startsWith(new Join(GROUP, N3, ALL));
    }

    @Test
    void memberIgnoresTheBootstrapOfAnotherGroupAndReportsIt() {
        Bootstrap n2 = node(N2, N2.incarnation());
        n2.start(KNOWN);

        assertThat(n2.on("n1", new CreateGroup(new UUID(8, 8), ALL)))
                .containsExactly(new Send("n1", new GroupExists(GROUP, ALL, ALL)));
        assertThat(n2.obstacle()).get().asString().contains("Another group of this name");
    }

    @Test
    void singleNodeGroupBootstrapsAtOnce() {
        Bootstrap alone = new Bootstrap("n1", List.of("n1"), true, null, N1.incarnation(), GROUP);

        assertThat(alone.start(Recovered.NOTHING)).containsExactly(new Persist(new Prepared(N1.incarnation())));
        assertThat(alone.written()).containsExactly(new Persist(new Founded(GROUP, Members.voting(List.of(N1)))));
        assertThat(alone.written()).containsExactly(new Join(GROUP, N1, Members.voting(List.of(N1))));
    }

    @Test
    void invitedNodePersistsTheInitialMembersAndJoins() {
        Bootstrap n4 = prepared(N4);
        n4.on("n1", new GroupExists(GROUP, ALL, ALL));
        boolean waits = n4.needsOperator();

        List<Bootstrap.Effect> invited = n4.on("n1", new Invited(GROUP, ALL, N4));
        List<Bootstrap.Effect> doubled = n4.on("n1", new Invited(GROUP, ALL, N4));
        List<Bootstrap.Effect> written = n4.written();

        assertThat(waits).isTrue();
        assertThat(invited).containsExactly(new Persist(new Founded(GROUP, ALL)));
        assertThat(doubled).isEmpty();
        assertThat(written).contains(new Join(GROUP, N4, ALL));
        assertThat(n4.obstacle()).isEmpty();
        assertThat(n4.on("n1", new Invited(GROUP, ALL, N4))).as("a late one").isEmpty();
        assertThat(n4.obstacle()).isEmpty();
    }

    @Test
    void nodeDoesNotJoinUntilItLearnsTheInitialMembers() {
        Bootstrap n2 = prepared(N2);
        Bootstrap n4 = prepared(N4);

        List<Bootstrap.Effect> known = n2.on("n1", new GroupExists(GROUP, ALL, Members.NONE));
        List<Bootstrap.Effect> invited = n4.on("n1", new Invited(GROUP, Members.NONE, N4));

        assertThat(known).isEmpty();
        assertThat(invited).isEmpty();
        assertThat(n2.on("n3", new GroupExists(GROUP, ALL, ALL))).containsExactly(new Persist(new Founded(GROUP, ALL)));
        assertThat(n4.on("n1", new Invited(GROUP, ALL, N4))).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void invitationForAnotherIncarnationIsIgnored() {
        Bootstrap n4 = prepared(N4);

        assertThat(n4.on("n1", new Invited(GROUP, ALL, new Peer("n4", new UUID(0, 44)))))
                .isEmpty();
        assertThat(n4.needsOperator()).isFalse();
    }

    @Test
    void invitationIsIgnoredUntilTheIncarnationIsDurable() {
        Bootstrap n4 = node(N4, null);
        n4.start(Recovered.NOTHING);

        assertThat(n4.on("n1", new Invited(GROUP, ALL, N4))).isEmpty();
        n4.written();
        assertThat(n4.on("n1", new Invited(GROUP, ALL, N4))).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void invitationIntoAnotherGroupIsIgnoredAndReported() {
        Bootstrap n1 = prepared(N1);
        n1.start(KNOWN);

        assertThat(n1.on("n2", new Invited(new UUID(8, 8), ALL, N1))).isEmpty();
        assertThat(n1.obstacle()).get().asString().contains("Another group of this name exists");
    }

    @Test
    void wipedNodeAcceptsAnInvitationForItsNewIncarnation() {
        Peer wiped = new Peer("n2", new UUID(0, 22));
        Bootstrap n2 = prepared(wiped);
        n2.on("n1", new GroupExists(GROUP, ALL, ALL));

        assertThat(n2.on("n1", new Invited(GROUP, ALL, wiped))).containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    /** A snapshot with a later configuration may exist, but bootstrap only ever writes the initial members. */
    @Test
    void laterConfigurationIsNeverPersistedAsTheInitialMembers() {
        Members later = new Members(ALL.voters(), List.of(), List.of(N4));
        Bootstrap known = prepared(N4);

        assertThat(known.on("n1", new GroupExists(GROUP, later, ALL)))
                .containsExactly(new Persist(new Founded(GROUP, ALL)));
    }

    @Test
    void memberWithACompactedLogStillSendsTheInitialMembers() {
        Bootstrap n1 = node(N1, N1.incarnation());
        Members later = new Members(ALL.voters(), List.of(), List.of(N4));

        n1.start(new Recovered(N1.incarnation(), GROUP, new Ballot(1, null), new EntryId(9, 1), ALL, later, List.of()));

        assertThat(n1.on("n4", new BootstrapProbe()))
                .containsExactly(new Send("n4", new GroupExists(GROUP, later, ALL)));
        assertThat(n1.on("n4", new Empty(N4.incarnation())))
                .containsExactly(new Send("n4", new Invited(GROUP, ALL, N4)));
        assertThat(n1.invite(N4)).containsExactly(new Send("n4", new Invited(GROUP, ALL, N4)));
    }

    @Test
    void currentConfigurationDecidesWhichIncarnationIsForeign() {
        Bootstrap n1 = prepared(N1);
        n1.start(KNOWN);
        Peer wiped = new Peer("n2", new UUID(0, 22));

        boolean before = n1.stranger(wiped).isPresent();
        n1.membersAre(new Members(ALL.voters(), List.of(), List.of(wiped)));

        assertThat(before).isTrue();
        assertThat(n1.stranger(wiped)).isEmpty();
    }

    @Test
    void reportsAPeersIncarnationToTheLogUnlessItIsInAnotherGroup() {
        Bootstrap n1 = prepared(N1);
        n1.start(KNOWN);

        assertThat(n1.met(N4, new Empty(N4.incarnation()))).contains(N4);
        assertThat(n1.met(N4, new BootstrapProbe())).contains(N4);
        assertThat(n1.met(N2, new GroupExists(GROUP, ALL, ALL))).contains(N2);
        assertThat(n1.met(N2, new GroupExists(new UUID(8, 8), ALL, ALL))).isEmpty();
    }

    /** The configuration has changed and all initial members are gone or wiped, but a later member knows the group. */
    @Test
    void bootstrapsNoSecondGroupWhileAContactReportsTheFirst() {
        Bootstrap n1 = new Bootstrap("n1", List.of("n1"), true, N1.incarnation(), N1.incarnation(), GROUP);
        n1.contacts(List.of("n1", "n4"));

        assertThat(n1.start(Recovered.NOTHING)).containsExactly(new Send("n4", new BootstrapProbe()));
        assertThat(n1.tick()).containsExactly(new Send("n4", new BootstrapProbe()));
        n1.on("n4", new GroupExists(new UUID(8, 8), Members.voting(List.of(N4)), Members.NONE));

        for (int tick = 0; tick < 10; tick++) {
            assertThat(n1.tick()).noneMatch(Persist.class::isInstance);
        }
        assertThat(n1.needsOperator()).isTrue();
    }

    @Test
    void contactThatIsDiscoveredLateGetsTheFullWaitBeforeBootstrap() {
        Bootstrap n1 = new Bootstrap("n1", List.of("n1", "n2"), true, N1.incarnation(), N1.incarnation(), GROUP);
        n1.start(Recovered.NOTHING);
        for (int tick = 0; tick < 6; tick++) {
            n1.tick();
        }
        n1.contacts(List.of("n1", "n2", "n4"));

        assertThat(n1.on("n2", new Empty(N2.incarnation()))).noneMatch(Persist.class::isInstance);
        assertThat(n1.tick()).contains(new Send("n4", new BootstrapProbe())).noneMatch(Persist.class::isInstance);
        n1.on("n4", new GroupExists(new UUID(8, 8), Members.voting(List.of(N4)), Members.voting(List.of(N4))));

        for (int tick = 0; tick < 10; tick++) {
            assertThat(n1.tick()).noneMatch(Persist.class::isInstance);
        }
    }

    @Test
    void bootstrapsAfterAWaitIfOtherContactsDoNotAnswer() {
        Bootstrap n1 = new Bootstrap("n1", List.of("n1"), true, N1.incarnation(), N1.incarnation(), GROUP);
        n1.contacts(List.of("n1", "n4"));
        n1.start(Recovered.NOTHING);
        n1.tick();
        n1.tick();
        n1.tick();

        assertThat(n1.tick()).containsExactly(new Persist(new Founded(GROUP, Members.voting(List.of(N1)))));
    }
}
