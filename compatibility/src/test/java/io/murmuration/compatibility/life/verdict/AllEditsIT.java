package io.murmuration.compatibility.life.verdict;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tries the whole grammar. {@code verdict.only} is a regular expression for the edits to try. */
@Tag("slow")
@Tag("alone")
final class AllEditsIT {
    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void everyVerdictIsTrue(@TempDir Path directory) throws Exception {
        String only = System.getProperty("verdict.only", ".*");
        Batches.run(
                Edit.all(Batches.SEED).stream()
                        .filter(edit -> edit.toString().matches(only))
                        .toList(),
                directory);
    }
}
