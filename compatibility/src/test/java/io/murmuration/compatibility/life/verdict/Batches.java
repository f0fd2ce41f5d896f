package io.murmuration.compatibility.life.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import ch.qos.logback.classic.Logger;
import io.murmuration.compatibility.life.Builds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Divides edits into batches, and reports all that fail. */
public final class Batches {
    static final long SEED = Long.getLong("verdict.seed", 2);
    private static final int EDITS_AT_ONCE = Integer.getInteger("verdict.batch", 32);

    private Batches() {}

    /** Tries the edits in the second argument, in the directory that the first names. */
    public static void main(String[] arguments) {
        try {
            run(Edit.parse(arguments[1]), Path.of(arguments[0]));
            System.exit(0);
        } catch (IOException | RuntimeException | AssertionError failure) {
            System.out.println(failure);
            System.exit(1);
        }
    }

    static void run(List<Edit> edits, Path directory) throws IOException {
        assertThat(edits).as("the selected edits").isNotEmpty();
        var log = (Logger) LoggerFactory.getLogger("io.murmuration");
        var level = log.getLevel();
        log.setLevel(null); // Leaves it to test.log.level, because thousands of replicas start.
        List<AssertionError> failures = new ArrayList<>();
        try (Builds builds = new Builds(directory)) {
            for (int from = 0; from < edits.size(); from += EDITS_AT_ONCE) {
                List<Edit> some = edits.subList(from, Math.min(edits.size(), from + EDITS_AT_ONCE));
                Path own = Files.createTempDirectory(directory, "batch");
                try (Batch batch = new Batch(SEED + from / EDITS_AT_ONCE, some, builds, own)) {
                    failures.addAll(batch.run());
                }
            }
        } finally {
            log.setLevel(level);
        }
        assertAll(failures.stream().map(failure -> () -> {
            throw failure;
        }));
    }
}
