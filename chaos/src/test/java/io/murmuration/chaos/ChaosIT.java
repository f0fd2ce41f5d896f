package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short run. The report and the logs stay in {@code target/chaos}. */
@Tag("slow")
@Tag("alone")
final class ChaosIT {
    /** It ends after one round instead of a time, so that a slow machine meets every fault too. */
    @Test
    void threeNodesWithTlsSurviveEveryFault() throws IOException {
        int kinds = ChaosFault.values().length;
        Settings settings = Chaos.of(Counters.class)
                .tls(true)
                .rate(50)
                .seed(1)
                .lasting(Duration.ofMinutes(8))
                .settings();

        ChaosResult result = new Run(settings, null, System.out::println).perform(kinds);

        result.requirePassed();
        assertThat(result.explanation()).contains(kinds + " of " + kinds + " faults were applied", "verify found");
        assertThat(result.explanation()).containsPattern("dead-node +[0-9.]+ s for commands on n");
        assertThat(Files.readString(result.report())).contains("<h1>Chaos run: passed</h1>");
        assertThat(result.report().resolveSibling("logs/n1.1.log")).content().contains("Loaded the TLS certificate");
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    @Test
    void aShardedServiceConservesMoneyThroughADrainAndALostDisk() {
        Settings settings = Chaos.of(Transfers.class)
                .nodes(4)
                .faults(ChaosFault.MEMBERSHIP, ChaosFault.WIPE)
                .rate(50)
                .seed(1)
                .lasting(Duration.ofMinutes(8))
                .settings();

        ChaosResult result = new Run(settings, null, System.out::println).perform(2);

        result.requirePassed();
        assertThat(result.explanation()).contains("2 of 2 faults were applied", "sent commands was applied once");
    }
}
