package io.murmuration.compatibility.life;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the lives that together have every ordered pair of operations, or the sample of them that {@code life.sample}
 * numbers. {@link LifeIT} repeats one of them.
 */
@Tag("slow")
@Tag("alone")
final class AllPairsIT {
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void everyOperationWorksAfterEveryOther(@TempDir Path directory) throws Exception {
        Database.assumePostgres();
        List<Plan> all = Plan.allPairs(Lives.SEED, Lives.NODES);
        Long sample = Long.getLong("life.sample");
        List<Plan> plans = sample == null ? all : Plan.sample(all, sample);
        System.out.printf("Running %d of %d lives:%n", plans.size(), all.size());
        plans.forEach(System.out::println);

        Lives.run(plans, directory);
    }
}
