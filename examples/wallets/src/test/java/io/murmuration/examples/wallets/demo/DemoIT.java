package io.murmuration.examples.wallets.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class DemoIT {
    @Test
    void everyWalletSurvivesAFailoverALostDiskAndARestore(@TempDir Path directory) throws Exception {
        DemoRun run = DemoRun.in(directory, "--entities", "30000", "--shuffled");

        assertThat(run.exitCode()).as(run.printed()).isZero();
        assertThat(run.printed())
                .containsSubsequence(
                        "Opened 30,000 wallets",
                        "Killed the leader",
                        "Refilled",
                        "murmuration backup wrote",
                        "murmuration verify agrees",
                        "match the model",
                        "murmuration restore filled",
                        "murmuration verify agrees",
                        "match the model",
                        "\nOK: ");
    }
}
