package io.murmuration.core.snapshot;

import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.SnapshotWanted;
import io.murmuration.core.model.time.Deadline;
import java.util.List;

/**
 * Requests a snapshot for a Machine that has no state. It asks the other members in turn, one per T, until a snapshot
 * is installed. Not thread-safe.
 */
final class StateRequester {
    /** Warns after this many unsuccessful requests, and again after every {@link #WARN_EVERY} more. */
    static final int WARN_FIRST = 20;

    static final int WARN_EVERY = 240;

    private final SnapshotSettings settings;
    private final EffectBuffer out;
    private final long index;
    private List<Peer> others;
    private long asks;
    private long askAt;

    StateRequester(SnapshotSettings settings, EffectBuffer out, long index, List<Peer> others, long now) {
        this.settings = settings;
        this.out = out;
        this.index = index;
        this.others = List.copyOf(others);
        this.askAt = now;
        if (this.others.isEmpty()) {
            out.warn("This replica has no state, and there is no other member to send it a snapshot that"
                    + " reaches index " + index
                    + ". If this version of the application cannot read the local snapshot (see the earlier log"
                    + " messages), deploy one that can: nothing is lost. Only if the snapshot is missing or corrupt,"
                    + " restore this node's data directory from a copy. That loses all later commands, and is"
                    + " safe only if no group in that directory has other members.");
        }
    }

    /** The lowest index that the snapshot must include. */
    long index() {
        return index;
    }

    long askAt() {
        return others.isEmpty() ? Deadline.NEVER : askAt;
    }

    /** Updates the members to ask after a configuration change. */
    void others(List<Peer> present) {
        others = List.copyOf(present);
    }

    /** Asks the next member if a request is due, unless a download is in progress. */
    void wake(boolean busy, long now) {
        if (!Deadline.due(askAt(), now)) {
            return;
        }
        askAt = Deadline.after(now, settings.timeouts(1));
        if (busy) {
            return;
        }
        Peer next = others.get((int) (asks++ % others.size()));
        out.emit(new Effect.Send(next.node(), new SnapshotWanted(index)));
        if (asks % WARN_EVERY == WARN_FIRST) {
            out.warn("This replica has lost its state and waits for a snapshot that reaches index " + index
                    + ", which none of " + others + " has provided so far. Check that they are running and reachable.");
        }
    }

    /** Makes the next request due now, because the last member no longer has its snapshot. */
    void askNow(long now) {
        askAt = now;
    }
}
