package io.murmuration.actor.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.actor.status.NodeReport.ReplicaReport;
import io.murmuration.actor.status.StopRule.Blocker;
import io.murmuration.actor.status.StopRule.Reason;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds a rollout until the restarted nodes have shown that their release reads all stored data.
 *
 * @param scanning the groups whose entities one node has not all decoded yet
 * @param unreadable the groups in which it has found some that it cannot decode
 * @param values the groups with timers, effects, replies or events that it cannot decode
 * @param stalled the groups in which its disk or an actor is stalled
 * @param incompatible the groups whose stored data its release cannot use at all
 * @param counts by group, how many {@code entities} and {@code values} it cannot decode
 */
public record EntityCheck(
        List<String> scanning,
        List<String> unreadable,
        List<String> values,
        List<String> stalled,
        List<String> incompatible,
        JsonNode counts) {
    /** The two findings about data that a release cannot decode. */
    private enum Data {
        ENTITIES,
        VALUES
    }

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
                groupsWith("INCOMPATIBLE_RELEASE", explanations),
                explanations.path("unreadable"));
    }

    private boolean fails(Data data, String group) {
        return (data == Data.ENTITIES ? unreadable : values).contains(group);
    }

    /** Returns 0 if it is not known. */
    private long count(Data data, String group) {
        return counts.path(group)
                .path(data == Data.ENTITIES ? "entities" : "values")
                .asLong();
    }

    /** Counts are compared, so that one value that no release reads does not excuse the loss of all others. */
    private boolean readsLess(EntityCheck other, Data data, String group) {
        long theirs = other.count(data, group);
        return fails(data, group) && (!other.fails(data, group) || (theirs > 0 && count(data, group) > theirs));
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
     * out of service, because the other node cannot stop before it is back. What no voter of a group reads says nothing
     * about a release, so it neither holds nor exempts a node.
     */
    static List<Blocker> blockers(NodeReport own, Collection<NodeReport> all) {
        if (needsAnotherRelease(own, all)) {
            return List.of();
        }
        return all.stream()
                .filter(other -> !other.node().equals(own.node()))
                .flatMap(other -> other.replicas().stream()
                        .filter(replica -> holds(other, replica, own, all))
                        .flatMap(replica -> Stream.ofNullable(
                                other.entities().blocker(other.node(), replica.group(), own.entities()))))
                .toList();
    }

    /** A failure also holds a healthy node outside its group, because the next step of the rollout would fail alike. */
    private static boolean holds(NodeReport other, ReplicaReport replica, NodeReport own, Collection<NodeReport> all) {
        if (own.replicas().stream().anyMatch(each -> each.group().equals(replica.group()))) {
            return own.replicas().stream().anyMatch(each -> each.group().equals(replica.group()) && serves(own, each));
        }
        return (failsAlone(other, replica, Data.ENTITIES, all) || failsAlone(other, replica, Data.VALUES, all))
                && own.replicas().stream()
                        .allMatch(each -> serves(own, each) && !failsAlone(own, each, Data.VALUES, all));
    }

    /** Whether a replica reads less than another voter of its group, or fails as the only voter. */
    private static boolean failsAlone(NodeReport node, ReplicaReport replica, Data data, Collection<NodeReport> all) {
        EntityCheck own = node.entities();
        return own.fails(data, replica.group())
                && (replica.voters().size() < 2
                        || !all.stream()
                                .filter(other -> !own.readsLess(other.entities(), data, replica.group()))
                                .map(NodeReport::node)
                                .toList()
                                .containsAll(replica.voters()));
    }

    /** Whether a node is exempt from the others' findings, because its own restart is a remedy. */
    static boolean needsAnotherRelease(NodeReport own, Collection<NodeReport> all) {
        return !own.entities().incompatible().isEmpty()
                || own.replicas().stream().anyMatch(replica -> failsAlone(own, replica, Data.ENTITIES, all));
    }

    static boolean serves(NodeReport own, ReplicaReport replica) {
        return !replica.troubled() && !own.entities().stalled().contains(replica.group());
    }

    private @Nullable Blocker blocker(String node, String group, EntityCheck own) {
        if (readsLess(own, Data.ENTITIES, group)) {
            return new Blocker(
                    group,
                    Reason.UNREADABLE_ENTITIES,
                    "The release on " + node
                            + " cannot read some entities; \"murmuration explain\" names them. First deploy the"
                            + " release that wrote them on " + node
                            + ", or another that reads them. If its disk is at fault, repair it.");
        }
        // Such values can stay for days, so they do not exempt a node from other reasons or other groups.
        if (readsLess(own, Data.VALUES, group)) {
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
