package io.murmuration.testkit.sim.availability;

import io.murmuration.Status;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.ReadyRule;
import io.murmuration.actor.status.StopRule;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Compares the production rules of {@code /ready} and {@code ok-to-stop} with the simulated faults, once these have
 * lasted long enough to be noticed. It leaves out the cases that depend on the speed of a link. Not thread-safe.
 */
final class HealthChecker {
    /** A little more than the longest probe takes. */
    private static final long ANSWER_NANOS = Duration.ofMillis(1_700).toNanos();

    private final SimEngine engine;
    private final Deployment deployment;
    private final List<ManagementPort> running;

    /** A replica, with its status at the time of the poll. */
    private record Polled(int place, Status status, boolean needed) {}

    HealthChecker(SimEngine engine, Deployment deployment, int hosts) {
        this.engine = engine;
        this.deployment = deployment;
        this.running = IntStream.range(0, hosts)
                .mapToObj(host -> new ManagementPort(engine, deployment, host))
                .filter(port -> port.first().up())
                .toList();
    }

    void check() {
        running.forEach(this::poll);
        List<Supplier<NodeReport>> asked =
                running.stream().map(port -> port.report(true)).toList();
        long until = engine.now() + ANSWER_NANOS;
        List<NodeReport> reports;
        do {
            engine.runFor(ANSWER_NANOS / 10);
            reports = asked.stream().map(Supplier::get).toList();
        } while (engine.now() < until && !reports.stream().allMatch(HealthChecker::isComplete));
        if (reports.stream().allMatch(HealthChecker::isComplete)) {
            checkStops(reports);
        }
    }

    private static boolean isComplete(NodeReport report) {
        return report.replicas().stream().allMatch(replica -> report.reaches().containsKey(replica.group()));
    }

    /** Judges only a node whose replicas were in the same condition just before and just after the poll's statuses. */
    private void poll(ManagementPort port) {
        CompletableFuture<Optional<Boolean>> before = expectation(port);
        CompletableFuture<Boolean> answer = port.ready();
        var _ = before.thenCombine(expectation(port), (first, second) -> first.filter(any -> first.equals(second)))
                .thenAcceptBoth(
                        answer,
                        (expected, ready) -> engine.checked(() -> {
                            if (!engine.isCalm() && !expected.orElse(ready).equals(ready)) {
                                throw wrong(port.first().name(), ready);
                            }
                        }));
    }

    private static Violation wrong(String node, boolean ready) {
        return Invariant.READINESS.violatedBy(
                ready
                        ? node + " is ready, although it is cut off or has a replica that is catching up."
                        : node + " is not ready, although it serves each of its groups that has a quorum.");
    }

    private CompletableFuture<Optional<Boolean>> expectation(ManagementPort port) {
        List<ReadyRule.Service> services = deployment.services(port.host());
        List<CompletableFuture<Polled>> all = new ArrayList<>();
        for (SimNode node : port.replicas()) {
            boolean needed = !deployment.isMoving(node) && (services.isEmpty() || node.place() > 0);
            all.add(node.api()
                    .status()
                    .thenApply(status -> new Polled(node.place(), status, needed))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)).thenApply(done -> {
            List<Polled> replicas = all.stream().map(CompletableFuture::join).toList();
            List<Polled> replicated = replicas.stream()
                    .filter(each -> each.needed() && each.status().members().size() > 1)
                    .toList();
            if ((!replicated.isEmpty()
                            && hearsNoNode(port.host())
                            && port.replicas().stream().noneMatch(HealthChecker::knowsALeader))
                    || replicated.stream().anyMatch(this::catchesUp)) {
                return Optional.of(false);
            }
            boolean useful = services.stream().noneMatch(ReadyRule.Service::blocked)
                    && replicated.stream().anyMatch(HealthChecker::serves);
            return useful && replicas.stream().allMatch(each -> serves(each) || hasLostItsQuorum(each))
                    ? Optional.of(true)
                    : Optional.empty();
        });
    }

    private boolean hearsNoNode(int host) {
        return running.stream()
                .allMatch(other -> other.host() == host || engine.network().isCut(other.host(), host, engine.now()));
    }

    /** Heartbeats that were queued on a slow link arrive long after it was cut. */
    private static boolean knowsALeader(SimNode node) {
        return node.statusParts().stream()
                .anyMatch(part -> part instanceof StatusPart.OfElection election
                        && election.view().leader() != null);
    }

    private static boolean serves(Polled replica) {
        return replica.status().leader() != null && replica.status().problem() == null;
    }

    /** Whether it has a problem under a leader that has no reason to step down before it is asked. */
    private boolean catchesUp(Polled replica) {
        Status status = replica.status();
        String leader = status.leader();
        return leader != null
                && status.problem() != null
                && status.members().stream()
                        .filter(voter -> !voter.equals(status.node()))
                        .allMatch(voter -> isLinked(leader, voter)
                                && engine.network()
                                        .isHealthy(
                                                node(leader).number(),
                                                node(voter).number(),
                                                engine.now())
                                && !engine.disks().isSlow(node(voter), engine.now()))
                && !leader.equals(status.node());
    }

    private boolean hasLostItsQuorum(Polled replica) {
        Status status = replica.status();
        return status.replicaRole().votes()
                && status.leader() == null
                && deployment.groups().get(replica.place()).nodes().stream().noneMatch(HealthChecker::knowsALeader)
                && status.outgoing().isEmpty()
                && !canElect(status.members(), "");
    }

    private void checkStops(List<NodeReport> reports) {
        StopRule.Survey survey = new StopRule.Survey(reports, 0, 0, Map.of());
        for (NodeReport report : reports) {
            List<StopRule.Blocker> blockers = StopRule.blockers(report.node(), survey, Set.of());
            for (NodeReport.ReplicaReport replica : report.replicas()) {
                if (report.node().equals(replica.leader())
                        && replica.outgoing().isEmpty()
                        && replica.voters().contains(report.node())
                        && blockers.stream()
                                .noneMatch(blocker -> replica.group().equals(blocker.group()))
                        && !canElect(replica.voters(), report.node())) {
                    throw Invariant.SAFE_STOP.violatedBy(
                            report.node() + " may stop, although " + replica.group() + " could elect no other leader.");
                }
            }
        }
    }

    private boolean canElect(List<String> voters, String stopped) {
        List<String> rest =
                voters.stream().filter(voter -> !voter.equals(stopped)).toList();
        return rest.stream()
                .anyMatch(one ->
                        rest.stream().filter(other -> isLinked(one, other)).count() > voters.size() / 2);
    }

    private boolean isLinked(String one, String other) {
        int from = node(one).number();
        int to = node(other).number();
        return node(one).up()
                && node(other).up()
                && !engine.network().isCut(from, to, engine.now())
                && !engine.network().isCut(to, from, engine.now());
    }

    private SimNode node(String name) {
        return deployment.groups().get(0).node(name);
    }
}
