package io.murmuration.actor.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryFormatTest {
    private static final Encoded COMMAND = new Encoded(1, "add", new byte[] {1, 2, 3});
    private static final Entry FIRST = entry(1_000, 3, 5_000, 7, 300, 299);

    @Test
    void eachFurtherCommandInAMessageAddsFourBytesOfOverhead() {
        List<Entry> both = List.of(FIRST, entry(1_001, 3, 5_000, 7, 301, 299));

        assertThat(written(both).remaining() - written(List.of(FIRST)).remaining())
                .isEqualTo(4 + COMMAND.bytes().length);
        assertThat(EntryFormat.entries(new BinaryInput(written(both)))).isEqualTo(both);
    }

    @Test
    void aResultAddsOnlyItsLengthToTheOverhead() {
        List<Entry> bare = List.of(FIRST, entry(1_001, 3, 5_000, 7, 301, 299));
        List<Entry> both = bare.stream()
                .map(entry -> new Entry(
                        entry.id(), entry.timeMillis(), new Payload.Evaluated(entry.payload(), new byte[] {8, 9})))
                .toList();

        assertThat(written(both).remaining() - written(both.subList(0, 1)).remaining())
                .isEqualTo(5 + COMMAND.bytes().length + 2);
        for (List<Entry> batch : List.of(both, List.of(FIRST, both.get(1)), List.of(both.get(0), bare.get(1)))) {
            assertThat(EntryFormat.entries(new BinaryInput(written(batch)))).isEqualTo(batch);
        }
    }

    @Test
    void anEntryThatDiffersInAnyNumberKeepsIt() {
        for (int number = 0; number < 6; number++) {
            for (int by : new int[] {-1, 1}) {
                long[] numbers = {1_001, 3, 5_000, 7, 301, 299};
                numbers[number] += by;
                List<Entry> both = List.of(FIRST, entry(numbers));

                assertThat(EntryFormat.entries(new BinaryInput(written(both)))).isEqualTo(both);
            }
        }
    }

    @Test
    void refusesADeltaEncodedEntryWithoutAPrecedingCommand() {
        byte[] behindNothing = {1, 0};
        byte[] behindANoOp = {2, 1, 1, 0, 1, 0};

        for (byte[] bytes : List.of(behindNothing, behindANoOp)) {
            assertThatThrownBy(() -> EntryFormat.entries(new BinaryInput(ByteBuffer.wrap(bytes))))
                    .isInstanceOf(MalformedException.class)
                    .hasMessageContaining("follow a command");
        }
    }

    @Test
    void refusesToWriteAnEntryWithIndexZero() {
        assertThatThrownBy(() -> written(List.of(FIRST, entry(0, 3, 5_000, 7, 301, 299))))
                .hasMessageContaining("begins at index 1");
    }

    /** Index, term, time, session, sequence number, lowest. */
    private static Entry entry(long... numbers) {
        return new Entry(
                new EntryId(numbers[0], numbers[1]),
                numbers[2],
                new Payload.Proposed(numbers[3], numbers[4], numbers[5], COMMAND));
    }

    private static ByteBuffer written(List<Entry> entries) {
        ByteBuffer buffer = ByteBuffer.allocate(256);
        EntryFormat.write(BinaryOutput.into(buffer), entries);
        return buffer.flip();
    }
}
