package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.internal.HeldWork;

/**
 * Keeps the application's timers from firing on a leader that holds them. Each entry that would fire a timer parks it
 * in {@link #QUEUE} instead, so it neither hides later timers nor stays due. That needs no dry run, which a plain state
 * may lack. Only a dry run knows which timer an entry meets, so it turns the entry back for one of the framework.
 */
public final class TimerHold {
    /** Stored. A release that does not know it takes it for a temporary cause, and fires its timers. */
    public static final String QUEUE = ManagedState.Parked.AWAITING + "the end of " + HeldWork.KEY;

    private static final ManagedState.Hold PARKED = new ManagedState.Parked(QUEUE);

    private TimerHold() {}

    /** Returns what to append in place of a tick or a resumption. Any other payload stays as it is. */
    static Payload parking(Payload payload) {
        return payload instanceof Payload.Tick || payload instanceof Payload.Resume
                ? new Payload.Held(payload, PARKED)
                : payload;
    }

    /** Whether {@link #parking} has made this payload. */
    static boolean isParking(Payload payload) {
        return payload instanceof Payload.Held held && held.hold().equals(PARKED);
    }

    /**
     * Returns an entry that fires the timer which this one would park, if that is the framework's; or else this one.
     */
    static Entry exempting(Entry entry, AppliedState<?> state) {
        if (!(entry.payload() instanceof Payload.Held held)
                || !isParking(held)
                || !state.blueprint().machine().options().entities()) {
            return entry;
        }
        Timers timers = state.managed().timers;
        if (held.original() instanceof Payload.Resume resume && resume.isOnClock()) {
            return entry;
        }
        ManagedState.Timer timer =
                held.original() instanceof Payload.Resume resume ? timers.firstIn(resume.queue()) : timers.first();
        boolean ofFramework =
                timer != null && timer.key().startsWith("//") && !timer.key().startsWith(ManagedState.Timer.RESULT);
        return ofFramework ? new Entry(entry.id(), entry.timeMillis(), held.original()) : entry;
    }
}
