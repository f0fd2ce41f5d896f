package io.murmuration.core.model;

import java.util.UUID;

/** Why a replica keeps its data and serves nothing, also after a restart, until an operator decides. */
public sealed interface Halt {

    /**
     * Members hold different entries at the same indices, and both may have been acknowledged.
     *
     * @param from the first index at which they are known to differ, or {@link #UNKNOWN}
     * @param evidence how that was found, as a sentence
     */
    record Fork(long from, String evidence) implements Halt {
        /** The finder does not know the log. */
        public static final long UNKNOWN = 0;
    }

    /**
     * This group was bootstrapped by mistake, while another one of its name already had its nodes as members.
     *
     * @param original the id of the other group
     * @param members the other group's members
     */
    record Duplicate(UUID original, Members members) implements Halt {}
}
