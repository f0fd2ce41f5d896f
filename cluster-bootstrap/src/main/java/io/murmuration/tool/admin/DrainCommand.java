package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.NodeDocuments.Drained;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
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
        var report = other == null ? statuses(onlyNode()) : firstAnswer(connection.open(), this::withServices);
        movesReplicas = !leadersOnly && report.value().hasServices();
        ObjectNode body = Output.object();
        group().ifPresent(group -> body.put("group", group));
        if (movesReplicas) {
            body.put("replicas", true);
        }
        if (other != null) {
            body.put("node", other);
        }
        if (cancel) {
            NodeName result = change(report.node(), "undrain", body, NodeName.class);
            output.line(leadersOnly ? "%s may lead again." : "%s is no longer drained.", result.node());
            return ExitCodes.FINE;
        }
        Drained result = change(report.node(), "drain", body, Drained.class);
        print(result);
        return result.complete() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private Response<NodeHealth<GroupStatus>> withServices(NodeClient node) {
        var report = statuses(node);
        if (!report.value().hasServices()) {
            throw CommandException.unknown(
                    "unknown_service",
                    "--node needs a sharded service, but " + report.value().node()
                            + " runs none. To drain a node's leaderships, name it in --url.");
        }
        return report;
    }

    private void print(Drained result) {
        String name = result.node();
        result.moved().forEach(moved -> output.line("%s: moved to %s", moved.group(), moved.leader()));
        result.remaining().forEach(left -> output.line("%s: not moved. %s", left.group(), left.why()));
        if (result.services() != null) {
            result.services().forEach(service -> output.line("%s", describe(service, name)));
        }
        String verdict = result.complete() ? "drained" : "not fully drained";
        int moved = result.moved().size();
        int left = result.remaining().size();
        if (movesReplicas && moved + left == 0) {
            output.line("%s is %s.", name, verdict);
        } else {
            output.line("%s is %s (leaderships moved: %d, left: %d).", name, verdict, moved, left);
        }
    }

    private static String describe(Drained.Service service, String node) {
        String name = service.service() + ": ";
        String state = service.state();
        if (service.why() == null) {
            return name + node + " has no replicas, and receives none until \"murmuration drain --node " + node
                    + " --cancel\", even after a restart."
                    + (state.equals("DRAINED") ? "" : " It is down, and erases its old data if it returns.");
        }
        return name + "replicas left: " + service.replicas() + ". "
                + service.why()
                + (state.equals("UP") ? "" : " The drain continues; repeat the command to follow it.");
    }
}
