package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Scripts of which only the outcome matters. */
final class SimulatedReplicaTest {
    private static final String LED_BY_N1 = """
            add-nodes 3
            quietly found
            quietly campaign n1
            quietly stabilize
            """;

    /** The snapshot is ahead of the log, so an fsync separates reading it from the start of the actors. */
    @Test
    void startsFromASnapshotThatIsCorruptedAfterItWasRead() {
        String output = Scenario.run(LED_BY_N1 + """
                cut n3 | n1 n2
                propose n1 add x 5
                stabilize
                snapshot n1
                heal
                hold n3 snapshots->log
                run 500ms
                crash n3
                release n3 snapshots->log
                auto-flush off n3
                start n3
                damage n3
                flush n3
                status n3
                """);

        assertThat(output).endsWith("state {x=5}\n");
    }

    /** The session table knows no Gateway for a filler command, just as for one of a session that ended long ago. */
    @Test
    void refusalOfAForgottenSessionReachesTheGateway() {
        String output = Scenario.run(LED_BY_N1 + """
                hold n1 log->gateway
                append n1 1
                stabilize
                """);

        assertThat(output).containsPattern("gateway +has a held message from log: .*SessionUnknown");
    }
}
