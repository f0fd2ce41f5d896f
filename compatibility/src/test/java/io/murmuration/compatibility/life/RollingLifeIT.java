package io.murmuration.compatibility.life;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs every variant on three nodes, where two releases serve side by side during each rollout. */
@Tag("slow")
@Tag("alone")
final class RollingLifeIT {
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void everyVariantWorksOnThreeNodes(@TempDir Path directory) throws Exception {
        Database.assumePostgres();
        Lives.run(Plan.allVariants(Lives.SEED), directory);
    }
}
