package io.murmuration.actor.metrics;

import io.murmuration.MembersView;
import io.murmuration.ReplicaRole;
import io.murmuration.core.election.Role;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest changes of role, leader and members that one replica has seen. It outlives the replica's
 * restarts. Thread-safe.
 */
public final class GroupHistory {
    /** About ten elections. A full history takes about 8 KB. */
    static final int EVENTS_MAX = 48;

    private static final int REASON_CHARS_MAX = 300;

    /** What has changed. */
    public enum Kind {
        ROLE,
        LEADER,
        MEMBERS
    }

    /**
     * One change.
     *
     * @param atMillis this node's wall-clock time
     * @param term the latest term that had been reported by then, or 0
     * @param leader the leader that this node knew afterwards, or null
     * @param role the role that this node took, or null if the change is of another kind
     * @param text the change, as a sentence
     */
    public record Event(
            long atMillis,
            Kind kind,
            long term,
            @Nullable String leader,
            @Nullable ReplicaRole role,
            String text) {}

    private final Deque<Event> events = new ArrayDeque<>();
    private long term;
    private @Nullable String leader;
    private @Nullable MembersView members;
    private volatile List<String> nodes = List.of();

    GroupHistory() {}

    synchronized void became(Role role, long inTerm, String why) {
        if (inTerm != term || (role != Role.FOLLOWER && role != Role.LEARNER)) {
            leader = null;
        }
        term = inTerm;
        add(Kind.ROLE, ReplicaRole.of(role.word()), "Became " + role.word() + " in term " + term + ": " + why + ".");
    }

    synchronized void leaderIs(long inTerm, @Nullable String node) {
        term = inTerm;
        leader = node;
        add(
                Kind.LEADER,
                null,
                (node == null ? "No leader is known" : node + " is the leader") + " in term " + term + ".");
    }

    /** Records the configuration, unless it has the same nodes in the same roles as the last one. */
    public synchronized void membersAre(MembersView now) {
        List<String> named = Stream.of(now.voters(), now.outgoing(), now.learners())
                .flatMap(List::stream)
                .distinct()
                .toList();
        if (named.isEmpty() || now.equals(members)) {
            return;
        }
        members = now;
        nodes = named;
        add(
                Kind.MEMBERS,
                null,
                "Voters: " + String.join(", ", now.voters())
                        + (now.outgoing().isEmpty() ? "" : ", replacing " + String.join(", ", now.outgoing()))
                        + (now.learners().isEmpty() ? "" : ". Learners: " + String.join(", ", now.learners()))
                        + ".");
    }

    /** Records that the replica has stopped. The reason is a sentence. */
    public synchronized void stopped(String why) {
        leader = null;
        add(
                Kind.ROLE,
                ReplicaRole.STOPPED,
                "Stopped. " + (why.length() > REASON_CHARS_MAX ? why.substring(0, REASON_CHARS_MAX) + "..." : why));
    }

    /** {@return the latest events, oldest first} */
    public synchronized List<Event> events() {
        return List.copyOf(events);
    }

    /** {@return the voters and learners that the replica knew last, even if it is not running now} */
    public List<String> nodes() {
        return nodes;
    }

    private void add(Kind kind, @Nullable ReplicaRole role, String text) {
        if (events.size() == EVENTS_MAX) {
            events.removeFirst();
        }
        events.addLast(new Event(System.currentTimeMillis(), kind, term, leader, role, text));
    }
}
