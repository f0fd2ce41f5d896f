package io.murmuration.core.apply;

import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A FIFO byte buffer that stores its data in a few reusable arrays, called pages. Not thread-safe; on the hot path. */
final class PagedBuffer {
    /** Pages double in size up to this limit. An item that needs more gets a page of its own size. */
    static final int PAGE_BYTES = 64 << 10;

    private static final int FIRST_BYTES = 1 << 10;

    private final ArrayList<byte[]> pages = new ArrayList<>();
    /** The most recently released page of {@link #PAGE_BYTES}, kept for reuse. */
    private byte @Nullable [] spare;

    /** The number of the first retained page. */
    private long first;
    /** The number of bytes used in the last page. */
    private int end;

    /**
     * Appends two arrays contiguously.
     *
     * @return their position, for {@link #get}; positions only increase
     */
    long add(byte[] one, byte[] other) {
        int length = one.length + other.length;
        if (pages.isEmpty() || last().length - end < length) {
            pages.add(next(length));
            end = 0;
        }
        System.arraycopy(one, 0, last(), end, one.length);
        System.arraycopy(other, 0, last(), end + one.length, other.length);
        long place = ((first + pages.size() - 1) << Integer.SIZE) + end;
        end += length;
        return place;
    }

    private byte[] next(int length) {
        byte[] known = spare;
        if (known != null && length <= PAGE_BYTES) {
            spare = null;
            return known;
        }
        int usual = pages.isEmpty() ? FIRST_BYTES : Math.min(PAGE_BYTES, 2 * last().length);
        return new byte[Math.max(usual, length)];
    }

    /** Copies bytes, starting {@code from} bytes after a position. */
    byte[] get(long place, int from, int length) {
        int at = (int) place + from;
        return Arrays.copyOfRange(pages.get(index(place)), at, at + length);
    }

    /** Releases the pages that lie entirely before this position. */
    void dropBefore(long place) {
        int gone = index(place);
        if (gone > 0) {
            byte[] latest = pages.get(gone - 1);
            spare = latest.length == PAGE_BYTES ? latest : spare;
            pages.subList(0, gone).clear();
            first += gone;
        }
    }

    void clear() {
        first += pages.size();
        pages.clear();
        spare = null;
    }

    private int index(long place) {
        return (int) ((place >>> Integer.SIZE) - first);
    }

    private byte[] last() {
        return pages.get(pages.size() - 1);
    }
}
