package io.murmuration;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.List;

/**
 * A group's members, by node name (§6).
 *
 * @param voters the members that vote and count toward the quorum; sorted
 * @param outgoing during a change of voters, all voters of the old configuration, including those that remain; a
 *     majority of them is also required. Otherwise empty
 * @param learners the members that receive the log but do not vote, usually while they catch up to become voters;
 *     sorted
 */
public record MembersView(List<String> voters, List<String> outgoing, List<String> learners) {
    /** Copies the lists. */
    public MembersView {
        voters = List.copyOf(voters);
        outgoing = List.copyOf(outgoing);
        learners = List.copyOf(learners);
    }

    /**
     * Creates a view of a configuration.
     *
     * @param members the configuration, which identifies members by name and incarnation
     * @return the members' names
     */
    public static MembersView of(Members members) {
        return new MembersView(names(members.voters()), names(members.outgoing()), names(members.learners()));
    }

    private static List<String> names(List<Peer> peers) {
        return peers.stream().map(Peer::node).distinct().toList();
    }
}
