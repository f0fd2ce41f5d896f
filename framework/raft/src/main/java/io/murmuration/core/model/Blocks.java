package io.murmuration.core.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An immutable byte sequence of any length, held in blocks of at most {@link #BLOCK_BYTES}. It is used for encoded
 * states and snapshots. A single array of that size could pause all threads, including heartbeats, because the JVM
 * cannot reach a safepoint while it clears or copies an array.
 *
 * <p>Two instances are equal if their bytes are equal, regardless of block boundaries. An array must not be modified
 * once it has been passed to this class.
 */
public final class Blocks {
    /**
     * The maximum size of a block. With its array header, a block fills one region of the G1 garbage collector on a
     * heap of 2 to 4 GiB, and two regions on a smaller heap. G1 therefore never copies it during a pause.
     */
    public static final int BLOCK_BYTES = (2 << 20) - 64;

    private final List<byte[]> arrays;
    private final long[] ends;

    private Blocks(List<byte[]> arrays) {
        this.arrays = arrays;
        this.ends = new long[arrays.size()];
        long end = 0;
        for (int i = 0; i < ends.length; i++) {
            end += arrays.get(i).length;
            ends[i] = end;
        }
    }

    /**
     * Wraps arrays, taking ownership of them.
     *
     * @param arrays the arrays in order; only those larger than a block are copied
     * @return their concatenated bytes
     */
    public static Blocks of(byte[]... arrays) {
        List<byte[]> blocks = new ArrayList<>(arrays.length);
        for (byte[] array : arrays) {
            int end;
            for (int at = 0; at < array.length; at = end) {
                end = at + Math.min(BLOCK_BYTES, array.length - at);
                blocks.add(end - at == array.length ? array : Arrays.copyOfRange(array, at, end));
            }
        }
        return new Blocks(Collections.unmodifiableList(blocks));
    }

    /**
     * Returns the total length.
     *
     * @return the number of bytes
     */
    public long size() {
        return ends.length == 0 ? 0 : ends[ends.length - 1];
    }

    /**
     * Returns the underlying arrays, which must not be modified.
     *
     * @return the blocks in order; none is empty
     */
    public List<byte[]> arrays() {
        return arrays;
    }

    /**
     * Returns a range of the bytes. Blocks that lie entirely within the range are shared, not copied.
     *
     * @param from the start offset, inclusive
     * @param to the end offset, exclusive
     * @return the bytes in the range
     * @throws IndexOutOfBoundsException if the range is out of bounds
     */
    public Blocks slice(long from, long to) {
        if (from < 0 || from > to || to > size()) {
            throw new IndexOutOfBoundsException(
                    "Range " + from + " to " + to + " is out of bounds for " + size() + " bytes.");
        }
        List<byte[]> part = new ArrayList<>();
        long at = from;
        for (int i = indexOf(from); at < to; i++) {
            byte[] array = arrays.get(i);
            long start = ends[i] - array.length;
            int first = (int) (at - start);
            int end = (int) Math.min(array.length, to - start);
            part.add(end - first == array.length ? array : Arrays.copyOfRange(array, first, end));
            at = start + end;
        }
        return new Blocks(Collections.unmodifiableList(part));
    }

    /** The index of the block that contains an offset. */
    private int indexOf(long at) {
        int found = Arrays.binarySearch(ends, at);
        return found < 0 ? -found - 1 : found + 1;
    }

    /**
     * Copies all bytes into one array, for APIs that accept nothing else.
     *
     * @return a new array
     * @throws IllegalStateException if the size exceeds the maximum length of an array
     */
    public byte[] joined() {
        if (size() > Integer.MAX_VALUE - 8) {
            throw new IllegalStateException("One array cannot hold " + size() + " bytes; split the state into more"
                    + " groups, or encode it with murmuration-cbor, which needs no such array.");
        }
        byte[] whole = new byte[(int) size()];
        int at = 0;
        for (byte[] array : arrays) {
            System.arraycopy(array, 0, whole, at, array.length);
            at += array.length;
        }
        return whole;
    }

    /**
     * Computes a checksum. This reads every byte, so it is slow for a large snapshot.
     *
     * @return the CRC32C of the bytes
     */
    public long checksum() {
        CRC32C checksum = new CRC32C();
        arrays.forEach(checksum::update);
        return checksum.getValue();
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Blocks that) || size() != that.size()) {
            return false;
        }
        long at = 0;
        while (at < size()) {
            int here = indexOf(at);
            int there = that.indexOf(at);
            long end = Math.min(ends[here], that.ends[there]);
            byte[] mine = arrays.get(here);
            byte[] its = that.arrays.get(there);
            long startHere = ends[here] - mine.length;
            long startThere = that.ends[there] - its.length;
            if (!Arrays.equals(
                    mine, (int) (at - startHere), (int) (end - startHere), its, (int) (at - startThere), (int)
                            (end - startThere))) {
                return false;
            }
            at = end;
        }
        return true;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(checksum());
    }

    @Override
    public String toString() {
        return "Blocks[" + size() + " bytes]";
    }

    /**
     * Collects bytes into blocks, up to a size limit. A write beyond the limit fails before it allocates memory. Not
     * thread-safe.
     */
    public static final class Builder {
        /** The size of the first block, so that small values use little memory. Later blocks double in size. */
        private static final int SMALLEST_BYTES = 8 << 10;

        private final long bytesMax;
        private final List<byte[]> arrays = new ArrayList<>();
        private byte[] open = {};
        private int openBytes = SMALLEST_BYTES;
        private int used;
        private long size;

        /**
         * Creates an empty builder.
         *
         * @param bytesMax the maximum total size
         */
        public Builder(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        /**
         * Returns the size so far.
         *
         * @return the number of bytes added
         */
        public long size() {
            return size;
        }

        /**
         * Appends a byte.
         *
         * @param value the byte, in the lowest eight bits
         * @throws TooLargeException if the total size exceeds the limit
         */
        public void add(int value) {
            grow(1);
            makeRoom();
            open[used++] = (byte) value;
        }

        /**
         * Appends a copy of part of an array.
         *
         * @param from the source array
         * @param offset the offset of the first byte
         * @param length the number of bytes
         * @throws TooLargeException if the total size exceeds the limit
         */
        public void add(byte[] from, int offset, int length) {
            grow(length);
            int at = offset;
            int end = offset + length;
            while (at < end) {
                makeRoom();
                int some = Math.min(open.length - used, end - at);
                System.arraycopy(from, at, open, used, some);
                used += some;
                at += some;
            }
        }

        /**
         * Appends blocks without copying them.
         *
         * @param blocks the bytes to append
         * @throws TooLargeException if the total size exceeds the limit
         */
        public void add(Blocks blocks) {
            grow(blocks.size());
            close();
            arrays.addAll(blocks.arrays);
        }

        /**
         * Returns the result. The builder must not be used afterwards.
         *
         * @return all bytes that were added
         */
        public Blocks build() {
            close();
            return new Blocks(Collections.unmodifiableList(arrays));
        }

        private void grow(long bytes) {
            size += bytes;
            if (size > bytesMax) {
                throw new TooLargeException(bytesMax);
            }
        }

        private void makeRoom() {
            if (used == open.length) {
                close();
                open = new byte[openBytes];
                openBytes = Math.min(2 * openBytes, BLOCK_BYTES);
            }
        }

        private void close() {
            if (used > 0) {
                arrays.add(used == open.length ? open : Arrays.copyOf(open, used));
            }
            open = new byte[0];
            used = 0;
        }
    }

    /** Thrown when encoded bytes exceed their size limit. */
    public static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param bytesMax the limit that was exceeded
         */
        public TooLargeException(long bytesMax) {
            super("it exceeds murmuration.snapshot-bytes-max (" + bytesMax
                    + "); raise that on all nodes, or split the state into more groups");
        }
    }
}
