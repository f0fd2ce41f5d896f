package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.answers;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.ConfirmLevel;
import io.murmuration.core.model.LogRpc.LevelConfirmed;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.TypesKnown;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A leader activates a feature level when all members allow it, and logs only what its members can read. */
class FeatureActivationTest {

    private static final long T = Logs.T.toNanos();
    private static final long TERM = 1;
    private static final int FLOOR = FeatureLevel.FLOOR;
    private static final int NEXT = FLOOR + 1;
    private static final Members THREE = Logs.members("a", "b", "l").withFeatureLevel(FLOOR);
    private static final Members ALONE = Logs.members("l").withFeatureLevel(FLOOR);
    private static final Set<String> RELEASE = Set.of("Join", "feature-level=" + FLOOR);
    private static final Set<String> UPGRADED =
            Set.of("Join", "Tier#", "Tier#BASIC", "Tier#GOLD", "feature-level=" + NEXT);

    /** The one byte is the enum constant. */
    private static final Encoded BASIC = new Encoded(0, "Join", new byte[] {0});

    private static final Encoded GOLD = new Encoded(0, "Join", new byte[] {1});

    private static ReplicatedLog log(String self, Members members, int allowed) {
        Capabilities capabilities = new Capabilities(
                allowed,
                Set.of("Tier#", "Tier#BASIC", "Tier#GOLD"),
                command -> Set.of("Join", command.bytes()[0] == 0 ? "Tier#BASIC" : "Tier#GOLD"),
                Map.of(),
                false,
                0);
        ReplicatedLog log = new ReplicatedLog(
                peer(self),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of("Join"), capabilities),
                new Recovered(
                        peer(self).incarnation(), Logs.GATEWAY_ID, Ballot.NONE, EntryId.NONE, members, List.of()));
        log.machineReady(0);
        log.fence(TERM, 1, 0);
        return log;
    }

    /** A leader whose first entry is committed. */
    private static ReplicatedLog leader(Members members, int allowed) {
        ReplicatedLog log = log("l", members, allowed);
        log.lead(TERM, new Moment(0, 1_000));
        log.written(1, 0);
        members.othersThan(peer("l")).forEach(other -> log.receive(other, new Matched(TERM, 1, 1), 0));
        assertThat(log.commit()).isOne();
        return log;
    }

    private static List<Effect> announce(ReplicatedLog log, String node, Set<String> names, long now) {
        return log.receive(peer(node), new TypesKnown(TERM, 0, names), now);
    }

    private static void confirm(ReplicatedLog log, String node, long round, int level, long now) {
        log.receive(peer(node), new LevelConfirmed(TERM, round, level), now);
    }

    private static int level(ReplicatedLog log) {
        return log.members().inForce().featureLevel();
    }

    private static List<Refusal> refusals(ReplicatedLog log, Encoded command, long now) {
        ClientRpc.Propose message =
                new ClientRpc.Propose(Logs.GATEWAY_ID, 1, 1, 1, List.of(new ClientRpc.Proposal(1, command)));
        return answers(log.propose(Logs.GATEWAY, message, new Moment(now, 1_000))).stream()
                .map(answer -> ((Refused) answer).refusal())
                .toList();
    }

    @Test
    void activatesWhenAllMembersHaveAnnouncedAndConfirmed() {
        ReplicatedLog log = leader(THREE, NEXT);

        assertThat(sent(announce(log, "a", UPGRADED, 0), "a", ConfirmLevel.class))
                .isEmpty();
        assertThat(sent(announce(log, "b", UPGRADED, 0), "a", ConfirmLevel.class))
                .hasSize(1);
        confirm(log, "a", 1, NEXT, 0);
        assertThat(level(log)).isEqualTo(FLOOR);
        confirm(log, "b", 1, NEXT, 0);

        assertThat(log.entry(2).payload()).isEqualTo(new Payload.MembersSet(THREE.withFeatureLevel(NEXT)));
        assertThat(refusals(log, BASIC, 0)).isEmpty();
    }

    @Test
    void namesTheMembersThatHoldTheLevelBackOnceTheyHadTimeToAnnounce() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", RELEASE, 0);

        assertThat(log.view(T).leading().holdingBack()).isEmpty();
        assertThat(log.view(FeatureActivation.ANNOUNCE_TIMEOUTS * T).leading().holdingBack())
                .containsExactly("b");
    }

    @Test
    void asksAMemberThatReturnsDuringTheLastRound() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", UPGRADED, 0);
        long last = FeatureActivation.ROUNDS_MAX;
        for (long round = 2; round <= last; round++) {
            log.wake((round - 1) * T);
            confirm(log, "a", round, NEXT, (round - 1) * T);
        }

        announce(log, "b", UPGRADED, last * T - 1);

        assertThat(sent(log.wake(last * T), "b", ConfirmLevel.class)).hasSize(1);
    }

    @Test
    void keepsPromptingForAnnouncementsWhileQuiescent() {
        ReplicatedLog pending = leader(THREE, NEXT);
        ReplicatedLog active = leader(THREE.withFeatureLevel(NEXT), NEXT);
        for (ReplicatedLog log : List.of(pending, active)) {
            log.wake(T / 2);
            long sequence = 2;
            THREE.othersThan(peer("l")).forEach(other -> log.receive(other, new Matched(TERM, sequence, 1), T / 2));
            log.doze(true, T);
        }

        assertThat(sent(pending.wake(10 * T), "b", LogRpc.AppendEntries.class)).hasSize(1);
        assertThat(sent(active.wake(10 * T), "b", LogRpc.AppendEntries.class)).isEmpty();
    }

    @Test
    void repeatsALostAnnouncementSoon() {
        ReplicatedLog log = log("a", THREE, NEXT);
        LogRpc probe = new LogRpc.RetainAfter(TERM, 0, 0);
        log.receive(peer("l"), probe, 0);

        assertThat(sent(log.receive(peer("l"), probe, T), "l", TypesKnown.class))
                .isEmpty();
        assertThat(sent(log.receive(peer("l"), probe, 4 * T), "l", TypesKnown.class))
                .hasSize(1);
    }

    @Test
    void activatesAloneAtOnce() {
        assertThat(level(leader(ALONE, NEXT))).isEqualTo(NEXT);
        assertThat(level(leader(ALONE, FLOOR))).isEqualTo(FLOOR);
    }

    @Test
    void asksNoMemberWhileOneRunsThePreviousRelease() {
        ReplicatedLog log = leader(THREE, NEXT);
        List<Effect> effects = new ArrayList<>(announce(log, "a", UPGRADED, 0));
        effects.addAll(announce(log, "b", RELEASE, 0));
        effects.addAll(log.wake(10 * T));

        assertThat(Logs.all(effects, Effect.Send.class)).noneMatch(send -> send.message() instanceof ConfirmLevel);
        assertThat(level(log)).isEqualTo(FLOOR);
    }

    @Test
    void waitsForLearnersToo() {
        ReplicatedLog log = leader(
                new Members(List.of(peer("a"), peer("l")), List.of(), List.of(peer("b"))).withFeatureLevel(FLOOR),
                NEXT);
        announce(log, "a", UPGRADED, 0);
        confirm(log, "a", 1, NEXT, 0);

        assertThat(level(log)).isEqualTo(FLOOR);
    }

    @Test
    void aMemberThatHoldsBackSinceItsAnnouncementPreventsTheActivation() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", UPGRADED, 0);
        confirm(log, "a", 1, FLOOR, 0);
        confirm(log, "b", 1, NEXT, 0);

        assertThat(level(log)).isEqualTo(FLOOR);
    }

    @Test
    void ignoresAConfirmationOfAnEarlierRound() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", UPGRADED, 0);
        log.wake(T);
        confirm(log, "a", 1, NEXT, T);
        confirm(log, "b", 2, NEXT, T);
        assertThat(level(log)).isEqualTo(FLOOR);

        confirm(log, "a", 2, NEXT, T);
        assertThat(level(log)).isEqualTo(NEXT);
    }

    @Test
    void stopsAskingASilentMemberUntilItAnnouncesAgain() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        List<Effect> effects = new ArrayList<>(announce(log, "b", UPGRADED, 0));
        for (int round = 1; round <= 2 * FeatureActivation.ROUNDS_MAX; round++) {
            confirm(log, "a", Math.min(round, FeatureActivation.ROUNDS_MAX), NEXT, (round - 1) * T);
            effects.addAll(log.wake(round * T));
        }

        assertThat(sent(effects, "b", ConfirmLevel.class)).hasSize(FeatureActivation.ROUNDS_MAX);
        assertThat(sent(announce(log, "b", UPGRADED, 20 * T), "b", ConfirmLevel.class))
                .hasSize(1);
    }

    @Test
    void stopsWaitingForASilentMemberWhileAnotherKeepsAnnouncing() {
        ReplicatedLog log = leader(THREE, NEXT);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", UPGRADED, 0);
        int rounds = 2 * FeatureActivation.ROUNDS_MAX;
        for (int round = 1; round <= rounds; round++) {
            log.wake(round * T);
            announce(log, "a", UPGRADED, round * T);
            confirm(log, "a", round + 1, NEXT, round * T);
        }

        assertThat(log.view(rounds * T).leading().holdingBack()).containsExactly("b");
    }

    @Test
    void aRollingUpgradeHoldsBackNoCommand() {
        ReplicatedLog log = leader(THREE, NEXT);

        assertThat(refusals(log, BASIC, 0)).isEmpty();
    }

    @Test
    void aLeaderActivatesOnlyAfterItsHold() {
        AtomicBoolean held = new AtomicBoolean(true);
        ReplicatedLog log = log("l", ALONE, NEXT);
        log.holdActivationWhile(held::get);
        log.lead(TERM, new Moment(0, 1_000));
        log.written(1, 0);
        log.wake(T);
        assertThat(level(log)).isEqualTo(FLOOR);

        held.set(false);
        log.wake(2 * T);
        assertThat(level(log)).isEqualTo(NEXT);
    }

    @Test
    void aFollowerWithAHoldConfirmsOnlyTheActiveLevel() {
        ReplicatedLog log = log("a", THREE, NEXT);
        log.holdActivationWhile(() -> true);

        assertThat(sent(log.receive(peer("l"), new ConfirmLevel(TERM, 1), 0), "l", LevelConfirmed.class))
                .containsExactly(new LevelConfirmed(TERM, 1, FLOOR));
    }

    @Test
    void aFollowerAnnouncesAndConfirmsWhatItAllows() {
        List<Effect> upgraded = log("a", THREE, NEXT).receive(peer("l"), new ConfirmLevel(TERM, 7), 0);
        List<Effect> held = log("a", THREE, FLOOR).receive(peer("l"), new ConfirmLevel(TERM, 7), 0);

        assertThat(sent(upgraded, "l", TypesKnown.class)).containsExactly(new TypesKnown(TERM, 0, UPGRADED));
        assertThat(sent(upgraded, "l", LevelConfirmed.class)).containsExactly(new LevelConfirmed(TERM, 7, NEXT));
        assertThat(sent(held, "l", TypesKnown.class).get(0).types()).doesNotContain("feature-level=" + NEXT);
        assertThat(sent(held, "l", LevelConfirmed.class)).containsExactly(new LevelConfirmed(TERM, 7, FLOOR));
    }

    @Test
    void aCanaryDoesNotHoldUpTheCommandsOfAQuorum() {
        ReplicatedLog log = leader(THREE, FLOOR);
        announce(log, "a", UPGRADED, 0);
        announce(log, "b", Set.of("Join", "Tier#", "Tier#BASIC", "setting:unadopted="), 0);

        assertThat(refusals(log, GOLD, 0)).isEmpty();
    }

    @Test
    void refusesAnEnumConstantThatAResponsiveMemberLacks() {
        ReplicatedLog log = leader(THREE, FLOOR);
        announce(log, "a", RELEASE, 0);
        assertThat(refusals(log, GOLD, 0)).as("the release lists no constants").isEmpty();

        announce(log, "b", Set.of("Join", "Tier#", "Tier#BASIC"), 0);
        assertThat(refusals(log, GOLD, 0)).containsExactly(Refusal.UNKNOWN_TYPE);
        assertThat(refusals(log, GOLD, 100 * T)).as("b is silent").isEmpty();
    }
}
