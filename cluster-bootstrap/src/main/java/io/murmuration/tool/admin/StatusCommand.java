package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.ReplicaRole;
import io.murmuration.tool.client.NodeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The {@code murmuration status} command. */
@Command(
        name = "status",
        description = "Shows the role, leader and progress of each replica on the given nodes. Exits with 1 unless all"
                + " are healthy.")
public final class StatusCommand extends HealthCommand {
    @Override
    ObjectNode fetch(NodeClient node, Duration limit) {
        return report(node, false, limit);
    }

    @Override
    void print(List<JsonNode> groups) {
        List<String> fields = List.of("group", "node", "role", "term", "leader", "commit", "applied", "snapshot");
        List<List<String>> rows = new ArrayList<>();
        // A table of groups that use none of these keeps the columns that scripts know.
        List<String> counts = List.of("machineVersion", "timers", "effects", "idempotencyKeys");
        boolean used = groups.stream()
                .anyMatch(group ->
                        counts.stream().anyMatch(field -> group.path(field).asInt() > 0));
        boolean entities = groups.stream().anyMatch(group -> group.has("entities"));
        List<String> more = new ArrayList<>(List.of("voters", "health"));
        if (used) {
            more.addAll(List.of("version", "timers", "effects", "keys"));
        }
        if (entities) {
            more.addAll(List.of("entities", "storage"));
        }
        rows.add(Stream.concat(fields.stream(), more.stream())
                .map(field -> field.toUpperCase(Locale.ROOT))
                .toList());
        for (JsonNode group : groups) {
            List<String> row = new ArrayList<>();
            fields.forEach(field -> row.add(group.path(field).asText("-")));
            row.add(names(group.path("members")));
            row.add(health(group) + (group.path("drained").asBoolean() ? ",drained" : ""));
            if (used) {
                counts.forEach(field -> row.add(group.path(field).asText("-")));
            }
            if (entities) {
                row.add(group.path("entities").path("count").asText("-"));
                row.add(group.path("entities").path("storage").asText("-"));
            }
            rows.add(row);
        }
        output.table(rows);
        groups.stream()
                .filter(StatusCommand::isLeftOver)
                .forEach(group ->
                        output.line("%s: %s", label(group), group.path("why").asText()));
    }

    /** A halted replica counts as healthy only if its service has placed the group on other nodes. */
    private static boolean isLeftOver(JsonNode group) {
        return group.path("healthy").asBoolean()
                && ReplicaRole.of(group.path("role").asText()).isHalted();
    }

    private static String health(JsonNode group) {
        if (!group.path("healthy").asBoolean()) {
            return "problem";
        } else if (group.path("moving").asBoolean()) {
            return "moving";
        } else if (isLeftOver(group)) {
            return "left-over";
        }
        // Only a placement group counts as healthy without a leader.
        return group.path("leader").isNull() ? "no-quorum" : "ok";
    }

    @Override
    Stream<String> problems(JsonNode group) {
        return group.path("healthy").asBoolean()
                ? Stream.empty()
                : Stream.of(group.path("why").asText("No leader is known."));
    }
}
