package io.murmuration.testkit.sim.shards;

import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Segment;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Runs another archiver, whose files are harmed. It must report no time that needs such a file, and the first archiver
 * must not cost it any entry. The two take turns, so each stalls while the other works. Not thread-safe.
 */
final class SecondArchive implements Closeable {
    /** A pass that has begun may miss the damage, and each takes at most this many rounds here. */
    private static final int ROUNDS_TO_NOTICE = 4;

    /** In election timeouts: longer than the backoffs after many gaps and much damage. */
    private static final int CATCH_UP = 800;

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final ArchiveSource.Layout layout;
    private final ArchiveCounts counts;
    private final ArchiverProcess first;
    private final ArchiverProcess second;
    private long harmedInRound;

    SecondArchive(
            ServiceSimulation simulation,
            ArchiveSource.Layout layout,
            Path root,
            ArchiverProcess first,
            ArchiveCounts counts)
            throws IOException {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = engine.random("second archive");
        this.layout = layout;
        this.counts = counts;
        this.first = first;
        Path own = Files.createDirectory(root.resolve("second"));
        this.second = new ArchiverProcess(
                simulation, layout, own, simulation.twin().first().wallMillis(), counts);
    }

    /** Runs the simulation with both archivers. */
    void runUntil(long time) throws IOException {
        while (engine.now() < time) {
            first.runUntil(Math.min(time, engine.now() + random.around(6 * simulation.timeout())), () -> false);
            second.runUntil(Math.min(time, engine.now() + random.around(6 * simulation.timeout())), () -> false);
            if (second.rounds() >= harmedInRound + ROUNDS_TO_NOTICE) {
                requireTruth();
                if (random.chance(0.5)) {
                    harm();
                }
            }
        }
    }

    /** Call this once the faults have ended. */
    void demand() throws IOException {
        catchUp(second, 0);
        harm();
        if (random.chance(0.5)) {
            second.close();
            harmedInRound -= ROUNDS_TO_NOTICE;
        }
        catchUp(second, harmedInRound + ROUNDS_TO_NOTICE);
        requireTruth();
        outlastRestarts();
    }

    /** The new leaders' entries reach the first archive, and snapshots replace them, while the second one stalls. */
    private void outlastRestarts() throws IOException {
        catchUp(first, 0);
        catchUp(second, 0);
        Path timeline = newestTimeline();
        engine.runFor(simulation.timeout());
        simulation.nodes().forEach(simulation.operator()::restart);
        catchUp(first, 0);
        catchUp(first, 0);
        for (SimProcess process : simulation.nodes()) {
            for (String group : process.isUp() ? layout.logs() : List.<String>of()) {
                if (process.groups().replica(group) instanceof GatewayReplica<?> replica) {
                    replica.admin().requestSnapshot();
                }
            }
        }
        catchUp(first, first.rounds() + 2);
        catchUp(second, 0);
        if (!newestTimeline().equals(timeline)) {
            throw Invariant.ARCHIVE_FOLLOWS.violatedBy(
                    "The nodes have restarted, and dropped what the slower archiver had pinned.");
        }
        new ServiceRecovery(simulation, simulation.operator()).demand();
        counts.add(Counted.SHARED_RESTARTS);
    }

    private Path newestTimeline() throws IOException {
        List<Path> timelines = ArchivePaths.timelines(second.directory());
        return timelines.get(timelines.size() - 1);
    }

    private void catchUp(ArchiverProcess archiver, long round) throws IOException {
        long since = engine.now();
        BooleanSupplier done =
                () -> archiver.hasReached(since) && archiver.rounds() >= round && archiver.restorable() != null;
        archiver.runUntil(since + CATCH_UP * simulation.timeout(), done);
        if (!done.getAsBoolean()) {
            throw Invariant.ARCHIVE_FOLLOWS.violatedBy(
                    "One of two archivers reports no new time " + CATCH_UP + " T later.");
        }
    }

    /** Recent files are likelier to be needed. */
    private void harm() throws IOException {
        Archive archive = Archive.read(second.directory(), line -> {});
        List<Path> files = new ArrayList<>();
        if (random.chance(0.6)) {
            archive.files().forEach(file -> files.add(file.path()));
        } else {
            archive.bases()
                    .forEach(base ->
                            files.add(base.file(random.nextInt(base.groups().size()))));
        }
        harmedInRound = second.rounds();
        if (files.isEmpty()) {
            return;
        }
        Path file =
                files.get(files.size() - 1 - random.nextInt(Math.min(files.size(), random.pick(List.of(1, 3, 30)))));
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        bytes[at] ^= 1;
        engine.trace("a file of the second archive is harmed");
        if (random.chance(0.25)) {
            Files.delete(file);
        } else {
            Files.write(file, random.chance(0.25) ? Arrays.copyOf(bytes, at) : bytes);
        }
        counts.add(Counted.HARMED);
    }

    private void requireTruth() throws IOException {
        Instant reported = second.restorable();
        List<Interval> intervals = reported == null ? List.of() : intact().intervals();
        if (reported != null
                && intervals.stream().noneMatch(each -> each.until().equals(reported))) {
            throw Invariant.RESTORABLE.violatedBy(
                    "The second archiver reports " + reported + ", but its intact files have " + intervals + ".");
        }
    }

    /** Reads every file as a restore would. */
    private Archive intact() throws IOException {
        Archive archive = Archive.read(second.directory(), line -> {});
        for (SegmentFile file : archive.files()) {
            try {
                for (Segment.Part part : file.describe().parts()) {
                    for (Segment.Chunk chunk : part.chunks()) {
                        var _ = file.entries(chunk);
                    }
                }
            } catch (DamagedFile damaged) {
                archive.exclude(damaged);
            }
        }
        for (Interval.Base base : archive.bases()) {
            try {
                for (int group = 0; group < base.groups().size(); group++) {
                    LogReplay.check(base, group);
                }
            } catch (DamagedFile damaged) {
                archive.exclude(damaged);
            }
        }
        return archive;
    }

    @Override
    public void close() throws IOException {
        second.close();
    }
}
