package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.EntryPiece;
import io.murmuration.core.model.Payload;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds an entry from what one term's {@link PieceSender} has sent, in any order. It collects only the first entry
 * that the log lacks, so it holds at most one, and late pieces cannot displace it. Not thread-safe.
 */
final class PieceAssembler {
    private final LogTail tail;
    private @Nullable Partial partial;
    /** The end of the entry, until all of its pieces have arrived. */
    private @Nullable AppendEntries end;

    private static final class Partial {
        final EntryId id;
        final long timeMillis;
        final byte[] result;
        final BitSet arrived;
        int held;

        Partial(EntryPiece piece) {
            id = piece.entry();
            timeMillis = piece.timeMillis();
            result = new byte[piece.size()];
            arrived = new BitSet(piece.size());
        }

        boolean isOf(EntryId entry, long millis) {
            return id.equals(entry) && timeMillis == millis;
        }
    }

    PieceAssembler(LogTail tail) {
        this.tail = tail;
    }

    /** Returns how many bytes from the start of the result need not be sent again. */
    int add(EntryPiece piece) {
        if (!isNext(piece.previous(), piece.entry())) {
            return has(piece.entry()) ? piece.size() : 0;
        }
        if (partial == null || !partial.isOf(piece.entry(), piece.timeMillis())) {
            partial = new Partial(piece);
        }
        int at = piece.offset();
        for (byte[] block : piece.bytes().arrays()) {
            System.arraycopy(block, 0, partial.result, at, block.length);
            at += block.length;
        }
        partial.arrived.set(piece.offset(), at);
        partial.held = partial.arrived.nextClearBit(partial.held);
        return partial.held;
    }

    /** Keeps the end of an entry. Returns false if the log has that entry or lacks its predecessor. */
    boolean addEnd(AppendEntries append) {
        boolean next = isNext(append.previous(), append.verified());
        end = next ? append : end;
        return next;
    }

    /** Returns the message with the whole entry once for each end, or null. */
    @Nullable
    AppendEntries takeComplete() {
        AppendEntries append = end;
        if (append == null || partial == null || partial.held < partial.result.length) {
            return null;
        }
        Entry bare = append.entries().get(0);
        if (!partial.isOf(bare.id(), bare.timeMillis())) {
            return null;
        }
        end = null;
        Entry whole = new Entry(bare.id(), bare.timeMillis(), new Payload.Evaluated(bare.payload(), partial.result));
        return new AppendEntries(
                append.term(), append.sequence(), append.previous(), List.of(whole), append.commit(), append.nonce());
    }

    /** The pieces stay while a full log refuses their entry. */
    void releaseIfLogged() {
        if (partial != null && has(partial.id)) {
            partial = null;
        }
    }

    long bytes() {
        return partial == null ? 0 : partial.result.length + partial.arrived.size() / Byte.SIZE;
    }

    private boolean isNext(EntryId previous, EntryId entry) {
        return has(previous) && !has(entry);
    }

    private boolean has(EntryId id) {
        return id.index() < tail.base().index() || tail.holds(id);
    }
}
