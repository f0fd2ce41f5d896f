package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The path on which a leader replies. */
final class RelayedRepliesTest {
    @Test
    void leaderRepliesOnThePathOfTheLatestRequest() {
        String transcript = Scenario.run("""
                add-nodes 3
                quietly found
                quietly campaign n1
                quietly stabilize
                cut n1 | n2
                propose n2 add x 1 within 1s
                run 1s
                heal
                run 1500ms
                crash n3
                propose n2 add x 2 within 100ms
                run 100ms
                """);

        assertThat(transcript).contains("caller 1   receives 1 at", "caller 2   receives 3 at");
    }
}
