package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of one session, serials ascending (thesis 6.3); mutable, on the hot path. A Gateway numbers its commands
 * one after the other, so that nearly all are added at the end and forgotten at the beginning: a ring does that without
 * an object of its own for each.
 *
 * <p>Bounded by who calls: {@link Sessions} forgets what is further than {@link Sessions#WINDOW} behind the highest
 * serial. The ring grows with the number of outcomes, however far apart their serials are, and never shrinks.
 */
final class ReplyCache {
    /** What a remembered outcome costs beyond its reply, roughly. */
    private static final int OVERHEAD = 96;

    private static final int FIRST_CAPACITY = 8;

    /** A power of two long. */
    private @Nullable Outcome[] ring = new Outcome[FIRST_CAPACITY];

    private int head;
    private int count;

    /** The outcome of a serial, or null if there is none. */
    @Nullable
    Outcome get(long serial) {
        int place = placeOf(serial);
        return holds(place, serial) ? at(place) : null;
    }

    /**
     * Adds an outcome, unless its serial has one.
     *
     * @return its size, by which bounds are counted; 0 if nothing was added
     */
    int add(Outcome outcome) {
        int place = placeOf(outcome.serial());
        if (holds(place, outcome.serial())) {
            return 0;
        }
        if (count == ring.length) {
            grow();
        }
        for (int behind = count; behind > place; behind--) {
            ring[slot(behind)] = ring[slot(behind - 1)];
        }
        ring[slot(place)] = outcome;
        count++;
        return size(outcome);
    }

    /**
     * Forgets all outcomes of lower serials.
     *
     * @return the size of what was forgotten
     */
    long forgetBelow(long serial) {
        long forgotten = 0;
        while (count > 0 && at(0).serial() < serial) {
            forgotten += size(at(0));
            ring[head] = null;
            head = slot(1);
            count--;
        }
        return forgotten;
    }

    /** The highest serial that has an outcome, or 0. */
    long highest() {
        return count == 0 ? 0 : at(count - 1).serial();
    }

    /** The size of all outcomes, by which bounds are counted. */
    long size() {
        long size = 0;
        for (int place = 0; place < count; place++) {
            size += size(at(place));
        }
        return size;
    }

    /** All outcomes, serials ascending. */
    List<Outcome> all() {
        List<Outcome> all = new ArrayList<>(count);
        for (int place = 0; place < count; place++) {
            all.add(at(place));
        }
        return all;
    }

    /** The first place that holds at least this serial; {@link #count} if there is none, as for each new command. */
    private int placeOf(long serial) {
        if (count == 0 || at(count - 1).serial() < serial) {
            return count;
        }
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).serial() < serial) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean holds(int place, long serial) {
        return place < count && at(place).serial() == serial;
    }

    private void grow() {
        @Nullable Outcome[] larger = new Outcome[2 * count];
        int behind = count - head;
        System.arraycopy(ring, head, larger, 0, behind);
        System.arraycopy(ring, 0, larger, behind, head);
        ring = larger;
        head = 0;
    }

    private Outcome at(int place) {
        return Objects.requireNonNull(ring[slot(place)]);
    }

    private int slot(int place) {
        return head + place & ring.length - 1;
    }

    private static int size(Outcome outcome) {
        return OVERHEAD + ReplyLimits.size(outcome.reply());
    }
}
