package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.flow.FlowCheck;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** The rules of flow control hold in seeds that bring about the situations that those rules are for. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("cpu")
final class FlowCheckTest {
    @Test
    void aSickMemberCostsNoMoreThanAStoppedOne() {
        assertThat(run("SICK_MEMBER", LongStream.of(2, 6, 11)))
                .containsKeys("SLOW_FOLD", "SLOW_LINK", "STALLED_FOLD")
                .hasEntrySatisfying("refills", count -> assertThat(count).isPositive())
                .containsEntry("loads near the capacity", 2L)
                .containsEntry("stalls of a preferred leader", 1L);
    }

    @Test
    void noRefusalOutlastsAPeak() {
        assertThat(run("PASSING_PEAK", LongStream.of(0, 65)))
                .containsEntry("LARGER_BURST with failed calls", 1L)
                .containsEntry("PATIENT_BURST", 1L)
                .containsEntry("repeated bursts", 2L);
    }

    @Test
    @Tag("slow")
    void everySicknessInEveryShapeCostsNoMoreThanAStop() {
        assertThat(run("SICK_MEMBER", LongStream.range(0, 2 * 24).parallel()))
                .hasSize(14)
                .doesNotContainValue(0L);
    }

    @Test
    @Tag("slow")
    void aSlowLeaderCostsNoMoreThanAStoppedOne() {
        assertThat(run("SICK_MEMBER", LongStream.of(48, 49, 56).parallel()))
                .containsKeys("SLOW_LINK of a leader", "SLOW_DISK of a leader", "SLOW_FOLD of a leader");
    }

    @Test
    @Tag("slow")
    void noRefusalOutlastsAnyPeakInAnyShape() {
        assertThat(run("PASSING_PEAK", LongStream.range(0, 3 * 36).parallel()))
                .hasSize(22)
                .doesNotContainValue(0L);
    }

    @Test
    @Tag("slow")
    void aSeedIsReproducible() {
        assertThat(FlowCheck.PASSING_PEAK.run(5, null, new RunCounts("")))
                .isEqualTo(FlowCheck.PASSING_PEAK.run(5, line -> {}, new RunCounts("")));
    }

    @Test
    void aFewSeedsOfAllMachinesCheckFlowControl() {
        assertThat(LongStream.range(0, 2_000).filter(seed -> BuiltInMachine.ALL.flowCheck(seed) != null))
                .hasSizeBetween(70, 130);
    }

    @Test
    void settingsThatACheckWouldIgnoreAreRefused() {
        CommandLine line = Simulate.commandLine().setErr(new PrintWriter(Writer.nullWriter()));

        assertThat(line.execute("--machine", "SICK_MEMBER", "--seed", "1", "--nodes", "7"))
                .isEqualTo(CommandLine.ExitCode.USAGE);
    }

    /** Returns what the seeds have exercised. */
    private static Map<String, Long> run(String machine, LongStream seeds) {
        CommandLine line = Simulate.commandLine();
        line.parseArgs("--machine", machine);
        Simulate simulate = line.getCommand();
        seeds.forEach(simulate::run);
        return simulate.flow.all();
    }
}
