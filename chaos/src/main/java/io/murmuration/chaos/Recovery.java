package io.murmuration.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Requires a healed group to work again: all nodes vote, follow one leader, and answer a command and a read. */
final class Recovery {
    /** The log messages and status texts of a replica that has found itself to be wrong. */
    static final List<String> ALARMS = List.of("has diverged from", "InvariantViolation");

    private static final Duration PROBE = Duration.ofSeconds(5);

    private final Nodes nodes;
    private final Clients clients;
    private String obstacle = "";
    private String leadership = "";

    Recovery(Nodes nodes, Clients clients) {
        this.nodes = nodes;
        this.clients = clients;
    }

    /** Waits until the group works, and returns its leader and term as a phrase. */
    String await() {
        if (!nodes.await(Nodes.TIMEOUT, this::works)) {
            throw new Violation("The group did not recover within " + Nodes.TIMEOUT.toSeconds() + " s without a fault: "
                    + obstacle + explanations());
        }
        return leadership;
    }

    private boolean works() {
        if (nodes.areSharded()) {
            return isBalanced() && answers("command", node -> clients.command(node, PROBE));
        }
        return isSettled()
                && answers("command", node -> clients.command(node, PROBE))
                && answers("read", node -> clients.read(node, PROBE));
    }

    private boolean isBalanced() {
        clients.requireSound();
        for (String node : nodes.names()) {
            String health = nodes.answer(node, "health", PROBE, "").orElse("It cannot read the placement map.");
            if (ALARMS.stream().anyMatch(health::contains)) {
                throw new Violation("A replica on " + node + " has stopped: " + health);
            }
            if (!health.startsWith("ok ")) {
                obstacle = node + " is not ready. " + health;
                return false;
            }
            leadership = "balanced after " + health.substring("ok ".length()) + " moves";
        }
        return true;
    }

    /**
     * Waits until no sent command is pending, and reads and verifies every shard.
     *
     * @return the id of each shard's group
     */
    List<String> finishShards(int shards) {
        // A command moves between backlogs that are asked one after another, so one empty round proves nothing.
        AtomicInteger emptyRounds = new AtomicInteger();
        boolean drained = nodes.await(Nodes.TIMEOUT, () -> {
            boolean empty = nodes.names().stream()
                    .allMatch(node -> nodes.answer(node, "backlog", PROBE, "").equals(Optional.of("0")));
            return emptyRounds.updateAndGet(rounds -> empty ? rounds + 1 : 0) >= 10;
        });
        if (!drained) {
            throw new Violation("Effects or sent commands are still pending after " + Nodes.TIMEOUT.toSeconds()
                    + " s without a fault." + explanations());
        }
        List<String> ids = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            String number = String.valueOf(shard);
            String holder = nodes.names().stream()
                    .filter(node -> nodes.answer(node, "id", PROBE, number).isPresent())
                    .findFirst()
                    .orElseThrow(() -> new Violation("No node has a replica of shard " + number + "."));
            ids.add(nodes.answer(holder, "id", PROBE, number).orElseThrow());
            var _ = verify(holder, number);
            if (!clients.read(holder, shard, Clients.LONG).join()) {
                throw new Violation("Shard " + shard + " cannot be read: " + clients.lastFailure());
            }
        }
        return ids;
    }

    private boolean isSettled() {
        clients.requireSound();
        Map<String, NodeStatus> statuses = nodes.statuses(nodes.names());
        statuses.forEach((node, status) -> {
            if (ALARMS.stream().anyMatch(status.why()::contains)) {
                throw new Violation("The replica on " + node + " has stopped: " + status.why());
            }
        });
        NodeStatus leader =
                statuses.values().stream().filter(NodeStatus::leads).findFirst().orElse(null);
        for (String node : nodes.names()) {
            NodeStatus status = statuses.get(node);
            if (leader == null
                    || status == null
                    || status.term() != leader.term()
                    || !status.leader().equals(leader.leader())
                    || status.voters() != nodes.names().size()) {
                obstacle = "the nodes do not all vote and follow one leader. " + statuses;
                return false;
            }
            leadership = leader.leader() + " leads in term " + leader.term();
        }
        return true;
    }

    private boolean answers(String what, Function<String, CompletableFuture<Boolean>> probe) {
        Map<String, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        for (String node : nodes.names()) {
            probes.put(
                    node, probe.apply(node).copy().completeOnTimeout(false, 2 * PROBE.toSeconds(), TimeUnit.SECONDS));
        }
        List<String> silent = probes.entrySet().stream()
                .filter(each -> !each.getValue().join())
                .map(Map.Entry::getKey)
                .toList();
        if (!silent.isEmpty()) {
            obstacle = "a " + what + " got no answer on " + silent + ". The last failure was " + clients.lastFailure();
        }
        return silent.isEmpty();
    }

    /** What each node finds wrong, on a line each. */
    String explanations() {
        return nodes.serving().stream()
                .map(node -> "\n" + node + ": "
                        + nodes.answer(node, "explain", PROBE, "").orElse("no answer"))
                .collect(Collectors.joining());
    }

    /** Requires that all members have the same state, and returns the index at which they were compared. */
    String verify() {
        return verify(nodes.names().get(0), "");
    }

    private String verify(String node, String shard) {
        boolean decided = nodes.await(Nodes.TIMEOUT, () -> {
            obstacle =
                    nodes.answer(node, "verify", Duration.ofSeconds(20), shard).orElse("incomplete no answer");
            return !obstacle.startsWith("incomplete");
        });
        String detail = obstacle.substring(obstacle.indexOf(' ') + 1);
        if (!obstacle.startsWith("equal")) {
            throw new Violation((decided ? "The members' states differ: " : "A member has no state hash: ") + detail);
        }
        return detail;
    }
}
