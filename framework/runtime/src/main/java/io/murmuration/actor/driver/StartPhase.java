package io.murmuration.actor.driver;

import java.time.Duration;
import org.slf4j.event.Level;

/**
 * Chooses the level at which a driver logs changes of leader and members: DEBUG while they are part of the replica's
 * start, because a node starts many groups at once, and INFO afterwards. Not thread-safe.
 */
final class StartPhase {
    /** The time in which a service adds a new node's replicas and balances its leaders. */
    static final Duration SETTLING_TIME = Duration.ofSeconds(30);

    private final long lingerNanos;
    private boolean running;
    private long runningSince;
    private boolean over;

    /** The start ends this long after the replica is {@link #running}. */
    StartPhase(Duration linger) {
        this.lingerNanos = linger.toNanos();
    }

    /** The replica is running. Only the first call counts. */
    void running(long now) {
        if (!running) {
            running = true;
            runningSince = now;
        }
    }

    /** Called between messages, so that all lines about one event have the same level. */
    void advance(long now) {
        over |= running && now - runningSince >= lingerNanos;
    }

    /** Ends the start of a running replica early, because what follows is the result of a fault. */
    void leaderLost() {
        over |= running;
    }

    Level level() {
        return over ? Level.INFO : Level.DEBUG;
    }
}
