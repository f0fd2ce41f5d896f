package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the outcomes of one session by ascending sequence number (thesis 6.3). A Gateway numbers its commands
 * consecutively, so nearly all outcomes are added at the end and evicted from the front. A ring buffer does that
 * without allocating a node for each. Not thread-safe; on the hot path.
 *
 * <p>The caller bounds the size: {@code Sessions} evicts outcomes that are more than {@code Sessions#WINDOW} below the
 * highest sequence number. The ring grows with the number of outcomes, regardless of gaps between their sequence
 * numbers, and never shrinks.
 */
public final class ReplyCache {
    /** The approximate size in bytes of a cached outcome, excluding its reply. */
    public static final int OVERHEAD = 96;

    private static final int FIRST_CAPACITY = 8;

    /** The length is a power of two. */
    private @Nullable Outcome[] ring = new Outcome[FIRST_CAPACITY];

    private int head;
    private int count;

    /** Whether {@link #evictReplies} has nothing to do. */
    private boolean evicted = true;

    /** The outcome for a sequence number, or null if there is none. */
    @Nullable
    public Outcome get(long sequence) {
        int place = placeOf(sequence);
        return holds(place, sequence) ? at(place) : null;
    }

    /**
     * Adds an outcome, unless its sequence number already has one.
     *
     * @return its size as counted against limits; 0 if nothing was added
     */
    public int add(Outcome outcome) {
        int place = placeOf(outcome.sequence());
        if (holds(place, outcome.sequence())) {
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
        evicted = false;
        return size(outcome);
    }

    /** Evicts all outcomes with lower sequence numbers. */
    public long forgetBelow(long sequence) {
        long forgotten = 0;
        while (count > 0 && at(0).sequence() < sequence) {
            forgotten += size(at(0));
            ring[head] = null;
            head = slot(1);
            count--;
        }
        return forgotten;
    }

    /**
     * Replaces the oldest replies with their placeholders, where those are smaller. The outcomes stay.
     *
     * @return the size that this has freed
     */
    public long evictReplies(long wantedBytes) {
        long freed = 0;
        for (int place = 0; !evicted && place < count; place++) {
            if (freed >= wantedBytes) {
                return freed;
            }
            Outcome whole = at(place);
            Outcome bare = new Outcome(whole.sequence(), whole.index(), ReplyLimits.placeholder(whole.reply()));
            if (size(bare) < size(whole)) {
                freed += size(whole) - size(bare);
                ring[slot(place)] = bare;
            }
        }
        evicted = true;
        return freed;
    }

    /** Replaces all replies that may quote data. Returns the size that this has freed, which may be negative. */
    public long eraseReplies() {
        long before = size();
        for (int place = 0; place < count; place++) {
            Outcome whole = at(place);
            if (hasData(whole)) {
                ring[slot(place)] =
                        new Outcome(whole.sequence(), whole.index(), ReplyLimits.placeholder(whole.reply()));
            }
        }
        return before - size();
    }

    public long repliesWithData() {
        return all().stream().filter(ReplyCache::hasData).count();
    }

    private static boolean hasData(Outcome outcome) {
        return !outcome.reply().equals(ClientRpc.Reply.Replied.VOID)
                && !outcome.reply().equals(ReplyLimits.placeholder(outcome.reply()));
    }

    public int count() {
        return count;
    }

    /** The highest sequence number that has an outcome, or 0. */
    public long highest() {
        return count == 0 ? 0 : at(count - 1).sequence();
    }

    /** The size of all outcomes, as counted against limits. */
    public long size() {
        long size = 0;
        for (int place = 0; place < count; place++) {
            size += size(at(place));
        }
        return size;
    }

    /** All outcomes, by ascending sequence number. */
    public List<Outcome> all() {
        List<Outcome> all = new ArrayList<>(count);
        for (int place = 0; place < count; place++) {
            all.add(at(place));
        }
        return all;
    }

    /** The first position with at least this sequence number; {@link #count} if there is none, as for a new command. */
    private int placeOf(long sequence) {
        if (count == 0 || at(count - 1).sequence() < sequence) {
            return count;
        }
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).sequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean holds(int place, long sequence) {
        return place < count && at(place).sequence() == sequence;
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
