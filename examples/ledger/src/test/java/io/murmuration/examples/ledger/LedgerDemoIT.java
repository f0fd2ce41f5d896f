package io.murmuration.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class LedgerDemoIT {
    /** The undo starts over twenty JVMs, many under full load, which takes nine minutes on two slow cores. */
    private static final Duration HUNG = Duration.ofMinutes(24);

    @TempDir
    private Path directory;

    @Test
    void theDemoPasses() {
        assertThat(demo(0, "demo", "--operations", "1000"))
                .containsSubsequence(
                        "Killed",
                        "captured=",
                        "declined=",
                        "expired=",
                        "refunded=",
                        "released=",
                        "settled=",
                        "transferred=",
                        "are zero",
                        "No tenant reached",
                        "match the model",
                        "OK: ");
    }

    @Test
    void eachPlantedBugFailsItsCheck() {
        assertThat(demo(1, "demo", "--operations", "100", "--plant-bug"))
                .contains(
                        "FAILED: A trial balance of the 9 accounts of acme-eu",
                        "FAILED: The isolation check",
                        "FAILED: The statements differ from the model. They also have Posting[tenant=acme,")
                .doesNotContain("OK: ");
    }

    @Test
    void aRestoreUndoesABadRelease() {
        assertThat(demo(0, "demo", "--undo", "--operations", "1000"))
                .containsSubsequence(
                        "and the archiver with SIGKILL",
                        "Deployed the bad release on n3",
                        "finds no gap",
                        "/fees, which got 2",
                        "stops at index",
                        "Deleted every data directory",
                        "$ murmuration restore",
                        "$ murmuration timers",
                        "$ murmuration release",
                        "match the model",
                        "return their first result",
                        "apply again",
                        "match the model",
                        "charged exactly once",
                        "OK: ");
    }

    private String demo(int exitCode, String... arguments) {
        try (JvmCluster jvms = JvmCluster.createIn(directory)) {
            JvmNode demo = jvms.node("demo", Main.class, arguments).begin();
            assertThat(demo.awaitExit(HUNG)).as(demo::output).isEqualTo(exitCode);
            return demo.printed() + demo.error();
        }
    }
}
