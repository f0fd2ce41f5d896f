package io.murmuration.actor.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.ReplicaRole;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What {@link StopRule} needs of one node's statuses and explanations.
 *
 * @param chainExpired whether the node would refuse to start with its certificate chain
 * @param reaches by group, the other voters that have answered the node
 * @param diskFull the groups for which the node has no disk space
 */
public record NodeReport(
        String node,
        boolean chainExpired,
        List<ReplicaReport> replicas,
        EntityCheck entities,
        Map<String, List<String>> reaches,
        Set<String> diskFull) {
    /** The kinds of finding which say that the node they are about has not stored and applied the log. */
    private static final Set<String> BEHIND = Set.of(
            "REPLICA_DOWN",
            "DIVERGED",
            "NOT_A_MEMBER",
            "STALLED",
            "NOT_APPLIED",
            "MEMBER_BEHIND",
            "FORKED",
            "OTHER_GROUP");

    /**
     * One replica's view of its group.
     *
     * @param id the group's id, or empty if the replica does not know it
     * @param troubled whether the status gives a reason why the replica does not count toward the quorum
     * @param voters during a joint configuration, those of both halves
     * @param changing whether this is a leader with a membership change in progress
     * @param behind the nodes that it reports as silent, stalled or lagging; only a leader reports others than itself
     */
    public record ReplicaReport(
            String group,
            String id,
            String node,
            ReplicaRole role,
            long term,
            long commit,
            long applied,
            @Nullable String leader,
            boolean troubled,
            boolean moving,
            List<String> voters,
            List<String> outgoing,
            List<String> learners,
            boolean changing,
            Set<String> behind) {

        boolean names(String member) {
            return voters.contains(member) || learners.contains(member);
        }
    }

    /** Combines the responses of {@code /groups} and {@code /explain}. */
    public static NodeReport of(JsonNode statuses, JsonNode explanations) {
        String node = statuses.path("node").asText();
        Map<String, Set<String>> behind = new HashMap<>();
        Set<String> diskFull = new HashSet<>();
        for (JsonNode explanation : explanations.path("groups")) {
            if (explanation.path("findings").findValuesAsText("kind").contains("DISK_FULL")) {
                diskFull.add(explanation.path("group").asText());
            }
            behind.put(
                    explanation.path("group").asText(),
                    explanation
                            .path("findings")
                            .valueStream()
                            .filter(finding ->
                                    BEHIND.contains(finding.path("kind").asText()))
                            .map(finding -> finding.path("about").asText())
                            .collect(Collectors.toSet()));
        }
        // A replica without an explanation has stopped between the two requests.
        List<ReplicaReport> replicas = statuses.path("groups")
                .valueStream()
                .map(status -> replica(
                        node, status, behind.getOrDefault(status.path("group").asText(), Set.of(node))))
                .toList();
        Map<String, List<String>> reaches = new HashMap<>();
        explanations
                .path("reaches")
                .properties()
                .forEach(group -> reaches.put(group.getKey(), texts(group.getValue())));
        return new NodeReport(
                node,
                explanations.path("chainExpired").asBoolean(),
                replicas,
                EntityCheck.of(explanations),
                reaches,
                diskFull);
    }

    private static ReplicaReport replica(String node, JsonNode status, Set<String> behind) {
        return new ReplicaReport(
                status.path("group").asText(),
                status.path("groupId").asText(),
                node,
                ReplicaRole.of(status.path("role").asText()),
                status.path("term").asLong(),
                status.path("commit").asLong(),
                status.path("applied").asLong(),
                status.path("leader").textValue(),
                status.path("why").isTextual(),
                status.path("moving").asBoolean(),
                texts(status.path("members")),
                texts(status.path("outgoing")),
                texts(status.path("learners")),
                status.path("change").isTextual(),
                behind);
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
