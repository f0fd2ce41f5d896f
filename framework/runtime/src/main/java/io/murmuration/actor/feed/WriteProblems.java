package io.murmuration.actor.feed;

import io.murmuration.Feed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Says what a target has failed to write. */
final class WriteProblems {
    /** For a failure that no item has caused. */
    static final String TRANSIENT = "The target has a transient error";

    private WriteProblems() {}

    /**
     * Names the item, or else the entry, that cannot be processed.
     *
     * @param indivisible whether the items are one entry, or one item of the state
     * @param refused the item at which the target has failed, if it knows that
     */
    static String of(List<? extends Feed.Item<?>> items, boolean indivisible, Feed.@Nullable Item<?> refused) {
        if (!indivisible) {
            return "A batch cannot be processed";
        }
        if (refused != null || items.size() == 1) {
            return describe(refused != null ? refused : items.get(0)) + " cannot be processed";
        }
        return describe(items.get(0)) + ", or one of the " + (items.size() - 1)
                + " after it in its transaction, cannot be processed";
    }

    private static String describe(Feed.Item<?> item) {
        if (item instanceof Feed.Event<?> event) {
            return "The event " + event.offset() + " ("
                    + event.value().getClass().getSimpleName() + ", key \"" + event.key() + "\")";
        }
        return item instanceof Feed.State<?> state
                ? "The " + state.value().getClass().getSimpleName() + " \"" + (state.key() + " " + state.row()).strip()
                        + "\""
                : "The end of the state";
    }
}
