package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.Role;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReplicaRoleTest {
    @Test
    void keepsTheReleasedLabels() {
        assertThat(Arrays.toString(ReplicaRole.values()))
                .isEqualTo("[leader, follower, candidate, pre-candidate, learner, recovering, founding, waiting,"
                        + " stopped, stalled, forked, duplicate, superseded, client, unknown]");
        assertThat(ReplicaRole.values()).allMatch(role -> ReplicaRole.of(role.toString()) == role);
        assertThat(ReplicaRole.of("witness")).isEqualTo(ReplicaRole.UNKNOWN);
    }

    @Test
    void participatesInExactlyTheRolesOfTheElection() {
        assertThat(Arrays.stream(Role.values()).map(role -> ReplicaRole.of(role.word())))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(ReplicaRole.values())
                        .filter(ReplicaRole::participates)
                        .toList());
    }
}
