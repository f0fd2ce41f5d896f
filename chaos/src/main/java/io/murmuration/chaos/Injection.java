package io.murmuration.chaos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The record of one fault: what was done, and what shows that it happened. Not thread-safe. */
final class Injection {
    final ChaosFault kind;
    final long fromMillis;
    long toMillis;
    String action = "";
    /** How the group recovered; empty for a fault inside another. */
    String recovery = "";

    /** The nodes that it killed or froze, whose callers do not count. */
    final Set<String> stopped = new HashSet<>();

    /** Those of the running nodes, until the group recovered; empty for a fault inside another. */
    List<Outage> outages = List.of();

    private final List<String> evidence = new ArrayList<>();
    private boolean doubted;

    Injection(ChaosFault kind, long fromMillis) {
        this.kind = kind;
        this.fromMillis = fromMillis;
        this.toMillis = fromMillis;
    }

    /** Notes whether an effect of the fault was seen. */
    void confirm(boolean seen, String effect) {
        evidence.add(seen ? effect : "expected in vain that " + effect);
        doubted |= !seen;
    }

    /** Whether all of its effects were seen, and at least one. */
    boolean applied() {
        return !doubted && !evidence.isEmpty();
    }

    String outages() {
        return outages.stream().map(Outage::toString).collect(Collectors.joining(", "));
    }

    String evidence() {
        return evidence.isEmpty() ? "the run ended first" : String.join("; ", evidence);
    }
}
