package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import org.awaitility.core.ThrowingRunnable;

/** Waits until the service equals the model and reports no problem, and follows its advice to get there. */
final class Operator {
    private final Life life;
    private final Set<Advice> expected = new HashSet<>();
    private final Set<String> followed = new HashSet<>();

    Operator(Life life) {
        this.life = life;
    }

    /** Allows the current step to need a remedy. Any other is a false alarm, which stays until it fails the step. */
    void expect(Advice advice) {
        expected.add(advice);
    }

    /** Allows for a rebuild if an index has another function than when it was written. */
    void expectRebuildBetween(Release writer, Release reader) {
        if (writer.indices.stream()
                .anyMatch(old -> reader.indices.stream()
                        .anyMatch(index -> index.name().equals(old.name()) && index.function() != old.function()))) {
            expect(Advice.REBUILD_INDEX);
        }
    }

    void awaitVersion() {
        for (Node node : life.cluster.nodes) {
            eventually(() -> {
                assertThat(node.serves()).as("%s serves", node.name).isTrue();
                assertThat(node.statuses()).allMatch(status -> status.machineVersion() == life.release.version);
            });
        }
        life.model.upgrade(life.release.version, life.release.repairs);
    }

    void settle() {
        awaitVersion();
        List<Node> nodes = life.cluster.nodes;
        nodes.forEach(life.checks::data);
        life.checks.projections(nodes.get(0));
        nodes.forEach(node -> until(() -> assertThat(life.checks.indices(node)).isEmpty()));
        nodes.forEach(node -> until(() -> life.checks.pendingWork(node)));
        awaitProjections();
        until(() -> assertThat(life.cluster.findings()).isEmpty());
        expected.clear();
        followed.clear();
    }

    void awaitProjections() {
        until(() ->
                assertThat(life.checks.projections(life.cluster.nodes.get(0))).isEmpty());
    }

    private void until(ThrowingRunnable assertions) {
        eventually(() -> {
            if (!expected.isEmpty()) {
                life.cluster.findings().forEach(finding -> follow(finding.message()));
            }
            assertions.run();
        });
    }

    /** Each remedy must work the first time. */
    private void follow(String message) {
        for (Advice advice : expected) {
            Matcher printed = advice.printed.matcher(message);
            if (printed.find() && followed.add(printed.group(printed.groupCount()))) {
                life.log("follows: " + message);
                advice.follow(life, printed);
            }
        }
    }
}
