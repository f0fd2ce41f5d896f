package io.murmuration.core.model;

import io.murmuration.core.model.ClientRpc.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * A Machine's complete state at an index, in the form in which it is stored and sent (§7, thesis 5.1). It holds "the
 * snapshot's last included index and term", the configuration, the application's state, the sessions, the log time and
 * the outcome hash.
 *
 * @param group the group's random id: a snapshot of another group is never installed
 * @param last the last entry that is included
 * @param members the configuration at {@code last}
 * @param timeMillis the log time at {@code last}, in milliseconds since 1970
 * @param elapsedMillis the elapsed log time at {@code last}
 * @param clockMillis the leader timestamp from which elapsed time continues, in milliseconds since 1970
 * @param shape the reply shape under which {@code chain} was computed ({@link Codec#replyShape}); 0 if none or several
 * @param chain the chained hash of the outcomes from the start of the hash epoch up to {@code last}
 * @param sessions the open sessions, least recently used first
 * @param gone the most recently dropped sessions, oldest first; kept so that their Gateways can be sent refusals
 * @param state the user's state, encoded
 * @param managed the timers, effects, idempotency keys and machine version
 */
public record Snapshot(
        UUID group,
        EntryId last,
        Members members,
        long timeMillis,
        long elapsedMillis,
        long clockMillis,
        long shape,
        long chain,
        List<Session> sessions,
        List<Gone> gone,
        EncodedState state,
        ManagedState managed) {
    /** Copies the lists. */
    public Snapshot {
        Objects.requireNonNull(group);
        Objects.requireNonNull(state);
        sessions = List.copyOf(sessions);
        gone = List.copyOf(gone);
    }

    /**
     * An open session (thesis 6.3).
     *
     * @param session its number
     * @param life the id of the Gateway instance
     * @param node the Gateway's node
     * @param lowest its lowest unanswered sequence number
     * @param usedMillis the elapsed log time at its last use
     * @param outcomes its cached outcomes, by ascending sequence number
     */
    public record Session(long session, UUID life, String node, long lowest, long usedMillis, List<Outcome> outcomes) {
        /** Copies the list. */
        public Session {
            outcomes = List.copyOf(outcomes);
        }
    }

    /**
     * A session that was dropped.
     *
     * @param session its number
     * @param life the id of the Gateway instance
     * @param node the Gateway's node
     */
    public record Gone(long session, UUID life, String node) {}
}
