package io.murmuration.tool.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes and reads the part of a JSON recovery plan by which survivors are compared. */
final class SurvivorPlans {

    private record Plan(String service, String node, List<ReplicaSummary> replicas) {}

    private SurvivorPlans() {}

    static ObjectNode toJson(String service, String node, List<ReplicaSummary> replicas) {
        return AdminJson.tree(new Plan(service, node, replicas));
    }

    /**
     * The replicas of this node and of the files' nodes, by node. The files must include this node's plan, and that
     * must be current, or two survivors could each find themselves the best.
     */
    static Map<String, List<ReplicaSummary>> merge(
            String service, String node, List<ReplicaSummary> own, List<Path> files) {
        Map<String, List<ReplicaSummary>> survivors = new TreeMap<>();
        for (Path file : files) {
            Plan plan = read(file);
            if (!plan.service().equals(service)) {
                throw refusal(file + " is a plan for the service " + plan.service() + ", not for " + service + ".");
            }
            if (survivors.put(plan.node(), plan.replicas()) != null) {
                throw refusal("--compare has several plans of " + plan.node() + ". Pass only the latest.");
            }
        }
        List<ReplicaSummary> planned = survivors.put(node, own);
        if (planned == null && !files.isEmpty()) {
            throw refusal("--compare lacks the plan of " + node + ". Pass the same files on every survivor.");
        }
        if (planned != null && !isCurrent(planned, own)) {
            throw refusal(node + " has run since its plan was written. Keep the survivors stopped, write their plans"
                    + " again, and pass the new files on each of them.");
        }
        return survivors;
    }

    /** An interrupted run has recovered some of the planned replicas. */
    private static boolean isCurrent(List<ReplicaSummary> planned, List<ReplicaSummary> own) {
        return planned.size() == own.size()
                && own.stream()
                        .allMatch(now -> planned.contains(now)
                                || (now.recoveredAlone()
                                        && planned.stream()
                                                .anyMatch(then ->
                                                        now.predecessors().contains(then.id()))));
    }

    private static Plan read(Path file) {
        try {
            JsonNode tree = new ObjectMapper(Parsers.json()).readTree(file.toFile());
            if (!tree.has("replicas")) {
                throw new IOException("it lists no replicas");
            }
            return AdminJson.read((ObjectNode) tree, Plan.class);
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw refusal(file + " cannot be read as a plan (" + why + "). Save the output of \"murmuration recover"
                    + " --data-dir DIR --service NAME --lost NODES --json\" in it.");
        }
    }

    private static CommandException refusal(String message) {
        return CommandException.unusable(message + " Nothing was changed.");
    }
}
