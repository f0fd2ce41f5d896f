package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.client.NodeClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The {@code murmuration explain} command. */
@Command(
        name = "explain",
        description = "Says what is wrong with each group on the given nodes, and what to do. Exits with 1 if there is"
                + " a finding other than CPU_STARVED. With --wait, findings about timers, effects and pending"
                + " upgrades are only printed. Only the leader reports on the other members.",
        footerHeading = "%nExample:%n",
        footer = "  murmuration explain --wait --url http://10.0.0.1:7626,http://10.0.0.2:7626")
public final class ExplainCommand extends HealthCommand {
    @Override
    ObjectNode fetch(NodeClient node, Duration limit) {
        return report(node, true, limit);
    }

    @Override
    void print(List<JsonNode> groups) {
        for (JsonNode group : groups) {
            String verdict = group.path("findings").isEmpty() ? " No problems were found on this node." : "";
            output.line("%s: %s%s", label(group), group.path("summary").asText(), verdict);
        }
    }

    @Override
    Stream<String> problems(JsonNode group) {
        return findings(group);
    }
}
