package io.murmuration.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The groups whose state a restored or recovered group continues.
 *
 * @param groups their ids, the immediate predecessor last; at most {@link #GROUPS_MAX}
 * @param superseded whether they must stop. That is so after a recovery, but not after a restore, which may be a copy
 *     of a running group
 * @param forks the latest 32 of all restores and recoveries that have led to the state, oldest first. They only tell an
 *     archive what was discarded
 */
public record Predecessors(List<UUID> groups, boolean superseded, List<Fork> forks) {
    private static final int FORKS_MAX = 32;

    /** The number of consecutive recoveries that are remembered. */
    public static final int GROUPS_MAX = 16;

    /** The value for a group that was bootstrapped empty. */
    public static final Predecessors NONE = new Predecessors(List.of(), false);

    /** Drops the oldest groups beyond the bound. */
    public Predecessors {
        groups = List.copyOf(groups.subList(Math.max(0, groups.size() - GROUPS_MAX), groups.size()));
        forks = List.copyOf(forks.subList(Math.max(0, forks.size() - FORKS_MAX), forks.size()));
    }

    /** Creates predecessors without forks. */
    public Predecessors(List<UUID> groups, boolean superseded) {
        this(groups, superseded, List.of());
    }

    /**
     * {@return these predecessors with other forks}
     *
     * @param others the forks, oldest first
     */
    public Predecessors withForks(List<Fork> others) {
        return new Predecessors(groups, superseded, others);
    }

    /**
     * {@return the predecessors of a group that is restored from a backup}
     *
     * @param group the id of the group from which the backup was taken
     */
    public static Predecessors restoredFrom(UUID group) {
        return new Predecessors(List.of(group), false);
    }

    /**
     * {@return the predecessors after a recovery}
     *
     * @param group the id of the group that has lost its majority, and whose predecessors these are
     */
    public Predecessors recovering(UUID group) {
        List<UUID> all = new ArrayList<>(superseded ? groups : List.of());
        all.add(group);
        return new Predecessors(all, true);
    }

    /**
     * {@return whether a group must stop because this one has replaced it}
     *
     * @param group its id
     */
    public boolean supersedes(UUID group) {
        return superseded && groups.contains(group);
    }

    /** {@return whether the group was bootstrapped empty} */
    public boolean isEmpty() {
        return groups.isEmpty();
    }
}
