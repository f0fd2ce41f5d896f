package io.murmuration.tool.recovery;

import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a survivor holds of one group. Survivors exchange it in their JSON plans, so the components' names are fixed.
 *
 * @param predecessors the groups from which this one was recovered
 * @param voters the voters of the latest configuration
 * @param outgoing the old voters during a membership change
 * @param learners the members that do not vote
 * @param obstacle why this replica is not recovered with its service; empty if it can be
 */
record ReplicaSummary(
        String group,
        Peer self,
        UUID id,
        List<UUID> predecessors,
        long lastTerm,
        long lastIndex,
        List<Peer> voters,
        List<Peer> outgoing,
        List<Peer> learners,
        String obstacle) {

    static ReplicaSummary of(Survivor survivor) {
        Members members = survivor.journal().members();
        Halt halt = survivor.journal().metadata().halt();
        String obstacle = "";
        if (halt instanceof Halt.Superseded superseded) {
            obstacle = "It was superseded by a recovery on "
                    + String.join(", ", superseded.members().votingNodes()) + ".";
        } else if (halt != null) {
            obstacle = "It has halted, so other members may hold a different history.";
        } else if (survivor.journal().metadata().results().divergedAt() > 0) {
            obstacle = "It has stopped because it had diverged from the other members.";
        }
        return new ReplicaSummary(
                survivor.name().group(),
                survivor.self(),
                survivor.group(),
                members.predecessors().superseded() ? members.predecessors().groups() : List.of(),
                survivor.journal().last().term(),
                survivor.journal().last().index(),
                members.voters(),
                members.outgoing(),
                members.learners(),
                obstacle);
    }

    /** A replica that has joined its group, but holds no whole state. It can still vote. */
    static ReplicaSummary stateless(String group, Peer self, UUID id, Members members, String obstacle) {
        return new ReplicaSummary(
                group, self, id, List.of(), 0, 0, members.voters(), members.outgoing(), members.learners(), obstacle);
    }

    /**
     * This replica after its journal has lost its end. Its log can be recovered, but it never votes again, so it gets
     * an incarnation that no configuration contains.
     */
    ReplicaSummary stale() {
        return new ReplicaSummary(
                group,
                new Peer(node(), new UUID(0, 0)),
                id,
                predecessors,
                lastTerm,
                lastIndex,
                voters,
                outgoing,
                learners,
                obstacle);
    }

    String node() {
        return self.node();
    }

    Members members() {
        return new Members(voters, outgoing, learners);
    }

    Stream<String> memberNodes() {
        return members().everyone().map(Peer::node).distinct();
    }

    /** Whether a recovery has made this replica its group's only member. */
    boolean recoveredAlone() {
        return !predecessors.isEmpty() && members().everyone().allMatch(self::equals);
    }
}
