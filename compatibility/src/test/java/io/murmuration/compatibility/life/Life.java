package io.murmuration.compatibility.life;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** One service beside its model, from its first start through the steps of a plan. */
final class Life {
    final Random random;
    final Builds builds;
    final Targets targets;
    final Cluster cluster;
    final Archiving archiving;
    final Callers callers = new Callers(this);
    final Tenants tenants = new Tenants(this);
    final Checks checks = new Checks(this);
    final Operator operator = new Operator(this);
    final Rollout rollout = new Rollout(this);

    Model model = new Model();
    /** The last release that all nodes have run. */
    Release release;
    /** The one before that. */
    Release previous;
    /** Whether the previous step has returned to the release from before its own predecessor. */
    boolean followsUndo;
    /** What {@link Moves#RESTORE_EARLIER} restores. */
    Moves.Saved earlier;
    /** What {@link TimeRestores#UNDO_STEP} restores. */
    TimeRestores.Moment beforePreviousStep;

    private final Plan plan;
    private int number;

    private Life(Plan plan, Builds builds, Targets targets, Cluster cluster) {
        this.plan = plan;
        this.random = new Random(plan.seed());
        this.builds = builds;
        this.targets = targets;
        this.cluster = cluster;
        this.archiving = new Archiving(cluster);
        this.release = new Release().with(first -> {
            first.replicas = plan.nodes();
            first.partitioned = plan.seed() % 3 != 0;
        });
        this.previous = release;
    }

    /** A failed step, counted from 1. */
    record Failure(int step, AssertionError error) {}

    static Optional<Failure> live(Plan plan, Builds builds, Path parent) throws IOException, SQLException {
        String storage = plan.seed() % 2 == 0 ? "heap" : "disk";
        try (Targets targets = new Targets();
                Cluster cluster = new Cluster(
                        Files.createTempDirectory(parent, "life"), plan.nodes(), storage, builds, targets)) {
            return new Life(plan, builds, targets, cluster).run();
        }
    }

    private Optional<Failure> run() {
        log(plan + " on " + Database.product());
        int begun = 0;
        try {
            cluster.runAll(release);
            operator.awaitVersion();
            archiving.start();
            operator.settle();
            archiving.keepUp();
            callers.write();
            for (Step step : plan.steps()) {
                begun++;
                long start = System.nanoTime();
                // A backup takes a snapshot, so one before every step would never let a log span several releases.
                Moves.Saved before = isUndoneBy(Moves.RESTORE_EARLIER, begun) ? Moves.save(this) : null;
                earlier = begun == 1 ? before : earlier;
                perform(step, begun);
                earlier = before;
                followsUndo = step.variant().equals(TimeRestores.UNDO_STEP);
                log(step + " took " + (System.nanoTime() - start) / 1_000_000 + " ms");
            }
            callers.write();
            operator.settle();
            archiving.finishAndCheck();
            return Optional.empty();
        } catch (IOException | RuntimeException | AssertionError failure) {
            String message = "The last step of "
                    + new Plan(plan.seed(), plan.nodes(), plan.steps().subList(0, begun)) + " has failed: " + failure
                    + "\nDeployed: " + release + "\nFindings: " + cluster.findings() + "\nArchiver: "
                    + archiving.stop();
            log(message);
            return Optional.of(new Failure(begun, new AssertionError(message, failure)));
        }
    }

    /** Whether that variant returns to the state before a step, counted from 1. A first step undoes itself. */
    private boolean isUndoneBy(Variant variant, int step) {
        return plan
                .steps()
                .subList(step == 1 ? 0 : step, Math.min(step + 1, plan.steps().size()))
                .stream()
                .anyMatch(next -> next.variant().equals(variant));
    }

    private void perform(Step step, int position) throws IOException {
        // This also ends the archiver's backoff, which doubles with each move.
        if (position % 3 == 0) {
            archiving.restart();
        }
        callers.write();
        TimeRestores.Moment before = isUndoneBy(TimeRestores.UNDO_STEP, position) ? TimeRestores.remember(this) : null;
        beforePreviousStep = position == 1 ? before : beforePreviousStep;
        List<Node> withSnapshot = switch (step.writes()) {
            case LOG -> List.of();
            case SNAPSHOT -> cluster.nodes;
            case MIXED -> List.of(anyNode());
        };
        withSnapshot.forEach(Node::snapshot);
        step.variant().action().on(this);
        operator.settle();
        callers.retry();
        tenants.retry();
        checks.replicas();
        archiving.keepUp();
        SqlChecks.compare(this);
        beforePreviousStep = before;
    }

    Node anyNode() {
        return pick(cluster.nodes);
    }

    <T> T pick(Collection<T> values) {
        return Plan.pick(values, random);
    }

    /** Makes a name that this life has not used. */
    int nextNumber() {
        return ++number;
    }

    void log(Object text) {
        System.out.println("[life " + plan.seed() + "] " + text);
    }
}
