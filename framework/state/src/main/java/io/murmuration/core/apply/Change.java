package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a fold, before it takes effect. The {@link Evaluator} makes it, the leader alone admits it, and every
 * replica applies it.
 *
 * @param state the application's next state. That of entities counts only for its wrappers, such as a shard's mailbox
 * @param edits the fold's writes to the entity store, oldest first
 * @param actions they are not edits, because their rows differ between replicas
 * @param decoded null in a change that is logged, or kept until its commit
 * @param sums in a kept change, the digests of the decoded values, if the replay check is active
 * @param contents in a logged change, the {@link Codec#contents} of a command with an idempotency key
 * @param refusal why the leader has answered a request without its fold, or null
 */
public record Change(
        Meta meta,
        Encoded command,
        Object state,
        List<RowTable.Edit> edits,
        ReplyEncoder.CommandResult result,
        List<ManagedTables.Prepared> actions,
        @Nullable Decoded decoded,
        @Nullable ResultSums sums,
        long contents,
        @Nullable String refusal) {
    private static final int OVERHEAD_BYTES = 320;
    private static final int ACTION_OVERHEAD_BYTES = 96;
    private static final int EXCEPTION_BYTES = 4 << 10;

    /**
     * What the fold has received and returned.
     *
     * @param table the entity store with the edits, which saves making them again; null for a plain state
     */
    public record Decoded(
            Command<?> command,
            Applied<?, ?> result,
            @Nullable RowTable table) {}

    /** A change as the log has it. It needs no digests, because all replicas have the same log. */
    public static Change logged(
            Meta meta,
            Encoded command,
            Object wrappers,
            List<RowTable.Edit> edits,
            Reply reply,
            List<ManagedTables.Prepared> actions,
            long contents,
            @Nullable String refusal) {
        return new Change(
                meta,
                command,
                wrappers,
                edits,
                ReplyEncoder.withoutDigest(reply),
                actions,
                null,
                null,
                contents,
                refusal);
    }

    public Reply reply() {
        return result.reply();
    }

    /** The value of the reply or of a typed rejection, or null. */
    public @Nullable Encoded answer() {
        return reply() instanceof Reply.Replied replied && !replied.isVoid()
                ? replied.value()
                : reply() instanceof Reply.Declined declined ? declined.value() : null;
    }

    /** The application's values in the reply, timers, effects and events. */
    public Stream<Encoded> messages() {
        return Stream.concat(
                Stream.ofNullable(answer()), actions.stream().flatMap(each -> Stream.ofNullable(each.value())));
    }

    /** The edits that change or delete an entity or a row. */
    public Stream<RowTable.Edit> valueEdits() {
        return edits.stream().filter(edit -> edit.value() != null && CellKeys.holdsValue(edit.key()));
    }

    /** Why the caller does not get the value that the fold has returned, or null. */
    public @Nullable Throwable replyLoss() {
        return result.loss() == null ? null : result.loss().cause();
    }

    /** Describes a reply that was just encoded, and exceeds the limit. Returns null for any other. */
    public @Nullable String oversizedReply() {
        return result.loss() == null && reply() instanceof Reply.Unencodable lost ? lost.why() : null;
    }

    /** The decoded values of a change that was just evaluated. */
    public Decoded fold() {
        return Objects.requireNonNull(decoded);
    }

    /** The same change of entities without its table, entities and reply, whose size no budget counts. */
    Change withoutDecoded(@Nullable ResultSums digests) {
        return new Change(
                meta,
                command,
                EntityState.withoutTable(state),
                edits,
                result,
                actions,
                null,
                digests,
                contents,
                refusal);
    }

    /** The approximate heap that a kept change takes. An action is held both decoded and encoded. */
    long bytes() {
        long bytes = (long) OVERHEAD_BYTES + command.size() + ReplyLimits.size(result.reply());
        if (meta.caller().isPresent()) {
            bytes += ACTION_OVERHEAD_BYTES + 2L * meta.caller().get().length();
        }
        for (int at = 0; at < edits.size(); at++) {
            bytes += edits.get(at).bytes();
        }
        for (ManagedTables.Prepared action : actions) {
            bytes += ACTION_OVERHEAD_BYTES
                    + (action.value() == null ? 0 : 2L * action.value().size());
        }
        if (result.loss() != null) {
            Encoded refused = result.loss().cause() instanceof Codec.CodecException e ? e.refused() : null;
            bytes += EXCEPTION_BYTES + (refused == null ? 0 : refused.size());
        }
        return bytes;
    }
}
