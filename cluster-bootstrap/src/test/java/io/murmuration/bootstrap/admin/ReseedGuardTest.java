package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Status;
import io.murmuration.actor.StopReason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReseedGuardTest {
    private static void reseed(String role, StopReason stop, String... members) {
        GroupActions.requireReseedable(
                new Status(
                        "bank",
                        "",
                        "n1",
                        role,
                        1,
                        null,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        List.of(members),
                        List.of(),
                        List.of(),
                        null,
                        Map.of(),
                        "It has diverged."),
                stop);
    }

    @Test
    void acceptsOnlyAReplicaThatWouldFetchAState() {
        reseed("follower", null, "n1", "n2");
        reseed("learner", null, "n2");
        reseed("stopped", StopReason.DIVERGENCE, "n1");

        assertThatThrownBy(() -> reseed("leader", null, "n1")).hasMessageContaining("only member");
        for (String role : List.of("stopped", "recovering", "stalled", "superseded", "waiting")) {
            assertThatThrownBy(() -> reseed(role, role.equals("stopped") ? StopReason.FAILURE : null, "n1", "n2"))
                    .hasMessageContainingAll("cannot be reseeded", "It has diverged.");
        }
    }
}
