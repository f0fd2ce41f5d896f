package io.murmuration.core.log;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one follower an entry that exceeds a message. Its result goes first, in pieces through the link's window. The
 * rest follows as {@link LogRpc.EntryEnd}, which {@link Progress} tracks like any append. A lost piece therefore looks
 * like a lost append, and the next attempt skips what the follower holds. Not thread-safe.
 */
final class PieceSender {
    private final Progress progress;
    private final Turn turn = new Turn();

    /** The entry that is being sent or waits for its turn; 0 for none. */
    private long index;
    /** Kept here, because the log may evict it as soon as other followers have it. */
    private @Nullable Entry entry;

    private int offset;

    /** The furthest position that the follower has reported. */
    private long heldIndex;

    private int heldBytes;

    /** What has become of the follower's next entry. */
    enum Outcome {
        TRAVELS_WHOLE,
        SENT,
        WAITS
    }

    PieceSender(Progress progress) {
        this.progress = progress;
    }

    /** Sends as much of the follower's next entry as the link admits, if it needs pieces. */
    Outcome send(LogState state, Epoch epoch, long now) {
        long size = state.tail().estimatedSize(progress.next());
        long bytesMax = Math.min(Replication.MESSAGE_BYTES, state.links().pieceBytesMax());
        if (size <= bytesMax) {
            if (index != 0) {
                // The estimate of an entry can shrink when it is evicted, even between two of its pieces.
                stop();
            }
            return Outcome.TRAVELS_WHOLE;
        }
        Entry large = load(state, size, now);
        if (large == null) {
            progress.pacer().stopWaiting();
            return Outcome.WAITS;
        }
        if (!(large.payload() instanceof Payload.Evaluated evaluated) || evaluated.result().length == 0) {
            stop();
            return Outcome.TRAVELS_WHOLE;
        }
        state.reads().consumed(progress.peer(), index);
        CatchUpPacer pacer = progress.pacer();
        EntryId previous = state.tail().id(index - 1);
        byte[] result = evaluated.result();
        while (offset < result.length) {
            int length = (int) Math.min(result.length - offset, Math.min(bytesMax, pacer.pieceBytes(now)));
            if (!pacer.admit(progress.nextSequence(), length, now)) {
                return Outcome.WAITS;
            }
            Blocks bytes = Blocks.of(Arrays.copyOfRange(result, offset, offset + length));
            emit(
                    state,
                    new LogRpc.EntryPiece(
                            epoch.term(),
                            progress.sentPiece(),
                            previous,
                            large.id(),
                            large.timeMillis(),
                            result.length,
                            offset,
                            bytes));
            offset += length;
        }
        if (!pacer.admit(progress.nextSequence(), evaluated.original().size(), now)) {
            return Outcome.WAITS;
        }
        long sequence = progress.sent(1, large.size(), state.commit(), now);
        emit(
                state,
                new LogRpc.EntryEnd(new LogRpc.AppendEntries(
                        epoch.term(),
                        sequence,
                        previous,
                        List.of(large.unevaluated()),
                        state.commit(),
                        epoch.nonce())));
        stop();
        return Outcome.SENT;
    }

    /** Groups take turns, or a node that returns would make both sides hold a large entry of every group at once. */
    private @Nullable Entry load(LogState state, long size, long now) {
        index = progress.next();
        if (!turn.take(
                state.links().largeEntriesTo(progress.peer().node()),
                size,
                state.settings().timeoutNanos(),
                now)) {
            state.countPieceProgress(); // The link is busy with the entry of another group.
            return null;
        }
        if (entry == null && index > state.tail().evictedTo()) {
            entry = state.tail().entry(index);
        } else if (entry == null) {
            List<Entry> read = state.reads().slice(progress.peer(), index, 0);
            entry = read.isEmpty() ? null : read.get(0);
        }
        return entry;
    }

    private void emit(LogState state, LogRpc message) {
        state.emit(new Effect.Send(progress.peer().node(), message));
    }

    /** Skips what the follower holds. Returns whether that is more than ever before. */
    boolean held(LogRpc.PiecesHeld reply) {
        if (reply.index() == index) {
            offset = Math.max(offset, reply.bytes());
        }
        boolean more = reply.index() >= heldIndex && reply.bytes() > (reply.index() == heldIndex ? heldBytes : 0);
        if (more) {
            heldIndex = reply.index();
            heldBytes = reply.bytes();
        }
        return more;
    }

    /** How much of this entry the follower has reported. */
    long heldOf(long entryIndex) {
        return entryIndex == heldIndex ? heldBytes : 0;
    }

    /** Cancels the timer until the next {@link #send}, and forgets an entry that is no longer the next. */
    void pause() {
        turn.stopAsking();
        if (index != 0 && index != progress.next()) {
            stop();
        }
    }

    void stop() {
        turn.release();
        index = 0;
        entry = null;
        offset = 0;
    }

    long wakeAt() {
        return turn.wakeAt();
    }

    /** The heap that it keeps in use although the log has evicted the entries up to this index. */
    long bytesUpTo(long evictedTo) {
        return entry == null || index > evictedTo ? 0 : entry.size();
    }
}
