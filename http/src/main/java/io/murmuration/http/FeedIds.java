package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.Feed;
import io.murmuration.core.apply.feed.FeedOffset;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The id of a feed's server-sent event, which lists the offset of each shard of its stream. It may end with the
 * caller's {@linkplain FeedFilter#homes homes}. Callers store it, so its form must never change.
 */
final class FeedIds {
    /** Keeps an id within 4 KiB, which is half of what nginx and Pekko HTTP allow a header or a URL by default. */
    static final int SHARDS_MAX = 64;

    /** Stands for more homes than an id can list. */
    static final List<String> MANY_HOMES = List.of("");

    static final int HOMES_MAX = 32;

    /** They take about 1 KiB of an id. */
    private static final int HOMES_BYTES_MAX = 700;

    /** Stands for the offset of a shard whose state is still to be sent. */
    static final String STATE = "state";

    private static final String SEPARATOR = "_";
    private static final String BEFORE_HOME = "~";
    private static final Set<String> FOR_ALL_SHARDS = Set.of(Feed.START, Feed.OLDEST, Feed.NEWEST, STATE);

    private FeedIds() {}

    static String of(List<String> offsets, List<String> homes) {
        StringBuilder id = new StringBuilder(String.join(SEPARATOR, offsets));
        for (String home : homes) {
            id.append(BEFORE_HOME)
                    .append(Base64.getUrlEncoder().withoutPadding().encodeToString(home.getBytes(UTF_8)));
        }
        return id.toString();
    }

    /** Throws a {@link Refusal} if they are malformed. */
    static List<String> homesIn(String id) {
        try {
            return bounded(Stream.of(id.split(BEFORE_HOME, -1))
                    .skip(1)
                    .map(home -> new String(Base64.getUrlDecoder().decode(home), UTF_8))
                    .toList());
        } catch (IllegalArgumentException invalid) {
            throw new Refusal(Problem.Code.INVALID, "The id is invalid. Use the id of an event.");
        }
    }

    /** Returns these homes, or {@link #MANY_HOMES} if an id cannot list them. */
    static List<String> bounded(List<String> homes) {
        boolean fit = homes.size() <= HOMES_MAX
                && !homes.contains("")
                && String.join("", homes).getBytes(UTF_8).length <= HOMES_BYTES_MAX;
        return fit || homes.size() == 1 ? homes : MANY_HOMES;
    }

    /** Returns an offset for each shard, or throws a {@link Refusal}. */
    static List<String> parse(String id, int shards, ExposedFeed feed) {
        List<String> offsets = FOR_ALL_SHARDS.contains(id)
                ? Collections.nCopies(shards, id)
                : List.of(id.split(BEFORE_HOME, -1)[0].split(SEPARATOR, -1));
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

    static String remedy(ExposedFeed feed) {
        return " Start again with after=" + (feed.withState() ? STATE : Feed.OLDEST) + ".";
    }
}
