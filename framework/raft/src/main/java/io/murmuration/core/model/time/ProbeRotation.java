package io.murmuration.core.model.time;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Walks through the nodes of a cluster a few at a time, so that looking for a group costs little. Not thread-safe. */
public final class ProbeRotation {
    /** The most nodes of one round. */
    public static final int ROUND_MAX = 16;

    private long position;

    /**
     * Creates a rotation.
     *
     * @param start any number that differs between groups, so that they do not all ask the same nodes
     */
    public ProbeRotation(int start) {
        this.position = start;
    }

    /**
     * Returns the nodes of the next round.
     *
     * @param nodes all nodes, in a stable order
     * @return at most {@link #ROUND_MAX} of them
     */
    public List<String> next(Collection<String> nodes) {
        List<String> all = List.copyOf(nodes);
        List<String> round = new ArrayList<>();
        while (round.size() < Math.min(all.size(), ROUND_MAX)) {
            round.add(all.get(Math.floorMod(position++, all.size())));
        }
        return round;
    }
}
