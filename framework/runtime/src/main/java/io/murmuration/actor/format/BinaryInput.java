package io.murmuration.actor.format;

import io.murmuration.core.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link BinaryOutput} wrote. Results never share memory with a {@link ByteBuffer}, because Artery reuses
 * its buffers. Each length is checked against the remaining bytes, so corrupt input cannot cause allocations beyond a
 * small multiple of its size. Invalid input throws {@link MalformedException}; no field has a default. Not thread-safe.
 */
public final class BinaryInput {
    private static final long ARRAY_BYTES_MAX = Integer.MAX_VALUE - 8;

    /** Far more than any format needs. Unbounded nesting would overflow the stack, which terminates the JVM. */
    private static final int DEPTH_MAX = 16;

    /** A longer list grows as its elements are read: in a large snapshot a wrong count can be in the billions. */
    private static final int PRESIZED_MAX = 1_024;

    private final @Nullable Blocks blocks;
    private final List<String> remembered = new ArrayList<>(4);
    private ByteBuffer buffer;
    /** The number of blocks opened so far. {@link #bytesAfterBlock} counts the bytes after the current one. */
    private int begun;

    private long bytesAfterBlock;
    private int version;
    private int depth;

    public BinaryInput(ByteBuffer buffer) {
        this.buffer = buffer;
        this.blocks = null;
    }

    BinaryInput(Blocks blocks) {
        this.buffer = ByteBuffer.allocate(0);
        this.blocks = blocks;
        this.bytesAfterBlock = blocks.size();
    }

    public int octet() {
        need(1);
        advanceBlock();
        return buffer.get() & 0xFF;
    }

    /** Reads the version that a message, record or snapshot begins with. */
    int readVersion() {
        version = octet();
        return version;
    }

    /** What {@link #readVersion} returned. */
    int version() {
        return version;
    }

    boolean flag() {
        int value = octet();
        if (value > 1) {
            throw new MalformedException("A flag must be 0 or 1, but is " + value + at());
        }
        return value == 1;
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int octet = octet();
            if (shift == 63 && octet > 1) {
                break;
            }
            value |= (octet & 0x7FL) << shift;
            if (octet < 0x80) {
                return value;
            }
        }
        throw new MalformedException("A variable-length number exceeds 64 bits" + at());
    }

    long signed() {
        long value = number();
        return value >>> 1 ^ -(value & 1);
    }

    public long fixed() {
        need(Long.BYTES);
        if (buffer.remaining() < Long.BYTES) {
            return ByteBuffer.wrap(take(Long.BYTES)).getLong();
        }
        long value = buffer.getLong();
        return buffer.order() == ByteOrder.BIG_ENDIAN ? value : Long.reverseBytes(value);
    }

    public UUID uuid() {
        return new UUID(fixed(), fixed());
    }

    byte[] bytes() {
        return take((int) count("bytes", ARRAY_BYTES_MAX));
    }

    /**
     * Reads what {@link BinaryOutput#blocks} or {@link BinaryOutput#bytes} wrote. Shares memory if the input is blocks,
     * which are never modified.
     */
    Blocks blocks() {
        long size = count("bytes", Long.MAX_VALUE);
        if (blocks != null) {
            long from = blocks.size() - remaining();
            skip(size);
            return blocks.slice(from, from + size);
        }
        byte[][] pieces = new byte[(int) ((size + Blocks.BLOCK_BYTES - 1) / Blocks.BLOCK_BYTES)][];
        long left = size;
        for (int i = 0; i < pieces.length; i++) {
            pieces[i] = take((int) Math.min(left, Blocks.BLOCK_BYTES));
            left -= pieces[i].length;
        }
        return Blocks.of(pieces);
    }

    public String text() {
        byte[] utf8 = bytes();
        for (byte octet : utf8) {
            if (octet < 0) {
                return beyondAscii(utf8);
            }
        }
        return new String(utf8, StandardCharsets.US_ASCII);
    }

    String repeated() {
        long number = number();
        if (number != 0) {
            if (number < 0 || number > remembered.size()) {
                throw new MalformedException("A back-reference names string " + number + ", but only "
                        + remembered.size() + " strings precede it" + at());
            }
            return remembered.get((int) number - 1);
        }
        // Interned, because the string is compared and looked up for each command and outlives the message.
        String value = text().intern();
        if (remembered.size() < BinaryOutput.REMEMBERED) {
            remembered.add(value);
        }
        return value;
    }

    /** Skips what {@link BinaryOutput#framed} wrote, and returns a view of it. Not for blocks. */
    ByteBuffer framed() {
        int length = octet() << 24 | octet() << 16 | octet() << 8 | octet();
        if (length < 0 || length > buffer.remaining()) {
            throw new MalformedException("The input declares " + Integer.toUnsignedString(length) + " bytes, but only "
                    + buffer.remaining() + " bytes are left" + at());
        }
        ByteBuffer view = buffer.slice(buffer.position(), length);
        skip(length);
        return view;
    }

    /** Reads the length of a list. */
    int elements() {
        return (int) count("elements", ARRAY_BYTES_MAX);
    }

    <T> List<T> list(Format.Reader<T> reader) {
        int size = elements();
        if (++depth > DEPTH_MAX) {
            throw new MalformedException("Lists are nested more than " + DEPTH_MAX + " deep" + at());
        }
        List<T> values = new ArrayList<>(Math.min(size, PRESIZED_MAX));
        for (int i = 0; i < size; i++) {
            values.add(reader.read(this));
        }
        depth--;
        return values;
    }

    <T> @Nullable T optional(Format.Reader<T> reader) {
        return flag() ? reader.read(this) : null;
    }

    /** Checks that no bytes remain. Trailing bytes mean that writer and reader disagree about the format. */
    public void end() {
        if (remaining() > 0) {
            throw new MalformedException("There are " + remaining() + " trailing bytes" + at());
        }
    }

    /** Reads a count. Each element takes at least one byte, so it cannot exceed the remaining bytes. */
    private long count(String what, long max) {
        long count = number();
        if (count < 0 || count > remaining() || count > max) {
            throw new MalformedException("The input declares " + Long.toUnsignedString(count) + " " + what
                    + ", but only " + Math.min(remaining(), max) + " bytes are left" + at());
        }
        return count;
    }

    private void need(int bytes) {
        if (remaining() < bytes) {
            throw new MalformedException("The input is truncated: " + bytes + " more bytes are needed, but "
                    + remaining() + " are left" + at());
        }
    }

    long remaining() {
        return buffer.remaining() + bytesAfterBlock;
    }

    /** Moves to the next block if the current one is exhausted. */
    private void advanceBlock() {
        if (!buffer.hasRemaining() && bytesAfterBlock > 0 && blocks != null) {
            buffer = ByteBuffer.wrap(blocks.arrays().get(begun));
            bytesAfterBlock -= buffer.remaining();
            begun++;
        }
    }

    /** Reads {@code size} bytes. The caller has checked that they are available. */
    private byte[] take(int size) {
        byte[] value = new byte[size];
        int at = 0;
        while (at < size) {
            advanceBlock();
            int some = Math.min(size - at, buffer.remaining());
            buffer.get(value, at, some);
            at += some;
        }
        return value;
    }

    private void skip(long size) {
        long left = size;
        while (left > 0) {
            advanceBlock();
            int some = (int) Math.min(left, buffer.remaining());
            buffer.position(buffer.position() + some);
            left -= some;
        }
    }

    private String beyondAscii(byte[] utf8) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedException("A string is not valid UTF-8" + at());
        }
    }

    private String at() {
        long position = blocks == null ? buffer.position() : blocks.size() - remaining();
        return " (at position " + position + ").";
    }
}
