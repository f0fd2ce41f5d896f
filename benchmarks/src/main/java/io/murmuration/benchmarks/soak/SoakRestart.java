package io.murmuration.benchmarks.soak;

import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Restarts a killed node of the {@link Soak}, and reports where the time goes. Not thread-safe. */
final class SoakRestart {
    private static final int REPORT_SECONDS = 10;

    private final SoakCluster cluster;
    private final JvmNode node;
    private final JvmNode peer;
    private final SoakReport report;
    private final long start = System.nanoTime();
    private double reportAt;

    SoakRestart(SoakCluster cluster, JvmNode node, SoakReport report) {
        this.cluster = cluster;
        this.node = node;
        this.peer = cluster.nodes().stream()
                .filter(other -> !other.equals(node))
                .findFirst()
                .orElseThrow();
        this.report = report;
    }

    /** Returns a summary once the node is a full member of every shard. */
    String run(String name, int shards) throws Exception {
        Optional<Long> before = cluster.numberIfKnown(peer, "last");
        cluster.restart(node);
        double started = seconds();
        cluster.awaitAnswer(node, "recovered", shards);
        double recovered = seconds();
        cluster.awaitAnswer(node, "caught-up", shards, this::reportProgress);
        double caughtUp = seconds();
        return String.format(
                Locale.ROOT,
                "%s: %.0f s, of which %.0f to start the process, %.0f to recover the replicas and %.0f to catch up."
                        + " The logs grew by %s entries. %s",
                name,
                caughtUp,
                started,
                recovered - started,
                caughtUp - recovered,
                difference(cluster.numberIfKnown(peer, "last"), before),
                work());
    }

    private void reportProgress() {
        if (seconds() >= reportAt) {
            reportAt = seconds() + REPORT_SECONDS;
            Optional<Long> applied = cluster.numberIfKnown(node, "applied");
            Optional<Long> last = cluster.numberIfKnown(node, "last");
            report.step(
                    "After %.0f s, %s has %s entries to receive and %s more to apply, and leads %s shards. %s",
                    seconds(),
                    node.name(),
                    difference(cluster.numberIfKnown(peer, "last"), last),
                    difference(last, applied),
                    figure("leaders"),
                    work());
        }
    }

    private String work() {
        return "Snapshots installed: " + figure("snapshots received") + ", taken: " + figure("snapshots taken")
                + ". CPU time: " + text(node.handle().info().totalCpuDuration().map(Duration::toMillis))
                + " ms. Elapsed in the JIT compilers: " + figure("compiling") + " ms.";
    }

    private String figure(String request) {
        return text(cluster.numberIfKnown(node, request));
    }

    private static String difference(Optional<Long> later, Optional<Long> earlier) {
        return text(later.flatMap(end -> earlier.map(begin -> Math.max(0, end - begin))));
    }

    private static String text(Optional<Long> number) {
        return number.map(known -> String.format(Locale.ROOT, "%,d", known)).orElse("?");
    }

    double seconds() {
        return (System.nanoTime() - start) / 1e9;
    }
}
