package io.murmuration.tool.data;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Discarded;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Timeline;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.sharding.backup.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes the state at a cut of an archive as an ordinary backup, one group after the other. Not thread-safe. */
final class CutBackup {
    /**
     * Where a log has stopped.
     *
     * @param timeMillis the timestamp of its last entry
     * @param applied how many entries were applied to the base
     */
    record Stop(String group, long index, long timeMillis, long applied) {}

    final List<Stop> stops = new ArrayList<>();
    final Set<String> warnings = new LinkedHashSet<>();

    /** False if a log is cut below the floor, where it does not tell a delivered effect from one that was given up. */
    boolean knowsOutcomes = true;

    /** Whether every log starts with all work held. */
    boolean held = true;

    /** Whether any starts with some work held. */
    boolean holdsAny;

    private final List<Path> files = new ArrayList<>();
    private final List<BackupInfo> written = new ArrayList<>();

    /** Members whose backups come from separate runs print different layouts, and do not start a shard together. */
    private final UUID id = UUID.randomUUID();

    private final ArchiveReader reader;
    private final Cut cut;
    private final Timeline timeline;
    private final @Nullable DeliveredEffects effects;
    private final boolean holds;
    private @Nullable Discarded discarded;

    /** Without {@code effects}, it reads no log beyond the cut. */
    CutBackup(ArchiveReader reader, Cut cut, @Nullable DeliveredEffects effects, boolean holds) {
        this.holds = holds;
        this.reader = reader;
        this.cut = cut;
        this.timeline = cut.interval().timeline();
        this.effects = effects;
    }

    static List<String> groupIdsOf(Cut cut) {
        return cut.interval().timeline().logs().stream()
                .map(log -> log.groupId().toString())
                .toList();
    }

    /** Whether a path is a backup that {@link #writeTo} has written of these groups at this time. */
    static boolean isOf(Path path, List<String> groupIds, Instant time) {
        List<BackupInfo> found;
        try {
            found = Files.isDirectory(path)
                    ? BackupManifest.read(path).groups()
                    : List.of(BackupFormat.read(path, OutputStream.nullOutputStream()));
        } catch (IOException other) {
            return false;
        }
        return groupIds.stream()
                .allMatch(id -> found.stream()
                        .anyMatch(info ->
                                info.groupId().equals(id) && info.taken().equals(time)));
    }

    /** Writes a file, or for a service a directory, which must not exist. */
    void writeTo(Path out) throws IOException {
        if (!timeline.isSharded()) {
            write(0, out);
            return;
        }
        int shards = timeline.logs().size();
        BackupInfo placement = cut.base().groups().get(shards);
        LogReplay.check(cut.base(), shards);
        for (int shard = 0; shard < shards; shard++) {
            write(shard, BackupManifest.file(out, id, timeline.logs().get(shard).group()));
        }
        // The map is not part of the cut, because a restore uses only its identity.
        Files.copy(
                cut.base().file(shards),
                Staging.newFile(BackupManifest.file(out, id, placement.group())),
                StandardCopyOption.REPLACE_EXISTING);
        written.add(placement);
        writeManifest(out);
    }

    /**
     * Writes the groups again with their outcomes, which are known only once all logs have been followed to their end.
     */
    void addOutcomes(Path out, DeliveredEffects listed) throws IOException {
        for (int log = 0; log < files.size(); log++) {
            Path file = files.get(log);
            Timeline.Log group = timeline.logs().get(log);
            try (LogReplay replay = new LogReplay(file, written.get(log), reader.setup(timeline, log))) {
                listed.storeIn(replay, log, group.group());
                EntryId last = replay.state().applied();
                Files.delete(file);
                written.set(
                        log,
                        NewBackupFile.write(
                                Staging.newFile(file),
                                group.group(),
                                group.groupId(),
                                last,
                                cut.time(),
                                to -> replay.writeSnapshot(last, to)));
            }
        }
        if (timeline.isSharded()) {
            writeManifest(out);
        }
    }

    private void writeManifest(Path out) throws IOException {
        BackupManifest manifest = new BackupManifest(id, timeline.name(), timeline.replicationFactor(), written);
        Files.writeString(out.resolve(BackupManifest.FILE), manifest.json().toPrettyString() + "\n");
    }

    private void write(int log, Path file) throws IOException {
        Timeline.Log group = timeline.logs().get(log);
        long index = cut.indices().get(log);
        try (LogReplay replay = reader.replay(cut.interval(), cut.base(), log)) {
            long first = replay.state().applied().index();
            long[] stamp = {replay.state().time().millis()};
            replay.applyUntil(index, entry -> {
                stamp[0] = entry.timeMillis();
                reader.reached("Restoring", group.group(), entry);
            });
            EntryId applied = replay.state().applied();
            stops.add(new Stop(group.group(), applied.index(), stamp[0], applied.index() - first));
            noteUnbuiltIndices(Objects.requireNonNull(replay.state().schema()));
            // The restore advances from here, so no index of the discarded log is used again.
            EntryId last = new EntryId(Math.max(index, reader.archive.highestIndex(timeline, log)), applied.term());
            Set<HeldWork> hold = holds ? HeldWork.ALL : Set.of();
            knowsOutcomes &= replay.state().members().featureLevel() >= FeatureLevel.FLOOR;
            held &= holds || replay.state().managed().hold.kinds().containsAll(HeldWork.ALL);
            holdsAny |= holds || !replay.state().managed().hold.kinds().isEmpty();
            BackupInfo info = NewBackupFile.write(
                    Staging.newFile(file),
                    group.group(),
                    group.groupId(),
                    last,
                    cut.time(),
                    out -> replay.writeSnapshot(last, hold, out));
            files.add(file);
            written.add(info);
            listEffects(replay, log);
        }
    }

    private void noteUnbuiltIndices(ReplicaSchema schema) {
        schema.stale(IndexStates.Stale.OUTDATED).stream()
                .filter(schema.indices().maintained()::containsKey)
                .forEach(id -> warnings.add("The index " + id + " was built after the base backup. The restored"
                        + " service builds it again, and refuses its readers until then."));
    }

    private void listEffects(LogReplay replay, int log) throws IOException {
        if (effects == null) {
            return;
        }
        String group = timeline.logs().get(log).group();
        discarded = discarded == null ? reader.archive.discardedOf(cut.interval()) : discarded;
        try {
            effects.addAfterCut(
                    replay,
                    group,
                    discarded,
                    log,
                    entry -> reader.reached("Listing the later effects of", group, entry));
        } catch (DamagedFile damaged) {
            warnings.add(damaged.getMessage() + " The backup does not need it, but the list of effects ends there.");
        }
    }
}
