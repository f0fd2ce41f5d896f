package io.murmuration.persistence.journal;

import java.util.TreeSet;

/** Numbers replays in the order in which they begin, and tracks those that have not ended. Thread-safe. */
final class RunningReplays {
    private final TreeSet<Long> running = new TreeSet<>();
    private long latest;

    /** Must be called before the replay consults the index. */
    synchronized long begin() {
        running.add(++latest);
        return latest;
    }

    synchronized void end(long number) {
        running.remove(number);
    }

    synchronized long latest() {
        return latest;
    }

    synchronized boolean haveEndedUpTo(long number) {
        return running.floor(number) == null;
    }
}
