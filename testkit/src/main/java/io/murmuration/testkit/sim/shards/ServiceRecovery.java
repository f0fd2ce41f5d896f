package io.murmuration.testkit.sim.shards;

import io.murmuration.Replica;
import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.testkit.sim.disk.SimTableDisk;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.IndexChecks;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.shards.TracedService.Parcel;
import io.murmuration.testkit.sim.shards.TracedService.Traced;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a service recovers once the faults have ended. The operator helps only as the documentation says, and
 * only with groups whose history an incident has rewritten. Not thread-safe.
 */
final class ServiceRecovery {
    /** In election timeouts: the time for a node to halt a replica of another history, and for clients to follow. */
    private static final int FENCING = 160;

    /** In election timeouts: how long an operator waits for a group before applying a remedy. */
    private static final int REMEDY_AFTER = 50;

    /** Several of the longest backoffs of a move or an effect. */
    private static final Duration SETTLING = Duration.ofMinutes(6);

    /** Long enough for several calls of each caller. */
    private static final Duration LATE_CALLS = Duration.ofSeconds(5);

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final Operator operator;
    private final long timeout;
    private final int shards;

    /** By group: when it last had a leader or a remedy. */
    private final long[] servedAt;

    private final Map<SimNode, Long> behindSince = new HashMap<>();
    private long remediedAt;
    private boolean erasesHalted;

    ServiceRecovery(ServiceSimulation simulation, Operator operator) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.operator = operator;
        this.timeout = simulation.timeout();
        this.shards = simulation.service().shards();
        this.servedAt = new long[shards + 1];
        Arrays.fill(servedAt, engine.now());
    }

    void demand() {
        engine.runUntil(Math.max(engine.now(), engine.network().lastArrival()));
        simulation.clients().close();
        await(Invariant.LIVENESS, FENCING * timeout, this::whyNotServing);
        await(Invariant.ONE_HISTORY, FENCING * timeout, this::whyNotOneHistory);
        await(Invariant.LIVENESS, FENCING * timeout, this::whyNotReachable);
        if (simulation.checker().hasAppliedNothing()) {
            // A short run ends before the service has started, and its checks would see only the initial states.
            simulation.clients().reopen();
            engine.runFor(LATE_CALLS.toNanos());
            simulation.clients().close();
            await(Invariant.LIVENESS, FENCING * timeout, this::whyNotServing);
        }
        erasesHalted = true;
        await(Invariant.PLACEMENT_SETTLES, settling(), this::whyNotSettled);
        await(Invariant.LIVENESS, settling(), this::whyNotDrained);
        List<Traced> states = states();
        List<Parcel> lost = simulation.checker().undelivered(states);
        if (!lost.isEmpty()) {
            throw Invariant.SENT_ONCE.violatedBy("No command is pending, but shard "
                    + lost.get(0).shard() + " has not applied " + lost.get(0).command() + ".");
        }
        simulation.checker().requireConsistent(states);
        simulation.clients().requireHonest(states);
        await(Invariant.PLACEMENT_SETTLES, settling(), this::whyNotAtRest);
        if (simulation.service().machine().options().entities()) {
            await(Invariant.LIVENESS, settling(), this::whyNotIndexed);
        }
        groups().boxed().flatMap(shard -> operator.replicas(shard).stream()).forEach(this::requireNoLeak);
    }

    private @Nullable String whyNotIndexed() {
        return groups().boxed()
                .flatMap(shard -> operator.replicas(shard).stream())
                .filter(node -> node.machine() != null)
                .flatMap(node -> Stream.ofNullable(IndexChecks.whyUnsettled(node)))
                .findFirst()
                .orElse(null);
    }

    private void requireNoLeak(SimNode node) {
        await(Invariant.TABLE_BOUNDED, SimTableDisk.RELEASE_TIMEOUTS * timeout, () -> {
            String leak = node.disk().tables().leak(node.groupId() != null);
            return leak == null ? null : node.label() + " keeps " + leak;
        });
    }

    private long settling() {
        return Math.max(SETTLING.toNanos(), 4 * FENCING * timeout);
    }

    /** The time starts again with each remedy. */
    private void await(Invariant invariant, long nanos, Supplier<@Nullable String> whyNot) {
        long began = engine.now();
        for (String why = whyNot.get(); why != null; why = whyNot.get()) {
            if (engine.now() - Math.max(began, remediedAt) > nanos || engine.now() - began > 10 * nanos) {
                throw invariant.violatedBy(why + " " + (engine.now() - began) / timeout + " T later." + replicas());
            }
            attend();
        }
    }

    /** Lets two election timeouts pass, and applies the remedies that are due. */
    void attend() {
        engine.runFor(2 * timeout);
        groups().forEach(this::remedy);
    }

    private IntStream groups() {
        return IntStream.range(PlacementMap.PLACEMENT, shards);
    }

    private String nameOf(int shard) {
        return simulation.nodes().get(0).node(shard).group().name();
    }

    private String replicas() {
        StringBuilder text = new StringBuilder();
        groups().boxed().flatMap(shard -> operator.replicas(shard).stream()).forEach(node -> {
            Recovered journal = Operator.journal(node);
            HaltedReplica halted = node.halted();
            if (journal.group() != null || node.groupId() != null) {
                text.append(System.lineSeparator())
                        .append("    ")
                        .append(node.group().name());
                text.append(' ')
                        .append(EventFormatter.of(
                                journal.group() + " " + journal.members().bare()));
                text.append(" on ").append(EventFormatter.of(node, engine.now()));
                text.append(
                        halted == null
                                ? ""
                                : ", halted: " + halted.halt().getClass().getSimpleName());
            }
        });
        SimNode leader = operator.leader(PlacementMap.PLACEMENT);
        if (leader != null && Objects.requireNonNull(leader.machine()).state() instanceof PlacementMap map) {
            Stream.concat(map.shards().values().stream(), map.nodes().values().stream())
                    .forEach(entry -> text.append(System.lineSeparator())
                            .append("    map: ")
                            .append(entry));
        }
        return text.toString();
    }

    // ---- remedies

    private void remedy(int shard) {
        SimNode leader = operator.leader(shard);
        if (leader != null) {
            servedAt[shard + 1] = engine.now();
            if (shard == PlacementMap.PLACEMENT) {
                eraseGrownRival(leader);
            }
            if (simulation.checker().isRewritten(shard)) {
                operator.replicas(shard).forEach(node -> eraseIfLeftBehind(node, leader));
            }
            if (erasesHalted) {
                operator.replicas(shard).stream()
                        .filter(node -> node.halted() != null || holdsUnusedBackup(node, leader))
                        .forEach(operator::erase);
                operator.replicas(shard).stream().filter(SimNode::diverged).forEach(operator::reseed);
                replaceLost(leader, shard);
            }
        } else if (simulation.checker().isRewritten(shard)
                && engine.now() - servedAt[shard + 1] > REMEDY_AFTER * timeout) {
            servedAt[shard + 1] = engine.now();
            remediedAt = engine.now();
            SimNode best = operator.holders(shard).stream()
                    .map(process -> process.node(shard))
                    .max(Comparator.comparingLong(
                            node -> Operator.journal(node).last().index()))
                    .orElseThrow(() -> Invariant.LIVENESS.violatedBy("No node has kept " + nameOf(shard) + "."));
            HaltedReplica halt = best.halted();
            if (halt != null && halt.halt() instanceof Halt.Fork && halt.mayResume()) {
                simulation.checker().rewrites(shard, true);
                operator.keepHistory(best);
            } else {
                operator.recover(simulation.processOf(best), shard);
            }
        }
    }

    /** Two recoveries of the map that have both grown only report each other, and the operator gives one up. */
    private void eraseGrownRival(SimNode leader) {
        List<SimNode> replicas = operator.replicas(PlacementMap.PLACEMENT);
        for (SimNode rival : replicas) {
            if (rival.leads()
                    && Stream.of(leader, rival)
                            .allMatch(node -> members(node).voters().size() > 1)
                    && members(rival)
                            .predecessors()
                            .groups()
                            .equals(members(leader).predecessors().groups())
                    && leader.notices().otherGroups().stream()
                            .anyMatch(each -> each.node().equals(rival.name()))) {
                remediedAt = engine.now();
                replicas.stream()
                        .filter(node -> Objects.equals(node.groupId(), rival.groupId()))
                        .toList()
                        .forEach(operator::erase);
                return;
            }
        }
    }

    /** The other members of its restore were replaced by copies of another group. */
    private static boolean holdsUnusedBackup(SimNode node, SimNode leader) {
        Recovered journal = Operator.journal(node);
        return journal.group() == null
                && journal.metadata().restored() != null
                && !members(leader).contains(Objects.requireNonNull(node.self()));
    }

    /** A leader does not replicate to a copy that has forgotten what it acknowledged, or has an earlier incarnation. */
    private void eraseIfLeftBehind(SimNode node, SimNode leader) {
        ReplicatedLog log = node.log();
        if (log == null
                || !members(leader).votingNodes().contains(node.name())
                || !Objects.equals(node.groupId(), leader.groupId())
                || log.last().index() >= Operator.log(leader).commit()) {
            behindSince.remove(node);
        } else if (engine.now() - behindSince.computeIfAbsent(node, first -> engine.now()) > REMEDY_AFTER * timeout) {
            behindSince.remove(node);
            remediedAt = engine.now();
            operator.erase(node);
        }
    }

    /** With {@code murmuration.replace-lost = manual}. */
    private void replaceLost(SimNode leader, int shard) {
        Replica<?> replica = simulation.processOf(leader).groups().replica(nameOf(shard));
        if (simulation.settings("").repairs() || replica == null) {
            return;
        }
        members(leader).voters().stream()
                .filter(peer ->
                        !peer.equals(simulation.process(peer.node()).node(shard).self()))
                .findFirst()
                .ifPresent(peer -> {
                    simulation.checker().replaces(simulation.process(peer.node()));
                    var _ = replica.admin().members().replace(peer.node(), Duration.ofNanos(2 * timeout));
                });
    }

    private static Members members(SimNode node) {
        return Operator.log(node).members().inForce();
    }

    // ---- conditions

    private @Nullable String whyNotServing() {
        if (!simulation.clients().isIdle()) {
            return "Calls are still in flight";
        }
        return groups().filter(shard -> operator.leader(shard) == null)
                .mapToObj(shard -> nameOf(shard) + " has no leader")
                .findFirst()
                .orElse(null);
    }

    /** A leader that no quorum follows steps down within an election timeout. */
    private @Nullable String whyNotOneHistory() {
        for (int shard : groups().toArray()) {
            List<String> leaders = operator.replicas(shard).stream()
                    .filter(SimNode::leads)
                    .map(SimNode::name)
                    .toList();
            if (leaders.size() != 1) {
                return nameOf(shard) + " has the leaders " + leaders;
            }
        }
        return null;
    }

    /** Every node must reach the one history of every group, also past a halted or diverged replica. */
    private @Nullable String whyNotReachable() {
        for (int shard = 0; shard < shards; shard++) {
            SimNode leader = operator.leader(shard);
            if (leader == null || !simulation.nodes().stream().allMatch(SimProcess::isUp)) {
                return nameOf(shard) + " has no leader, or a node is down";
            }
            History floor = stateOf(leader).history();
            List<ServiceClients.Request> reads = new ArrayList<>();
            for (SimProcess process : simulation.nodes()) {
                reads.add(simulation.clients().read(process, shard));
            }
            while (!simulation.clients().isIdle()) {
                engine.runFor(timeout / 10);
            }
            for (ServiceClients.Request read : reads) {
                if (read.answer == null || !read.answer.history().startsWith(floor)) {
                    return read + " ends with " + (read.answer == null ? read.reason : "another history");
                }
            }
        }
        Duration requestTimeout = Duration.ofNanos(10 * timeout);
        for (SimProcess process : simulation.nodes()) {
            if (!process.isUp() || result(process.service().admin().placement(requestTimeout)) == null) {
                return process.name() + " cannot read the map";
            }
        }
        return whyNotOneHistory();
    }

    private <T> @Nullable T result(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.exceptionally(failure -> null).toCompletableFuture();
        for (int waited = 0; waited < 200 && !result.isDone(); waited++) {
            engine.runFor(timeout / 10);
        }
        return result.getNow(null);
    }

    private @Nullable String whyNotSettled() {
        SimProcess first = simulation.nodes().get(0);
        Duration requestTimeout = Duration.ofNanos(10 * timeout);
        Placement placement = first.isUp() ? result(first.service().admin().placement(requestTimeout)) : null;
        if (placement == null) {
            return "The map cannot be read";
        }
        for (Placement.Node node : placement.nodes()) {
            if (node.state() == Placement.NodeState.DRAINING && first.isUp()) {
                // It was accepted with the nodes of its time.
                var _ = first.service().admin().cancelDrain(node.name(), requestTimeout);
            }
        }
        if (!placement.balanced()) {
            return "The placement is not balanced (" + placement.why() + ")";
        }
        for (int shard : groups().toArray()) {
            List<String> voters = shard < 0
                    ? placement.placementVoters()
                    : placement.shards().get(shard).voters();
            SimNode leader = operator.leader(shard);
            List<String> holders = Operator.names(operator.holders(shard));
            if (leader == null || !members(leader).votingNodes().equals(voters) || !holders.equals(voters)) {
                return "The map has " + voters + " for " + nameOf(shard) + ", whose data is on " + holders;
            }
        }
        return simulation.nodes().stream()
                .map(process ->
                        process.isUp() ? process.service().admin().local().problem() : "A node is down")
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable String whyNotDrained() {
        for (int shard = 0; shard < shards; shard++) {
            SimNode leader = operator.leader(shard);
            if (leader == null
                    || Objects.requireNonNull(leader.machine()).applied().index()
                            < Operator.log(leader).last().index()) {
                return nameOf(shard) + " is not at rest";
            }
        }

        List<Parcel> waiting = simulation.checker().undelivered(states());
        boolean pending = IntStream.range(0, shards)
                .mapToObj(shard -> Objects.requireNonNull(operator.leader(shard)))
                .anyMatch(leader -> !leader.managed().effects().isEmpty());
        return pending && !waiting.isEmpty()
                ? waiting.size() + " sent commands, such as " + waiting.get(0).command() + ", are not applied"
                : null;
    }

    private @Nullable String whyNotAtRest() {
        SimNode leader = operator.leader(PlacementMap.PLACEMENT);
        long before = leader == null ? -1 : Operator.log(leader).last().index();
        engine.runFor(8 * timeout);
        leader = operator.leader(PlacementMap.PLACEMENT);
        return leader != null && Operator.log(leader).last().index() == before ? null : "The map keeps changing";
    }

    private List<Traced> states() {
        return IntStream.range(0, shards)
                .mapToObj(shard -> stateOf(Objects.requireNonNull(operator.leader(shard))))
                .toList();
    }

    static Traced stateOf(SimNode node) {
        return (Traced) ((ShardState<?>) node.state()).content();
    }
}
