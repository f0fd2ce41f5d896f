package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.scenario.Registers;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The invariants hold over many seeds. Every build runs the first ones, and the profile "slow" the rest. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class SeedSearchTest {
    private static final long FIRST_SEEDS = 400;
    private static final long SEEDS = Long.getLong("murmuration.seeds", 2_000);

    @Test
    void holdsAllInvariantsAndRecoversInMixedWorlds() throws InterruptedException {
        searchMixedWorlds(1, FIRST_SEEDS);
    }

    @Test
    @Tag("slow")
    void holdsInMoreMixedWorlds() throws InterruptedException {
        searchMixedWorlds(FIRST_SEEDS + 1, SEEDS);
    }

    @Test
    void holdsInGroupsOfOneTwoThreeAndSeven() throws InterruptedException {
        searchOtherSizes(1, FIRST_SEEDS / 20);
    }

    @Test
    @Tag("slow")
    void holdsInMoreGroupsOfOneTwoThreeAndSeven() throws InterruptedException {
        searchOtherSizes(FIRST_SEEDS / 20 + 1, SEEDS / 20);
    }

    @Test
    void holdsInWorldsOfSeveralGroups() throws InterruptedException {
        SeedRunner run = new SeedRunner(
                SimulatedCluster.of(Registers.machine()).withoutEncoding().groups(4), Registers::next, processors());

        // Runs at least 50 seeds, because the events checked below are rare.
        SeedRunner.Sum sum = run.run(1, Math.max(50, SEEDS / 40));

        assertThat(run.violations()).isEmpty();
        assertThat(sum.total().groups()).isEqualTo(4 * sum.seeds());
        // Not vacuous: groups become quiescent, and lose nodes that they rely on in that state.
        assertThat(sum.total().dozes()).isGreaterThan(5 * sum.seeds());
        assertThat(sum.total().silences()).isGreaterThan(sum.seeds() / 5);
    }

    private static void searchMixedWorlds(long first, long last) throws InterruptedException {
        SeedRunner run = new SeedRunner(
                SimulatedCluster.of(Registers.machine()).withoutEncoding(), Registers::next, processors());
        long seeds = last - first + 1;

        SeedRunner.Sum sum = run.run(first, last);

        assertThat(run.violations()).isEmpty();
        System.out.println(sum);
        // Not vacuous: leaders change, calls are answered, and some callers get an unknown outcome.
        assertThat(sum.total().leaders()).isGreaterThan(2 * seeds);
        assertThat(sum.total().answered()).isGreaterThan(50 * seeds);
        assertThat(sum.total().unknown()).isPositive();
        assertThat(sum.total().failed()).isPositive();
        assertThat(sum.total().groups()).isGreaterThan(seeds + seeds / 4);
    }

    private static void searchOtherSizes(long first, long last) throws InterruptedException {
        for (int nodes : List.of(1, 2, 3, 7)) {
            SeedRunner run = new SeedRunner(
                    SimulatedCluster.of(Registers.machine()).withoutEncoding().nodes(nodes),
                    Registers::next,
                    processors());

            run.run(first, last);

            assertThat(run.violations()).as("%d nodes", nodes).isEmpty();
        }
    }

    private static int processors() {
        return Runtime.getRuntime().availableProcessors();
    }
}
