package io.murmuration.sharding.shard;

import java.util.UUID;
import org.pcollections.TreePMap;

/**
 * The sequence numbers that a shard has used.
 *
 * @param sender the id of the group that used them
 * @param last the highest number, by target shard
 */
record Sent(UUID sender, TreePMap<Integer, Long> last) {
    static final Sent NONE = new Sent(new UUID(0, 0), TreePMap.empty());

    /** Takes the next number for a target. A group with another id starts again. */
    Sent next(UUID group, int target) {
        TreePMap<Integer, Long> own = group.equals(sender) ? last : TreePMap.empty();
        return new Sent(group, own.plus(target, own.getOrDefault(target, 0L) + 1));
    }

    long last(int target) {
        return last.getOrDefault(target, 0L);
    }
}
