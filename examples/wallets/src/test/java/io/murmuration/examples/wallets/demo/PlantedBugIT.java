package io.murmuration.examples.wallets.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PlantedBugIT {
    @Test
    void oneWrongCentFailsTheDemoAlthoughTheReplicasAgree(@TempDir Path directory) throws Exception {
        DemoRun run = DemoRun.in(directory, "--entities", "5000", "--plant-bug");

        assertThat(run.exitCode()).as(run.printed()).isEqualTo(1);
        assertThat(run.printed())
                .containsSubsequence("murmuration verify agrees", "FAILED: ", "w00004999")
                .doesNotContain("OK: ");
    }
}
