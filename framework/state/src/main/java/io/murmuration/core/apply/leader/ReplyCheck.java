package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.Refusals;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a caller's command whose reply is too large to send. It would take effect, and its caller would lose what the
 * reply holds, such as claimed jobs.
 */
public record ReplyCheck(AppliedState<?> state, SentCommands sent) {
    @Nullable
    Refusal check(PreparedEntry next, Change change) {
        String why = whyRefused(state, change);
        if (why == null || Origin.of(next, sent, state.blueprint().codec()) != Origin.CALLER) {
            return null;
        }
        String command = change.fold().command().getClass().getName();
        return new Refusal(FailureCause.REPLY_TOO_LARGE, why, command, Refusals.ofSize(why), "");
    }

    /** Says why a caller's command with this change is refused, or returns null. */
    public static @Nullable String whyRefused(AppliedState<?> state, Change change) {
        String oversized = change.oversizedReply();
        if (oversized == null || !state.logsResults() || repliesWithEntity(change)) {
            return null;
        }
        return RefusalCause.REPLY_TOO_LARGE.reason(
                "The command was not applied, because its caller would not get the reply. " + oversized);
    }

    /** Such a reply loses nothing, and a refusal would block every command of an entity that has grown. */
    private static boolean repliesWithEntity(Change change) {
        RowTable table = Objects.requireNonNull(change.fold().table());
        // A fold stores its own entity last.
        RowTable.Write last = table.writeAt(change.meta().index());
        Object entity = last == null ? null : last.entity();
        return entity != null
                && table.isUnchanged(
                        entity, Objects.requireNonNull(change.fold().result().reply()));
    }
}
