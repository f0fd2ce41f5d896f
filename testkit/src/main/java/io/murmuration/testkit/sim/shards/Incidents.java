package io.murmuration.testkit.sim.shards;

import io.murmuration.Replica;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.sharding.ShardAdmin;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What operators do to a running service, rightly or not. Incidents overlap with each other and with all other faults.
 * {@link ServiceRecovery} applies the remedies at the end. Not thread-safe.
 */
final class Incidents {
    private static final int MAP = PlacementMap.PLACEMENT;
    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final Operator operator;
    private final SimRandom random;
    private final long timeout;
    private final Duration requestTimeout;

    /** Increases with a restore of the service and with the end of the faults, which both end every incident. */
    private int era;

    private boolean created;

    /** Whether the placement group is in an incident. Two histories of the map cannot judge each other. */
    private boolean mapIsBusy;

    Incidents(ServiceSimulation simulation, Operator operator, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.operator = operator;
        this.random = random;
        this.timeout = simulation.timeout();
        this.requestTimeout = Duration.ofNanos(10 * timeout);
    }

    void calm() {
        era++;
        operator.stop(simulation.twin(), "it was started by mistake");
    }

    void begin(Fault kind) {
        if (!isCreated()) {
            return;
        }
        int shard = random.nextInt(mapIsBusy ? 0 : MAP, simulation.service().shards());
        SimProcess process = random.pick(simulation.nodes());
        switch (kind) {
            case CHANGE_MEMBERS -> changePlacement(process, shard);
            case RETIREMENT -> shutDown(process);
            case WIPE -> wipe(process);
            case SECOND_PROCESS -> startTwin();
            case LOST_MAJORITY -> loseMajority(shard);
            case RESTORE_FROM_COPY -> rollBack(shard);
            case RESTORE_BACKUP -> backUp(process, random.nextBoolean() ? Math.max(0, shard) : MAP);
            default -> throw new AssertionError(kind + " is not an incident.");
        }
    }

    /** As documented, no node may bootstrap once the service exists. */
    private boolean isCreated() {
        if (!created && groups().allMatch(this::isIntact)) {
            created = true;
            forbidBootstrap();
        }
        return created;
    }

    private void forbidBootstrap() {
        simulation.processes().stream()
                .flatMap(process -> process.host.nodes().stream())
                .forEach(node ->
                        node.configure(new SimNode.Startup(node.startup().initialMembers(), false, "")));
    }

    private IntStream groups() {
        return IntStream.range(MAP, simulation.service().shards());
    }

    /** Whether a group has a leader and no change of members, and all voters store it. */
    private boolean isIntact(int shard) {
        SimNode leader = operator.leader(shard);
        Members members =
                leader == null ? Members.NONE : Operator.log(leader).members().inForce();
        return leader != null
                && Operator.log(leader).commit() == Operator.log(leader).last().index()
                && members.voters().size() == members.everyone().count()
                && members.voters().stream().allMatch(peer -> {
                    SimNode node = simulation.process(peer.node()).node(shard);
                    Recovered journal = Operator.journal(node);
                    return peer.incarnation().equals(journal.incarnation())
                            && journal.members().equals(members);
                });
    }

    private void after(long timeouts, Runnable step) {
        int began = era;
        engine.later(random.between(timeout / 10, timeouts * timeout), "", () -> {
            if (era == began) {
                step.run();
            }
        });
    }

    private void when(BooleanSupplier holds, int tries, Runnable step) {
        if (holds.getAsBoolean()) {
            step.run();
        } else if (tries > 0) {
            after(1, () -> when(holds, tries - 1, step));
        }
    }

    // ---- moves

    private void changePlacement(SimProcess process, int shard) {
        SimNode leader = operator.leader(shard);
        int kind = random.nextInt(4);
        if (kind == 0) {
            operator.note("loses " + process.name() + " for a long time");
            operator.keepDown(process, random.between(10 * timeout, 100 * timeout));
        } else if (kind == 1
                && leader != null
                && simulation.settings("").repairs()
                && groups().allMatch(this::isIntact)) {
            List<String> voters = Operator.names(some(simulation.nodes(), random.nextInt(3, 5)));
            operator.note("sets the members of " + leader.group().name() + " to " + voters);
            Replica<?> replica =
                    simulation.processOf(leader).groups().replica(leader.group().name());
            if (replica != null) {
                var _ = replica.admin().members().set(voters, requestTimeout);
            }
        } else {
            drain(process);
        }
    }

    private void drain(SimProcess process) {
        operator.note("drains " + process.name());
        admin(admin -> admin.drain(process.name(), requestTimeout));
        if (process.isUp()) {
            var _ = process.service().admin().drain(process.name(), requestTimeout);
        }
        after(80, () -> admin(admin -> admin.cancelDrain(process.name(), requestTimeout)));
    }

    private void admin(Consumer<ShardAdmin> request) {
        List<SimProcess> up =
                simulation.nodes().stream().filter(SimProcess::isUp).toList();
        if (!up.isEmpty()) {
            request.accept(random.pick(up).service().admin());
        }
    }

    private void shutDown(SimProcess process) {
        if (process.isUp()) {
            operator.note("shuts " + process.name() + " down");
            var _ = process.stopService().thenRun(() -> engine.later(0, "", () -> operator.restart(process)));
        }
    }

    // ---- lost disks and used names

    private void wipe(SimProcess process) {
        boolean tolerated = groups().allMatch(shard -> {
            SimNode leader = operator.leader(shard);
            return leader != null
                    && isIntact(shard)
                    && Operator.log(leader).members().inForce().voters().size() >= 3;
        });
        if (tolerated && !simulation.twin().isUp()) {
            operator.note("replaces the disk of " + process.name());
            operator.restart(process);
            simulation.checker().wiped(process);
            process.host.wipe();
        }
    }

    private void startTwin() {
        SimProcess twin = simulation.twin();
        SimProcess first = simulation.process(twin.name());
        if (!twin.isUp() && first.isUp() && first.since < engine.now()) {
            operator.note("starts a second " + twin.name());
            twin.host.wipe();
            operator.start(twin);
            watchTwin(first, engine.now(), engine.now() + random.between(10 * timeout, 70 * timeout));
        }
    }

    /**
     * After 10 T without the first process, the second one cannot be told from the replacement of a lost disk.
     *
     * @param seenAt when the first one had last been up for more than an agent's round
     */
    private void watchTwin(SimProcess first, long seenAt, long until) {
        SimProcess twin = simulation.twin();
        for (SimNode node : twin.host.nodes()) {
            if (Operator.journal(node).group() != null) {
                throw Invariant.NAMESAKE_KEEPS_REPLICAS.violatedBy("A second " + node.label() + " was admitted.");
            }
        }
        long seen = first.isUp() && engine.now() - first.since > 3 * timeout ? engine.now() : seenAt;
        boolean away = engine.now() - seen > 6 * timeout;
        boolean unseen = first.since < twin.since || engine.now() - twin.since > 2 * timeout;
        if (away || engine.now() > until || !twin.isUp() || (!unseen && !first.isUp())) {
            operator.note("stops the second " + twin.name());
            operator.stop(twin, "it was started by mistake");
        } else {
            after(1, () -> watchTwin(first, seen, until));
        }
    }

    // ---- recovery

    /** The survivor is often a leader that was cut off, and so has entries that the others have replaced. */
    private void loseMajority(int shard) {
        SimNode leader = operator.leader(shard);
        if (leader == null || (shard == MAP && !isIntact(MAP))) {
            return;
        }
        mapIsBusy |= shard == MAP;
        SimProcess survivor = random.nextBoolean() || shard == MAP
                ? simulation.processOf(leader)
                : random.pick(operator.holders(shard).isEmpty() ? simulation.nodes() : operator.holders(shard));
        long alone = random.between(timeout, 8 * timeout);
        operator.cutOff(List.of(survivor), alone);
        int began = era;
        engine.later(alone, "", () -> {
            if (era == began && operator.holders(shard).contains(survivor)) {
                recover(survivor, shard);
            }
        });
    }

    private void recover(SimProcess survivor, int shard) {
        List<SimProcess> lost = operator.holders(shard).stream()
                .filter(process -> process != survivor)
                .toList();
        boolean leaves = random.nextBoolean();
        long away = random.between((leaves ? 40 : 4) * timeout, 60 * timeout);
        int how = random.nextInt(4);
        operator.note(List.of("is cut off from ", "is cut off from ", "has lost ", "has lost the disks of ")
                        .get(how) + Operator.names(lost) + " for " + away / timeout + " T");
        if (how < 2) {
            operator.cutOff(lost, away);
        }
        for (SimProcess process : how < 2 ? List.<SimProcess>of() : lost) {
            operator.keepDown(process, how == 2 ? away : 0);
            if (how == 3) {
                process.node(shard).disk().wipe();
            }
        }
        operator.restart(survivor);
        // Other groups lose their majority to the same event, and are recovered with this one.
        boolean all = how < 3 && random.nextBoolean();
        // A script may run the same command on a second survivor.
        SimProcess second = how < 3 && away % 4 == 0 && !lost.isEmpty() ? lost.get(0) : null;
        for (int each : groups().toArray()) {
            boolean too = all && (each != MAP || !mapIsBusy);
            if ((each == shard || too) && operator.holders(each).contains(survivor)) {
                mapIsBusy |= each == MAP;
                operator.recover(survivor, each);
                if (second != null && operator.holders(each).contains(second)) {
                    operator.recover(second, each);
                }
            }
        }
        if (leaves) {
            // A recovered map first has to learn of the other nodes.
            after(8, () -> drain(survivor));
            after(24, () -> drain(survivor));
        }
    }

    // ---- copies and backups

    /** Puts back copies of one group's data, on all nodes or on some. The latter can fork its log. */
    private void rollBack(int shard) {
        mapIsBusy |= shard == MAP;
        List<SimDisk.Copy> copies = operator.replicas(shard).stream()
                .map(node -> node.disk().copy())
                .toList();
        List<SimProcess> then = operator.holders(shard);
        after(30, () -> {
            boolean moved = !then.equals(operator.holders(shard));
            List<SimProcess> nodes = random.nextBoolean() || (shard == MAP && moved) || then.isEmpty()
                    ? simulation.nodes()
                    : some(then, random.nextInt(1, then.size() + 1));
            operator.note(
                    "puts back copies of " + nodes.get(0).node(shard).group().name() + " on " + Operator.names(nodes)
                            + "; its holders were " + Operator.names(then));
            simulation.checker().rewrites(shard, true);
            for (SimProcess process : nodes) {
                SimDisk disk = process.node(shard).disk();
                SimDisk.Copy copy = copies.get(process.first().number());
                // A node that has never had the group keeps running, with what it has read from it.
                if (!copy.records().isEmpty() || disk.durable() + disk.unsynced() > 0) {
                    operator.restart(process);
                    disk.restore(copy);
                }
            }
            List<SimProcess> others = operator.holders(shard).stream()
                    .filter(process -> !nodes.contains(process))
                    .toList();
            if (!others.isEmpty() && random.nextBoolean()) {
                operator.cutOff(others, random.between(4 * timeout, 30 * timeout));
            }
        });
    }

    /** Backs up the whole service as the tool does. Later it is restored, or only the given shard. */
    private void backUp(SimProcess process, int only) {
        if (!process.isUp()) {
            return;
        }
        int began = era;
        UUID id = random.uuid();
        ShardAdmin admin = process.service().admin();
        Map<Integer, Operator.Backup> files = new TreeMap<>();
        Runnable resume = () -> {
            var _ = admin.resumeDeliveries(id, requestTimeout).thenAccept(broken -> {
                if (broken.isEmpty() && era == began) {
                    after(20, () -> restore(files, only));
                }
            });
        };
        var _ = admin.pauseDeliveries(id, requestTimeout.multipliedBy(2), requestTimeout)
                .thenRun(() -> download(MAP, files, () -> when(process::isUp, 0, resume)));
    }

    private void download(int shard, Map<Integer, Operator.Backup> files, Runnable done) {
        if (shard == simulation.service().shards()) {
            done.run();
            return;
        }
        SimNode node = operator.leader(shard);
        Replica<?> replica = node == null
                ? null
                : simulation.processOf(node).groups().replica(node.group().name());
        if (node == null || replica == null) {
            return;
        }
        var _ = replica.readIndexed(state -> true, requestTimeout).thenAccept(read -> {
            replica.admin().requestSnapshot();
            when(() -> covers(operator.backup(node), read.index()), 10, () -> {
                files.put(shard, Objects.requireNonNull(operator.backup(node)));
                download(shard + 1, files, done);
            });
        });
    }

    private static boolean covers(Operator.@Nullable Backup backup, long index) {
        return backup != null && backup.content().last().index() >= index;
    }

    void restoreService(Map<Integer, Operator.Backup> files) {
        forbidBootstrap();
        restore(files, MAP);
    }

    private void restore(Map<Integer, Operator.Backup> files, int only) {
        operator.note("restores " + (only == MAP ? "the service" : "shard " + only));
        if (only == MAP) {
            calm();
            mapIsBusy = false;
        }
        simulation.nodes().forEach(operator::restart);
        files.forEach((shard, backup) -> {
            if (only == MAP || shard == only) {
                operator.replicas(shard).forEach(node -> node.disk().wipe());
                int count = shard == MAP ? 3 : simulation.service().replicationFactor();
                operator.restore(backup, some(simulation.nodes(), count), shard);
                simulation.checker().rewrites(shard, only != MAP);
            }
        });
    }

    private List<SimProcess> some(List<SimProcess> from, int count) {
        List<SimProcess> shuffled = new ArrayList<>(from);
        Collections.shuffle(shuffled, new Random(random.nextLong()));
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }
}
