package io.murmuration.actor.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.codec.CodecGoldens;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.RowCounters;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {
    private static final long MAX = 10_000;
    private static final Snapshot.Session BUSY = new Snapshot.Session(
            7,
            WireSamples.GATEWAY_ID,
            "n2",
            300,
            -5,
            List.of(
                    new Outcome(300, 18, new Reply.Replied(WireSamples.ADD)),
                    new Outcome(301, 19, new Reply.Declined("zu wenig Guthaben: 5 €")),
                    new Outcome(302, 20, new Reply.Unencodable("no serializer")),
                    new Outcome(303, 21, new Reply.SessionUnknown()),
                    new Outcome(304, 22, new Reply.Forgotten())));
    private static final Snapshot FULL = new Snapshot(
            WireSamples.GROUP,
            new EntryId(1L << 40, 3),
            WireSamples.NOTING,
            1_795_000_000_000L,
            3_600_000,
            1_795_000_000_000L,
            0x7172_7374_7576_7778L,
            0x8123_4567_89AB_CDEFL,
            List.of(BUSY, new Snapshot.Session(8, WireSamples.GATEWAY_ID, "knoten-ß", 1, 0, List.of())),
            List.of(new Snapshot.Gone(3, WireSamples.GATEWAY_ID, "n2")),
            state(WireSamples.ADD),
            ManagedState.EMPTY);
    private static final Snapshot EMPTY = new Snapshot(
            WireSamples.GROUP,
            EntryId.NONE,
            Members.NONE,
            -1,
            0,
            -1,
            0,
            0,
            List.of(),
            List.of(),
            state(WireSamples.RESET),
            ManagedState.EMPTY);

    /** Lets the golden files be checked as those of the serializers are. */
    private static final class Goldens extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return -1;
        }

        @Override
        public String manifest(Object snapshot) {
            return "snapshot";
        }

        @Override
        public byte[] toBinary(Object snapshot) {
            return SnapshotFormat.toBlocks((Snapshot) snapshot, MAX).joined();
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            return SnapshotFormat.fromBlocks(Blocks.of(bytes));
        }
    }

    @Test
    void writesAndReadsTheGoldenBytes() {
        new CodecGoldens("snapshot", new Goldens()).check(samples(), Object::getClass);
    }

    /** The contents of the golden files, of every version and feature. */
    private static Map<String, Snapshot> samples() {
        Map<String, Snapshot> samples = new LinkedHashMap<>();
        samples.put("Snapshot with all that there can be", FULL);
        samples.put("Snapshot of an empty machine", EMPTY);
        samples.put("Snapshot after an activation", at(WireSamples.ACTIVATED));
        samples.put(
                "Snapshot with managed state",
                managed(WireSamples.THREE.withFeatureLevel(3).withMachineVersion(2)));
        samples.put("Snapshot with managed state before an activation", managed(WireSamples.THREE));
        samples.put("Snapshot with held timers and unrestricted keys", held());
        samples.put("Snapshot with the counters of rows", withRows());
        return samples;
    }

    @Test
    void theCountersOfPartitionsAreReadBack() {
        RowCounters counters = new RowCounters(
                RowCounters.INITIAL.timers(),
                RowCounters.INITIAL.effects(),
                new RowCounters.OfKeys(1, 900, 2, 3, 4, 5, 6, new RowCounters.OfPartitions(true, '/', true, 700, 300)));
        Snapshot snapshot = with(
                WireSamples.THREE.withFeatureLevel(FeatureLevel.LATEST),
                new ManagedState(2, List.of(), List.of(), ManagedState.Retention.INITIAL, List.of(), counters));

        assertThat(SnapshotFormat.fromBlocks(SnapshotFormat.toBlocks(snapshot, MAX))
                        .managed())
                .isEqualTo(snapshot.managed());
    }

    @Test
    void aHoldIsReadBackBeforeEveryFormOfManagedState() {
        for (ManagedState managed :
                List.of(ManagedState.EMPTY, held().managed(), withRows().managed())) {
            Snapshot snapshot = with(WireSamples.THREE.withFeatureLevel(FeatureLevel.LATEST), managed.holding(5));
            Blocks stored = SnapshotFormat.toBlocks(snapshot, MAX);

            assertThat(stored.joined()).startsWith(10, 5);
            assertThat(SnapshotFormat.fromBlocks(stored).managed()).isEqualTo(snapshot.managed());
            assertThat(SnapshotFormat.head(new BinaryInput(stored)).members()).isEqualTo(snapshot.members());
        }
    }

    @Test
    void aReleaseOfLateTimersIsReadBack() {
        ManagedState managed = ManagedState.EMPTY.holding(16);
        Blocks stored =
                SnapshotFormat.toBlocks(with(WireSamples.THREE.withFeatureLevel(FeatureLevel.LATEST), managed), MAX);

        assertThat(SnapshotFormat.fromBlocks(stored).managed()).isEqualTo(managed);
    }

    private static Snapshot withRows() {
        RowCounters counters = new RowCounters(
                new RowCounters.OfTimers(
                        300,
                        List.of(
                                new RowCounters.TimerList(0, 4),
                                new RowCounters.TimerList(1, 5),
                                new RowCounters.TimerList(3, 6))),
                new RowCounters.OfEffects(9, 8, 7),
                new RowCounters.OfKeys(10, 5L << 30, 11, 12, 13, 14, 15));
        return with(
                WireSamples.THREE.withFeatureLevel(FeatureLevel.CHECKED_REPLAY),
                new ManagedState(2, List.of(), List.of(), ManagedState.Retention.INITIAL, List.of(), counters));
    }

    private static Snapshot managed(Members members) {
        ManagedState managed = new ManagedState(
                2,
                List.of(
                        new ManagedState.Timer("a", 5, 0, WireSamples.ADD),
                        new ManagedState.Timer("ß", 5, 1, WireSamples.RESET)),
                List.of(new ManagedState.Effect("a", WireSamples.GATEWAY_ID, 6, 1_795_000_000_000L, WireSamples.ADD)),
                new ManagedState.Retention(60_000, 4_096),
                List.of(new ManagedState.Key("k", -7, 6, 2, new Reply.Declined("no", WireSamples.ADD))));
        return with(members, managed);
    }

    private static Snapshot held() {
        return with(
                WireSamples.THREE.withFeatureLevel(FeatureLevel.PENDING_WORK),
                new ManagedState(
                        2,
                        List.of(
                                new ManagedState.Timer("", 5, 0, WireSamples.ADD, new ManagedState.Parked("a")),
                                new ManagedState.Timer(
                                        "ß\ud800", 5, 1, WireSamples.RESET, new ManagedState.SetAside("why")),
                                new ManagedState.Timer("a", 6, 2, WireSamples.RESET)),
                        List.of(
                                new ManagedState.Effect(
                                        "a", WireSamples.GATEWAY_ID, 5, 1_795_000_000_000L, WireSamples.ADD),
                                new ManagedState.Effect("k".repeat(257), WireSamples.GROUP, 6, 1, WireSamples.ADD, 2)),
                        new ManagedState.Retention(60_000, 4_096),
                        List.of(new ManagedState.Key("k", -7, 6, 2, Reply.Replied.VOID, -9))));
    }

    private static Snapshot with(Members members, ManagedState managed) {
        return new Snapshot(
                WireSamples.GROUP,
                new EntryId(7, 3),
                members,
                1,
                2,
                3,
                4,
                5,
                List.of(),
                List.of(),
                state(WireSamples.ADD),
                managed);
    }

    private static Snapshot at(Members members) {
        return new Snapshot(
                WireSamples.GROUP,
                new EntryId(7, 3),
                members,
                1,
                2,
                3,
                4,
                5,
                List.of(),
                List.of(),
                state(WireSamples.ADD),
                ManagedState.EMPTY);
    }

    @Test
    void refusesAFeatureLevelThatThisBuildDoesNotSupport() {
        Blocks newer = SnapshotFormat.toBlocks(at(WireSamples.THREE.withFeatureLevel(FeatureLevel.LATEST + 1)), MAX);

        assertThatThrownBy(() -> SnapshotFormat.fromBlocks(newer))
                .isInstanceOf(MalformedException.class)
                .hasMessageContainingAll("feature level " + (FeatureLevel.LATEST + 1), "Upgrade this node");
    }

    @Test
    void refusesEveryCutAndAnyAddition() {
        Blocks blocks = SnapshotFormat.toBlocks(FULL, MAX);

        for (int length = 0; length < blocks.size(); length++) {
            Blocks cut = blocks.slice(0, length);
            assertThatThrownBy(() -> SnapshotFormat.fromBlocks(cut)).isInstanceOf(MalformedException.class);
        }
        assertThatThrownBy(() -> SnapshotFormat.fromBlocks(Blocks.of(blocks.joined(), new byte[1])))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void refusesAnotherVersion() {
        byte[] bytes = SnapshotFormat.toBlocks(FULL, MAX).joined();
        bytes[0] = SnapshotFormat.WITH_HOLD + 1;

        assertThatThrownBy(() -> SnapshotFormat.fromBlocks(Blocks.of(bytes)))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("version " + (SnapshotFormat.WITH_HOLD + 1))
                .hasMessageContaining("same version");
    }

    @Test
    void readsASnapshotWithAnyBlockBoundaries() {
        Blocks written = SnapshotFormat.toBlocks(FULL, MAX);
        Random random = new Random(1);

        for (int size = 1; size < 40; size++) {
            Blocks.Builder cut = new Blocks.Builder(MAX);
            for (long at = 0; at < written.size(); ) {
                long end = Math.min(written.size(), at + 1 + random.nextInt(size));
                cut.add(written.slice(at, end));
                at = end;
            }
            assertThat(SnapshotFormat.fromBlocks(cut.build())).isEqualTo(FULL);
        }
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // the block must not be copied
    void keepsTheBlocksOfALargeState() {
        byte[] block = new byte[Blocks.BLOCK_BYTES];
        EncodedState state = new EncodedState(1, "x", Blocks.of(block, block, block));
        Snapshot large = new Snapshot(
                WireSamples.GROUP,
                EntryId.NONE,
                Members.NONE,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                List.of(),
                state,
                ManagedState.EMPTY);

        Blocks written = SnapshotFormat.toBlocks(large, 8 << 20);

        assertThat(written.arrays()).filteredOn(array -> array == block).hasSize(3);
        assertThat(SnapshotFormat.fromBlocks(written).state().bytes().arrays())
                .hasSize(3)
                .allMatch(array -> array == block);
    }

    @Test
    void stopsAtTheBound() {
        byte[] block = new byte[Blocks.BLOCK_BYTES];
        Reply large = new Reply.Replied(new Encoded(1, "x", block));
        Snapshot.Session session =
                new Snapshot.Session(7, WireSamples.GATEWAY_ID, "n2", 1, 0, List.of(new Outcome(1, 1, large)));
        Snapshot snapshot = new Snapshot(
                WireSamples.GROUP,
                EntryId.NONE,
                Members.NONE,
                0,
                0,
                0,
                0,
                0,
                List.of(session),
                List.of(),
                state(WireSamples.ADD),
                ManagedState.EMPTY);
        long size = SnapshotFormat.toBlocks(snapshot, Long.MAX_VALUE).size();

        assertThat(SnapshotFormat.toBlocks(snapshot, size).size()).isEqualTo(size);
        assertThatThrownBy(() -> SnapshotFormat.toBlocks(snapshot, size - 1))
                .isInstanceOf(Blocks.TooLargeException.class)
                .hasMessageContaining("murmuration.snapshot-bytes-max (" + (size - 1) + ")")
                .hasMessageContaining("split the state");
    }

    @Test
    void corruptBytesAreReadOrRefusedWithoutAllocatingMuch() {
        Fuzz fuzz = new Fuzz();
        List<byte[]> valid = new CodecGoldens("snapshot", new Goldens()).allBytes();
        for (int i = 0; i < 15_000; i++) {
            byte[] bytes = fuzz.damage(fuzz.oneOf(valid));
            int cut = fuzz.random().nextInt(bytes.length);
            Blocks blocks = Blocks.of(Arrays.copyOf(bytes, cut), Arrays.copyOfRange(bytes, cut, bytes.length));

            fuzz.check(MalformedException.class, 4 << 20, () -> SnapshotFormat.fromBlocks(blocks));
            fuzz.check(
                    MalformedException.class,
                    4 << 20,
                    () -> SnapshotFormat.head(new BinaryInput(ByteBuffer.wrap(bytes))));
        }
        fuzz.requireBothOutcomes();
    }

    /** When a large state follows, the number of remaining bytes does not rule out a huge count. */
    @Test
    void aHugeCountInALargeSnapshotAllocatesLittle() {
        byte[] block = new byte[Blocks.BLOCK_BYTES];
        Arrays.fill(block, (byte) 0xFF);
        ByteBuffer count = ByteBuffer.allocate(16);
        BinaryOutput.into(count).number(3L * block.length);
        BinaryInput in =
                new BinaryInput(Blocks.of(Arrays.copyOf(count.array(), count.position()), block, block, block));

        new Fuzz().check(MalformedException.class, 4 << 20, () -> in.list(BinaryInput::number));
    }

    private static EncodedState state(Encoded encoded) {
        return new EncodedState(encoded.serializer(), encoded.manifest(), Blocks.of(encoded.bytes()));
    }
}
