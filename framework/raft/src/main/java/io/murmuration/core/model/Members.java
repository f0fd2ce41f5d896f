package io.murmuration.core.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A group's configuration (§6). While {@code outgoing} is not empty, the configuration is joint: decisions need a
 * majority of {@code voters} and a majority of {@code outgoing}. All lists of peers are sorted, so that equal
 * configurations are equal values and have the same encoding on every node.
 *
 * @param voters the members that vote and count toward the quorum
 * @param outgoing the voters of the old configuration during a membership change, otherwise empty
 * @param learners the members that receive the log but do not vote
 * @param orders the admin requests settled by this or an earlier configuration, the latest last; ensures that each
 *     takes effect once, even if it is retried with another leader
 * @param featureLevel the active {@link FeatureLevel}, which every member must support
 * @param deleted whether the group ends once this configuration is committed
 * @param predecessors the groups that this one continues, if it was restored or recovered
 * @param machineVersion the activated version of the application's state machine; needs
 *     {@link FeatureLevel#MANAGED_STATE}
 */
public record Members(
        List<Peer> voters,
        List<Peer> outgoing,
        List<Peer> learners,
        List<OrderId> orders,
        int featureLevel,
        boolean deleted,
        Predecessors predecessors,
        int machineVersion) {

    /**
     * The number of settled admin requests that are remembered. It suffices because a request is retried only while its
     * operator waits, and there are few operators.
     */
    public static final int ORDERS_MAX = 64;

    /** The empty configuration, which can neither commit nor elect a leader. */
    public static final Members NONE = new Members(List.of(), List.of(), List.of());

    /** Sorts and copies the lists, and drops the oldest admin requests beyond {@link #ORDERS_MAX}. */
    public Members {
        voters = voters.stream().sorted().distinct().toList();
        outgoing = outgoing.stream().sorted().distinct().toList();
        learners = learners.stream().sorted().distinct().toList();
        orders = List.copyOf(orders.subList(Math.max(0, orders.size() - ORDERS_MAX), orders.size()));
    }

    /**
     * Members of a group that has activated no feature level.
     *
     * @param voters the members that vote and count toward the quorum
     * @param outgoing the voters of the old configuration, or an empty list
     * @param learners the members that receive the log but do not vote
     * @param orders the settled admin requests, the latest last
     */
    public Members(List<Peer> voters, List<Peer> outgoing, List<Peer> learners, List<OrderId> orders) {
        this(voters, outgoing, learners, orders, FeatureLevel.BASE, false, Predecessors.NONE, 0);
    }

    /**
     * A configuration without settled admin requests.
     *
     * @param voters the members that vote and count toward the quorum
     * @param outgoing the voters of the old configuration, or an empty list
     * @param learners the members that receive the log but do not vote
     */
    public Members(List<Peer> voters, List<Peer> outgoing, List<Peer> learners) {
        this(voters, outgoing, learners, List.of());
    }

    /**
     * A configuration in which all members vote.
     *
     * @param voters the members
     * @return a configuration that has no learners and is not joint
     */
    public static Members voting(Collection<Peer> voters) {
        return new Members(List.copyOf(voters), List.of(), List.of());
    }

    /**
     * Derives a configuration with different members.
     *
     * @param voting the members that vote and count toward the quorum
     * @param leaving the voters of the old configuration, or an empty list
     * @param learning the members that receive the log but do not vote
     * @return a configuration with the same admin requests, feature level, deletion flag and predecessors
     */
    public Members then(List<Peer> voting, List<Peer> leaving, List<Peer> learning) {
        return new Members(voting, leaving, learning, orders, featureLevel, deleted, predecessors, machineVersion);
    }

    /**
     * The same members at another feature level.
     *
     * @param level the level
     * @return members that differ in nothing else
     */
    public Members withFeatureLevel(int level) {
        return new Members(voters, outgoing, learners, orders, level, deleted, predecessors, machineVersion);
    }

    /**
     * The same members as successors of other groups.
     *
     * @param continued those groups
     * @return members that differ in nothing else
     */
    public Members withPredecessors(Predecessors continued) {
        return new Members(voters, outgoing, learners, orders, featureLevel, deleted, continued, machineVersion);
    }

    /** {@return the same members at another machine version} */
    public Members withMachineVersion(int version) {
        return new Members(voters, outgoing, learners, orders, featureLevel, deleted, predecessors, version);
    }

    /** {@return the last configuration of a group that is deleted} */
    public Members asDeleted() {
        return new Members(voters, outgoing, learners, orders, featureLevel, true, predecessors, machineVersion);
    }

    /**
     * Records admin requests as settled.
     *
     * @param settled their ids, at most {@link #ORDERS_MAX}
     * @return a configuration that lists them as the latest
     */
    public Members noting(Collection<OrderId> settled) {
        if (settled.isEmpty()) {
            return this;
        }
        LinkedHashSet<OrderId> all = new LinkedHashSet<>(orders);
        all.removeAll(settled);
        all.addAll(settled);
        return new Members(
                voters, outgoing, learners, new ArrayList<>(all), featureLevel, deleted, predecessors, machineVersion);
    }

    /**
     * Reduces the configuration to its membership.
     *
     * @return the same members without admin requests, feature level and predecessors
     */
    public Members bare() {
        return orders.isEmpty() && featureLevel == FeatureLevel.BASE ? this : new Members(voters, outgoing, learners);
    }

    /**
     * Whether a peer is a voter. The incarnation must match too, because a node that lost its disk is a different peer.
     *
     * @param peer the peer
     * @return true for a voter of the old or the new configuration
     */
    public boolean votes(Peer peer) {
        return voters.contains(peer) || outgoing.contains(peer);
    }

    /**
     * The nodes that vote, including outgoing voters.
     *
     * @return their names, each once
     */
    public List<String> votingNodes() {
        return everyone().filter(this::votes).map(Peer::node).distinct().toList();
    }

    /**
     * All members to which the log is replicated.
     *
     * @return voters, outgoing voters and learners, each once, in order
     */
    public Stream<Peer> everyone() {
        return Stream.of(voters, outgoing, learners)
                .flatMap(List::stream)
                .sorted()
                .distinct();
    }

    /**
     * Whether a peer is a member in any role.
     *
     * @param peer the peer
     * @return true for voters, outgoing voters and learners
     */
    public boolean contains(Peer peer) {
        return votes(peer) || learners.contains(peer);
    }

    /**
     * Whether the configuration is joint, so that both majorities are needed.
     *
     * @return true if there are outgoing voters
     */
    public boolean joint() {
        return !outgoing.isEmpty();
    }

    /**
     * Returns one peer for each node name. Messages are addressed by name, but two incarnations of a node are members
     * while its lost disk is replaced. This method picks the one that is more likely to be running. A leader sends to
     * both.
     *
     * @return the peers sorted by name, preferring learners to voters, and voters to outgoing voters
     */
    public List<Peer> reachable() {
        TreeMap<String, Peer> newest = new TreeMap<>();
        Stream.of(learners, voters, outgoing)
                .flatMap(List::stream)
                .forEach(peer -> newest.putIfAbsent(peer.node(), peer));
        return List.copyOf(newest.values());
    }

    /**
     * The other members that a member can send to.
     *
     * @param self the member
     * @return {@link #reachable} without its node
     */
    public List<Peer> othersThan(Peer self) {
        return reachable().stream()
                .filter(peer -> !peer.node().equals(self.node()))
                .toList();
    }

    /**
     * Finds the reachable member with a given name.
     *
     * @param node the stable name of a node
     * @return the member with its newest incarnation, or empty if no member has that name
     * @see #reachable
     */
    public Optional<Peer> named(String node) {
        return reachable().stream().filter(peer -> peer.node().equals(node)).findFirst();
    }
}
