package io.murmuration.examples.bank.client;

import java.net.URI;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the node for the next call: the one with the fewest calls in flight, so that a hanging node gets no more than
 * its share. A node that failed is avoided for a while. Thread-safe.
 */
final class Targets {
    private static final long COOL_DOWN_NANOS = 500_000_000L;

    private final List<URI> urls;
    private final Predicate<URI> lastResort;
    private final int[] inFlight;
    private final long[] failedAt;
    private final boolean[] failed;
    private int turn;

    Targets(List<URI> urls, Predicate<URI> lastResort) {
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("No node to contact; give one with --url.");
        }
        this.urls = List.copyOf(urls);
        this.lastResort = lastResort;
        inFlight = new int[urls.size()];
        failedAt = new long[urls.size()];
        failed = new boolean[urls.size()];
    }

    URI url(int target) {
        return urls.get(target);
    }

    synchronized int take() {
        long now = System.nanoTime();
        turn = (turn + 1) % urls.size();
        int best = -1;
        for (int i = 0; i < urls.size(); i++) {
            int candidate = (turn + i) % urls.size();
            if (best < 0 || rank(candidate, now) < rank(best, now)) {
                best = candidate;
            }
        }
        inFlight[best]++;
        return best;
    }

    private long rank(int target, long now) {
        boolean cooling = failed[target] && now - failedAt[target] < COOL_DOWN_NANOS;
        return inFlight[target] + (cooling ? 1_000_000L : 0) + (lastResort.test(urls.get(target)) ? 2_000_000L : 0);
    }

    synchronized void gave(int target, boolean answer) {
        inFlight[target]--;
        failed[target] = !answer;
        failedAt[target] = System.nanoTime();
    }
}
