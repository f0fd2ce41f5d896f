package io.murmuration.core.apply;

import io.murmuration.core.model.Payload;

/** Counts what one instance of a state has applied, including replayed entries. Not replicated, and not thread-safe. */
public final class EntryCounts {
    long ticks;
    long resumes;
    long unusedResumes;
    long fired;
    long exceptions;

    public long ticks() {
        return ticks;
    }

    /** The {@link Payload.Resume} entries. */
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
}
