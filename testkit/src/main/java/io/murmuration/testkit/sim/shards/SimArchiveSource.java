package io.murmuration.testkit.sim.shards;

import io.murmuration.MurmurationException;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.core.election.Election;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimSnapshotReader;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Takes the place of the admin API between an archiver and the replicas' gateways. Not thread-safe. */
final class SimArchiveSource implements ArchiveSource {
    private static final int REQUEST_TIMEOUTS = 2;
    private static final int SNAPSHOT_TIMEOUTS = 4;

    /** Blocks the archiver while the simulation continues. */
    interface Waiting {
        void await(BooleanSupplier done, long nanosMax);
    }

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final Layout layout;
    private final Waiting waiting;
    private final ArchiveCounts counts;
    private final SimRandom random;

    /** Each replica that has served. */
    private final Set<SimNode> served = new HashSet<>();

    private boolean follows;
    private boolean overtaken;

    SimArchiveSource(ServiceSimulation simulation, Layout layout, Waiting waiting, ArchiveCounts counts) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.layout = layout;
        this.waiting = waiting;
        this.counts = counts;
        this.random = engine.random("archive requests");
    }

    @Override
    public Survey survey() throws Unavailable {
        travel();
        List<Replica> replicas = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        List<String> groups = layout.groups();
        long clock = 0;
        for (SimProcess process : simulation.nodes()) {
            if (!process.isUp() || isLost()) {
                failures.add(process.name() + " does not answer.");
                continue;
            }
            clock = Math.max(clock, process.first().wallMillis());
            for (SimNode node : process.host.nodes()) {
                String group = node.group().name();
                if (groups.contains(group) && process.groups().replica(group) != null) {
                    Election election = node.election();
                    boolean serves =
                            election != null && election.view(node.nanos()).leader() != null;
                    replicas.add(new Replica(process.name(), group, serves, node.leads()));
                    counts.addIf(serves && served.add(node) && follows && isAdded(node), Counted.MOVES);
                }
            }
        }
        if (failures.size() == simulation.nodes().size()) {
            throw new Unavailable("No node answers.");
        }
        return new Survey(layout, replicas, failures, Instant.ofEpochMilli(clock));
    }

    private boolean isAdded(SimNode node) {
        return node.place() > 0
                && served.stream()
                                .filter(other -> other.place() == node.place())
                                .count()
                        > simulation.service().replicationFactor();
    }

    @Override
    public Position position(Replica replica) throws Unavailable {
        return ask(replica, gateway -> gateway.archive().position(requestTimeout()));
    }

    @Override
    public Batch read(Replica replica, long after, boolean large) throws Unavailable {
        Batch batch = ask(replica, gateway -> gateway.archive().read(after, large, requestTimeout()));
        overtaken |= batch.base() > after;
        return batch;
    }

    @Override
    public void pin(String node, Pins pins) throws Unavailable {
        layout.logs().stream()
                .map(pins.indices()::get)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(index -> countEnd(index == Long.MAX_VALUE));
        SimProcess process = simulation.process(node);
        var _ = ask(process, () -> {
            for (String group : layout.groups()) {
                if (process.groups().replica(group) instanceof GatewayReplica<?> gateway) {
                    gateway.archive().pin(pins);
                }
            }
            return CompletableFuture.completedFuture(true);
        });
    }

    /** An archiver releases its pins when it ends a timeline. */
    private void countEnd(boolean released) {
        if (released && follows) {
            counts.add(Counted.TIMELINES);
            counts.addIf(overtaken, Counted.GAPS);
        }
        follows = !released;
        overtaken = false;
    }

    /** The simulator has no actor that exports snapshots, so this reads the disk. */
    @Override
    public Download backup(Replica replica, Path file) throws Unavailable, IOException {
        SimProcess process = simulation.process(replica.node());
        SimNode node = process.host.nodes().stream()
                .filter(each -> each.group().name().equals(replica.group()))
                .findFirst()
                .orElseThrow();
        long instance = node.instanceOf(ActorKind.SNAPSHOTS);
        long index = ask(
                        replica,
                        gateway -> gateway.readIndexed(state -> true, requestTimeout())
                                .whenComplete((read, failure) -> gateway.admin().requestSnapshot()))
                .index();
        BooleanSupplier stopped = () -> node.instanceOf(ActorKind.SNAPSHOTS) != instance;
        BooleanSupplier stored = () -> node.disk().snapshots().ceilingKey(index) != null;
        waiting.await(() -> stopped.getAsBoolean() || stored.getAsBoolean(), SNAPSHOT_TIMEOUTS * simulation.timeout());
        if (stopped.getAsBoolean() || !stored.getAsBoolean()) {
            throw new Unavailable(node.label() + " has stored no snapshot.");
        }
        long began = node.host().process();
        SnapshotsMessage.Exported backup = export(node);
        Files.write(file, backup.file().joined());
        Mark reached = position(replica).mark();
        if (node.host().process() != began) {
            throw new Unavailable(node.name() + " has restarted.");
        }
        return new Download(backup.info(), reached);
    }

    private static SnapshotsMessage.Exported export(SimNode node) {
        UUID group = Objects.requireNonNull(node.groupId());
        SimCodec codec = node.group().codec();
        Blocks bytes = Objects.requireNonNull(node.disk().newestSnapshot());
        Snapshot head = (Snapshot) codec.snapshot(
                node.place() == 0 ? bytes : TableEnvelope.of(bytes).head());
        if (node.place() > 0) {
            bytes = SimBackups.toProduction(new SimSnapshotReader(node, group, Members.NONE).exported(bytes), codec);
        }
        SnapshotId id = new SnapshotId(new Peer(node.name(), group), head.last().index(), bytes.checksum());
        return BackupFormat.write(
                node.group().name(), group, new Held(id, head.last(), bytes.size()), bytes, node.wallMillis());
    }

    private <T> T ask(Replica replica, Function<GatewayReplica<?>, CompletionStage<T>> request) throws Unavailable {
        SimProcess process = simulation.process(replica.node());
        return ask(
                process,
                () -> process.groups().replica(replica.group()) instanceof GatewayReplica<?> gateway
                        ? request.apply(gateway)
                        : CompletableFuture.failedFuture(new Unavailable(replica.node() + " has no such replica.")));
    }

    /** A request that has timed out may still be performed. */
    private <T> T ask(SimProcess process, Supplier<CompletionStage<T>> request) throws Unavailable {
        travel();
        if (!process.isUp() || isLost()) {
            throw new Unavailable(process.name() + " cannot be reached.");
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        engine.later(process.first(), ActorKind.CALLER, 0, "", () -> {
            var _ = request.get().whenComplete((value, failure) -> {
                if (failure == null) {
                    answer.complete(value);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        });
        waiting.await(() -> answer.isDone() || !process.isUp(), (REQUEST_TIMEOUTS + 1) * simulation.timeout());
        if (!answer.isDone() || isLost()) {
            throw new Unavailable(process.name() + " has not answered.");
        }
        try {
            return answer.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof MurmurationException || failed.getCause() instanceof Unavailable) {
                throw new Unavailable(process.name() + " has refused.");
            }
            throw failed;
        }
    }

    /** Some requests are slow, so that the indices of a checkpoint are far from a consistent cut. */
    private void travel() {
        boolean slow = !engine.isCalm() && random.chance(0.05);
        waiting.await(() -> false, random.around(slow ? simulation.timeout() / 4 : simulation.profile().hop));
    }

    private boolean isLost() {
        return !engine.isCalm() && random.chance(simulation.profile().loss / 4);
    }

    private Duration requestTimeout() {
        return Duration.ofNanos(REQUEST_TIMEOUTS * simulation.timeout());
    }
}
