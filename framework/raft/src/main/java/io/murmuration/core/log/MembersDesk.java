package io.murmuration.core.log;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives access to a Log's configuration and membership changes (§6). Not thread-safe. */
public final class MembersDesk {
    private final LogState state;
    private final Supplier<@Nullable Leader> leader;

    private boolean fed;

    /** The leader that reported this node as a non-member; null once a leader replicates to it again. */
    private @Nullable String removedSays;

    MembersDesk(LogState state, Supplier<@Nullable Leader> leader) {
        this.state = state;
        this.leader = leader;
    }

    /**
     * Returns the current configuration.
     *
     * @return the latest in the log, committed or not
     */
    public Members inForce() {
        return state.members();
    }

    /**
     * Handles a node's report of its incarnation, unsolicited or in reply to {@link Effect.Identify}.
     *
     * @param peer the node and its durable incarnation
     */
    public List<Effect> met(Peer peer, Moment at) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.met(peer, at);
        }
        return state.takeEffects();
    }

    /** Records that a node belongs to another group of this name, and so cannot join this one. */
    public void foreignNode(String node, UUID group) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.foreignNode(node, group);
        }
    }

    /**
     * Describes the membership change in progress.
     *
     * @return what it waits for, as a sentence; null if there is no change or this node is not the leader
     */
    public @Nullable String change() {
        Leader leading = leader.get();
        return leading == null ? null : leading.change();
    }

    /**
     * Explains why this node is not a member.
     *
     * @return a sentence if the committed configuration lacks this node or a leader has reported that; otherwise null
     */
    public @Nullable String whyOutside() {
        long index = state.membersIndex();
        if (state.members().contains(state.self()) || index > state.commit()) {
            return removedSays == null ? null : removed(removedSays);
        }
        boolean compacted = state.tail().base().index() > 0;
        if (!state.wasMember() && (removedSays != null || (compacted && !fed))) {
            // The entry that added this node may have been compacted, or may be yet to come.
            return removedSays != null
                    ? removed(removedSays)
                    : "This node was removed from the group, or its addition is unfinished; stop it, or add it again.";
        }
        return state.wasMember()
                ? String.format(
                        Locale.ROOT,
                        "This node was removed from the group at index %,d; stop it, or add it again.",
                        index)
                : "This node is not a member of the group yet; it is waiting to be added.";
    }

    /** Handles a message from a node that is not a known member. A leader answers with the members. */
    public List<Effect> describe(Peer peer, UUID group, long now) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.describe(peer, group, now);
        }
        return state.takeEffects();
    }

    /**
     * Handles a leader's report that this node is not a member.
     *
     * @throws io.murmuration.core.model.ForkDetected if that contradicts what is committed here
     */
    public List<Effect> described(Peer from, FoundingRpc.Leads message) {
        state.forks().compare(from, message.lineage(), message.commit());
        // Otherwise the message is older than an entry that has added this node.
        boolean current = message.commit().index() >= state.membersIndex()
                || message.commit().term() > state.tail().last().term();
        if (current && leader.get() == null && !message.members().contains(state.self())) {
            if (removedSays == null) {
                state.emit(new Effect.Warn(removed(from.node())));
            }
            removedSays = from.node();
        }
        return state.takeEffects();
    }

    /**
     * Handles a member's report that the group is deleted. If another entry is committed at that index here, the member
     * was restored from a copy, and has deleted only its own branch.
     */
    public List<Effect> deletedAt(long index) {
        if (index > state.commit()) {
            state.emit(new Effect.Deleted(index));
        }
        return state.takeEffects();
    }

    /** Records that a leader replicates to this node. */
    void leaderHeard() {
        fed = true;
        removedSays = null;
    }

    private static String removed(String leader) {
        return "This node was removed from the group, according to its leader " + leader
                + "; stop it, or add it again.";
    }
}
