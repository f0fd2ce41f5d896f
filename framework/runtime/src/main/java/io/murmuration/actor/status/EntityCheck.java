package io.murmuration.actor.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.actor.status.StopRule.Blocker;
import io.murmuration.actor.status.StopRule.Reason;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds a rollout until the restarted nodes have shown that their release reads all stored data. Nodes before 0.4.0
 * report nothing.
 *
 * @param scanning the groups whose entities one node has not all decoded yet
 * @param unreadable the groups in which it has found some that it cannot decode
 * @param values the groups with timers, effects, replies or events that it cannot decode
 * @param stalled the groups in which its disk or an actor is stalled
 * @param incompatible the groups whose stored data its release cannot use at all
 */
public record EntityCheck(
        List<String> scanning,
        List<String> unreadable,
        List<String> values,
        List<String> stalled,
        List<String> incompatible) {
    /** Reads the response of {@code /explain}. */
    static EntityCheck of(JsonNode explanations) {
        return new EntityCheck(
                explanations
                        .path("scanning")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList(),
                groupsWith("UNREADABLE_ENTITIES", explanations),
                groupsWith("UNREADABLE_VALUES", explanations),
                groupsWith("STALLED", explanations),
                groupsWith("INCOMPATIBLE_RELEASE", explanations));
    }

    private static List<String> groupsWith(String kind, JsonNode explanations) {
        return explanations
                .path("groups")
                .valueStream()
                .filter(group -> group.path("findings").findValuesAsText("kind").contains(kind))
                .map(group -> group.path("group").asText())
                .toList();
    }

    /**
     * A node that cannot read entities itself is not held, because its restart is the remedy. Nor is a replica that is
     * out of service, because the other node cannot stop before it is back.
     */
    static List<Blocker> blockers(NodeReport own, Collection<NodeReport> all) {
        if (own.entities().needsAnotherRelease()) {
            return List.of();
        }
        return all.stream()
                .filter(other -> !other.node().equals(own.node()))
                .flatMap(other -> own.replicas().stream()
                        .filter(replica -> serves(own, replica) && hosts(other, replica.group()))
                        .flatMap(replica -> Stream.ofNullable(
                                other.entities().blocker(other.node(), replica.group(), own.entities()))))
                .toList();
    }

    boolean needsAnotherRelease() {
        return !unreadable.isEmpty() || !incompatible.isEmpty();
    }

    static boolean serves(NodeReport own, NodeReport.ReplicaReport replica) {
        return !replica.troubled() && !own.entities().stalled().contains(replica.group());
    }

    /** A node still lists a group as scanning if the replica was removed between a failed fold and its restart. */
    private static boolean hosts(NodeReport node, String group) {
        return node.replicas().stream().anyMatch(replica -> replica.group().equals(group));
    }

    private @Nullable Blocker blocker(String node, String group, EntityCheck own) {
        if (unreadable.contains(group)) {
            return new Blocker(
                    group,
                    Reason.UNREADABLE_ENTITIES,
                    "The release on " + node
                            + " cannot read some entities; \"murmuration explain\" names them. First deploy the"
                            + " release that wrote them on " + node
                            + ", or another that reads them. If its disk is at fault, repair it.");
        }
        // Such values can stay for days, so they do not exempt a node from other reasons or other groups.
        if (values.contains(group) && !own.values().contains(group)) {
            return new Blocker(
                    group,
                    Reason.UNREADABLE_VALUES,
                    "The release on " + node
                            + " cannot read some timers, effects, replies or events; \"murmuration explain\" says why."
                            + " First deploy the release that wrote them on " + node + ", or another that reads them.");
        }
        return scanning.contains(group)
                ? new Blocker(
                        group,
                        Reason.SCANNING_ENTITIES,
                        node + " is still checking that its release can read all its data. Wait until it has finished,"
                                + " unless \"murmuration explain\" reports that its replica has failed.")
                : null;
    }
}
