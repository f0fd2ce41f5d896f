package io.murmuration.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.Status;
import io.murmuration.sharding.LocalShards;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which problems of a replica a sharded service excuses. Shard 0 is moving to or from this node, n1. */
final class HealthRulesTest {
    private final HealthRules rules = new HealthRules(Map.of(
            "s", new LocalShards(true, Set.of("s-0-of-2", "s-1-of-2", "s-placement"), Set.of("s-0-of-2"), null)));

    private static Status status(String group, String role, String leader, String why) {
        List<String> voters = List.of("n1", "n2", "n3");
        return new Status(
                group,
                "id",
                "n1",
                role,
                1,
                leader,
                0,
                0,
                0,
                0,
                0,
                0,
                voters,
                List.of(),
                List.of("n4"),
                null,
                Map.of(),
                why);
    }

    @ParameterizedTest
    @CsvSource({
        "s-0-of-2, waiting, , true",
        "s-0-of-2, learner, n2, true",
        "s-0-of-2, stopped, , true",
        "s-0-of-2, stalled, , false",
        "s-0-of-2, superseded, , true",
        "s-1-of-2, superseded, , false",
        "s-1-of-2, follower, n2, false",
        "s-placement, superseded, , false",
        "s-placement, waiting, , false",
        "s-1-of-2, waiting, , false",
        "s-1-of-2, pre-candidate, , false",
        "s-placement, pre-candidate, , true",
        "s-placement, follower, n2, false",
        "s-placement, recovering, , false",
        "s-placement, stalled, , false",
        "other-placement, pre-candidate, , false"
    })
    void excusesOnlyAMoveOrAPlacementGroupWithoutALeader(String group, String role, String leader, boolean healthy) {
        assertThat(rules.isHealthy(status(group, role, leader, "A problem."))).isEqualTo(healthy);
    }

    @ParameterizedTest
    @CsvSource({
        "s-0-of-2, NOT_A_MEMBER, n1, false",
        "s-0-of-2, MEMBER_BEHIND, n1, false",
        "s-0-of-2, MEMBER_BEHIND, n2, true",
        "s-0-of-2, STALLED, n1, true",
        "s-1-of-2, MEMBERS_CHANGING, , false",
        "s-1-of-2, HANDING_OVER, , false",
        "s-1-of-2, MEMBER_BEHIND, n4, false",
        "s-1-of-2, MEMBER_TOO_SLOW, n4, true",
        "s-1-of-2, MEMBER_BEHIND, n2, true",
        "s-1-of-2, MEMBER_BEHIND, n1, true",
        "s-1-of-2, NOT_A_MEMBER, n1, true",
        "s-placement, NO_LEADER, , true",
        "other, MEMBERS_CHANGING, , true"
    })
    void reportsEveryFindingThatNoMoveExplains(String group, Kind kind, String about, boolean reported) {
        Explanation all = new Explanation(group, "n1", "", List.of(new Finding(kind, about, "A sentence.")));

        assertThat(rules.withoutMoves(all, status(group, "leader", "n1", null)).findings())
                .hasSize(reported ? 1 : 0);
    }

    @Test
    void stillReportsAHaltedReplicaThatIsNoLongerAssigned() {
        Explanation all = new Explanation("s-0-of-2", "n1", "", List.of(new Finding(Kind.REPLICA_DOWN, "n1", "Why.")));

        assertThat(rules.withoutMoves(all, status("s-0-of-2", "superseded", null, "Why.")))
                .isEqualTo(all);
    }

    @Test
    void reportsTheProblemOfAnyService() {
        HealthRules two = new HealthRules(Map.of(
                "a", new LocalShards(true, Set.of(), Set.of(), null),
                "b", new LocalShards(true, Set.of(), Set.of(), "Mismatch.")));

        assertThat(rules.problem()).isEmpty();
        assertThat(two.problem()).hasValue("Mismatch.");
    }
}
