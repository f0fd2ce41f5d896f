package io.murmuration;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Changes a group's membership (§6, thesis 4). A request can be made through any {@link GroupAdmin}, and the leader
 * carries it out. See {@code docs/operations/membership.md} for the procedures. Thread-safe.
 *
 * <p>Requests are idempotent. Each describes a target, and completes at once if the group already matches it, so it is
 * safe to repeat a request, even on another node. A new member joins as a learner and is promoted to voter when it has
 * caught up. Voters change by joint consensus, which requires a majority of both the old and the new voters. Only one
 * change runs at a time, and the leader declines a different request meanwhile. The group keeps processing commands
 * throughout.
 *
 * <p>The returned stages complete with the new configuration when the change is committed. They fail with:
 *
 * <ul>
 *   <li>{@link DeclinedException} if the leader declines or abandons the change, which leaves the membership as it was;
 *   <li>{@link NotAppliedException} if the request was never sent: {@link NotAppliedException.NoLeader} at the timeout,
 *       {@link NotAppliedException.Overloaded} if too many admin requests are pending on this node, or
 *       {@link NotAppliedException.Closed} if the group was stopped on this node;
 *   <li>{@link OutcomeUnknownException} if there is no result before the timeout. The change may still continue. The
 *       message, and {@link Status#change} on the leader, say what it is waiting for.
 * </ul>
 *
 * <p>All methods throw an {@link IllegalArgumentException} if no node is given, a name is blank, or the timeout is not
 * positive.
 */
public interface Membership {
    /** The default timeout of a membership change. It is long because a learner may have to fetch a large state. */
    Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    /**
     * Adds a node as a voter, with the {@linkplain #DEFAULT_TIMEOUT default timeout}. The node must have started this
     * group, either with an empty disk or with the disk that it had as a member. The request is declined if the node
     * does not respond within 20 election timeouts.
     *
     * @param node the node's name ({@code murmuration.node})
     * @return the new configuration
     */
    default CompletionStage<MembersView> add(String node) {
        return add(List.of(node), DEFAULT_TIMEOUT);
    }

    /**
     * Adds several nodes as voters in one change.
     *
     * @param nodes the nodes' names
     * @param timeout how long to keep trying; must be positive
     * @return the new configuration
     */
    CompletionStage<MembersView> add(Collection<String> nodes, Duration timeout);

    /**
     * Removes a voter or learner, with the {@linkplain #DEFAULT_TIMEOUT default timeout}. A leader that is removed
     * transfers leadership when the change is committed. The removed node reports the removal in its status, and can be
     * stopped once the returned stage has completed.
     *
     * @param node the node's name
     * @return the new configuration
     */
    default CompletionStage<MembersView> remove(String node) {
        return remove(List.of(node), DEFAULT_TIMEOUT);
    }

    /**
     * Removes several members in one change.
     *
     * @param nodes the nodes' names; at least one voter must remain
     * @param timeout how long to keep trying; must be positive
     * @return the new configuration
     */
    CompletionStage<MembersView> remove(Collection<String> nodes, Duration timeout);

    /**
     * Replaces a voter that has lost its disk with the node that now runs under the same name, with the
     * {@linkplain #DEFAULT_TIMEOUT default timeout}. The old incarnation is removed, and the new one joins as a learner
     * and then becomes a voter. Nothing changes if the disk was not lost. With {@code murmuration.replace-lost =
     * automatic}, the leader does this without a request.
     *
     * @param node the name of a voter
     * @return the new configuration
     */
    default CompletionStage<MembersView> replace(String node) {
        return replace(node, DEFAULT_TIMEOUT);
    }

    /**
     * Replaces a voter like {@link #replace(String)}, with the given timeout.
     *
     * @param node the name of a voter
     * @param timeout how long to keep trying; must be positive
     * @return the new configuration
     */
    CompletionStage<MembersView> replace(String node, Duration timeout);

    /**
     * Makes exactly the given nodes the voters, in one change, and leaves no learners.
     *
     * @param nodes the nodes' names, at least one
     * @param timeout how long to keep trying; must be positive
     * @return the new configuration
     */
    CompletionStage<MembersView> set(Collection<String> nodes, Duration timeout);
}
