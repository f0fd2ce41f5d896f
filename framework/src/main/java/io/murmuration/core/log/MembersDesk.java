package io.murmuration.core.log;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Mutable through its Log. Who belongs to the group as this Log knows, and what its leader changes about that (§6). */
public final class MembersDesk {
    private final LogState state;
    private final Supplier<@Nullable Leader> leader;

    private boolean fed;

    /** The leader that has said that this node is not a member, until one feeds it again. */
    private @Nullable String removedSays;

    MembersDesk(LogState state, Supplier<@Nullable Leader> leader) {
        this.state = state;
        this.leader = leader;
    }

    /**
     * The members in force.
     *
     * @return the latest in the log, committed or not
     */
    public Members inForce() {
        return state.members();
    }

    /**
     * A node has said who it is in this life of its disk: asked by {@link Effect.Identify}, or by itself.
     *
     * @param peer the node; its incarnation is durable there
     * @param at the clocks
     * @return what is to be done, in this order
     */
    public List<Effect> met(Peer peer, Moment at) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.met(peer, at);
        }
        return state.takeEffects();
    }

    /**
     * A node has said that it belongs to another group of this name, so it is not the one that is waited for.
     *
     * @param node its name
     * @param group the other group
     */
    public void strays(String node, UUID group) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.strays(node, group);
        }
    }

    /**
     * What this leader is changing about the members.
     *
     * @return what it waits for, as a sentence; null if nothing is changed, or this node does not lead
     */
    public @Nullable String change() {
        Leader leading = leader.get();
        return leading == null ? null : leading.change();
    }

    /**
     * Why this node has no part in the group.
     *
     * @return a sentence if the members name it no more, or not yet, and that is committed as far as is known here
     */
    public @Nullable String whyOutside() {
        long index = state.membersIndex();
        if (state.members().contains(state.self()) || index > state.commit()) {
            return removedSays == null ? null : removed(removedSays);
        }
        boolean compacted = state.tail().base().index() > 0;
        if (!state.wasMember() && (removedSays != null || (compacted && !fed))) {
            // The entry that named this node may have been compacted, or may be yet to come.
            return removedSays != null
                    ? removed(removedSays)
                    : "This node was removed from the group, or its addition is unfinished; stop it, or add it again.";
        }
        return state.wasMember()
                ? String.format(
                        Locale.ROOT,
                        "This node was removed from the group at index %,d; stop it, or add it again.",
                        index)
                : "This node is no member of the group yet; it waits to be added.";
    }

    /**
     * A node that is not known as a member has spoken. A leader answers with the members.
     *
     * @param peer the node
     * @param group this group's id
     * @param now the monotonic clock
     * @return what to do
     */
    public List<Effect> describe(Peer peer, UUID group, long now) {
        Leader leading = leader.get();
        if (leading != null) {
            leading.describe(peer, group, now);
        }
        return state.takeEffects();
    }

    /**
     * A leader of this group does not count this node as a member.
     *
     * @param from that leader
     * @param message what it has committed
     * @return what to do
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
     * A member reports the deletion of the group. If another entry is committed at that index here, the member was
     * restored from a copy, and has deleted only its own branch.
     *
     * @param index the index of the deletion
     * @return what to do
     */
    public List<Effect> deletedAt(long index) {
        if (index > state.commit()) {
            state.emit(new Effect.Deleted(index));
        }
        return state.takeEffects();
    }

    /** A leader sends entries here. */
    void leaderHeard() {
        fed = true;
        removedSays = null;
    }

    private static String removed(String leader) {
        return "This node was removed from the group, according to its leader " + leader
                + "; stop it, or add it again.";
    }
}
