package io.murmuration.testkit.sim.shards;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.model.FoldModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands that led to a shard's state, as a list from the last one back. It is part of that state, so it follows
 * every snapshot, recovery and rollback. Immutable, and equal on all replicas that have applied the same entries.
 */
final class History {
    static final History EMPTY = new History(null, 0, 0, 0, null, null, List.of());

    final @Nullable History previous;
    final int length;
    final long hash;
    final long index;
    final @Nullable Fold fold;
    final @Nullable Command<?> command;
    final List<TracedService.Parcel> sent;

    /** What the application's fold has received and returned, without the state. */
    record Fold(Command<?> command, Meta meta, Applied<?, ?> result) {
        Fold {
            result = withState("", result);
        }

        void compareWithModel(Object before, Object after) {
            FoldModel.check(before, command, meta, withState(after, result));
        }

        private static Applied<?, ?> withState(Object state, Applied<?, ?> result) {
            return new Applied<>(state, result.reply(), result.reason(), result.rejection(), result.actions());
        }
    }

    private History(
            @Nullable History previous,
            int length,
            long hash,
            long index,
            @Nullable Fold fold,
            @Nullable Command<?> command,
            List<TracedService.Parcel> sent) {
        this.previous = previous;
        this.length = length;
        this.hash = hash;
        this.index = index;
        this.fold = fold;
        this.command = command;
        this.sent = sent;
    }

    /** The hash of this history after one more command. */
    long hashAfter(long commandId, Meta meta) {
        // The id of a command that the last one has sent equals the hash, and must not cancel it.
        long mixed = 1;
        for (long word : new long[] {
            hash, commandId, meta.index(), meta.term(), meta.time().toEpochMilli()
        }) {
            mixed = (mixed ^ word) * 0x9E3779B97F4A7C15L;
            mixed ^= mixed >>> 32;
        }
        return mixed;
    }

    /** A discarded dry run of a random fold may have sent other commands from the same entry. */
    History then(long nextHash, Fold folded, Command<?> next, List<TracedService.Parcel> parcels) {
        long withSent = nextHash;
        for (TracedService.Parcel parcel : parcels) {
            withSent =
                    31 * (31 * withSent + parcel.shard()) + parcel.effectKey().hashCode();
        }
        return new History(this, length + 1, withSent, folded.meta().index(), folded, next, List.copyOf(parcels));
    }

    Duration elapsed() {
        return fold == null ? Duration.ZERO : fold.meta().elapsed();
    }

    boolean startsWith(History prefix) {
        History at = this;
        while (at.previous != null && at.length > prefix.length) {
            at = at.previous;
        }
        return at.equals(prefix);
    }

    /** The history after each of its commands, oldest first. */
    List<History> steps() {
        List<History> steps = new ArrayList<>(length);
        for (History at = this; at.previous != null; at = at.previous) {
            steps.add(at);
        }
        Collections.reverse(steps);
        return steps;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof History that && length == that.length && hash == that.hash;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    @Override
    public String toString() {
        return length + " commands up to index " + index + " (" + Long.toHexString(hash >>> 48) + ")";
    }
}
