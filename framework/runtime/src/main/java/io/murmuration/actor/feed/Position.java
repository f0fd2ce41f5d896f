package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedOffset;
import org.jspecify.annotations.Nullable;

/**
 * How far a target is. Targets store its text, which has one of these forms. A position that an earlier release has
 * stored may lack the layout.
 *
 * <pre>
 * GENERATION OFFSET [LAYOUT [LEFT]]
 * GENERATION loading LOADED UNIQUE [LAYOUT]
 * </pre>
 *
 * @param offset null while the state is being loaded, and for a target without a position
 * @param loaded how many values of the state the target has got, or -1 if it has an offset
 * @param layout that of the service that wrote it
 * @param left the offset of another history from which it was resumed, until it gets the next event
 */
record Position(
        String text,
        long generation,
        @Nullable FeedOffset offset,
        long loaded,
        ShardLayout layout,
        @Nullable FeedOffset left) {
    static final Position NONE = new Position("", 0, null, 0, ShardLayout.UNKNOWN, null);

    private static final String LOADING = "loading";

    static Position parse(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        String[] words = text.split(" ", -1);
        try {
            boolean loading = words[1].equals(LOADING);
            int more = loading ? 4 : 2;
            return new Position(
                    text,
                    Long.parseLong(words[0]),
                    loading ? null : FeedOffset.parse(words[1]),
                    loading ? Long.parseLong(words[2]) : -1,
                    words.length > more ? ShardLayout.parse(words[more]) : ShardLayout.UNKNOWN,
                    words.length > more + 1 ? FeedOffset.parse(words[more + 1]) : null);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IllegalArgumentException(
                    "The target's position \"" + text + "\" is malformed. Correct or delete it.", malformed);
        }
    }

    static Position at(long generation, FeedOffset offset, ShardLayout layout, @Nullable FeedOffset left) {
        return parse(
                generation + " " + offset + layout.text() + (layout.shards() == 0 || left == null ? "" : " " + left));
    }

    /** The word {@code unique} must never recur, or two nodes could mix their scans. */
    static Position loading(long generation, long loaded, String unique, ShardLayout layout) {
        return parse(generation + " " + LOADING + " " + loaded + " " + unique + layout.text());
    }

    boolean exists() {
        return !text.isEmpty();
    }
}
