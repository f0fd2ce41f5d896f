package io.murmuration.core.bootstrap;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks the nodes that a sole initial member has heard from. Its group may have grown before it lost its disk, and no
 * other initial member can say so. So it first listens for other nodes, and then waits for each one's answer. A node
 * that does not run the group never answers, so that wait ends unless the node has shown that it knows the group. Not
 * thread-safe.
 */
final class RunningNodes {
    /** Names come from other nodes, so their number needs a bound. */
    private static final int NODES_MAX = 1_024;

    /** How much longer than the listening a silent node is awaited. It may still be starting its application. */
    private static final int SILENCE_FACTOR = 10;

    private final int listenRounds;

    /** By node: the last round in which it is awaited. */
    private final Map<String, Long> awaitedUntil = new TreeMap<>();

    private long round;

    RunningNodes(int listenRounds) {
        this.listenRounds = listenRounds;
    }

    void nextRound() {
        round++;
    }

    void heardFrom(String node) {
        if (!awaitedUntil.containsKey(node)) {
            await(node, round + (long) SILENCE_FACTOR * listenRounds);
        }
    }

    void knowsGroup(String node) {
        await(node, Long.MAX_VALUE);
    }

    /** A client does not answer. Its node gets a little longer, because it may be about to start a stored replica. */
    void isClient(String node) {
        long until = awaitedUntil.getOrDefault(node, round + listenRounds);
        if (until != Long.MAX_VALUE) {
            await(node, Math.min(until, round + listenRounds));
        }
    }

    void isEmpty(String node) {
        await(node, -1);
    }

    private void await(String node, long until) {
        if (awaitedUntil.size() < NODES_MAX || awaitedUntil.containsKey(node)) {
            awaitedUntil.put(node, until);
        }
    }

    Set<String> names() {
        return awaitedUntil.keySet();
    }

    List<String> awaited() {
        return names().stream()
                .filter(node -> awaitedUntil.getOrDefault(node, -1L) >= round)
                .toList();
    }

    boolean allowBootstrap() {
        return round >= listenRounds && awaited().isEmpty();
    }
}
