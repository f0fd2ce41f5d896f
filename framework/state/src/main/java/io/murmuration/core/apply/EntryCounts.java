package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import java.util.Objects;

/** Counts what one instance of a state has applied, including replayed entries. Not replicated, and not thread-safe. */
public final class EntryCounts {
    private long ticks;
    private long clockTicks;
    private long resumes;
    private long unusedResumes;
    private long fired;
    private long exceptions;
    private long dropped;

    void add(PreparedEntry next, boolean folded, ReplayRules rules) {
        Payload payload = next.payload();
        Reply.Aborted aborted = next.aborted();
        if (aborted != null && aborted.cause() == Reply.Aborted.Cause.FOLD_THREW) {
            exceptions++;
            dropped += payload instanceof Payload.Proposed || !rules.keepsWork() ? 0 : 1;
        } else if (next.hold() instanceof ManagedState.SetAside && rules.keepsWork()) {
            exceptions++;
        }
        ManagedState.Timer timer = next.timer();
        fired += timer != null && folded ? 1 : 0;
        if (payload instanceof Payload.Tick) {
            ticks++;
        } else if (payload instanceof Payload.Resume resume && resume.isOnClock()) {
            clockTicks++;
        } else if (payload instanceof Payload.Resume) {
            resumes++;
            unusedResumes += timer == null || Objects.equals(next.hold(), timer.hold()) ? 1 : 0;
        }
    }

    public long ticks() {
        return ticks;
    }

    /** The entries that are {@link Payload.Resume#onClock}. */
    public long clockTicks() {
        return clockTicks;
    }

    /** The other {@link Payload.Resume} entries. */
    public long resumes() {
        return resumes;
    }

    /** Those of them that have changed nothing. */
    public long unusedResumes() {
        return unusedResumes;
    }

    /** The timers that have fired. */
    public long fired() {
        return fired;
    }

    /** The commands whose fold has failed on the leader. */
    public long exceptions() {
        return exceptions;
    }

    /** The timers and results among them that a leader of release 0.5.0 has dropped. */
    public long dropped() {
        return dropped;
    }
}
