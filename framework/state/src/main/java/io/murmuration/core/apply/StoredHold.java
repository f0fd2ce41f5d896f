package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.internal.HeldWork;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of work that an operator has held in a group, and the leader's answer to the latest request. That answer is
 * not in snapshots, so an operator who finds no answer repeats the request. Not thread-safe.
 */
public final class StoredHold {
    /** In the stored form: an operator has released the timers that are implausibly late, and some are left. */
    public static final int RELEASES_LATE_TIMERS = 16;

    private Set<HeldWork> kinds;
    private boolean releasesLateTimers;
    private long request;
    private Payload.@Nullable HoldReport report;

    StoredHold(int bits) {
        kinds = HeldWork.ofBits(bits);
        releasesLateTimers = (bits & RELEASES_LATE_TIMERS) != 0;
    }

    /** The stored form. */
    int bits() {
        return HeldWork.bits(kinds) | (releasesLateTimers ? RELEASES_LATE_TIMERS : 0);
    }

    public boolean releasesLateTimers() {
        return releasesLateTimers;
    }

    void releaseLateTimers(boolean released) {
        releasesLateTimers = released;
    }

    public Set<HeldWork> kinds() {
        return kinds;
    }

    /** The index of the latest hold or release unless a leader has answered it, or 0. */
    public long unanswered() {
        return report == null ? request : 0;
    }

    /** The answer to the latest hold or release, or null. */
    public Payload.@Nullable HoldReport report() {
        return report;
    }

    /** Applies an operator's command. Repeating it changes nothing, but asks the leader for a new report. */
    Reply change(boolean holds, String words, long index) {
        int named;
        try {
            named = HeldWork.bits(HeldWork.parse(words));
        } catch (IllegalArgumentException malformed) {
            return new Reply.Declined("The kinds of work must be any of timers, effects and projections.");
        }
        kinds = HeldWork.ofBits(holds ? HeldWork.bits(kinds) | named : HeldWork.bits(kinds) & ~named);
        request = index;
        report = null;
        return Reply.Replied.VOID;
    }

    void reported(Payload.HoldReport logged) {
        if (logged.request() == request) {
            report = logged;
        }
    }
}
