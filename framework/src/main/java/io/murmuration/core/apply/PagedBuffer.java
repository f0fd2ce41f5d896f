package io.murmuration.core.apply;

import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that are added at one end and forgotten at the other, in a few arrays, which are written again. Mutable, on the
 * hot path.
 */
final class PagedBuffer {
    /** A page is twice as large as the one before it, up to this, or as large as what it holds. */
    static final int PAGE_BYTES = 64 << 10;

    private static final int FIRST_BYTES = 1 << 10;

    private final ArrayList<byte[]> pages = new ArrayList<>();
    /** The page that was forgotten last, if it has the usual size. */
    private byte @Nullable [] spare;

    /** The number of the first page that is here. */
    private long first;
    /** How much of the last page is taken. */
    private int end;

    /**
     * Adds two arrays, one behind the other.
     *
     * @return their place, to get them by; places only grow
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

    /** A copy of what lies there. */
    byte[] get(long place, int from, int length) {
        int at = (int) place + from;
        return Arrays.copyOfRange(pages.get(index(place)), at, at + length);
    }

    /** Nothing that lies in front of this place is asked for any more. */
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
