package io.murmuration.actor.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.BackupInfo;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the stored bytes of a backup file and of a restored group's first snapshot. Never change them. */
class SuccessorFormatsTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Blocks STATE = Blocks.of(new byte[] {4, 5, 6});
    private static final String BACKUP = "4d55524d424b5550000000010000003000000000000000010000000000000002"
            + "000000000000000900000000000003e800000000000000038533192362616e6be53f7efa040506";
    private static final String SUCCESSOR =
            "050000000000000007f2070301026e3102010000000000000001000000000000000201010a02d00f0103040506";

    @Test
    void writesAndReadsVersion1OfABackup(@TempDir Path directory) throws IOException {
        Held held =
                new Held(new SnapshotId(new Peer("n1", GROUP), 9, STATE.checksum()), new EntryId(9, 2), STATE.size());
        assertThat(hex(BackupFormat.write("bank", GROUP, held, STATE, 1_000).file()))
                .isEqualTo(BACKUP);

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        Path file = Files.write(directory.resolve("backup"), HexFormat.of().parseHex(BACKUP));
        assertThat(BackupFormat.read(file, snapshot))
                .isEqualTo(new BackupInfo("bank", GROUP.toString(), 9, Instant.ofEpochSecond(1), Files.size(file)));
        assertThat(snapshot.toByteArray()).isEqualTo(STATE.joined());
    }

    @Test
    void writesAndReadsVersion5OfASnapshot() {
        RestorePoint start =
                new RestorePoint(7, new EntryId(1_010, 3), List.of("n1"), 2, Predecessors.NONE.recovering(GROUP));
        List<Entry> entries = List.of(new Entry(new EntryId(10, 2), 1_000, new Payload.NoOp()));
        assertThat(hex(SnapshotFormat.successorPrefix(start, entries, STATE.size())) + hex(STATE))
                .isEqualTo(SUCCESSOR);

        assertThat(SnapshotFormat.successor(Blocks.of(HexFormat.of().parseHex(SUCCESSOR))))
                .isEqualTo(new SuccessorSnapshot(start, entries, STATE));
    }

    @Test
    void aRecoveredLogHoldsAResultOfSeveralBlocks() {
        RestorePoint start = new RestorePoint(7, new EntryId(1_010, 3), List.of("n1"), 7, Predecessors.NONE);
        byte[] result = new byte[3 * Blocks.BLOCK_BYTES];
        new SplittableRandom(1).nextBytes(result);
        List<Entry> entries =
                List.of(new Entry(new EntryId(1, 2), 1_000, new Payload.Evaluated(new Payload.Tick(), result)));

        assertThat(SnapshotFormat.successor(SnapshotFormat.successorPrefix(start, entries, 0)))
                .isEqualTo(new SuccessorSnapshot(start, entries, Blocks.of()));
    }

    private static String hex(Blocks bytes) {
        return HexFormat.of().formatHex(bytes.joined());
    }
}
