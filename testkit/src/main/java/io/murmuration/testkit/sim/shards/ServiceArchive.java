package io.murmuration.testkit.sim.shards;

import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Snapshot;
import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.NotRestorable;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.SimHolds;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.ArchiveChecker.Checked;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a service with a continuous backup. It restores random times when the faults end, requires that the archive
 * catches up afterwards, and may start the service again from one of the cuts. Not thread-safe.
 */
public final class ServiceArchive {
    /** An fsync costs nothing there. */
    private static final Path MEMORY = Path.of("/dev/shm");

    private static final int RESTORES = 4;

    /** In election timeouts: longer than the archiver's backoff after many gaps. */
    private static final int CATCH_UP = 400;

    /** In election timeouts: how long a healthy shard may refuse or delay all writes. */
    private static final int WRITING = 40;

    /** A scarce disk, for each group of a node. */
    private static final long LOG_BYTES = 2_000;

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final ArchiveCounts counts;
    private final CommittedLogs logs;
    private final Restorer restorer;
    private final ArchiverProcess archiver;
    private final @Nullable SecondArchive second;
    private final Operator operator;
    private final boolean scarce;

    /** The archived shards. A single one stands for a group that is no part of a service. */
    private final List<Integer> shards;

    private ServiceArchive(ServiceSimulation simulation, ArchiveCounts counts, Path root) throws IOException {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = engine.random("archive");
        this.counts = counts;
        this.operator = simulation.operator();
        this.logs = new CommittedLogs(engine);
        this.restorer = new Restorer(simulation, root, counts);
        this.scarce = random.chance(0.1);
        boolean alone = random.chance(0.1);
        int all = simulation.service().shards();
        this.shards = alone
                ? List.of(random.nextInt(all))
                : IntStream.range(0, all).boxed().toList();
        ArchiveSource.Layout layout = new ArchiveSource.Layout(
                alone ? 0 : simulation.service().replicationFactor(),
                shards.stream().map(simulation.service()::groupName).toList(),
                alone ? null : simulation.service().placementGroup());
        long skewMillis = random.pick(List.of(0L, 1L, 1L, 4L)) * simulation.timeout() / FaultProfile.MILLI;
        long startMillis = simulation.twin().first().wallMillis() + random.between(-skewMillis, skewMillis);
        this.archiver = new ArchiverProcess(simulation, layout, root, startMillis, counts);
        boolean two = !scarce && engine.random("second archive").chance(0.25);
        this.second = two ? new SecondArchive(simulation, layout, root, archiver, counts) : null;
        simulation.nodes().forEach(node -> node.first().clock().jump(random.between(-skewMillis, skewMillis)));
        simulation.checker().alsoNotify(logs);
        simulation.clients().thinkAtLeast(simulation.timeout() * 2 / 3);
        if (scarce) {
            simulation.groups().forEach(group -> group.limitLogDisk(LOG_BYTES));
        }
    }

    /** Takes the place of {@link ServiceSimulation#run}. The service must be one of entities. */
    public static void run(ServiceSimulation simulation, ArchiveCounts counts) {
        try {
            String prefix = "murmuration-simulation-";
            Path root = Files.isWritable(MEMORY)
                    ? Files.createTempDirectory(MEMORY, prefix)
                    : Files.createTempDirectory(prefix);
            try {
                new ServiceArchive(simulation, counts, root).run();
            } finally {
                delete(root);
            }
        } catch (DamagedFile | NotRestorable refused) {
            throw Invariant.RESTORABLE.violatedBy(String.valueOf(refused.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void run() throws IOException {
        Map<Integer, Operator.Backup> backups = new TreeMap<>();
        boolean starts = random.chance(0.15) && shards.size() > 1;
        try (archiver;
                second) {
            long calmAt = simulation.begin();
            SimHolds holds = simulation.beginHolds();
            if (second != null) {
                second.runUntil(calmAt);
            }
            archiver.runUntil(calmAt, () -> false);
            ArchiveChecker checker = read();
            for (int count = 0; count < RESTORES && !checker.isEmpty(); count++) {
                Checked checked = checker.restoreAny(random);
                if (starts && backups.isEmpty() && checked.whole()) {
                    backups = backupsOf(checked);
                }
            }
            new ReportedTimes(checker, counts, null).restoreAll(archiver.retained());
            if (random.chance(0.3)) {
                ArchiveChecker harmed =
                        new ArchiveChecker(simulation, archiver, logs, restorer, shards, counts, random);
                new ReportedTimes(harmed, counts, null).restoreAll(List.of());
            }
            counts.addIf(checker.isPruned(), Counted.PRUNED);
            simulation.calm();
            new ServiceRecovery(simulation, operator).demand();
            holds.demand();
            demandCatchUp();
            if (scarce && shards.size() > 1) {
                demandWrites(simulation.anyCommand().shard());
                demandCatchUp();
            }
            if (second != null) {
                second.demand();
            }
            if (!backups.isEmpty()) {
                simulation.restoreService(backups);
                engine.runFor(simulation.timeout());
                simulation.nodes().forEach(operator::start);
                new ServiceRecovery(simulation, operator).demand();
                holds.demand();
                counts.add(Counted.STARTS);
                demandCatchUp();
            }
        }
    }

    private ArchiveChecker read() throws IOException {
        return new ArchiveChecker(simulation, archiver, logs, restorer, shards, counts, null);
    }

    /** The latest time must then have all that the shards have now. */
    private void demandCatchUp() throws IOException {
        long since = engine.now();
        List<History> floors = shards.stream()
                .map(shard -> ServiceRecovery.stateOf(Objects.requireNonNull(operator.leader(shard)))
                        .history())
                .toList();
        archiver.runUntil(since + CATCH_UP * simulation.timeout(), () -> archiver.hasReached(since));
        if (!archiver.hasReached(since)) {
            throw Invariant.ARCHIVE_FOLLOWS.violatedBy("There is no new restorable time " + CATCH_UP + " T later.");
        }
        ArchiveChecker checker = read();
        Checked latest = checker.restoreLatest();
        ReportedTimes reported = new ReportedTimes(checker, counts, latest);
        reported.requireTrueFate(checker.restoreAny(random));
        if (checker.archive().timelines().size() > 1) {
            reported.restoreAll(List.of());
            reported.requireTrueFatesWithoutEpochs(archiver.directory());
        }
        for (int log = 0; log < shards.size(); log++) {
            History restored = latest.shards().get(log).history();
            if (!restored.startsWith(floors.get(log))) {
                throw Invariant.ARCHIVE_FOLLOWS.violatedBy("The latest time has " + restored + " for shard "
                        + shards.get(log) + ", which had applied " + floors.get(log) + ".");
            }
        }
    }

    /** Writes more than the disks can retain, while the archiver stalls and has its pins. */
    private void demandWrites(int shard) {
        SimNode leader = Objects.requireNonNull(operator.leader(shard));
        UUID group = Objects.requireNonNull(leader.groupId());
        long index = Operator.log(leader).commit();
        long bytesLeft = 3 * LOG_BYTES * simulation.groups().size();
        Duration timeout = Duration.ofNanos(10 * simulation.timeout());
        for (long answeredAt = engine.now(); bytesLeft > 0; ) {
            TracedService.Asked asked = Stream.generate(simulation::anyCommand)
                    .filter(each -> each.shard() == shard)
                    .findFirst()
                    .orElseThrow();
            CompletableFuture<?> answer =
                    simulation.processOf(leader).service().ask(asked, timeout).toCompletableFuture();
            engine.runUntil(engine.now() + 2 * timeout.toNanos(), answer::isDone);
            if (answer.isDone() && !answer.isCompletedExceptionally()) {
                answeredAt = engine.now();
            } else if (engine.now() - answeredAt > WRITING * simulation.timeout()) {
                throw Invariant.ARCHIVE_FOLLOWS.violatedBy(
                        "Shard " + shard + " takes no write while the archiver stalls.");
            } else {
                engine.runFor(simulation.timeout() / 4);
            }
            while (!logs.at(group, index + 1).isEmpty()) {
                bytesLeft -= logs.at(group, ++index).get(0).entry.size();
            }
        }
        counts.add(Counted.OUTRUN);
    }

    /** The map is that of the base, as in the backup that the tool writes. */
    private Map<Integer, Operator.Backup> backupsOf(Checked checked) throws IOException {
        Map<Integer, Operator.Backup> backups = new TreeMap<>();
        ByteArrayOutputStream map = new ByteArrayOutputStream();
        var info = BackupFormat.read(checked.cut().base().file(shards.size()), map);
        Blocks bytes = Blocks.of(map.toByteArray());
        Snapshot content = (Snapshot) simulation.groups().get(0).group().codec().snapshot(bytes);
        backups.put(PlacementMap.PLACEMENT, new Operator.Backup(UUID.fromString(info.groupId()), bytes, content));
        SimCodec codec = simulation.groups().get(1).group().codec();
        for (int shard : shards) {
            Blocks snapshot = checked.shards().get(shard).snapshot();
            Snapshot head = SimBackups.head(snapshot, row -> {});
            backups.put(shard, new Operator.Backup(head.group(), SimBackups.toSimulated(snapshot, codec), head));
        }
        return backups;
    }
}
