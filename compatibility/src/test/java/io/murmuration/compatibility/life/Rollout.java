package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/** Deploys a release one node at a time, as the runbook says, while callers read and write. */
final class Rollout {
    private final Life life;
    /** A node that has refused a release comes first, because the others are needed until it is back. */
    private List<Node> order = List.of();

    Rollout(Life life) {
        this.life = life;
    }

    /** Deploys an edit that no node may refuse. */
    void deploy(Consumer<Release> edit) {
        shuffle();
        roll(life.release.with(edit), Optional.empty());
    }

    /** Deploys a release. If a node refuses it, follows the advice. */
    void attempt(Release next, Refusal refusal) {
        shuffle();
        roll(next, Optional.of(refusal));
    }

    /** Runs an edit on one node, and rolls that back. */
    void abandon(Consumer<Release> edit) {
        Node node = life.anyNode();
        for (Release release : List.of(life.release.with(edit), life.release)) {
            restart(node, release, Optional.empty());
            use(node);
        }
        life.callers.sendPostponed();
    }

    private void shuffle() {
        order = Plan.shuffled(life.cluster.nodes, life.random);
    }

    private void roll(Release next, Optional<Refusal> refusal) {
        List<Node> left = new ArrayList<>(order);
        left.removeIf(node -> node.release().equals(next));
        while (!left.isEmpty()) {
            Node node = left.remove(0);
            Optional<MatchResult> advice = restart(node, next, refusal);
            if (advice.isPresent()) {
                follow(node, refusal.orElseThrow(), advice.get());
                return;
            } else if (!left.isEmpty()) { // After the last node, the model cannot tell when a version is activated.
                use(node);
            }
        }
        if (!next.equals(life.release)) {
            life.previous = life.release;
            life.release = next;
        }
        life.operator.awaitVersion();
        life.callers.sendPostponed();
    }

    /** Waits until the rollout may continue, or returns the advice with which the node has refused the release. */
    private Optional<MatchResult> restart(Node node, Release next, Optional<Refusal> refusal) {
        life.cluster.run(node, next);
        List<MatchResult> advice = new ArrayList<>();
        eventually(() -> {
            boolean checked = node.serves() && !node.isScanning();
            refusal.flatMap(expected -> expected.on(node)).ifPresent(advice::add);
            if (advice.isEmpty()) {
                assertThat(checked)
                        .as("%s serves, or refuses as in %s", node.name, refusal)
                        .isTrue();
                okToStopAnother(node, 0);
            }
        });
        return advice.stream().findFirst();
    }

    private void use(Node node) {
        life.checks.data(node);
        life.checks.indices(node);
        life.callers.writeDuringRollout(node);
    }

    private void follow(Node node, Refusal refusal, MatchResult advice) {
        life.log(node.name + " refuses the release, and advises: " + advice.group());
        okToStopAnother(node, 1);
        life.operator.expect(Advice.RETRY_TIMERS);
        life.checks.refusing(node, refusal);
        Release refused = node.release();
        order = Stream.concat(Stream.of(node), life.cluster.nodes.stream())
                .distinct()
                .toList();
        if (life.random.nextBoolean()) { // The previous release must still start.
            roll(life.release, Optional.empty());
        }
        roll(refusal.correction().apply(refused, advice), Optional.empty());
    }

    private void okToStopAnother(Node restarted, int exitCode) {
        List<Node> nodes = life.cluster.nodes;
        if (nodes.size() > 1) {
            life.cluster
                    .admin("ok-to-stop --timeout 5 " + nodes.get((nodes.indexOf(restarted) + 1) % nodes.size()).name)
                    .exitsWith(exitCode);
        }
    }
}
