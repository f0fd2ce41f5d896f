package io.murmuration.core.log;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the log and installs snapshots from other nodes (§7). "If instead the snapshot describes a prefix of its
 * log, then log entries covered by the snapshot are deleted but entries following the snapshot are still valid and must
 * be retained." Not thread-safe.
 *
 * <p>A prefix is dropped only when a snapshot that includes it is durable. The journal record of the new base is
 * durable before anything that it replaces is deleted.
 */
final class CompactedPrefix {
    /** No follower needs an old part of the log. */
    static final long NO_PIN = Long.MAX_VALUE;

    private final LogState state;
    private final @Nullable UUID group;
    private boolean stateless;
    private @Nullable Held held;
    /** A received snapshot that waits for the fence. */
    private @Nullable IncomingSnapshot early;

    private @Nullable IncomingSnapshot installing;
    private long installingSequence;
    /** The index of the last snapshot sent to the Machine. */
    private long restoring;
    /** The index of the snapshot that an in-flight write bases the log on; 0 if there is none. */
    private long covering;

    private long coveringSequence;
    private long covered;
    private long obsolete;

    /** A snapshot from another node that is durable on this one. */
    private record IncomingSnapshot(EntryId last, Members members, Object image) {}

    CompactedPrefix(LogState state, @Nullable UUID group) {
        this.state = state;
        this.group = group;
    }

    /** Records that the Machine has no state and waits for one. */
    void stateless() {
        stateless = true;
    }

    /** The newest durable snapshot of this node, which a follower may pull. */
    @Nullable
    Held held() {
        return held;
    }

    /** The last index of {@link #held}, or 0. */
    long index() {
        return held == null ? 0 : held.last().index();
    }

    /** The size of {@link #held}, or 0. */
    long size() {
        return held == null ? 0 : held.size();
    }

    /** Records a durable local snapshot, if it is the newest. */
    void hold(Held snapshot) {
        Held known = held;
        if (known == null || snapshot.last().index() > known.last().index()) {
            held = snapshot;
        }
    }

    /** The tail for slow followers begins after this index. */
    void obsolete(long index) {
        obsolete = index;
    }

    /** Whether the log still has entries that followers must not get. */
    boolean holdsObsolete() {
        return obsolete > state.tail().base().index();
    }

    /** Forgets a local snapshot that can no longer be read. */
    void lost(SnapshotId id) {
        if (held != null && held.id().equals(id)) {
            held = null;
        }
    }

    /** Whether the Machine's report of a state at this index is stale, because it was sent a later snapshot. */
    boolean outdated(long index) {
        return index < restoring;
    }

    /**
     * Drops the entries that the newest snapshot includes, except a tail for slow followers and everything after the
     * pin. Does nothing until the Machine has applied up to that snapshot: it may not have reported its starting index
     * yet, or the snapshot was pulled but not installed and the Machine still needs those entries.
     */
    void trim(long pin, long now) {
        trim(pin, state.settings().tailBytesMax(), now);
    }

    /** The same with a given tail size. */
    void trim(long pin, long tailBytes, long now) {
        Held newest = held;
        if (newest == null || newest.last().index() > Math.min(state.commit(), state.applied())) {
            return;
        }
        long index = newest.last().index();
        LogTail tail = state.tail();
        if (index > tail.base().index() && !tail.holds(newest.last())) {
            throw new InvariantViolation("State machine safety: the snapshot of this node ends with " + newest.last()
                    + ", but the committed entry there is " + tail.id(index) + ".");
        }
        long floor = Math.min(index, Math.max(obsolete, state.limits().floor()));
        long target = index <= tail.base().index()
                ? tail.base().index()
                : Math.min(pin, Math.max(floor, tail.indexBefore(index, tailBytes)));
        target = state.archivePins().limit(target, now);
        if (target > tail.base().index()) {
            Base base = base(tail.id(target), state.membersAt(target));
            state.dropTo(target);
            coveringSequence = write(new PrefixDropped(base), now);
            covering = index;
        } else if (index > covered && covering < index) {
            cover(index);
        }
    }

    /** Installs a durable snapshot from another node. The Machine gets {@code image} once the log is based on it. */
    void install(EntryId last, Members members, Object image, long fence, boolean leads, long now) {
        IncomingSnapshot incoming = new IncomingSnapshot(last, members, image);
        if (last.term() > fence) {
            // F1: accept nothing from a term before the term and vote are durable.
            early = incoming;
            state.emit(new Effect.TermSeen(last.term()));
            return;
        }
        early = null;
        if (installing != null || (last.index() > state.commit() ? leads : !restores(last))) {
            state.emit(new Effect.Unneeded(last.index()));
        } else if (last.index() > state.commit()) {
            replace(incoming, now);
        } else {
            stateless = false;
            restoring = last.index();
            state.emit(new Effect.Restore(last.index(), image));
            cover(last.index());
        }
    }

    /** Installs a waiting snapshot if the fence has reached its term. */
    void fenced(long fence, boolean leads, long now) {
        IncomingSnapshot waiting = early;
        if (waiting != null && waiting.last().term() <= fence) {
            install(waiting.last(), waiting.members(), waiting.image(), fence, leads, now);
        }
    }

    /** Finishes the compaction or installation that waited for this write. */
    void written(long sequence) {
        if (covering > 0 && sequence >= coveringSequence) {
            long index = covering;
            covering = 0;
            cover(index);
        }
        IncomingSnapshot incoming = installing;
        if (incoming != null && sequence >= installingSequence) {
            installing = null;
            stateless = false;
            state.emit(new Effect.Restore(incoming.last().index(), incoming.image()));
            cover(incoming.last().index());
        }
    }

    /** Whether the Machine has no state and the log continues from this snapshot. */
    private boolean restores(EntryId last) {
        if (!stateless || last.index() < state.tail().base().index()) {
            return false;
        }
        if (!state.tail().holds(last)) {
            throw new InvariantViolation("State machine safety: a snapshot ends with " + last
                    + ", but the committed entry there is " + state.tail().id(last.index()) + ".");
        }
        return true;
    }

    private void replace(IncomingSnapshot incoming, long now) {
        boolean follows = state.tail().holds(incoming.last());
        EntryId end = state.tail().last();
        EntryId kept = follows && end.index() > incoming.last().index() ? end : null;
        SnapshotInstalled record = new SnapshotInstalled(base(incoming.last(), incoming.members()), kept);
        installingSequence = state.install(incoming.last(), incoming.members(), kept, now);
        installing = incoming;
        restoring = incoming.last().index();
        state.emit(new Effect.Write(installingSequence, record, state.metadata().beforeBase()));
    }

    private void cover(long index) {
        covered = Math.max(covered, index);
        state.emit(new Effect.Covered(index));
    }

    private long write(StoreRecord record, long now) {
        long sequence = state.durability().note(now);
        state.emit(new Effect.Write(sequence, record, state.metadata().beforeBase()));
        return sequence;
    }

    /** The Store fills in the term and vote. */
    private Base base(EntryId last, Members members) {
        UUID id = Objects.requireNonNull(group, "A Log runs only after its group is bootstrapped.");
        return new Base(id, state.self().incarnation(), state.founded(), members, Ballot.NONE, last);
    }
}
