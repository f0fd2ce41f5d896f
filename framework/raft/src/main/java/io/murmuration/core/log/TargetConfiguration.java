package io.murmuration.core.log;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminRequest.AddMembers;
import io.murmuration.core.model.admin.AdminRequest.RemoveMembers;
import io.murmuration.core.model.admin.AdminRequest.ReplaceMember;
import io.murmuration.core.model.admin.AdminRequest.SetMembers;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The membership that an admin request asks for, by node name. It depends only on the request and the original
 * configuration, so a repeated request has the same target.
 *
 * @param what the request in words, such as "add n4"
 * @param joining the nodes whose incarnation is needed first: new voters, and a voter that has lost its disk
 * @param learners the current learners that remain learners
 */
record TargetConfiguration(
        String what, SortedSet<String> voters, SortedSet<String> joining, SortedSet<String> learners) {
    /** The target of a membership request, or null for another kind of request. */
    @Nullable
    static TargetConfiguration of(AdminRequest adminRequest, Members origin) {
        SortedSet<String> voting = names(origin.voters());
        SortedSet<String> learning = names(origin.learners());
        if (adminRequest instanceof AddMembers add) {
            return new TargetConfiguration(
                    "add " + list(add.nodes()),
                    union(voting, add.nodes()),
                    without(add.nodes(), voting),
                    without(learning, add.nodes()));
        }
        if (adminRequest instanceof RemoveMembers remove) {
            return new TargetConfiguration(
                    "remove " + list(remove.nodes()),
                    without(voting, remove.nodes()),
                    new TreeSet<>(),
                    without(learning, remove.nodes()));
        }
        if (adminRequest instanceof SetMembers set) {
            return new TargetConfiguration(
                    "set the members to " + list(set.nodes()),
                    new TreeSet<>(set.nodes()),
                    without(set.nodes(), voting),
                    new TreeSet<>());
        }
        if (adminRequest instanceof ReplaceMember replace) {
            List<String> node = List.of(replace.node());
            return new TargetConfiguration(
                    "replace " + replace.node(), voting, new TreeSet<>(node), without(learning, node));
        }
        return null;
    }

    /** Why the request is invalid, or null. */
    @Nullable
    String wrong(AdminRequest adminRequest) {
        if (voters.isEmpty()) {
            return "The request would remove all voters. Keep at least one, or delete the group.";
        }
        if (adminRequest instanceof ReplaceMember replace && !voters.contains(replace.node())) {
            return replace.node() + " is not a voter of this group, so there is nothing to replace; the voters are "
                    + list(voters) + ". Add it instead.";
        }
        return null;
    }

    /** Whether a request removes a node that is still joining. */
    boolean isUndoneBy(AdminRequest adminRequest) {
        return adminRequest instanceof RemoveMembers remove
                && remove.nodes().stream().anyMatch(node -> joining.contains(node));
    }

    /** The message that declines another request during this change, with how to cancel it if that is possible. */
    String busy(boolean decided) {
        return "Another membership change is in progress: the request to " + what + " has not completed. Retry when"
                + " it has."
                + (decided || joining.isEmpty() ? "" : " To cancel it, remove " + list(joining) + ".");
    }

    /** Whether two requests have the same target. */
    boolean same(TargetConfiguration other) {
        return voters.equals(other.voters) && joining.equals(other.joining) && learners.equals(other.learners);
    }

    static SortedSet<String> names(Collection<Peer> peers) {
        SortedSet<String> names = new TreeSet<>();
        peers.forEach(peer -> names.add(peer.node()));
        return names;
    }

    static String list(Collection<String> nodes) {
        return String.join(", ", new TreeSet<>(nodes));
    }

    private static SortedSet<String> union(Collection<String> some, Collection<String> more) {
        SortedSet<String> all = new TreeSet<>(some);
        all.addAll(more);
        return all;
    }

    private static SortedSet<String> without(Collection<String> all, Collection<String> gone) {
        SortedSet<String> left = new TreeSet<>(all);
        left.removeAll(new TreeSet<>(gone));
        return left;
    }
}
