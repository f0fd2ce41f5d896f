package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.tenancy.QuietTenantRun;
import io.murmuration.testkit.sim.tenancy.SharedLimit;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** A quiet tenant has the same outcomes with and without tenants that exhaust a shared limit. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("cpu")
final class QuietTenantTest {
    private static final int LIMITS = SharedLimit.values().length;
    private static final int SHAPES = 6;

    @Test
    void noExhaustedLimitChangesTheOutcomesOfAQuietTenant() {
        Map<String, Long> exercised = run(LongStream.range(0, LIMITS).map(turn -> turn * LIMITS + turn));

        assertThat(exercised)
                .containsKeys(
                        Arrays.stream(SharedLimit.values()).map(Enum::name).toArray(String[]::new))
                .hasEntrySatisfying(
                        "several noisy tenants", count -> assertThat(count).isPositive());
        assertThat(exercised.keySet())
                .filteredOn(what -> what.startsWith("tenants in "))
                .hasSize(SHAPES);
    }

    @Test
    @Tag("slow")
    void everyLimitInEveryShapeSparesAQuietTenant() {
        assertThat(run(LongStream.range(0, 2L * LIMITS * SHAPES).parallel()))
                .hasSize(LIMITS + SHAPES + 4)
                .doesNotContainValue(0L);
    }

    @Test
    @Tag("slow")
    void aSeedIsReproducible() {
        for (SharedLimit limit : SharedLimit.values()) {
            assertThat(new QuietTenantRun(3, limit).run(null, new RunCounts("")))
                    .isEqualTo(new QuietTenantRun(3, limit).run(line -> {}, new RunCounts("")));
        }
    }

    @Test
    void aFewSeedsOfAllMachinesCompareTenants() {
        assertThat(LongStream.range(0, 2_000).filter(BuiltInMachine.ALL::comparesTenants))
                .hasSizeBetween(70, 130);
    }

    @Test
    void settingsThatTheComparisonWouldIgnoreAreRefused() {
        CommandLine line = Simulate.commandLine().setErr(new PrintWriter(Writer.nullWriter()));

        assertThat(line.execute("--machine", "QUIET_TENANT", "--seed", "1", "--nodes", "7"))
                .isEqualTo(CommandLine.ExitCode.USAGE);
    }

    /** Returns what the seeds have exercised. */
    private static Map<String, Long> run(LongStream seeds) {
        CommandLine line = Simulate.commandLine();
        line.parseArgs("--machine", "QUIET_TENANT");
        Simulate simulate = line.getCommand();
        seeds.forEach(simulate::run);
        return simulate.tenancy.all();
    }
}
