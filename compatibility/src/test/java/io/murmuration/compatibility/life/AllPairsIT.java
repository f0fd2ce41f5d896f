package io.murmuration.compatibility.life;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the lives that together have every ordered pair of operations. {@link LifeIT} repeats one of them. */
@Tag("slow")
@Tag("alone")
final class AllPairsIT {
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void everyOperationWorksAfterEveryOther(@TempDir Path directory) throws Exception {
        Database.assumePostgres();
        Lives.run(Plan.allPairs(Lives.SEED, Lives.NODES), directory);
    }
}
