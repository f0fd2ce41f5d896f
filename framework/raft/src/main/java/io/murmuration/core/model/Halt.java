package io.murmuration.core.model;

import java.util.UUID;

/**
 * The reason why a replica is halted. A halted replica keeps its data but serves nothing, even after a restart, until
 * an operator intervenes.
 */
public sealed interface Halt {

    /**
     * Members hold different entries at the same indices, and both may have been acknowledged.
     *
     * @param from the first index at which they are known to differ, or {@link #UNKNOWN}
     * @param evidence how the fork was detected, as a sentence
     */
    record Fork(long from, String evidence) implements Halt {
        /** The component that detected the fork does not know the log, and so cannot give an index. */
        public static final long UNKNOWN = 0;
    }

    /**
     * This group was started by mistake: its nodes were already members of another group with the same name, or it is
     * one of two recoveries of the same group.
     */
    record Duplicate(UUID original, Members members) implements Halt {}

    /** An operator has recovered this group from a survivor, which continues it under another id. */
    record Superseded(UUID successor, Members members) implements Halt {}
}
