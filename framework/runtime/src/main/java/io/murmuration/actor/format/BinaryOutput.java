package io.murmuration.actor.format;

import io.murmuration.core.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of one message into a buffer or into blocks, or only counts their bytes so that an array can be
 * allocated at its exact size. The output does not depend on the buffer's byte order (Artery's buffers are
 * little-endian), and that order is left unchanged. Not thread-safe.
 */
public final class BinaryOutput {
    /** The number of strings per message that {@link #repeated} can replace with a one-byte back-reference. */
    static final int REMEMBERED = 64;

    private final @Nullable ByteBuffer buffer;
    private final Blocks.@Nullable Builder blocks;
    private final List<String> remembered = new ArrayList<>(4);
    private long counted;

    private BinaryOutput(@Nullable ByteBuffer buffer, Blocks.@Nullable Builder blocks) {
        this.buffer = buffer;
        this.blocks = blocks;
    }

    /**
     * Creates a writer that starts at the buffer's position.
     *
     * @param buffer a heap or direct buffer of any byte order; an overflow exception propagates, because Artery detects
     *     oversized messages by it
     */
    public static BinaryOutput into(ByteBuffer buffer) {
        return new BinaryOutput(buffer, null);
    }

    /** Creates a writer that appends to blocks, for output that may be too large for an array. */
    static BinaryOutput into(Blocks.Builder blocks) {
        return new BinaryOutput(null, blocks);
    }

    /**
     * Creates a writer that only counts bytes.
     *
     * @return a writer whose {@link #counted()} is the size of the output
     */
    static BinaryOutput counting() {
        return new BinaryOutput(null, null);
    }

    /** The number of bytes counted. Throws if it overflows an {@code int}. */
    int counted() {
        return Math.toIntExact(counted);
    }

    /** Like {@link #counted()}, for output that may be larger than an array. */
    long total() {
        return counted;
    }

    public void octet(int value) {
        if (buffer != null) {
            buffer.put((byte) value);
        } else if (blocks != null) {
            blocks.add(value);
        } else {
            counted++;
        }
    }

    void flag(boolean value) {
        octet(value ? 1 : 0);
    }

    /**
     * Writes a varint: seven bits per byte, lowest first. Any value is preserved, and small non-negative ones are
     * short.
     */
    public void number(long value) {
        if (buffer == null && blocks == null) {
            int bits = Long.SIZE - Long.numberOfLeadingZeros(value | 1);
            counted += (bits + 6) / 7;
            return;
        }
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            octet((int) (rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        octet((int) rest);
    }

    /** Writes a zigzag varint, which is also short for small negative values. */
    void signed(long value) {
        number(value << 1 ^ value >> 63);
    }

    /** Writes eight bytes, big-endian, for values that are not usually small. */
    public void fixed(long value) {
        if (buffer != null) {
            buffer.putLong(buffer.order() == ByteOrder.BIG_ENDIAN ? value : Long.reverseBytes(value));
        } else if (blocks != null) {
            blocks.add(ByteBuffer.allocate(Long.BYTES).putLong(value).array(), 0, Long.BYTES);
        } else {
            counted += Long.BYTES;
        }
    }

    public void uuid(UUID value) {
        fixed(value.getMostSignificantBits());
        fixed(value.getLeastSignificantBits());
    }

    void bytes(byte[] value) {
        number(value.length);
        contents(value);
    }

    /** Writes blocks in the format of {@link #bytes}. */
    void blocks(Blocks value) {
        number(value.size());
        if (blocks != null) {
            blocks.add(value);
        } else {
            value.arrays().forEach(this::contents);
        }
    }

    private void contents(byte[] value) {
        if (buffer != null) {
            buffer.put(value);
        } else if (blocks != null) {
            blocks.add(value, 0, value.length);
        } else {
            counted += value.length;
        }
    }

    public void text(String value) {
        bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Writes a string that may recur in a message, such as a class name: 0 and the string at first, then its number.
     */
    public void repeated(String value) {
        for (int i = 0; i < remembered.size(); i++) {
            if (remembered.get(i).equals(value)) {
                number(i + 1L);
                return;
            }
        }
        number(0);
        text(value);
        if (remembered.size() < REMEMBERED) {
            remembered.add(value);
        }
    }

    /** Writes a value after its length in four bytes, so that a reader can skip it. Not for blocks. */
    <T> void framed(T value, Format.Writer<T> writer) {
        if (buffer == null) {
            BinaryOutput size = counting();
            writer.write(size, value);
            counted += Integer.BYTES + size.counted;
            return;
        }
        int start = buffer.putInt(0).position();
        writer.write(into(buffer), value);
        int length = buffer.position() - start;
        buffer.putInt(
                start - Integer.BYTES, buffer.order() == ByteOrder.BIG_ENDIAN ? length : Integer.reverseBytes(length));
    }

    <T> void list(List<T> values, Format.Writer<T> writer) {
        number(values.size());
        for (T value : values) {
            writer.write(this, value);
        }
    }

    <T> void optional(@Nullable T value, Format.Writer<T> writer) {
        flag(value != null);
        if (value != null) {
            writer.write(this, value);
        }
    }
}
