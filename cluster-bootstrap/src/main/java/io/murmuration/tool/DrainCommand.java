package io.murmuration.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration drain} command. */
@Command(
        name = "drain",
        description = "Prepares one node for shutdown: moves the leadership of all its groups, or of --group, to other"
                + " nodes, and suspends its priority until it restarts. Exits with 1 if a leadership is left. The"
                + " default timeout is 2m.")
final class DrainCommand extends RemoteCommand {
    @Option(names = "--cancel", description = "Restore the node's priority in all groups.")
    private boolean cancel;

    @Override
    Duration defaultTimeout() {
        return Duration.ofMinutes(2);
    }

    @Override
    public Integer call() {
        if (cancel && group().isPresent()) {
            throw CommandException.unusable("--cancel applies to all groups of the node; omit --group.");
        }
        NodeClient node = onlyNode();
        // Asking first tells an unreachable node from an unknown outcome.
        String name = report(node, false, statusTimeout()).path("node").asText();
        ObjectNode body = Output.object();
        group().ifPresent(group -> body.put("group", group));
        ObjectNode result = change(node, cancel ? "undrain" : "drain", body);
        output.document(result);
        if (cancel) {
            output.line("%s is no longer drained.", name);
            return ExitCodes.FINE;
        }
        for (JsonNode moved : result.path("moved")) {
            output.line(
                    "%s: moved to %s",
                    moved.path("group").asText(), moved.path("leader").asText());
        }
        for (JsonNode left : result.path("remaining")) {
            output.line(
                    "%s: not moved. %s",
                    left.path("group").asText(), left.path("why").asText());
        }
        boolean complete = result.path("complete").asBoolean();
        output.line(
                "%s is %s (leaderships moved: %d, left: %d).",
                name,
                complete ? "drained" : "not fully drained",
                result.path("moved").size(),
                result.path("remaining").size());
        return complete ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }
}
