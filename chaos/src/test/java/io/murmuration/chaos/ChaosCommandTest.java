package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChaosCommandTest {
    private final StringWriter printed = new StringWriter();

    private int execute(String... arguments) {
        PrintWriter writer = new PrintWriter(printed, true);
        return ChaosCommand.commandLine().setOut(writer).setErr(writer).execute(arguments);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "--nodes 2; 3 to 9 nodes, not 2",
                "--nodes 10; 3 to 9 nodes, not 10",
                "--minutes 0; from one second to 24 hours",
                "--minutes -1; not -60 seconds",
                "--minutes NaN; from one second to 24 hours",
                "--minutes 1e300; from one second to 24 hours",
                "--minutes soon; 'soon'",
                "--seed x; 'x'",
                "--rate 0; 1 to 10,000 operations per second, not 0",
                "--minutes 1440 --rate 10000; Lower the rate",
                "--faults kill,flood; one-way, delay",
                "--tls maybe; 'maybe'",
                "--tls --links on; turn one of them off",
                "--plant weed; stale-reads"
            })
    void refusesInvalidOptions(String arguments, String message) {
        assertThat(execute(arguments.split(" "))).isEqualTo(2);
        assertThat(printed.toString().lines().findFirst().orElseThrow()).contains(message);
    }

    @Test
    void refusesADirectoryThatCannotBeCreated(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(execute("--out", file.toString())).isEqualTo(2);
        assertThat(printed.toString()).contains("No directory for the report can be created in " + file);
    }

    @Test
    void refusesAWorkloadThatNodesCannotCreate() {
        assertThatThrownBy(Chaos.of(ChaosWorkload.class)::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a constructor without parameters");
    }

    @Test
    void theHelpNamesEveryFaultAndBug() {
        assertThat(execute("--help")).isZero();
        String help = printed.toString().replaceAll("-\\R +", "-");
        assertThat(ChaosFault.values()).allMatch(kind -> help.contains(kind.label()));
        assertThat(PlantedBug.values()).allMatch(bug -> help.contains(bug.label()));
    }

    @Test
    void theRepeatedCommandHasEverySetting() {
        Settings settings = Chaos.of(Counters.class)
                .lasting(Duration.ofSeconds(90))
                .nodes(5)
                .seed(-7)
                .tls(true)
                .faults(ChaosFault.ONE_WAY, ChaosFault.KILL)
                .settings();

        assertThat(settings.repeat(PlantedBug.STALE_READS))
                .isEqualTo("testkit/chaos --minutes 1.5 --nodes 5 --seed -7 --rate 100 --faults kill,one-way --tls on"
                        + " --plant stale-reads");
    }
}
