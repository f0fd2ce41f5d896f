package io.murmuration.actor.gateway;

import io.murmuration.actor.MachineActivity;

/**
 * Tells whether a follower is too far behind to answer queries, as on a slow link or after a cut one. It is while an
 * index that a read needed before the last two checks is not applied. Not thread-safe.
 */
final class ReplicaLag {
    /** The checks are T divided by this apart. */
    static final int CHECKS_PER_TIMEOUT = 2;

    // The highest index that reads have needed: by now, by the last check, and by the one before.
    private long needed;
    private long neededAtCheck;
    private long overdue;
    private boolean checking;

    /** Records that a read waits for this index, and returns whether checks must start. */
    boolean waitsFor(long index) {
        needed = Math.max(needed, index);
        boolean starts = !checking;
        checking = true;
        return starts;
    }

    /** Returns whether another check must follow. */
    boolean check(MachineActivity machine, boolean readsWait) {
        overdue = neededAtCheck;
        neededAtCheck = needed;
        checking = machine.sample().applied < needed && (readsWait || overdue < needed);
        return checking;
    }

    /** A Machine that is running a query does not count, because that query might hang the other members too. */
    boolean isBehind(MachineActivity machine) {
        if (overdue > 0 && machine.sample().applied >= overdue) {
            overdue = 0;
        }
        return overdue > 0 && machine.ongoingNanos(MachineActivity.Kind.READING) == 0;
    }

    /** A new Machine may belong to another history, with lower indices. */
    void reset() {
        needed = 0;
        neededAtCheck = 0;
        overdue = 0;
    }
}
