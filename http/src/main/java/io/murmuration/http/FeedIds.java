package io.murmuration.http;

import io.murmuration.Feed;
import io.murmuration.core.apply.feed.FeedOffset;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The id of a feed's server-sent event, which lists the offset of each shard of its stream. Callers store it, so every
 * form that a release has sent must stay readable.
 */
final class FeedIds {
    /** Keeps an id within 4 KiB, which is half of what nginx and Pekko HTTP allow a header or a URL by default. */
    static final int SHARDS_MAX = 64;

    /** Stands for the offset of a shard whose state is still to be sent. */
    static final String STATE = "state";

    private static final String SEPARATOR = "_";

    /** Ends the offsets in an id of 0.6.0, which lists partitions after them. */
    private static final String END = "~";

    private static final Set<String> FOR_ALL_SHARDS = Set.of(Feed.START, Feed.OLDEST, Feed.NEWEST, STATE);

    private FeedIds() {}

    static String of(List<String> offsets) {
        return String.join(SEPARATOR, offsets);
    }

    /** Returns the offset of a partition's shard, also from an id of all shards, or throws a {@link Refusal}. */
    static String parseOne(String id, int shard, int shards, ExposedFeed feed) {
        return split(id).size() == shards
                ? parse(id, shards, feed).get(shard)
                : parse(id, 1, feed).getFirst();
    }

    /** Returns an offset for each shard, or throws a {@link Refusal}. */
    static List<String> parse(String id, int shards, ExposedFeed feed) {
        List<String> offsets = FOR_ALL_SHARDS.contains(id) ? Collections.nCopies(shards, id) : split(id);
        try {
            offsets.stream()
                    .filter(offset -> !(feed.withState() && offset.equals(STATE)))
                    .forEach(FeedOffset::parse);
        } catch (IllegalArgumentException invalid) {
            throw new Refusal(Problem.Code.INVALID, String.valueOf(invalid.getMessage()));
        }
        if (offsets.size() != shards) {
            throw new Refusal(
                    Problem.Code.OFFSET_LOST,
                    "The number of shards is " + offsets.size() + " in this id, and " + shards
                            + " in this stream. The service was resharded, or the id belongs to another stream."
                            + remedy(feed));
        }
        return offsets;
    }

    private static List<String> split(String id) {
        return List.of(id.split(END, -1)[0].split(SEPARATOR, -1));
    }

    static String remedy(ExposedFeed feed) {
        return " Start again with after=" + (feed.withState() ? STATE : Feed.OLDEST) + ".";
    }
}
