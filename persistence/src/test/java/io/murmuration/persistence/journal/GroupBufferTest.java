package io.murmuration.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how much memory a write group's buffer uses and how often it is copied. */
final class GroupBufferTest {

    private static final int MOVES_MAX = 10;

    @Test
    void growsInFewReallocationsAndShrinksAfterwards() {
        GroupBuffer buffer = new GroupBuffer(JournalSettings.of(1 << 20, 1 << 20));
        SegmentId segment = SegmentId.of(1, 17);
        buffer.begin(segment, 0, 0);
        int first = capacity(buffer);

        int moves = 0;
        for (int i = 0; i < 20_000 && moves <= MOVES_MAX; i++) {
            int before = capacity(buffer);
            buffer.beginRecord(1024).put(new byte[1024]);
            buffer.endRecord(RecordKind.EVENTS);
            moves += capacity(buffer) == before ? 0 : 1;
        }

        assertThat(moves).isLessThanOrEqualTo(MOVES_MAX);
        assertThat(buffer.bytes()).isGreaterThan(20_000 * 1024);
        buffer.begin(segment, 0, 0);
        assertThat(capacity(buffer)).isEqualTo(first);
    }

    private static int capacity(GroupBuffer buffer) {
        return buffer.content().capacity();
    }

    @Test
    void aLargeRecordTakesLittleMoreThanItsSize() {
        GroupBuffer buffer = new GroupBuffer(JournalSettings.of(1 << 20, 1 << 20));
        buffer.begin(SegmentId.of(1, 17), 0, 0);
        buffer.beginRecord(4 << 20).put(new byte[4 << 20]);
        buffer.endRecord(RecordKind.EVENTS);

        assertThat(buffer.contentAndZeros(4096).capacity()).isLessThan(5 << 20);
    }
}
