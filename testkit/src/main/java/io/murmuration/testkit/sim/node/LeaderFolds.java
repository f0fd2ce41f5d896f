package io.murmuration.testkit.sim.node;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the folds of one group's leaders have returned, for each entry with a logged result. The checkers take
 * their expectations from these objects, and never read a result's bytes. Not thread-safe.
 */
public final class LeaderFolds {
    private final Map<Position, Evaluation> folds = new HashMap<>();
    private final Set<Position> committed = new HashSet<>();
    private List<CalledFold> reported = List.of();

    /**
     * A fold in a dry run, with plain states.
     *
     * @param written the keys of the cells that it has written
     */
    record Evaluation(
            int release,
            Command<?> command,
            Meta meta,
            Object before,
            Applied<?, ?> result,
            List<byte[]> written,
            List<CalledFold> emitters) {
        Evaluation leadingTo(Object state) {
            return new Evaluation(
                    release,
                    command,
                    meta,
                    before,
                    new Applied<>(state, result.reply(), result.reason(), result.rejection(), result.actions()),
                    written,
                    emitters);
        }
    }

    /** After a fork, an index and a term do not identify an entry. */
    private record Position(@Nullable UUID group, EntryId id, long timeMillis, Payload payload) {
        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    void admitted(SimNode leader, Entry proposed, Payload payload, Evaluation fold) {
        folds.put(new Position(leader.groupId(), proposed.id(), proposed.timeMillis(), payload), fold);
    }

    /** Returns the fold of an entry, and reports it to the checkers if no other node has committed it before. */
    Evaluation committed(SimNode node, Entry entry) {
        Position position = new Position(node.groupId(), entry.id(), entry.timeMillis(), entry.payload());
        Evaluation fold = folds.get(position);
        if (fold == null) {
            throw Invariant.LOGGED_RESULT.violatedBy(
                    node.label() + " commits " + EventFormatter.of(entry) + ", which no leader has evaluated there.");
        }
        if (committed.add(position)) {
            reported = fold.emitters();
            node.environment().observer().folded(node, fold.command(), fold.meta(), fold.before(), fold.result());
            reported = List.of();
        }
        return fold;
    }

    /** The called folds behind the effects of the fold that is being reported. */
    public List<CalledFold> emitters() {
        return reported;
    }
}
