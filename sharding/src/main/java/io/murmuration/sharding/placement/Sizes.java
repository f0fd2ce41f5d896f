package io.murmuration.sharding.placement;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Estimates encoded sizes from above, to keep commands and replies within their limits. */
public final class Sizes {
    /** The smallest budget of a command or page. */
    public static final int PAGE_MIN = 512;

    private Sizes() {}

    /** {@return the first items that fit the budget, and at least two} */
    public static <T> List<T> prefix(List<T> items, int bytes, ToIntFunction<T> size) {
        int count = 0;
        for (int used = 0; count < items.size(); count++) {
            used += size.applyAsInt(items.get(count));
            if (used > bytes && count >= 2) {
                break;
            }
        }
        return List.copyOf(items.subList(0, count));
    }

    public static int of(List<String> names) {
        return 8 + names.stream().mapToInt(Sizes::of).sum();
    }

    /** {@return the size of a name or message} */
    public static int of(@Nullable String text) {
        return text == null ? 1 : 4 + text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** {@return the size of a leader's report} */
    public static int of(@Nullable ReportedConfiguration known) {
        return known == null ? 1 : 140 + of(known.leader()) + of(known.voters()) + of(known.learners());
    }

    static int of(NodeEntry node) {
        return 200 + of(node.name()) + of(node.profile().zone());
    }

    static int of(ShardEntry shard) {
        Move move = shard.move();
        ShardEntry.Failure failure = shard.failure();
        return 100
                + of(shard.initial())
                + of(shard.configuration())
                + of(shard.holders())
                + of(shard.lost())
                + shard.superseded().map(ids -> 12 + of(ids)).orElse(0)
                + (move == null ? 0 : 120 + of(move.from()) + of(move.to()) + of(move.voters()))
                + (failure == null ? 0 : 50 + of(failure.message()) + of(failure.avoid()));
    }
}
