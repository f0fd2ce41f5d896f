package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.ReplicaRole;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares group ids across nodes. Two groups of one name that cannot reach each other both look healthy. */
final class GroupIds {

    private GroupIds() {}

    /** Returns a sentence for each name under which the replicas belong to different groups. */
    static List<String> conflicts(List<JsonNode> replicas) {
        Map<String, Map<String, Set<String>>> nodes = new TreeMap<>();
        for (JsonNode replica : replicas) {
            if (ReplicaRole.of(replica.path("role").asText()).participates()) {
                nodes.computeIfAbsent(replica.path("group").asText(), name -> new TreeMap<>())
                        .computeIfAbsent(replica.path("groupId").asText(), id -> new TreeSet<>())
                        .add(replica.path("node").asText());
            }
        }
        return nodes.entrySet().stream()
                .filter(name -> name.getValue().size() > 1)
                .map(name -> name.getValue().entrySet().stream()
                        .map(id -> id.getKey() + " on " + String.join(", ", id.getValue()))
                        .collect(Collectors.joining(
                                "; ",
                                name.getKey() + ": OTHER_GROUP: The nodes run different groups of this name (",
                                "). Their data is separate. Check the URLs; if they are right, send clients to one of"
                                        + " the groups only, and keep all data directories.")))
                .toList();
    }
}
