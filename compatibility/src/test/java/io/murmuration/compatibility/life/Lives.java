package io.murmuration.compatibility.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.rocksdb.RocksDB;
import org.slf4j.LoggerFactory;

/** Runs lives side by side, because each spends most of its time waiting for elections and timers. */
final class Lives {
    static final long SEED = Long.getLong("life.seed", 1);
    static final int NODES = Integer.getInteger("life.nodes", 1);
    /** Idle nodes need processor time too. */
    private static final int NODES_AT_ONCE = 6;

    private Lives() {}

    /** Runs the steps in the second argument, in the directory that the first names. */
    public static void main(String[] arguments) {
        try {
            run(List.of(Plan.parse(SEED, NODES, arguments[1])), Path.of(arguments[0]));
            System.exit(0);
        } catch (Exception | AssertionError failure) {
            System.out.println(failure);
            System.exit(1);
        }
    }

    /** Reports all lives that fail. */
    static void run(List<Plan> plans, Path directory) throws Exception {
        var log = (Logger) LoggerFactory.getLogger("io.murmuration");
        var level = log.getLevel();
        log.setLevel(null); // Leaves it to test.log.level, because there are thousands of restarts.
        RocksDB.loadLibrary(); // A second thread would wait only 10 s for the first.
        ExecutorService threads =
                Executors.newFixedThreadPool(NODES_AT_ONCE / plans.get(0).nodes());
        try (Builds builds = new Builds(directory)) {
            List<Callable<List<AssertionError>>> lives = new ArrayList<>();
            plans.stream()
                    .filter(plan -> String.valueOf(plan.seed()).matches(System.getProperty("life.only", ".*")))
                    .forEach(plan -> lives.add(() -> failuresOf(plan, builds, directory)));
            assertThat(lives).as("the lives that life.only selects").isNotEmpty();
            List<AssertionError> failures = new ArrayList<>();
            for (Future<List<AssertionError>> life : threads.invokeAll(lives)) {
                failures.addAll(life.get());
            }
            assertAll(failures.stream().map(failure -> () -> {
                throw failure;
            }));
        } finally {
            threads.shutdownNow();
            log.setLevel(level);
        }
    }

    /** After a failure, a new service takes the remaining steps, so that one fault hides no other. */
    private static List<AssertionError> failuresOf(Plan plan, Builds builds, Path directory) throws Exception {
        List<AssertionError> failures = new ArrayList<>();
        Life.Failure failure = Life.live(plan, builds, directory).orElse(null);
        if (failure != null) {
            failures.add(failure.error());
            if (failure.step() > 0 && failure.step() < plan.steps().size()) {
                failures.addAll(failuresOf(plan.after(failure.step()), builds, directory));
            }
        }
        return failures;
    }
}
