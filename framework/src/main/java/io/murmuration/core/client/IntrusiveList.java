package io.murmuration.core.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What waits in the order in which it came, and may leave from anywhere at the cost of a few references. Mutable. Its
 * owner bounds it.
 *
 * @param <T> what it is that waits
 */
final class IntrusiveList<T> {
    /**
     * The place of one that waits.
     *
     * @param <T> what it is
     */
    static final class Link<T> {
        final T what;
        private @Nullable Link<T> former;
        private @Nullable Link<T> next;

        private Link(T what, @Nullable Link<T> former) {
            this.what = what;
            this.former = former;
        }

        /** The one that came before this one, or null. */
        @Nullable
        Link<T> former() {
            return former;
        }
    }

    private @Nullable Link<T> first;
    private @Nullable Link<T> last;

    /** Adds one behind all others. */
    Link<T> add(T what) {
        Link<T> former = last;
        Link<T> link = new Link<>(what, former);
        if (former == null) {
            first = link;
        } else {
            former.next = link;
        }
        last = link;
        return link;
    }

    /** Takes one out. To be said once. */
    void remove(Link<T> link) {
        Link<T> former = link.former;
        Link<T> next = link.next;
        if (former == null) {
            first = next;
        } else {
            former.next = next;
        }
        if (next == null) {
            last = former;
        } else {
            next.former = former;
        }
        // An old link that led to younger ones would have them outlive the collections of young objects.
        link.former = null;
        link.next = null;
    }

    void clear() {
        first = null;
        last = null;
    }

    /** All of them as they are now, the first one first. */
    List<T> all() {
        List<T> all = new ArrayList<>();
        for (Link<T> link = first; link != null; link = link.next) {
            all.add(link.what);
        }
        return all;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** The one that came first, or null. */
    @Nullable
    Link<T> first() {
        return first;
    }

    /** The one that came last, or null. */
    @Nullable
    Link<T> last() {
        return last;
    }
}
