package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Tracks each node's current configuration: the latest in its log, committed or not (§6). Not thread-safe. */
public final class ConfigurationTracker {
    /** By node: the configuration after its last step, or none before its replica first starts. */
    private final Members[] before;
    /** By node: the current configuration, including changes within this step. */
    private final Members[] inForce;

    private Members initialMembers = Members.NONE;

    ConfigurationTracker(SimGroup group) {
        before = new Members[group.names().size()];
        inForce = new Members[group.names().size()];
        Arrays.fill(before, Members.NONE);
        Arrays.fill(inForce, Members.NONE);
    }

    void founded(Members members) {
        initialMembers = members;
    }

    void changed(SimNode node, Members members) {
        inForce[node.number()] = members;
    }

    void stepped(SimNode node) {
        before[node.number()] = inForce[node.number()];
    }

    public Members of(SimNode node) {
        return inForce[node.number()];
    }

    /**
     * The configurations that a node may have used for a quorum in this step, since it may change them after a
     * decision.
     */
    List<Members> countedBy(SimNode node) {
        return List.of(before[node.number()], inForce[node.number()]);
    }

    /** The initial configuration and those that any node is using. */
    public Set<Members> known() {
        Set<Members> known = new LinkedHashSet<>();
        known.add(initialMembers);
        known.addAll(Arrays.asList(before));
        known.addAll(Arrays.asList(inForce));
        known.remove(Members.NONE);
        return known;
    }

    /**
     * Whether a majority of the voters satisfies {@code able}. A joint configuration needs both the old and the new
     * majority.
     */
    public static boolean survives(Members members, Predicate<Peer> able) {
        return majority(members.voters(), able) && (members.outgoing().isEmpty() || majority(members.outgoing(), able));
    }

    private static boolean majority(List<Peer> voters, Predicate<Peer> able) {
        return 2 * voters.stream().filter(able).count() > voters.size();
    }
}
