package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.ArchivedEntries;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Writes a timeline entry by entry. Times are milliseconds, and the bases have only the right size. */
final class WrittenTimeline {
    private static final Encoded COMMAND = new Encoded(1, "command", new byte[] {1});

    final Timeline timeline;
    final List<SegmentFile> files = new ArrayList<>();

    private final Path directory;
    private final List<List<Entry>> unwritten = new ArrayList<>();
    private final long[] last;
    private Segment.Base base;

    /** Those of the next entries. */
    long term = 1;

    long nonce = 5;

    /** If set, each base has a head with them. */
    Predecessors predecessors;

    WrittenTimeline(Path archive, int number, int shards) throws IOException {
        this(archive, number, shards, 7);
    }

    /** Timelines of different generations have different group ids. */
    WrittenTimeline(Path archive, int number, int shards, int generation) throws IOException {
        this.timeline = new Timeline(
                "20270103T00000" + number + "Z-00000000",
                "bank",
                3,
                IntStream.range(0, shards)
                        .mapToObj(shard ->
                                new Timeline.Log("bank-" + shard + "-of-" + shards, new UUID(generation, shard)))
                        .toList(),
                "Cause " + number + ".");
        this.directory = Files.createDirectories(ArchivePaths.timeline(archive, timeline.id()));
        this.last = new long[shards];
        IntStream.range(0, shards).forEach(shard -> unwritten.add(new ArrayList<>()));
    }

    /** Another archiver that continues from the same segment. */
    WrittenTimeline fork(Path archive, int number) throws IOException {
        WrittenTimeline copy = new WrittenTimeline(archive, number, last.length);
        copy.files.addAll(files);
        System.arraycopy(last, 0, copy.last, 0, last.length);
        return copy;
    }

    Source.Dependency command(int shard, long stamp) {
        return add(shard, stamp, new Payload.Evaluated(new Payload.Proposed(1, 1, 1, COMMAND), new byte[1]));
    }

    Source.Dependency receive(int shard, long stamp, Source.Dependency sender) {
        Payload proposed = new Payload.Proposed(1, 1, 1, SourcedCommand.wrap(sender, COMMAND));
        return add(shard, stamp, new Payload.Evaluated(proposed, new byte[1]));
    }

    Source.Dependency complete(int shard, long stamp, Source.Dependency receiver) {
        return add(shard, stamp, new Payload.EffectCompleted("key", new UUID(0, 1), null, receiver));
    }

    private Source.Dependency add(int shard, long stamp, Payload payload) {
        unwritten.get(shard).add(new Entry(new EntryId(++last[shard], term), stamp, payload));
        return new Source.Dependency(timeline.logs().get(shard).groupId(), last[shard]);
    }

    /** Takes a base at the current indices, which the next checkpoint names. Returns its directory. */
    Path base() throws IOException {
        Path files = Files.createDirectory(ArchivePaths.base(directory, "b" + this.files.size()));
        List<BackupInfo> groups = new ArrayList<>();
        for (int shard = 0; shard < last.length; shard++) {
            Timeline.Log log = timeline.logs().get(shard);
            byte[] bytes = predecessors == null ? new byte[8] : backupOf(log, new EntryId(last[shard], term));
            Files.write(ArchivePaths.backup(files, log.group()), bytes);
            groups.add(new BackupInfo(log.group(), log.groupId().toString(), last[shard], Instant.EPOCH, bytes.length));
        }
        base = new Segment.Base("b" + this.files.size(), this.files.size() + 1, groups);
        return files;
    }

    private byte[] backupOf(Timeline.Log log, EntryId id) {
        Members members = Members.NONE.withFeatureLevel(FeatureLevel.LATEST).withPredecessors(predecessors);
        EncodedState state = new EncodedState(1, "state", Blocks.of(new byte[1]));
        Blocks head = SnapshotFormat.toBlocks(
                new Snapshot(
                        log.groupId(), id, members, 0, 0, 0, 0, 0, List.of(), List.of(), state, ManagedState.EMPTY),
                Long.MAX_VALUE);
        Held held = new Held(new SnapshotId(new Peer("n1", log.groupId()), id.index(), 0), id, head.size());
        return BackupFormat.write(log.group(), log.groupId(), held, head, 0)
                .file()
                .joined();
    }

    /** Every log continues after this index. */
    WrittenTimeline startAt(long index) {
        Arrays.fill(last, index);
        return this;
    }

    UUID group(int shard) {
        return timeline.logs().get(shard).groupId();
    }

    /** A checkpoint of all entries so far, which takes 10 ms. */
    SegmentFile checkpoint(long began) throws IOException {
        return checkpoint(began, last.clone());
    }

    SegmentFile checkpoint(long began, long... indices) throws IOException {
        SegmentFile file = write(
                new Segment.Checkpoint(
                        Instant.ofEpochMilli(began),
                        Instant.ofEpochMilli(began + 10),
                        Arrays.stream(indices).boxed().toList()),
                base);
        base = null;
        return file;
    }

    SegmentFile withoutCheckpoint() throws IOException {
        return write(null, null);
    }

    private SegmentFile write(Segment.Checkpoint checkpoint, Segment.Base named) throws IOException {
        try (SegmentWriter writer = new SegmentWriter(directory)) {
            List<Segment.Part> parts = new ArrayList<>();
            for (int shard = 0; shard < last.length; shard++) {
                List<Segment.Chunk> chunks = new ArrayList<>();
                List<Entry> entries = unwritten.get(shard);
                for (int at = 0; at < entries.size(); at += 3) {
                    List<Entry> some = entries.subList(at, Math.min(at + 3, entries.size()));
                    chunks.add(writer.append(
                            some.get(0).index(), some.get(some.size() - 1).index(), ArchivedEntries.toBlocks(some)));
                }
                parts.add(new Segment.Part(chunks, new EntryId(last[shard], last[shard] == 0 ? 0 : term), nonce));
                entries.clear();
            }
            long previous = files.isEmpty() ? 0 : files.get(files.size() - 1).hash();
            files.add(writer.complete(new Segment(timeline, files.size() + 1, previous, parts, checkpoint, named)));
            return files.get(files.size() - 1);
        }
    }
}
