package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration drain} command. */
@Command(
        name = "drain",
        description = "Empties one node: moves the replicas of its sharded services and the leadership of its other"
                + " groups to other nodes. Exits with 1 if any is left. The default timeout is 30m if replicas move,"
                + " and otherwise 2m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration drain --leaders-only --url http://10.0.0.1:7626",
            "  murmuration drain --node n4 --url http://10.0.0.1:7626"
        })
public final class DrainCommand extends RemoteCommand {
    @Option(
            names = "--leaders-only",
            description = "Prepare a restart: move only leaderships, and suspend the node's priority until it"
                    + " restarts. Implied by --group.")
    private boolean leadersOnly;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Move the replicas of this node, which may be down, through any node in --url.")
    private @Nullable String other;

    @Option(names = "--cancel", description = "Let the node have leaderships and replicas again.")
    private boolean cancel;

    private boolean movesReplicas;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(movesReplicas ? 30 : 2);
    }

    @Override
    public Integer call() {
        if (cancel && group().isPresent()) {
            throw CommandException.unusable("--cancel applies to all groups of the node; omit --group.");
        } else if (other != null && (leadersOnly || group().isPresent())) {
            throw CommandException.unusable(
                    "--node moves replicas. To move only leaderships, omit it and name that node in --url.");
        }
        // Asking first tells an unreachable node from an unknown outcome.
        Target target = other == null ? withReport(onlyNode()) : firstAnswer(connection.open(), this::withServices);
        // An older node lists no services, and would refuse the field.
        movesReplicas = !leadersOnly && !target.status().path("services").isEmpty();
        ObjectNode body = Output.object();
        group().ifPresent(group -> body.put("group", group));
        if (movesReplicas) {
            body.put("replicas", true);
        }
        if (other != null) {
            body.put("node", other);
        }
        ObjectNode result = change(target.node(), cancel ? "undrain" : "drain", body);
        output.document(result);
        if (cancel) {
            output.line(
                    leadersOnly ? "%s may lead again." : "%s is no longer drained.",
                    result.path("node").asText());
            return ExitCodes.FINE;
        }
        print(result);
        return result.path("complete").asBoolean() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private Target withReport(NodeClient node) {
        return new Target(node, report(node, false, statusTimeout()));
    }

    private Target withServices(NodeClient node) {
        Target target = withReport(node);
        if (target.status().path("services").isEmpty()) {
            throw new CommandException(
                    ExitCodes.UNUSABLE,
                    "unknown_service",
                    "--node needs a sharded service, but "
                            + target.status().path("node").asText()
                            + " runs none. To drain a node's leaderships, name it in --url.");
        }
        return target;
    }

    private void print(ObjectNode result) {
        String name = result.path("node").asText();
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
        result.path("services").forEach(service -> output.line("%s", describe(service, name)));
        String verdict = result.path("complete").asBoolean() ? "drained" : "not fully drained";
        int moved = result.path("moved").size();
        int left = result.path("remaining").size();
        if (movesReplicas && moved + left == 0) {
            output.line("%s is %s.", name, verdict);
        } else {
            output.line("%s is %s (leaderships moved: %d, left: %d).", name, verdict, moved, left);
        }
    }

    private static String describe(JsonNode service, String node) {
        String name = service.path("service").asText() + ": ";
        String state = service.path("state").asText();
        if (!service.path("why").isTextual()) {
            return name + node + " has no replicas, and receives none until \"murmuration drain --node " + node
                    + " --cancel\", even after a restart."
                    + (state.equals("DRAINED") ? "" : " It is down, and erases its old data if it returns.");
        }
        return name + "replicas left: " + service.path("replicas").asInt() + ". "
                + service.path("why").asText()
                + (state.equals("UP") ? "" : " The drain continues; repeat the command to follow it.");
    }
}
