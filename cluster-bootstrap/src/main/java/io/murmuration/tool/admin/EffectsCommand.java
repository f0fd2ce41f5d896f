package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.core.model.text.Printable;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.NodeClient;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code murmuration effects} command. */
@Command(
        name = "effects",
        description = "Lists a group's undelivered effects, retries one at once, or discards one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration effects --url http://10.0.0.1:7626,http://10.0.0.2:7626",
            "  murmuration effects discard ID --confirm shop --url http://10.0.0.1:7626"
        })
public final class EffectsCommand extends PendingCommand {
    EffectsCommand() {
        super("effect");
    }

    @Override
    boolean all() {
        return false;
    }

    /** Prefers the leader, which alone knows the attempts. */
    @Override
    Target source(List<NodeClient> nodes) {
        Target first = locate(nodes);
        if (leads(first.status())) {
            return first;
        }
        for (NodeClient node :
                nodes.stream().filter(each -> !each.equals(first.node())).toList()) {
            try {
                Target other = new Target(node, node.get("groups/" + first.group(), statusTimeout()));
                if (leads(other.status()) && other.term() >= first.term()) {
                    return other;
                }
            } catch (CommandException unavailable) {
                output.progress(String.valueOf(unavailable.getMessage()));
            }
        }
        return first;
    }

    private static boolean leads(JsonNode view) {
        return view.path("node").equals(view.path("leader"));
    }

    @Override
    void remark(JsonNode page) {
        if (!leads(page) && !page.path("items").isEmpty()) {
            output.line(
                    "Only the leader knows attempts and their errors. %s",
                    page.path("leader").isTextual()
                            ? "Add " + page.path("leader").asText() + " to --url."
                            : "This node knows no leader.");
        }
    }

    @Override
    List<String> header() {
        return List.of("ID", "KEY", "TYPE", "AGE", "AHEAD", "ATTEMPTS", "ERROR");
    }

    @Override
    List<String> row(JsonNode effect) {
        int attempts = effect.path("attempts").asInt();
        return List.of(
                effect.path("id").asText(),
                Printable.quoted(effect.path("key").asText()),
                effect.path("type").asText(),
                time(effect.path("ageMillis").asLong()),
                effect.path("ahead").asText(),
                attempts == 0 ? "-" : Integer.toString(attempts),
                effect.path("error").asText(""));
    }

    @Override
    String consequence() {
        return "It is not retried, though an attempt may have arrived, and no fold is told.";
    }
}
