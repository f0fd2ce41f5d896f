package io.murmuration.chaos;

import io.murmuration.ReplicaRole;
import io.murmuration.chaos.Schedule.Step;
import io.murmuration.testkit.jvm.JvmNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a fault, confirms its effects and undoes it. It expects a healthy group, so at most one disk is ever lost.
 * Not thread-safe.
 */
final class Injector {
    private static final int KILLED = 137;
    /** How long a ping must go unanswered to confirm a block. */
    private static final Duration SILENCE = Duration.ofMillis(600);
    /** How long an effect may take to show. */
    private static final Duration WITHIN = Duration.ofSeconds(30);
    /** The timeout of one attempt of a membership request. */
    private static final Duration ATTEMPT = Duration.ofSeconds(15);

    private final Nodes nodes;
    private final JvmNetwork network;
    private final Clients clients;
    private final Recovery recovery;
    private final LongSupplier millis;
    private final List<Injection> injections;

    /** Adds each fault to the list when it begins. */
    Injector(
            Nodes nodes,
            JvmNetwork network,
            Clients clients,
            Recovery recovery,
            LongSupplier millis,
            List<Injection> injections) {
        this.nodes = nodes;
        this.network = network;
        this.clients = clients;
        this.recovery = recovery;
        this.millis = millis;
        this.injections = injections;
    }

    Injection inject(Step step) {
        Targets targets = Targets.of(step, nodes.leader(nodes.names()).orElse(null));
        Injection fault = new Injection(step.kind(), millis.getAsLong());
        injections.add(fault);
        try {
            switch (step.kind()) {
                case KILL -> kill(fault, step, targets, targets.killable().subList(0, step.size()));
                case RESTART -> kill(fault, step, targets, nodes.names());
                case PAUSE -> pause(fault, step, targets);
                case PARTITION -> partition(fault, step, targets);
                case ONE_WAY -> oneWay(fault, step, targets);
                case DELAY -> delay(fault, step, targets);
                case DEPOSE -> depose(fault, targets);
                case LOST_REPLY -> lostReply(fault, targets);
                case MEMBERSHIP -> {
                    if (nodes.areSharded()) {
                        drain(fault, step, targets);
                    } else {
                        membership(fault, step, targets);
                    }
                }
                case CUT_LINK, ONE_WAY_LINK -> cutLink(fault, step, targets);
                case SLOW_LINK -> slowLink(fault, step, targets);
                case SLOW_DISK -> slowDisk(fault, step, targets);
                case DEAD_NODE -> deadNode(fault, step, targets);
                case STARVE -> starve(fault, step);
                case WIPE -> wipe(fault, targets);
                case SNAPSHOT -> {
                    fault.action = "snapshot all nodes";
                    nodes.names().forEach(node -> snapshot(fault, node));
                }
            }
        } finally {
            fault.toMillis = millis.getAsLong();
        }
        return fault;
    }

    /** All nodes in the order in which a step hits them. */
    private record Targets(
            List<String> all,
            @Nullable String leader,
            @Nullable String spared) {
        static Targets of(Step step, @Nullable String leader) {
            List<String> all = new ArrayList<>(step.candidates());
            boolean needsLeader = step.kind() == ChaosFault.DEPOSE || step.kind() == ChaosFault.LOST_REPLY;
            if (leader != null && (step.atLeader() || needsLeader)) {
                all.remove(leader);
                all.add(0, leader);
            }
            return new Targets(all, leader, step.spared());
        }

        String first() {
            return all.get(0);
        }

        String last() {
            return all.get(all.size() - 1);
        }

        List<String> rest() {
            return all.subList(1, all.size());
        }

        List<String> killable() {
            return all.stream().filter(node -> !node.equals(spared)).toList();
        }

        String name(String node) {
            return node.equals(leader) ? node + " (leader)" : node;
        }

        String name(List<String> nodes) {
            return String.join(", ", nodes.stream().map(this::name).toList());
        }
    }

    private void hold(Step step) {
        if (step.inner() != null) {
            inject(step.inner());
        }
        nodes.pass(step.hold());
    }

    // ---- processes

    private void kill(Injection fault, Step step, Targets targets, List<String> victims) {
        fault.action = "kill " + targets.name(victims);
        kill(fault, victims);
        // The start takes seconds anyway.
        nodes.pass(step.hold().dividedBy(4));
        nodes.start(victims);
    }

    private void kill(Injection fault, List<String> victims) {
        fault.stopped.addAll(victims);
        fault.confirm(
                nodes.kill(victims).stream().allMatch(code -> code == KILLED),
                String.join(", ", victims) + " exited with code " + KILLED);
    }

    private void pause(Injection fault, Step step, Targets targets) {
        String node = targets.first();
        fault.action = "pause " + targets.name(node);
        fault.stopped.add(node);
        nodes.pause(node);
        nodes.pass(Duration.ofMillis(100));
        CompletableFuture<String> status = nodes.ask(node, "status", WITHIN, "");
        hold(step);
        boolean silent = !status.isDone();
        nodes.resume(node);
        fault.confirm(silent && nodes.answer(status, WITHIN).isPresent(), node + " answered only after it was resumed");
    }

    private void deadNode(Injection fault, Step step, Targets targets) {
        String node = targets.killable().get(0);
        fault.action = "kill " + targets.name(node) + " silently, and leave it down";
        network.isolate(node);
        kill(fault, List.of(node));
        hold(step);
        network.heal();
        nodes.start(List.of(node));
    }

    /**
     * The nodes run in turn, as on one crowded core. Unlike a busy loop, this takes no CPU time from other processes.
     */
    private void starve(Injection fault, Step step) {
        long period = 600 + 3L * step.variant();
        long turn = period / nodes.names().size();
        fault.action = "run each node for " + turn / 2 + " ms in every " + period + " ms";
        long term = highestTerm();
        nodes.names().forEach(nodes::pause);
        long end = millis.getAsLong() + step.hold().toMillis();
        while (millis.getAsLong() < end) {
            for (String node : nodes.names()) {
                nodes.pass(Duration.ofMillis(turn / 2));
                nodes.resume(node);
                nodes.pass(Duration.ofMillis(turn / 2));
                nodes.pause(node);
            }
        }
        nodes.names().forEach(nodes::resume);
        List<CompletableFuture<String>> reports = nodes.names().stream()
                .map(node -> nodes.ask(node, "starved", WITHIN, ""))
                .toList();
        fault.confirm(
                reports.stream().anyMatch(report -> nodes.answer(report, WITHIN).equals(Optional.of("true"))),
                "explain reported CPU_STARVED");
        fault.confirm(true, "the term went from " + term + " to " + highestTerm());
    }

    private long highestTerm() {
        return nodes.statuses(nodes.names()).values().stream()
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
    }

    private void slowDisk(Injection fault, Step step, Targets targets) {
        String node = targets.first();
        long delay = 100 + 9L * step.variant();
        fault.action = "delay each fsync of " + targets.name(node) + " by " + delay + " ms";
        var _ = nodes.answer(node, "slow-disk", WITHIN, String.valueOf(delay));
        hold(step);
        long delayed = nodes.answer(node, "slow-disk", WITHIN, "0")
                .map(Long::parseLong)
                .orElse(0L);
        fault.confirm(delayed > 0, (delayed > 0 ? delayed + " " : "") + "fsyncs were delayed");
    }

    private void snapshot(Injection fault, String node) {
        long index =
                nodes.answer(node, "snapshot", WITHIN, "").map(Long::parseLong).orElse(0L);
        fault.confirm(index > 0, node + " saved " + (index > 0 ? "index " + index : "a snapshot"));
    }

    // ---- the network

    private void partition(Injection fault, Step step, Targets targets) {
        List<String> side = targets.all().subList(0, step.size());
        fault.action = "cut off " + targets.name(side);
        cut(fault, targets.first(), targets.last(), () -> network.partition(side));
        long commit = highestCommit(side);
        hold(step);
        // Unlike the ping, this also covers links. A side that restarts relearns its commit index.
        if (step.inner() == null && !nodes.areSharded()) {
            fault.confirm(highestCommit(side) <= commit, "that side committed nothing");
        }
        network.heal();
    }

    private long highestCommit(List<String> side) {
        return nodes.statuses(side).values().stream()
                .mapToLong(NodeStatus::commit)
                .max()
                .orElse(0);
    }

    private void oneWay(Injection fault, Step step, Targets targets) {
        String node = targets.first();
        boolean outgoing = step.variant() % 2 == 0;
        fault.action = "block everything " + (outgoing ? "from " : "to ") + targets.name(node);
        cut(fault, node, targets.last(), () -> block(node, outgoing));
        hold(step);
        network.heal();
    }

    private void cutLink(Injection fault, Step step, Targets targets) {
        boolean both = step.kind() == ChaosFault.CUT_LINK;
        String from = step.variant() % 2 == 0 ? targets.first() : targets.last();
        String to = step.variant() % 2 == 0 ? targets.last() : targets.first();
        fault.action =
                "cut the link from " + targets.name(from) + " to " + targets.name(to) + (both ? " and back" : "");
        cut(fault, from, to, () -> {
            network.block(from, to);
            if (both) {
                network.block(to, from);
            }
        });
        hold(step);
        network.heal();
    }

    private void slowLink(Injection fault, Step step, Targets targets) {
        String one = targets.first();
        String other = targets.last();
        long rate = (32L + step.variant()) << 10;
        fault.action = "limit the link between " + targets.name(one) + " and " + targets.name(other) + " to "
                + (rate >> 10) + " KiB/s";
        nodes.await(WITHIN, () -> ping(one, other, SILENCE).isPresent());
        network.throttle(one, other, rate);
        network.throttle(other, one, rate);
        long expected = 2_000L * ChaosNode.LARGE_PING_BYTES / rate;
        long trip = nodes.answer(one, "large-ping", WITHIN, other)
                .map(Long::parseLong)
                .orElse(0L);
        fault.confirm(trip >= expected, "a large ping took " + Math.max(trip, expected) + " ms");
        hold(step);
        network.heal();
    }

    private void block(String node, boolean outgoing) {
        for (String other : nodes.others(List.of(node))) {
            network.block(outgoing ? node : other, outgoing ? other : node);
        }
    }

    /** Applies a rule, and confirms that it stops pings that were answered before. */
    private void cut(Injection fault, String from, String to, Runnable rule) {
        boolean connected = nodes.await(WITHIN, () -> ping(from, to, SILENCE).isPresent());
        rule.run();
        fault.confirm(connected && ping(from, to, SILENCE).isEmpty(), "pings from " + from + " to " + to + " stopped");
    }

    private Optional<Long> ping(String from, String to, Duration timeout) {
        return nodes.answer(from, "ping", timeout, to).map(Long::parseLong);
    }

    private void delay(Injection fault, Step step, Targets targets) {
        long delay = 20 + 3L * step.variant();
        fault.action = "delay all traffic by " + delay + " ms";
        nodes.await(WITHIN, () -> ping(targets.first(), targets.last(), SILENCE).isPresent());
        network.delay(Duration.ofMillis(delay));
        long trip = ping(targets.first(), targets.last(), WITHIN).orElse(0L);
        fault.confirm(trip >= 2 * delay, "a round trip took " + Math.max(trip, 2 * delay) + " ms");
        hold(step);
        network.heal();
    }

    /**
     * A leader that is simply cut off steps down at about the time that its successor is elected. One that still gets
     * late replies believes in its quorum for as long as they are late. The delay rises in steps that are well below
     * the election timeout, so that it notices no gap.
     */
    private void depose(Injection fault, Targets targets) {
        String leader = targets.first();
        fault.action = "delay everything to " + targets.name(leader) + ", then block everything from it";
        for (int delay = 200; delay <= 1_600; delay += 200) {
            for (String other : targets.rest()) {
                network.delay(other, leader, Duration.ofMillis(delay));
            }
            nodes.pass(Duration.ofMillis(300));
        }
        block(leader, true);
        fault.confirm(awaitLeader(targets.rest()), "the others elected a leader");
        if (nodes.leader(List.of(leader)).isPresent()) {
            fault.confirm(true, leader + " still led at that time");
        }
        nodes.pass(Duration.ofSeconds(1));
        network.heal();
    }

    private boolean awaitLeader(List<String> among) {
        return nodes.await(WITHIN, () -> nodes.leader(among).isPresent());
    }

    /**
     * A full restart also ends all clients, so no retry spans it. Here a client's node survives but hears nothing. Its
     * commands are applied and included in a snapshot, and it retries them after a replica has started from that.
     */
    private void lostReply(Injection fault, Targets targets) {
        String victim = targets.killable().get(0);
        String deaf = targets.last();
        fault.action = "block everything to " + deaf + ", then snapshot and kill " + targets.name(victim);
        cut(fault, deaf, victim, () -> {
            block(deaf, false);
            var _ = clients.command(deaf, Clients.LONG);
        });
        snapshot(fault, victim);
        kill(fault, List.of(victim));
        nodes.start(List.of(victim));
        awaitLeader(nodes.others(List.of(deaf)));
        network.heal();
    }

    // ---- members

    private void membership(Injection fault, Step step, Targets targets) {
        String node = targets.first();
        fault.action = "remove " + targets.name(node) + " and add it again";
        // An inner fault hits the change in progress. The first attempt must end before the node is added again.
        CompletableFuture<String> first = nodes.ask(targets.last(), "remove", ATTEMPT, node);
        hold(step);
        String fewer = nodes.answer(first, ATTEMPT).orElseGet(() -> change(targets.last(), "remove", node));
        fault.confirm(!fewer.contains(node), "the voters were " + fewer);
        String all = change(targets.last(), "add", node);
        fault.confirm(all.contains(node), "then " + all);
    }

    /** An inner fault hits the moves in progress. The recovery then waits for the moves back. */
    private void drain(Injection fault, Step step, Targets targets) {
        String node = targets.first();
        fault.action = "drain " + targets.name(node) + " and cancel that";
        var unused = change(targets.last(), "drain", node);
        hold(step);
        if (!nodes.await(
                Nodes.TIMEOUT,
                () -> nodes.answer(targets.last(), "state", ATTEMPT, node).equals(Optional.of("DRAINED")))) {
            throw new Violation(
                    node + " was not drained within " + Nodes.TIMEOUT.toSeconds() + " s." + recovery.explanations());
        }
        fault.confirm(true, "it was drained");
        unused = change(targets.last(), "cancel", node);
    }

    private void wipe(Injection fault, Targets targets) {
        String node = targets.killable().get(0);
        fault.action = "wipe the disk of " + targets.name(node) + " and replace it";
        kill(fault, List.of(node));
        nodes.wipe(node);
        nodes.start(List.of(node));
        if (nodes.areSharded()) {
            return; // The service refills the node.
        }
        fault.confirm(
                nodes.await(
                        WITHIN,
                        () -> nodes.statuses(List.of(node)).values().stream()
                                .anyMatch(status -> status.role() == ReplicaRole.WAITING)),
                "it came back in the role waiting");
        fault.confirm(change(targets.last(), "replace", node).contains(node), "replace made it a voter");
    }

    /** Repeats a membership request until it succeeds, and returns the voters. No other fault holds meanwhile. */
    private String change(String through, String verb, String node) {
        AtomicReference<String> answer = new AtomicReference<>("");
        boolean done = nodes.await(Nodes.TIMEOUT, () -> {
            CompletableFuture<String> attempt = nodes.ask(through, verb, ATTEMPT, node);
            boolean succeeded = nodes.answer(attempt, ATTEMPT).isPresent();
            answer.set(attempt.getNow("no answer"));
            return succeeded;
        });
        if (!done) {
            throw new Violation("The request to " + verb + " " + node + " did not succeed within "
                    + Nodes.TIMEOUT.toSeconds() + " s: " + answer + recovery.explanations());
        }
        return String.valueOf(answer.get());
    }
}
