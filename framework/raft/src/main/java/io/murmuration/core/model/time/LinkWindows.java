package io.murmuration.core.model.time;

import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.flow.WaitingLine;
import java.util.HashMap;
import java.util.Map;

/**
 * The {@link LinkWindow}s, {@link WaitingLine}s, {@link CatchUps}, {@link Fitness} and {@link PeerClocks} that the
 * groups of one node share. Thread-safe.
 */
public final class LinkWindows {
    private final Map<String, LinkWindow> entries = new HashMap<>();
    private final Map<String, LinkWindow> snapshots = new HashMap<>();
    private final Map<String, WaitingLine> largeEntries = new HashMap<>();
    private final WaitingLine applying = new WaitingLine();
    private final CatchUps catchUps = new CatchUps();
    private final Fitness fitness = new Fitness();
    private final PeerClocks clocks = new PeerClocks();
    private final int pieceBytesMax;

    /** Only the size of a message limits a piece. */
    public LinkWindows() {
        this(Integer.MAX_VALUE);
    }

    /** For simulations, whose small entries should travel in pieces too. */
    public LinkWindows(int pieceBytesMax) {
        this.pieceBytesMax = pieceBytesMax;
    }

    /** The largest piece of an entry. */
    public int pieceBytesMax() {
        return pieceBytesMax;
    }

    /** The line of the entries that this node sends to another in pieces. */
    public synchronized WaitingLine largeEntriesTo(String node) {
        return largeEntries.computeIfAbsent(node, first -> new WaitingLine());
    }

    /** The line of the large entries that this node's Machines apply. */
    public WaitingLine applying() {
        return applying;
    }

    public CatchUps catchUps() {
        return catchUps;
    }

    public Fitness fitness() {
        return fitness;
    }

    public PeerClocks clocks() {
        return clocks;
    }

    /** The window of the entries that this node sends to another. */
    public synchronized LinkWindow entriesTo(String node) {
        return entries.computeIfAbsent(node, first -> new LinkWindow());
    }

    /** The window of the snapshots that this node downloads from another. */
    public synchronized LinkWindow snapshotsFrom(String node) {
        return snapshots.computeIfAbsent(node, first -> new LinkWindow());
    }
}
