package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
import io.murmuration.core.model.flow.Patience;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Orders the callers' messages in the leader's queue by their {@link Patience}. The leader learns timeouts only when
 * its queue stands, so a short queue stays in the order of arrival. All queued messages of a session have one rank, and
 * therefore keep their order. Not thread-safe.
 */
final class CallerOrder {
    private final ArrayDeque<QueuedMessage> queue;
    private final Patience turns = new Patience();

    /** Includes the rank of each queued caller, and is never empty. */
    private int ranks = 1;

    CallerOrder(ArrayDeque<QueuedMessage> queue) {
        this.queue = queue;
    }

    /** Whether callers may be queued in another order than that of their arrival. */
    boolean isMixed() {
        return Integer.bitCount(ranks) > 1;
    }

    /** The rank of a session whose timeouts are not known yet. It overtakes nobody. */
    int unknownRank() {
        return Patience.highest(ranks);
    }

    /** Gives the messages of a session this rank. */
    void rank(Collection<QueuedMessage> session, int rank) {
        session.forEach(copy -> copy.rank = rank);
        ranks |= 1 << rank;
    }

    /** Puts the callers into the order of the next batch. No dry run may be in flight. */
    void arrange() {
        if (!isMixed()) {
            return;
        }
        List<QueuedMessage> callers = new ArrayList<>();
        List<QueuedMessage> behind = new ArrayList<>();
        int present = 0;
        for (int left = queue.size(); left > 0; left--) {
            QueuedMessage copy = queue.remove();
            if (copy.kind == Kind.CALLER) {
                callers.add(copy);
                present |= 1 << copy.rank;
            } else {
                (callers.isEmpty() ? queue : behind).add(copy);
            }
        }
        ranks = present == 0 ? 1 << unknownRank() : present;
        int first = turns.next(ranks);
        callers.sort(Comparator.comparingInt(copy -> copy.rank == first ? -1 : copy.rank));
        queue.addAll(callers);
        queue.addAll(behind);
    }
}
