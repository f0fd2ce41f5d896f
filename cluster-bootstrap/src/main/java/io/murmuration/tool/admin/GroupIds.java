package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.ReplicaHealth;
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
    static List<String> conflicts(List<? extends ReplicaHealth> replicas) {
        Map<String, Map<String, Set<String>>> nodes = new TreeMap<>();
        for (ReplicaHealth replica : replicas) {
            if (replica.groupId() != null && replica.replicaRole().participates()) {
                nodes.computeIfAbsent(replica.group(), name -> new TreeMap<>())
                        .computeIfAbsent(replica.groupId(), id -> new TreeSet<>())
                        .add(replica.node());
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
