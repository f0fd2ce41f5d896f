package io.murmuration.core.model;

import java.util.UUID;

/** The contents of a log entry. */
public sealed interface Payload {
    /** The approximate size in bytes of a payload, excluding any command. */
    int SMALL = 48;

    /**
     * The approximate size, as counted against memory and message limits.
     *
     * @return the size in bytes
     */
    default int size() {
        return SMALL;
    }

    /** The entry with which a leader starts its term. Committing it commits all earlier entries (§8). */
    record NoOp() implements Payload {}

    /**
     * Opens a session for a Gateway (thesis 6.3). The session's number is the index of this entry. A duplicate from the
     * same Gateway instance returns the existing session.
     *
     * @param life the id of the Gateway instance
     * @param node the Gateway's node, to which replies are sent
     */
    record OpenSession(UUID life, String node) implements Payload {}

    /**
     * A user's command within a session.
     *
     * @param session the session: the index of the entry that opened it
     * @param serial the command's sequence number within the session, from 1
     * @param lowest the session's lowest unanswered sequence number when this was proposed; cached replies below it may
     *     be evicted
     * @param command the command as the client encoded it
     */
    record Proposed(long session, long serial, long lowest, Encoded command) implements Payload {
        @Override
        public int size() {
            return SMALL + command.size();
        }
    }

    /**
     * A change of members (§6) or of their feature level. It takes effect as soon as it is appended.
     *
     * @param members the members from this entry on
     */
    record MembersSet(Members members) implements Payload {
        @Override
        public int size() {
            return SMALL + SMALL * (int) members.everyone().count();
        }
    }
}
