package io.murmuration.core.apply.feed;

import io.murmuration.machine.Meta;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place between two events of a group. Consumers store its text, so that and the hash must never change.
 *
 * @param count how many events precede it
 * @param history a hash of the entries that have published them. An offset therefore survives a restore or a recovery
 *     exactly if its events do. From feature level 7, its upper half is a {@link #tag}
 */
public record FeedOffset(long count, long history) {
    /** Also stands for the start of an imported feed, which has a hash of its own. */
    public static final FeedOffset START = new FeedOffset(0, 0);

    /** Stand for the two ends of the retained events, until a replica resolves them. */
    public static final FeedOffset OLDEST = new FeedOffset(-1, 0);

    public static final FeedOffset NEWEST = new FeedOffset(-2, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})-([0-9a-f]{16})");

    /** Reverses {@link #toString}, or throws {@link IllegalArgumentException}. */
    public static FeedOffset parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (parts.matches()) {
            return new FeedOffset(Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2)));
        }
        return switch (text) {
            case "start" -> START;
            case "oldest" -> OLDEST;
            case "newest" -> NEWEST;
            default ->
                throw new IllegalArgumentException(
                        "The offset is invalid. Use the offset of an event, or start, oldest or newest.");
        };
    }

    /** The offset after one more event of an entry. The stamp tells two leaderships of one term apart. */
    FeedOffset next(Meta meta, boolean tagged) {
        long hash = mix(mix(mix(mix(history ^ hashOf(meta.group())) ^ meta.term()) ^ meta.index()) ^ meta.stamp());
        return new FeedOffset(count + 1, tagged ? ((long) tagOf(meta.group()) << 32) | (hash >>> 32) : hash);
    }

    /** Identifies the group that has published the preceding event. Each restore and recovery creates a new group. */
    int tag() {
        return (int) (history >>> 32);
    }

    static int tagOf(UUID group) {
        return (int) (mix(hashOf(group)) >>> 32);
    }

    private static long hashOf(UUID group) {
        return mix(group.getMostSignificantBits()) ^ group.getLeastSignificantBits();
    }

    private static long mix(long word) {
        long mixed = (word + 1) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    @Override
    public String toString() {
        if (count < 0) {
            return equals(OLDEST) ? "oldest" : "newest";
        }
        return count + "-" + HexFormat.of().toHexDigits(history);
    }
}
