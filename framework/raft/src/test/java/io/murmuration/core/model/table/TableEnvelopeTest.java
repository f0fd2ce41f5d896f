package io.murmuration.core.model.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableEnvelopeTest {
    private static final Row A = new Row("a".getBytes(UTF_8), Row.valueOf(new Encoded(7713, "m", new byte[] {1})));
    private static final Row B = new Row("é".getBytes(UTF_8), Row.valueOf(new Encoded(-1, "", new byte[0])));
    private static final TableEnvelope INLINE = new TableEnvelope(2, 29, "", Blocks.of(new byte[] {3, 9}));

    private static TableWriter writer(TableEnvelope envelope, Row... rows) {
        Iterator<Row> each = List.of(rows).iterator();
        return new TableWriter(envelope, () -> each.hasNext() ? each.next() : null);
    }

    private static byte[] whole() {
        return writer(INLINE, A, B).rest(1_000).joined();
    }

    @Test
    void theBytesNeverChange() {
        String header = "08" + "0000000000000002" + "000000000000001d" + "0000000000000002";

        assertThat(HexFormat.of().formatHex(whole()))
                .isEqualTo(header + "00" + "0309" + "0001" + "00000008" + "61" + "00001e2100016d01" + "0002"
                        + "00000006" + "c3a9" + "ffffffff0000" + "311647a5");
        assertThat(HexFormat.of()
                        .formatHex(INLINE.withSource("1.rows").toBlocks().joined()))
                .isEqualTo(header + "06" + "312e726f7773" + "0309" + "5cd7a10f");
    }

    @Test
    void aSnapshotWithASourceAnnouncesTheSizeAndChecksumOfTheFormWithRows() {
        Blocks stored = INLINE.withSource("1.checkpoint").toBlocks();

        assertThat(TableEnvelope.transferBytes(stored)).isEqualTo(whole().length);
        assertThat(stored.checksum()).isEqualTo(Blocks.of(whole()).checksum());
        assertThat(TableEnvelope.of(stored)).isEqualTo(INLINE.withSource("1.checkpoint"));
        assertThat(TableEnvelope.fromHead(ByteBuffer.wrap(stored.joined())).get())
                .isEqualTo((byte) 3);
    }

    @Test
    void sizesAreNotLimitedTo2GiB() {
        Blocks stored = new TableEnvelope(5L << 30, 7L << 40, "1.rows", INLINE.head()).toBlocks();

        assertThat(TableEnvelope.transferBytes(stored)).isEqualTo((7L << 40) + 32);
        assertThat(TableEnvelope.of(stored).rows()).isEqualTo(5L << 30);
    }

    @Test
    void anyChunkSizeGivesTheSameRows() {
        for (int size = 1; size <= whole().length; size++) {
            List<Encoded> read = new ArrayList<>();
            TableReader reader = new TableReader(row -> read.add(Row.entityOf(row.value())));
            TableWriter writer = writer(INLINE, A, B);
            for (byte[] chunk = writer.next(size); chunk.length > 0; chunk = writer.next(size)) {
                reader.feed(chunk, 0, chunk.length);
            }

            assertThat(reader.finish()).isEqualTo(INLINE);
            assertThat(read).containsExactly(Row.entityOf(A.value()), Row.entityOf(B.value()));
        }
    }

    @Test
    void everyFlippedBitAndEveryOtherLengthIsRefused() {
        byte[] whole = whole();
        for (int bit = 0; bit < 8 * whole.length; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            requireRefused(flipped);
        }
        for (int length = 0; length < whole.length; length++) {
            requireRefused(Arrays.copyOf(whole, length));
        }
        requireRefused(Arrays.copyOf(whole, whole.length + 1));
        requireRefused(writer(INLINE, B, A).rest(1_000).joined());
    }

    private static void requireRefused(byte[] bytes) {
        assertThatThrownBy(() -> TableEnvelope.of(Blocks.of(bytes))).isInstanceOf(Codec.CodecException.class);
    }

    @Test
    void aTableThatHasLostOrGainedRowsIsCorrupt() {
        assertThatThrownBy(() -> writer(INLINE, A).rest(1_000)).hasMessageContaining("corrupt");
        assertThatThrownBy(() -> writer(INLINE, A, B, B).rest(1_000)).hasMessageContaining("corrupt");
    }

    @Test
    void aSourceCannotLeaveItsDirectory() {
        for (String source : List.of("../1.rows", "/1.rows", "..", "a/1.rows")) {
            assertThatThrownBy(() -> INLINE.withSource(source)).isInstanceOf(Codec.CodecException.class);
        }
    }
}
