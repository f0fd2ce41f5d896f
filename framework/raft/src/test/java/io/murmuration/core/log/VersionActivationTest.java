package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.answers;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc.ConfirmLevel;
import io.murmuration.core.model.LogRpc.LevelConfirmed;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.TypesKnown;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A leader activates the lowest machine version that all members confirm. */
class VersionActivationTest {
    private static final long T = Logs.T.toNanos();
    private static final long LATE = FeatureActivation.ANNOUNCE_TIMEOUTS * T;
    private static final long TERM = 2;
    private static final int LEVEL = FeatureLevel.FLOOR;
    private static final Members NEW = Logs.working("a", "b", "l");
    private static final Members AT_ONE = NEW.withMachineVersion(1);

    private static ReplicatedLog log(String self, Members members, int level, int version, List<Entry> entries) {
        Capabilities capabilities = new Capabilities(level, Set.of(), command -> Set.of(), Map.of(), false, version);
        ReplicatedLog log = new ReplicatedLog(
                peer(self),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of(), capabilities),
                new Recovered(peer(self).incarnation(), Logs.GATEWAY_ID, Ballot.NONE, EntryId.NONE, members, entries));
        log.machineReady(0);
        log.fence(TERM, 1, 0);
        return log;
    }

    private static ReplicatedLog leader(Members members, int version) {
        return elected(log("l", members, LEVEL, version, List.of()));
    }

    private static ReplicatedLog elected(ReplicatedLog log) {
        log.lead(TERM, new Moment(0, 1_000));
        log.written(1, 0);
        acknowledge(log, "a", "b");
        return log;
    }

    private static List<Effect> acknowledge(ReplicatedLog log, String... nodes) {
        List<Effect> effects = new ArrayList<>();
        for (String node : nodes) {
            effects.addAll(
                    log.receive(peer(node), new Matched(TERM, 1, log.last().index()), 0));
        }
        return effects;
    }

    private static List<Effect> announce(ReplicatedLog log, String node, int level, int version) {
        Set<String> names = new CapabilityAnnouncement(Set.of(), level, version, Map.of()).toNames();
        return log.receive(peer(node), new TypesKnown(TERM, 0, names), 0);
    }

    private static void confirm(ReplicatedLog log, String node, int level, int version) {
        log.receive(peer(node), new LevelConfirmed(TERM, 1, level, version), 0);
    }

    /** Both followers announce and confirm. */
    private static ReplicatedLog agreed(ReplicatedLog log, int level, int ofA, int ofB) {
        announce(log, "a", level, ofA);
        announce(log, "b", level, ofB);
        confirm(log, "a", level, ofA);
        confirm(log, "b", level, ofB);
        return log;
    }

    private static Members members(ReplicatedLog log) {
        return log.members().inForce();
    }

    private static boolean accepts(ReplicatedLog log, long now) {
        return answers(log.propose(Logs.GATEWAY, Logs.propose(1, 8, 1), new Moment(now, 1_000)))
                .isEmpty();
    }

    @Test
    void activatesTheLowestVersion() {
        ReplicatedLog log = agreed(leader(NEW, 4), LEVEL, 2, 3);

        assertThat(log.last().index()).isEqualTo(2);
        assertThat(log.entry(2).payload()).isEqualTo(new Payload.MembersSet(NEW.withMachineVersion(2)));
        assertThat(members(agreed(leader(AT_ONE, 2), LEVEL, 3, 3)).machineVersion())
                .as("the leader counts too")
                .isEqualTo(2);
    }

    /** A replica with version 2 that has restarted with one committed entry. */
    private static ReplicatedLog replaying(String self, Members members) {
        Capabilities capabilities = new Capabilities(LEVEL, Set.of(), any -> Set.of(), Map.of(), false, 2);
        ReplicatedLog log = new ReplicatedLog(
                peer(self),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of(), capabilities),
                new Recovered(
                        peer(self).incarnation(),
                        Logs.GATEWAY_ID,
                        Ballot.NONE,
                        EntryId.NONE,
                        members,
                        members,
                        Logs.entries(1, 1),
                        new ReplicaMetadata(1, Lineage.EMPTY, null, null, null)));
        log.machineReady(0);
        log.fence(TERM, 1, 0);
        return log;
    }

    @Test
    void aLeaderActivatesItsVersionOnlyAfterItsReplay() {
        ReplicatedLog log =
                replaying("l", Logs.members("l").withFeatureLevel(LEVEL).withMachineVersion(1));
        log.lead(TERM, new Moment(0, 1_000));
        log.written(1, 0);
        log.wake(T);
        assertThat(members(log).machineVersion()).isOne();

        log.applied(1);
        log.wake(2 * T);
        assertThat(members(log).machineVersion()).isEqualTo(2);
    }

    @Test
    void aFollowerConfirmsItsVersionOnlyAfterItsReplay() {
        ReplicatedLog log = replaying("a", AT_ONE);
        assertThat(sent(log.receive(peer("l"), new ConfirmLevel(TERM, 1, true), 0), "l", LevelConfirmed.class))
                .containsExactly(new LevelConfirmed(TERM, 1, LEVEL, 1));

        log.applied(1);
        assertThat(sent(log.receive(peer("l"), new ConfirmLevel(TERM, 2, true), 0), "l", LevelConfirmed.class))
                .containsExactly(new LevelConfirmed(TERM, 2, LEVEL, 2));
    }

    @Test
    void aMajorityDoesNotSuffice() {
        assertThat(members(agreed(leader(AT_ONE, 2), LEVEL, 2, 1))).isEqualTo(AT_ONE);
    }

    @Test
    void waitsForLearnersToo() {
        Members learning = AT_ONE.then(List.of(peer("a"), peer("l")), List.of(), List.of(peer("b")));

        assertThat(members(agreed(leader(learning, 2), LEVEL, 2, 1))).isEqualTo(learning);
    }

    @Test
    void aMemberThatWasRolledBackSinceItsAnnouncementPreventsTheActivation() {
        ReplicatedLog log = leader(AT_ONE, 2);
        announce(log, "a", LEVEL, 2);
        announce(log, "b", LEVEL, 2);
        confirm(log, "a", LEVEL, 2);
        confirm(log, "b", LEVEL, 1);

        assertThat(members(log)).isEqualTo(AT_ONE);
        assertThat(sent(log.wake(T), "b", ConfirmLevel.class)).isEmpty();
    }

    @Test
    void aHigherLevelNeverLowersTheVersion() {
        assertThat(new Support(LEVEL + 1, 0).activatedIn(AT_ONE)).isEqualTo(AT_ONE.withFeatureLevel(LEVEL + 1));
        assertThat(new Support(0, 2).activatedIn(AT_ONE)).isEqualTo(AT_ONE.withMachineVersion(2));
        assertThat(members(agreed(leader(AT_ONE, 2), LEVEL, 0, 0))).isEqualTo(AT_ONE);
    }

    @Test
    void aFollowerConfirmsItsVersionOnlyToALeaderThatAsks() {
        ReplicatedLog log = log("a", NEW, LEVEL, 5, List.of());

        List<Effect> older = log.receive(peer("l"), new ConfirmLevel(TERM, 1), 0);
        List<Effect> newer = log.receive(peer("l"), new ConfirmLevel(TERM, 2, true), 0);

        assertThat(sent(older, "l", LevelConfirmed.class)).containsExactly(new LevelConfirmed(TERM, 1, LEVEL));
        assertThat(sent(newer, "l", LevelConfirmed.class)).containsExactly(new LevelConfirmed(TERM, 2, LEVEL, 5));
        assertThat(sent(older, "l", TypesKnown.class).get(0).types())
                .containsExactlyInAnyOrder("feature-level=8", "setting:machine-version=5");
    }

    @Test
    void namesTheMembersThatHoldAVersionBackIncludingItself() {
        ReplicatedLog upgraded = agreed(leader(AT_ONE, 2), LEVEL, 2, 1);
        ReplicatedLog old = agreed(leader(AT_ONE, 1), LEVEL, 2, 1);
        ReplicatedLog settled = agreed(leader(AT_ONE, 1), LEVEL, 1, 1);

        assertThat(upgraded.view(T).leading().holdingVersionBack()).isEmpty();
        assertThat(upgraded.view(LATE).leading().holdingVersionBack()).containsExactly("b");
        assertThat(old.view(LATE).leading().holdingVersionBack()).containsExactly("b", "l");
        assertThat(settled.view(LATE).leading().holdingVersionBack()).isEmpty();
    }

    @Test
    void aNewGroupHasItsFirstCommandRetriedUntilTheActivation() {
        ReplicatedLog log = leader(NEW, 1);

        assertThat(accepts(log, 0)).isFalse();
        assertThat(accepts(agreed(log, LEVEL, 1, 1), 0)).isTrue();
    }

    @Test
    void aNewGroupDoesNotWaitForAnOlderOrSilentMember() {
        ReplicatedLog mixed = leader(NEW, 1);
        announce(mixed, "a", LEVEL, 0);

        assertThat(accepts(mixed, 0)).isTrue();
        assertThat(accepts(leader(NEW, 1), LATE)).isTrue();
    }

    @Test
    void aGroupThatHasCommandsNeverWaitsForAVersion() {
        assertThat(accepts(elected(log("l", AT_ONE, LEVEL, 2, Logs.entries(1, 1))), 0))
                .isTrue();
    }

    /** A leader at version 1 whose learner c has caught up, and has announced nothing. */
    private static ReplicatedLog adding(ReplicatedLog log, long request) {
        Logs.ordered(log, request, new AdminRequest.AddMembers(List.of("c")), new Moment(0, 1_000));
        log.members().met(peer("c"), new Moment(0, 1_000));
        acknowledge(log, "a", "b", "c");
        assertThat(members(log).learners()).containsExactly(peer("c"));
        return log;
    }

    @Test
    void refusesANodeThatIsTooOldAndAddsItAfterItsUpgrade() {
        ReplicatedLog log = adding(leader(AT_ONE, 1), 1);
        announce(log, "c", LEVEL, 0);
        acknowledge(log, "c");

        assertThat(answers(acknowledge(log, "a", "b")))
                .map(answer -> ((ClientRpc.ControlReply) answer).response())
                .containsExactly(
                        new AdminResponse.Declined("c has a state machine of version 0, but the group has activated"
                                + " machine version 1. Deploy a release with version 1 or higher there, then retry."));
        assertThat(members(log)).isEqualTo(AT_ONE);

        announce(adding(log, 2), "c", LEVEL, 1);
        acknowledge(log, "c");
        assertThat(members(log).voters()).contains(peer("c"));
        assertThat(members(log).machineVersion()).isOne();
    }

    @Test
    void asksALearnerWhoseAnnouncementWasLostBeforeItVotes() {
        ReplicatedLog log = adding(leader(AT_ONE, 1), 1);

        assertThat(sent(log.wake(T / 2), "c", ConfirmLevel.class)).containsExactly(new ConfirmLevel(TERM, 0, true));
        log.receive(peer("c"), new LevelConfirmed(TERM, 0, LEVEL, 1), T / 2);
        log.wake(T);

        assertThat(members(log).voters()).contains(peer("c"));
    }
}
