package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where a feed has passed from one group to the next, in a restore or a recovery. It outlives the events. It ends the
 * feed's head row, where release 0.4.0 has dropped it, so it may be incomplete and never decides a replicated result.
 *
 * @param restoredIndex the log index at which this group began; 0 if it has no known predecessor
 * @param taggedFrom the offsets with a higher count have a {@linkplain FeedOffset#tag tag}
 * @param forks the latest {@link #FORKS_MAX}, oldest first
 */
public record FeedHistory(long restoredIndex, long taggedFrom, List<Fork> forks) {
    static final FeedHistory NONE = new FeedHistory(0, Long.MAX_VALUE, List.of());

    private static final int FORKS_MAX = 16;

    /** This feed has the events of the group with that tag up to an offset, and none of its later ones. */
    public record Fork(int tag, FeedOffset end) {}

    FeedHistory tagging(long from) {
        return new FeedHistory(restoredIndex, from, forks);
    }

    FeedHistory forked(UUID predecessor, FeedOffset end, long index) {
        List<Fork> all = new ArrayList<>(forks);
        all.add(new Fork(FeedOffset.tagOf(predecessor), end));
        long forgotten = all.size() > FORKS_MAX ? all.remove(0).end().count() : 0;
        return new FeedHistory(index, Math.max(taggedFrom, forgotten), List.copyOf(all));
    }

    /** Whether a replica can tell that an offset is lost, even after it has dropped the event with that count. */
    public boolean canJudge(FeedOffset offset) {
        return offset.count() > taggedFrom;
    }

    /** Whether another group has published this feed's event with the count of that offset. */
    boolean excludes(FeedOffset offset, FeedOffset end) {
        FeedOffset ofSameGroup = forks.stream()
                .map(Fork::end)
                .filter(last -> last.count() >= offset.count())
                .findFirst()
                .orElse(end);
        return canJudge(offset) && offset.tag() != ofSameGroup.tag();
    }

    /** The end of the feed when this group began. */
    public FeedOffset lastFork() {
        return forks.isEmpty() ? FeedOffset.START : forks.get(forks.size() - 1).end();
    }

    /** The last offset of this feed that is not after an event of a predecessor; null for any other offset. */
    public @Nullable FeedOffset sharedWith(FeedOffset offset) {
        // An export does not name the group whose events it has, but its last offset does.
        return forks.stream()
                .filter(fork -> offset.count() > 0
                        && (fork.tag() == offset.tag() || fork.end().tag() == offset.tag()))
                .map(fork -> fork.end().count() < offset.count() ? fork.end() : offset)
                .findFirst()
                .orElse(null);
    }

    RowOutput writeTo(RowOutput out) {
        if (!equals(NONE)) {
            out.number(restoredIndex).number(taggedFrom).number(forks.size());
            forks.forEach(fork -> out.number(Integer.toUnsignedLong(fork.tag()))
                    .number(fork.end().count())
                    .number(fork.end().history()));
        }
        return out;
    }

    static FeedHistory read(RowInput in) {
        if (in.isAtEnd()) {
            return NONE;
        }
        long restoredIndex = in.number();
        long taggedFrom = in.number();
        List<Fork> forks = new ArrayList<>();
        for (long left = in.number(); left > 0; left--) {
            forks.add(new Fork((int) in.number(), new FeedOffset(in.number(), in.number())));
        }
        return new FeedHistory(restoredIndex, taggedFrom, List.copyOf(forks));
    }
}
