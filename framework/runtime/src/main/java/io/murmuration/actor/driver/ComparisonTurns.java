package io.murmuration.actor.driver;

import java.util.ArrayDeque;

/**
 * Lets the groups that one node leads compare their states one after another, because each comparison reads whole
 * tables. It holds at most one turn for each group. Thread-safe.
 */
public final class ComparisonTurns {

    private final ArrayDeque<Turn> queue = new ArrayDeque<>();

    /** A place in the queue. */
    static final class Turn {
        private final Runnable wake;
        private volatile boolean held;

        private Turn(Runnable wake) {
            this.wake = wake;
        }

        boolean isHeld() {
            return held;
        }
    }

    /** Unless the turn is held at once, {@code wake} runs when it is. That must not block. */
    synchronized Turn join(Runnable wake) {
        Turn turn = new Turn(wake);
        turn.held = queue.isEmpty();
        queue.add(turn);
        return turn;
    }

    synchronized void leave(Turn turn) {
        turn.held = false;
        queue.remove(turn);
        Turn next = queue.peek();
        if (next != null && !next.held) {
            next.held = true;
            next.wake.run();
        }
    }
}
