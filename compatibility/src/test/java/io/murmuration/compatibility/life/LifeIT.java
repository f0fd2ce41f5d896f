package io.murmuration.compatibility.life;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a service through a few steps beside a model. {@code life.steps} lists others, with ";" between lives. */
@Tag("extended")
@Tag("parallel")
final class LifeIT {
    private static final String SAMPLE = "rename-table-without-alias:LOG,change-fold-without-version:LOG,"
            + "change-index-function:SNAPSHOT,undo-command:LOG,reshard:MIXED";

    @Test
    void aServiceAnswersLikeItsModelOrRefusesWithAdviceThatWorks(@TempDir Path directory) throws Exception {
        String[] lives = System.getProperty("life.steps", SAMPLE).split(";", -1);
        Lives.run(
                IntStream.range(0, lives.length)
                        .mapToObj(n -> Plan.parse(Lives.SEED + n, Lives.NODES, lives[n]))
                        .toList(),
                directory);
    }
}
