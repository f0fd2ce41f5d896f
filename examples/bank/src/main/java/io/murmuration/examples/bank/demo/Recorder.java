package io.murmuration.examples.bank.demo;

import io.murmuration.examples.bank.payments.Loader;
import io.murmuration.examples.bank.payments.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records each outcome of a load, and the longest time without a decided payment. Thread-safe. */
public final class Recorder implements Loader.Listener {
    private final Runnable afterEach;
    private final List<Loader.Outcome> outcomes = new ArrayList<>();
    private final List<Row.Bad> bad = new ArrayList<>();
    private long lastDecision = System.nanoTime();
    private long longestGap;

    /**
     * Creates a recorder.
     *
     * @param afterEach runs after each outcome; must be quick
     */
    public Recorder(Runnable afterEach) {
        this.afterEach = afterEach;
    }

    @Override
    public void decided(Loader.Outcome outcome) {
        synchronized (this) {
            outcomes.add(outcome);
            if (outcome.kind() == Loader.Kind.ACCEPTED || outcome.kind() == Loader.Kind.REFUSED) {
                closeGap();
            }
        }
        afterEach.run();
    }

    @Override
    public synchronized void bad(Row.Bad line) {
        bad.add(line);
    }

    private void closeGap() {
        long now = System.nanoTime();
        longestGap = Math.max(longestGap, now - lastDecision);
        lastDecision = now;
    }

    /** Resets the longest gap; call it right before a fault. */
    public synchronized void resetGap() {
        longestGap = 0;
        lastDecision = System.nanoTime();
    }

    /**
     * The longest time without a decision since {@link #resetGap}.
     *
     * @return the time
     */
    public synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    /**
     * Counts the rows that were decided or timed out.
     *
     * @return their number
     */
    public synchronized int count() {
        return outcomes.size();
    }

    /**
     * Returns the outcomes of the rows.
     *
     * @return a copy, in the order of arrival
     */
    public synchronized List<Loader.Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    /**
     * Returns the lines that are not valid payments.
     *
     * @return a copy
     */
    public synchronized List<Row.Bad> badLines() {
        return List.copyOf(bad);
    }
}
