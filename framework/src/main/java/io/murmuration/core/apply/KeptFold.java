package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Meta;
import io.murmuration.machine.spi.EntityState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a fold of entities has returned in a dry run. It holds neither a decoded entity nor a decoded reply.
 *
 * @param frame the state without its table, which for a shard includes its mailbox
 * @param edits the writes, oldest first
 * @param sums the digests for the replay check, if that is active
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
record KeptFold(
        Meta meta,
        Encoded command,
        Object frame,
        List<RowTable.Edit> edits,
        ReplyEncoder.CommandResult result,
        List<ManagedTables.Prepared> actions,
        @Nullable ResultSums sums) {
    private static final int OVERHEAD_BYTES = 320;
    private static final int ACTION_OVERHEAD_BYTES = 96;
    private static final int EXCEPTION_BYTES = 4 << 10;

    static List<RowTable.Edit> editsOf(RowTable table, long index) {
        List<RowTable.Edit> edits = new ArrayList<>(1);
        for (RowTable.Write write = table.writeAt(index); write != null; write = write.earlier()) {
            edits.add(write.edit());
        }
        Collections.reverse(edits);
        return edits;
    }

    /** Returns the state after the fold, given one that equals the state before its dry run. */
    Object appliedTo(Object state) {
        EntityState<?> entities = Objects.requireNonNull(EntityState.in(state));
        RowTable table = (RowTable) entities.table();
        for (RowTable.Edit edit : edits) {
            table = table.repeat(edit, meta.index());
        }
        return EntityState.rewrapped(frame, entities.with(table));
    }

    /** The approximate heap that it takes. An action is held both decoded and encoded. */
    long bytes() {
        long bytes = (long) OVERHEAD_BYTES + command.size() + ReplyLimits.size(result.reply());
        for (RowTable.Edit edit : edits) {
            bytes += edit.bytes();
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
