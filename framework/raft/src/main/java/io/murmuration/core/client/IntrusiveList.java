package io.murmuration.core.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A doubly linked list in insertion order that exposes its links, so that any item can be removed in constant time. The
 * owner bounds its size. Not thread-safe.
 */
final class IntrusiveList<T> {
    /** An item's position in the list. */
    static final class Link<T> {
        final T what;
        private @Nullable Link<T> former;
        private @Nullable Link<T> next;

        private Link(T what, @Nullable Link<T> former) {
            this.what = what;
            this.former = former;
        }

        /** The previous link, or null. */
        @Nullable
        Link<T> former() {
            return former;
        }
    }

    private @Nullable Link<T> first;
    private @Nullable Link<T> last;

    /** Appends an item. */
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

    /** Removes a link. Call at most once per link. */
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
        // A dead link in the old generation would keep younger links alive through young garbage collections.
        link.former = null;
        link.next = null;
    }

    void clear() {
        first = null;
        last = null;
    }

    /** A copy of all items, in order. */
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

    @Nullable
    Link<T> first() {
        return first;
    }

    @Nullable
    Link<T> last() {
        return last;
    }
}
