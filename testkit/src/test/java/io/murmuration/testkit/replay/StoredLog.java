package io.murmuration.testkit.replay;

import io.murmuration.actor.format.RecordSerializer;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.NotedResults;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The journal records and snapshots of a recording, in the bytes that its release has written. */
final class StoredLog {
    static final int SNAPSHOT_EVERY = 8;

    private static final RecordSerializer RECORDS = new RecordSerializer();
    private static final String SNAPSHOT = "snapshot";
    private static final String RESTORED = "restored";

    final List<Entry> entries = new ArrayList<>();
    final List<StoreRecord> digests = new ArrayList<>();

    /** The indices of the entries that had a dry run. */
    final BitSet dryRuns = new BitSet();

    /** One for each index that {@link #hasSnapshot}, which the last one does. */
    final List<Blocks> snapshots = new ArrayList<>();

    /** The index whose snapshot was changed outside the log, as by a restore, or 0. */
    int restoredAt;

    static boolean hasSnapshot(long index) {
        return index % SNAPSHOT_EVERY == 1;
    }

    static byte[] bytesOf(Entry entry) {
        return RECORDS.toBinary(new StoreRecord.EntriesAppended(List.of(entry)));
    }

    /** The index of the entry that reaches {@link FeatureLevel#FLOOR}, or 0. */
    int floorIndex() {
        return entries.stream()
                .filter(entry -> entry.payload() instanceof Payload.MembersSet(var members)
                        && members.featureLevel() >= FeatureLevel.FLOOR)
                .mapToInt(entry -> (int) entry.index())
                .findFirst()
                .orElse(0);
    }

    Blocks snapshotAt(int index) {
        return snapshots.get(index / SNAPSHOT_EVERY);
    }

    List<Entry> afterFirstSnapshot() {
        return entries.subList(1, entries.size());
    }

    NotedResults noted() {
        return new NotedResults(only(StoreRecord.ResultsNoted.class), only(StoreRecord.StateNoted.class));
    }

    private <T> List<T> only(Class<T> type) {
        return digests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    void write(Path file) throws IOException {
        List<StoreRecord> records = new ArrayList<>(digests);
        entries.forEach(entry -> records.add(new StoreRecord.EntriesAppended(List.of(entry))));
        try (var out = new DataOutputStream(
                new GZIPOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)))) {
            write(out, dryRuns.toByteArray());
            out.writeInt(records.size() + snapshots.size() + (restoredAt == 0 ? 0 : 1));
            if (restoredAt != 0) {
                out.writeUTF(RESTORED);
                out.writeInt(restoredAt);
            }
            for (StoreRecord each : records) {
                out.writeUTF(RECORDS.manifest(each));
                write(out, RECORDS.toBinary(each));
            }
            for (Blocks each : snapshots) {
                out.writeUTF(SNAPSHOT);
                write(out, each.joined());
            }
        }
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static StoredLog read(Path file) throws IOException {
        StoredLog log = new StoredLog();
        try (var in = new DataInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
            log.dryRuns.or(BitSet.valueOf(in.readNBytes(in.readInt())));
            for (int left = in.readInt(); left > 0; left--) {
                String manifest = in.readUTF();
                if (manifest.equals(RESTORED)) {
                    log.restoredAt = in.readInt();
                    continue;
                }
                byte[] bytes = in.readNBytes(in.readInt());
                Object value = manifest.equals(SNAPSHOT) ? Blocks.of(bytes) : RECORDS.fromBinary(bytes, manifest);
                if (value instanceof Blocks snapshot) {
                    log.snapshots.add(snapshot);
                } else if (value instanceof StoreRecord.EntriesAppended appended) {
                    log.entries.addAll(appended.entries());
                } else {
                    log.digests.add((StoreRecord) value);
                }
            }
        }
        return log;
    }
}
