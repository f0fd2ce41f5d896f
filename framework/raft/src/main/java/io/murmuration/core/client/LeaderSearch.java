package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that requests are sent to: the leader if it is known, and otherwise each member in turn (§8: "If the
 * client's first choice is not the leader, that server will reject the client's request and supply information about
 * the most recent leader it has heard from"). It follows at most {@link #HOPS_MAX} hints in a row before it pauses for
 * T / 10. Not thread-safe.
 */
final class LeaderSearch {
    /** The maximum number of consecutive hints, so that two nodes that name each other cause no message storm. */
    static final int HOPS_MAX = 3;

    /** Hints extend the list of nodes up to this size. A longer list of members is never truncated. */
    static final int NODES_MAX = 32;

    private final String self;
    private List<String> members;
    private final long pauseNanos;
    private final Set<String> asked = new LinkedHashSet<>();

    private String node;
    private boolean known;
    private long turns = 1;
    private int position;
    private int hops;
    private long term;
    private @Nullable String elected;
    private long resumeAt = Deadline.NEVER;
    private @Nullable String lastRefusal;
    /** The latest node that did not answer. It is skipped until it answers or the others have been tried. */
    private @Nullable String silent;

    /** The leader that is reached through other members, or null. Probes notice its failure, so timeouts need not. */
    private @Nullable String relayed;

    /**
     * Whether the target has answered the latest round of probes as the leader, so that its requests were only lost.
     */
    private boolean probed;

    LeaderSearch(ClientSettings settings) {
        self = settings.node();
        members = settings.members();
        pauseNanos = settings.tNanos() / 10;
        position = Math.max(0, members.indexOf(settings.node()));
        node = members.get(position);
    }

    /** The current target. */
    String node() {
        return node;
    }

    /** Whether the target is reported to be the leader. If not, it is probed but is sent no commands. */
    boolean known() {
        return known;
    }

    /** The leader that this node's Election reports, or null. */
    @Nullable
    String elected() {
        return elected;
    }

    /** The term that this node's Election last reported. */
    long term() {
        return term;
    }

    @Nullable
    String relayed() {
        return relayed;
    }

    /** The path to a leader has changed. Pending requests are resent, so that later ones cannot overtake them. */
    void relayTo(@Nullable String leader) {
        if (leader != null) {
            turnTo(leader, true);
        } else if (node.equals(relayed)) {
            turns++;
        }
        relayed = leader;
    }

    /** Records that a node has answered a probe as the leader. */
    void found(String leader) {
        if (!known || !leader.equals(node)) {
            turnTo(leader, true);
        }
        probed = true;
    }

    /** The last answer to a probe no longer shows that its sender runs. */
    void doubt() {
        probed = false;
    }

    /** A counter that changes whenever all pending requests must be resent. */
    long turns() {
        return turns;
    }

    /** Whether sending is paused. */
    boolean paused() {
        return resumeAt != Deadline.NEVER;
    }

    long resumeAt() {
        return resumeAt;
    }

    /** The nodes contacted since a leader last replied. */
    Set<String> asked() {
        return asked;
    }

    @Nullable
    String lastRefusal() {
        return lastRefusal;
    }

    /** Updates the members. The target changes only if it is a guess and no longer a member. */
    void members(List<String> now) {
        if (now.isEmpty() || now.equals(members)) {
            return;
        }
        members = List.copyOf(now);
        position = Math.max(0, members.indexOf(node));
        if (!known && !members.contains(node)) {
            turnTo(members.get(position), false);
        }
    }

    /** Records that a request is being sent to the target. */
    void asking() {
        // Hints may name non-members. The set only serves error messages, so it need not be complete.
        if (asked.size() < 2 * members.size()) {
            asked.add(node);
        }
    }

    /** Records the leader that this node's Election reports. */
    void heard(long itsTerm, @Nullable String leader) {
        if (itsTerm < term) {
            return;
        }
        boolean later = itsTerm > term;
        term = itsTerm;
        elected = leader;
        if (leader == null) {
            known = false;
            return;
        }
        hops = 0;
        if (later || !known || !leader.equals(node)) {
            turnTo(leader, true);
        }
    }

    /** Forgets what this node's Election reported. After its restart, any term is accepted. */
    void forgetElection() {
        elected = null;
        term = 0;
    }

    /** Handles a refusal by the target, which is not the leader or does not accept requests. */
    void refused(Refusal refusal, @Nullable String hint, long now) {
        lastRefusal = refusal + " from " + node + (hint == null ? "" : " (hint: " + hint + ")");
        if (hint != null && !members.contains(hint) && members.size() < NODES_MAX) {
            // The membership has changed since the list was made, so include the hinted node in later rounds.
            List<String> more = new ArrayList<>(members);
            more.add(hint);
            members = List.copyOf(more);
        }
        // Ignore a hint at a silent node: a member keeps naming a dead leader until it notices the failure.
        if (hint != null && !hint.equals(node) && !hint.equals(silent) && hops < HOPS_MAX) {
            hops++;
            turnTo(hint, true);
            return;
        }
        known = false;
        if (!paused()) {
            resumeAt = now + pauseNanos;
        }
    }

    /** Records that the leader is overloaded. It remains the target. */
    void overloaded(String from) {
        lastRefusal = Refusal.OVERLOADED + " from " + from;
    }

    /** Handles a timeout of the target. */
    void silent() {
        if (!node.equals(elected) && !node.equals(relayed) && !probed) {
            silent = node;
            rotate();
        }
    }

    /** A quorum has confirmed this leader. If replies are slow, the search has moved on by then, and so returns. */
    void confirmedBy(String leader) {
        if (!known && elected == null && !leader.equals(node)) {
            turnTo(leader, true);
        }
        answeredBy(leader);
    }

    /** Records a reply that only a leader sends. */
    void answeredBy(String from) {
        if (from.equals(silent)) {
            silent = null;
        }
        if (from.equals(node)) {
            known = true;
            hops = 0;
            asked.clear();
            lastRefusal = null;
        }
    }

    /** Ends a pause that is due, and tries the leader that Election reports or else the next member. */
    void resume(long now) {
        if (!Deadline.due(resumeAt, now)) {
            return;
        }
        hops = 0;
        // This node's Log may learn a moment later than its Gateway that it leads.
        if (elected != null && (!elected.equals(node) || elected.equals(self))) {
            turnTo(elected, true);
        } else {
            rotate();
        }
    }

    private void rotate() {
        // The position is independent of hints, so every member is tried even if all hints name the same dead node.
        position = (position + 1) % members.size();
        if (members.get(position).equals(node)) {
            position = (position + 1) % members.size();
        }
        if (members.get(position).equals(silent) && !node.equals(silent)) {
            position = (position + 1) % members.size();
            silent = null;
        }
        turnTo(members.get(position), false);
    }

    private void turnTo(String next, boolean isKnown) {
        node = next;
        probed = false;
        known = isKnown;
        turns++;
        resumeAt = Deadline.NEVER;
    }
}
