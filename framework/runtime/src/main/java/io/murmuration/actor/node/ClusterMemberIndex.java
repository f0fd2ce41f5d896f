package io.murmuration.actor.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Maps node names to Pekko cluster members, using the role {@code murmuration-node-<name>}. A node that died and
 * restarted at another address appears twice, because the dead member is not downed automatically. The index then
 * prefers a reachable member. Among those it keeps the oldest, so that a second process under a used name gets none of
 * the first one's messages. The order of events does not show age: a joining node receives the members in address
 * order.
 *
 * <p>Only joining and up members are added, because a leaving member may already have a successor of the same name. Not
 * thread-safe: one actor owns it.
 */
final class ClusterMemberIndex {
    /** The prefix of the cluster role that carries a member's node name. */
    static final String ROLE = "murmuration-node-";

    private static final Set<MemberStatus> JOINING_OR_UP =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private static final class Entry {
        private Member member;
        private boolean reachable = true;
        private boolean leaving;

        Entry(Member member) {
            this.member = member;
        }

        /** Of two that run, prefers the older one, and otherwise the newer one. Members that are not up have no age. */
        boolean yieldsTo(Entry later) {
            if (reachable != later.reachable) {
                return later.reachable;
            }
            boolean older = isUp(member) ? member.isOlderThan(later.member) : !isUp(later.member);
            return (reachable && !(older ? leaving : later.leaving)) ? !older : older;
        }
    }

    private final Map<String, Map<UniqueAddress, Entry>> nodes = new HashMap<>();

    /** {@return the node name in a member's roles, if it has one} */
    static Optional<String> node(Member member) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(ROLE))
                .map(role -> role.substring(ROLE.length()))
                .findFirst();
    }

    /** Records a new member, or a change of a member's status. */
    void seen(Member member) {
        node(member).ifPresent(node -> {
            Map<UniqueAddress, Entry> known = nodes.computeIfAbsent(node, name -> new LinkedHashMap<>());
            if (member.status().equals(MemberStatus.removed())) {
                known.remove(member.uniqueAddress());
                if (known.isEmpty()) {
                    nodes.remove(node);
                }
            } else if (JOINING_OR_UP.contains(member.status())) {
                known.computeIfAbsent(member.uniqueAddress(), unique -> new Entry(member)).member = member;
            } else if (known.containsKey(member.uniqueAddress())) {
                known.get(member.uniqueAddress()).leaving = true;
            }
        });
    }

    /** Records a change of reachability. A joining node receives this event before the member's own event. */
    void reachable(Member member, boolean reachable) {
        seen(member);
        node(member)
                .map(nodes::get)
                .map(known -> known.get(member.uniqueAddress()))
                .ifPresent(entry -> entry.reachable = reachable);
    }

    /** {@return a node's current or last address; empty if no remaining member has this node name} */
    Optional<Address> whereIs(String node) {
        return latest(node).map(entry -> entry.member.address());
    }

    /** {@return whether the node is reachable at that address} */
    boolean isReachable(String node) {
        return latest(node).filter(entry -> entry.reachable).isPresent();
    }

    /** {@return the reachable addresses of a node; more than one if several processes use its name} */
    Set<Address> heardAt(String node) {
        Set<Address> places = new LinkedHashSet<>();
        for (Entry entry : nodes.getOrDefault(node, Map.of()).values()) {
            if (entry.reachable) {
                places.add(entry.member.address());
            }
        }
        return places;
    }

    /**
     * {@return the unreachable members that a node left behind when it restarted at its current address} Until a dead
     * member is downed, it keeps other nodes from rejoining the cluster.
     */
    List<UniqueAddress> left(String node) {
        List<UniqueAddress> left = new ArrayList<>();
        latest(node).filter(latest -> latest.reachable).ifPresent(latest -> {
            for (Entry other : nodes.getOrDefault(node, Map.of()).values()) {
                if (!other.reachable && isUp(other.member) && other.member.isOlderThan(latest.member)) {
                    left.add(other.member.uniqueAddress());
                }
            }
        });
        return left;
    }

    private Optional<Entry> latest(String node) {
        return nodes.getOrDefault(node, Map.of()).values().stream()
                .reduce((one, other) -> one.yieldsTo(other) ? other : one);
    }

    private static boolean isUp(Member member) {
        return member.status().equals(MemberStatus.up());
    }
}
