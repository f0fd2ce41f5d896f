package io.murmuration.actor.feed;

import io.murmuration.Feed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a projection writes one shard, together with a position that says how far it is. That position alone makes it
 * exactly once, however many nodes believe that they run the shard. The methods block, and are called one at a time.
 */
public interface Target<E> {
    /** A position that another projection of the same service has stored. */
    record OtherPosition(String projection, int shard, String position) {}

    /**
     * Returns the stored position, or an empty text. It is called first, after each failure, and now and then while
     * idle.
     */
    String open() throws Exception;

    /** Returns the position of another shard, or an empty text, without fencing its writer. The target is open. */
    default String positionOf(int otherShard) throws Exception {
        return "";
    }

    /** Returns the positions of all shards under other names. The target is open, and has none for this shard. */
    default List<OtherPosition> otherPositions() throws Exception {
        return List.of();
    }

    /**
     * Whether {@link #open} has found that the service has written with another layout since this shard did. That lasts
     * until the next write. It does not block.
     */
    default boolean isSuperseded(ShardLayout layout) {
        return false;
    }

    /**
     * Applies items and stores a position, all or nothing. It must fail unless the stored position is still
     * {@code from}.
     *
     * @param resets whether to discard first what the shard has written so far
     * @param items has all events of a log entry that the target lacks, or none
     */
    void write(String from, String to, boolean resets, List<Feed.Item<E>> items) throws Exception;

    /** Records that the shard has written before, even if the target has no position. It does not block. */
    default void expectEarlierWrites() {}

    /**
     * Whether {@link #open} has found a part of a batch after the position. Each write but a reset then fails with the
     * remedy. It does not block.
     */
    default boolean isPartial() {
        return false;
    }

    /** The item at which the last write has failed, or null if that is not known. It does not block. */
    default Feed.@Nullable Item<E> refusedItem() {
        return null;
    }

    /** Whether a failure says nothing about the items, as after a deadlock or a lost connection. It does not block. */
    default boolean isTransient(Throwable failure) {
        return false;
    }

    default void close() {}

    /** The layout of the service that wrote a position, or null if the text is empty or malformed. */
    static @Nullable ShardLayout layoutOf(String position) {
        try {
            return position.isEmpty() ? null : Position.parse(position).layout();
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}
