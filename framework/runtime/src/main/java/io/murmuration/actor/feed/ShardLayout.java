package io.murmuration.actor.feed;

import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.Partitions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What decides the shard of each entity, as a word of a {@link Position}, such as {@code 12} or {@code 12-p2f}.
 *
 * @param shards 0 if the position does not tell
 * @param rule the {@link Partitions#suffix} of a service with several shards. It is never unknown, because such a
 *     service always writes it
 */
public record ShardLayout(int shards, String rule) {
    static final ShardLayout UNKNOWN = new ShardLayout(0, "");

    private static final Pattern WORD = Pattern.compile("([0-9]+)(" + Partitions.SUFFIX + ")");

    static ShardLayout of(FeedAccess service) {
        StateMachine<?> machine = service.shards() == 1 ? null : service.machine();
        return new ShardLayout(
                service.shards(), machine == null ? "" : Partitions.of(machine).suffix());
    }

    static ShardLayout parse(String word) {
        Matcher parts = WORD.matcher(word);
        if (!parts.matches()) {
            throw new IllegalArgumentException(word + " is not a number of shards.");
        }
        return new ShardLayout(Integer.parseInt(parts.group(1)), parts.group(2));
    }

    /** Whether a shard that has written a position with some layout cannot belong to this one. */
    public boolean excludes(ShardLayout written, int shard) {
        return !rule.equals(written.rule)
                || (shards > 0 && (written.shards == 0 ? shard >= shards : written.shards != shards));
    }

    /** Empty, or a space and the word. */
    String text() {
        return shards == 0 ? "" : " " + shards + rule;
    }
}
