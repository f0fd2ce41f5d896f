package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.SnapshotTaken;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code murmuration snapshot} command. */
@Command(
        name = "snapshot",
        description = "Takes a snapshot on one node, and waits until it is durable. With --service, it does so for"
                + " each replica on the given nodes. The default timeout is 10m.")
public final class SnapshotCommand extends ServiceCommand {
    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(10);
    }

    @Override
    public Integer call() {
        checkService(service);
        if (service != null) {
            return ofService(service);
        }
        output.document(snapshot(locate(List.of(onlyNode()))));
        return ExitCodes.FINE;
    }

    /** It asks each node for its own replicas, so it needs no quorum. */
    private int ofService(String name) {
        List<Target> replicas = connection.open().stream()
                .flatMap(node -> statuses(node).value().groups().stream().map(status -> new Target(node, status)))
                .filter(replica -> name.equals(replica.status().service()))
                .toList();
        if (replicas.isEmpty()) {
            throw CommandException.unknown(
                    "unknown_service",
                    "These nodes have no replica of the service " + name + ". Name its hosts in --url.");
        }
        ObjectNode all = Output.object().put("service", name);
        ArrayNode results = all.putArray("groups");
        int exitCode = ExitCodes.FINE;
        for (Target replica : replicas) {
            continueWith(replica.group());
            try {
                results.add(snapshot(replica));
            } catch (CommandException failure) {
                if (isFinal(failure)) {
                    throw failure;
                }
                String node = replica.status().node();
                String why = String.valueOf(failure.getMessage());
                output.line("Group %s on %s: %s", replica.group(), node, why);
                results.addObject()
                        .put("group", replica.group())
                        .put("node", node)
                        .put("why", why);
                exitCode = ExitCodes.PROBLEM;
            }
        }
        output.document(all);
        return exitCode;
    }

    private ObjectNode snapshot(Target target) {
        var response = changeQuietly(target.node(), target.path("snapshot"), Output.object(), SnapshotTaken.class);
        SnapshotTaken result = response.value();
        output.line(
                "%s has a durable snapshot of group %s at index %d.", result.node(), target.group(), result.index());
        return response.json();
    }
}
