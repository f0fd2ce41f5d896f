package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Derives the first state of a restored or recovered group from its predecessor's snapshot and log. */
public final class Succession {
    private static final long REPLY_BYTES_MAX = 1 << 20;

    private Succession() {}

    /**
     * Applies the predecessor's entries, and moves the result to the start of the new group. The sessions end, because
     * their gateways belong to the predecessor. May be slow, and may run on any thread.
     *
     * @param blueprint the state machine, codec and settings
     * @param initial the state before the first command, not shared with another Machine
     * @param previous the predecessor's decoded snapshot, or null if its log begins at index 1
     * @param snapshot the entries, and where the new group begins
     * @return the image at the restore point
     * @throws FoldFailed if an entry cannot be applied
     */
    public static <S> Image<S> image(
            Blueprint<S> blueprint,
            S initial,
            @Nullable Image<?> previous,
            SuccessorSnapshot snapshot,
            Members founded) {
        // The entries keep the ids that they had in the predecessor, whose effects may have been delivered.
        List<UUID> predecessors = snapshot.start().predecessors().groups();
        UUID logged = predecessors.isEmpty() ? blueprint.id() : predecessors.get(predecessors.size() - 1);
        AppliedState<S> state = new AppliedState<>(blueprint.withId(logged), Members.NONE, initial);
        if (previous != null) {
            state.restore(previous);
        }
        for (Entry entry : snapshot.entries()) {
            if (entry.index() != state.applied().index() + 1) {
                throw new InvariantViolation("The recovered log of group " + blueprint.group() + " continues at "
                        + entry.id() + " after " + state.applied() + ".");
            }
            state.fold(entry, null);
            release(state);
        }
        RestorePoint start = snapshot.start();
        FeedRows feed = state.storedFeed();
        if (feed != null) {
            feed.fork(logged, start.last().index());
        }
        return new Image<>(
                start.last(),
                start.members(founded),
                state.time(),
                blueprint.shape(),
                0,
                Sessions.Table.EMPTY,
                state.state(),
                state.managed().copy(),
                state.feedTable());
    }

    /** No snapshot writes the changes of this replay, and no caller asks for its replies. */
    private static void release(AppliedState<?> state) {
        RowTable table = state.table();
        if (table != null && table.isFull()) {
            Objects.requireNonNull(table.backing()).write(table);
            state.trimTable();
        }
        if (state.sessions().replyBytes() > REPLY_BYTES_MAX) {
            state.evictReplies(0);
        }
    }
}
