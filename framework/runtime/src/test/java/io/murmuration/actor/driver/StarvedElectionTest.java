package io.murmuration.actor.driver;

import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.Effect;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.election.Rig;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.EntryId;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Nodes that are starved of CPU keep their leader, and still replace one that has failed. */
final class StarvedElectionTest {
    private static final int SEEDS = 10;
    private static final long ALLOWANCE = 10 * T.toNanos();

    /** The results by seed, from 0. */
    private static LongStream eachSeed(ToLongFunction<ThrottledGroup> run) {
        return LongStream.range(0, SEEDS).mapToObj(ThrottledGroup::new).mapToLong(run);
    }

    private static long termsInAMinute(ThrottledGroup group, List<ThrottledGroup.Node> throttled, long pauseMillis) {
        long before = group.term();
        throttled.forEach(node -> node.pauseMillis = pauseMillis);
        group.run(60_000);
        return group.term() - before;
    }

    private static long failoverMillis(ThrottledGroup group) {
        group.leaders().get(0).dead = true;
        long millis = 0;
        for (; group.leaders().isEmpty() && millis < 60_000; millis += 10) {
            group.run(10);
        }
        return millis;
    }

    @Test
    void throttledNodesKeepTheirLeader() {
        for (long pauseMillis : List.of(600L, 2_000L)) {
            assertThat(eachSeed(group -> {
                        // The leader's first pause may come before a follower has noticed one of its own.
                        assertThat(termsInAMinute(group, group.nodes, pauseMillis))
                                .isLessThanOrEqualTo(1);
                        return termsInAMinute(group, group.nodes, pauseMillis);
                    }))
                    .containsOnly(0L);
        }
    }

    @Test
    void aHealthyLeaderLearnsToWaitForThrottledFollowers() {
        assertThat(eachSeed(group -> termsInAMinute(
                        group,
                        group.nodes.stream()
                                .filter(node -> !group.leaders().contains(node))
                                .toList(),
                        900)))
                .allMatch(terms -> terms <= 2);
    }

    @Test
    void throttledNodesReplaceADeadLeader() {
        assertThat(eachSeed(group -> {
                    termsInAMinute(group, group.nodes, 600);
                    return failoverMillis(group);
                }))
                .allMatch(millis -> millis < 30_000);
    }

    @Test
    void failoverIsFastAgainSoonAfterThrottlingEnds() {
        assertThat(eachSeed(group -> {
                    termsInAMinute(group, group.nodes, 600);
                    group.nodes.forEach(node -> node.pauseMillis = 0);
                    group.run(12_000);
                    return failoverMillis(group);
                }))
                .allMatch(millis -> millis <= 2 * T.toMillis() + 50);
    }

    @Test
    void aStarvedFollowerCampaignsAtOnceIfTheLeadersProcessIsGone() {
        Rig rig = Rig.following(THREE, 1, EntryId.NONE);
        rig.election.extendTimeouts(ALLOWANCE);
        rig.runsFor(T.multipliedBy(5));
        assertThat(rig.role()).isEqualTo(Role.FOLLOWER);

        rig.settle(rig.election.gone("n2", rig.now));

        assertThat(rig.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aStarvedLeaderOutlastsItsLeaseWithoutUsingIt() {
        Rig rig = Rig.leading(THREE, new ElectionSettings(T, 0, OptionalInt.of(10)));
        rig.election.extendTimeouts(ALLOWANCE);
        rig.receives(N2, new ElectionRpc.HeartbeatReply(1, 1, EntryId.NONE, 0, true, 0, false));
        assertThat(answersToARead(rig)).hasSize(1);

        rig.runsFor(T);
        assertThat(answersToARead(rig)).isEmpty();
        rig.runsFor(T.multipliedBy(8));
        assertThat(rig.role()).isEqualTo(Role.LEADER);
        rig.runsFor(T.multipliedBy(3));
        assertThat(rig.role()).isNotEqualTo(Role.LEADER);
    }

    private static List<Effect.Answer> answersToARead(Rig rig) {
        return Rig.only(Effect.Answer.class, rig.election.confirmRead("n1", Rig.GATEWAY_ID, rig.now, 0, 1, rig.now));
    }

    @Test
    void aStarvedNodeReportsAStallLaterAndAnnouncesThatItIsUnfit() {
        Rig rig = Rig.following(THREE, 1, EntryId.NONE, new ElectionSettings(T, 7, OptionalInt.empty()));
        rig.election.extendTimeouts(ALLOWANCE);
        for (int timeouts = 1; timeouts <= 44; timeouts++) {
            rig.passes(T);
            var reply = (ElectionRpc.HeartbeatReply) Rig.said(rig.receives(N2, new ElectionRpc.Heartbeat(1, timeouts)))
                    .get(0);
            assertThat(reply.healthy()).isEqualTo(timeouts < 44);
            assertThat(reply.isUnfit()).isTrue();
        }
    }
}
