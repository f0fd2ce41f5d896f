package io.murmuration.actor.feed;

import io.murmuration.Feed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * What a projection has read and not yet written. It hands out the events of a log entry only together, and only once
 * it has all of them. It holds at most one entry and one page. Not thread-safe.
 */
final class PendingItems<E> {
    /** Each is the events of an entry, or one item of the state. */
    private final ArrayDeque<List<Feed.Item<E>>> whole = new ArrayDeque<>();

    /** The events of an entry that may continue on the next page. */
    private List<Feed.Item<E>> open = new ArrayList<>();

    private long openBytes;

    /** Takes a page, which has either events or items of the state. */
    void add(List<Feed.Item<E>> page, FeedCursor.Entries entries) {
        for (int at = 0; at < page.size(); at++) {
            if (entries.boundaries().get(at)) {
                close();
            }
            open.add(page.get(at));
            if (!(page.get(at) instanceof Feed.Event<E>) || entries.boundaries().get(at + 1)) {
                close();
            }
        }
        openBytes += open.isEmpty() || page.isEmpty() ? 0 : entries.bytes();
    }

    private void close() {
        if (!open.isEmpty()) {
            whole.add(open);
            open = new ArrayList<>();
            openBytes = 0;
        }
    }

    /** Whether there is something to write. */
    boolean hasWhole() {
        return !whole.isEmpty();
    }

    boolean beginsWithEvent() {
        return hasWhole() && whole.element().get(0) instanceof Feed.Event<E>;
    }

    /** The size of the pages that have events of the incomplete entry, or 0 if there is none. */
    long incompleteBytes() {
        return openBytes;
    }

    /** Returns the first entry, and then as many as fit into a number of items. */
    List<Feed.Item<E>> batch(int itemsMax) {
        List<Feed.Item<E>> items = new ArrayList<>();
        for (List<Feed.Item<E>> entry : whole) {
            if (!items.isEmpty() && items.size() + entry.size() > itemsMax) {
                break;
            }
            items.addAll(entry);
        }
        return items;
    }

    /** Removes a batch of this size. */
    void remove(int items) {
        for (int left = items; left > 0; ) {
            left -= whole.remove().size();
        }
    }

    /** Whether a batch of this size has only one entry, or one item of the state. */
    boolean isIndivisible(int items) {
        return hasWhole() && whole.element().size() == items;
    }

    void clear() {
        whole.clear();
        open = new ArrayList<>();
        openBytes = 0;
    }
}
