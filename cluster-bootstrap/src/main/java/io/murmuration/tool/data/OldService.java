package io.murmuration.tool.data;

import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.data.archive.Timeline;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.admin.HoldRequest;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import io.murmuration.tool.client.RemoteCommand.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The running group or service that an undo replaces. Its group ids show that it is the one in the archive. */
final class OldService {
    /** The newest timeline with its groups. */
    final Timeline timeline;

    private final RemoteCommand command;
    private final List<Target> replicas;

    private OldService(RemoteCommand command, Timeline timeline, List<Target> replicas) {
        this.command = command;
        this.timeline = timeline;
        this.replicas = replicas;
    }

    /**
     * Asks the nodes, and changes nothing. Refuses nodes that run anything else under the service's name.
     *
     * @param timelines those of the service, oldest first
     * @throws CommandException with {@link ExitCodes#UNREACHABLE} if no node answers
     */
    static OldService find(RemoteCommand command, List<NodeClient> nodes, List<Timeline> timelines) {
        String name = timelines.get(0).name();
        List<CommandException> failures = new ArrayList<>();
        List<Target> replicas = new ArrayList<>();
        for (NodeClient node : nodes) {
            try {
                replicasOn(node, name).forEach(status -> replicas.add(new Target(node, status)));
            } catch (CommandException failure) {
                if (failure.exitCode() != ExitCodes.UNREACHABLE) {
                    throw failure;
                }
                failures.add(failure);
            }
        }
        if (failures.size() == nodes.size()) {
            throw RemoteCommand.combined(failures);
        } else if (replicas.isEmpty()) {
            throw CommandException.unknown(
                    "not_serving",
                    "None of the nodes that answer has a replica of " + name + " with a leader, so it cannot be held."
                            + " Nothing was changed. Check --url and murmuration status. If the service is gone, add"
                            + " --offline.");
        }
        for (int at = timelines.size() - 1; at >= 0; at--) {
            Timeline timeline = timelines.get(at);
            if (replicas.stream().allMatch(replica -> isIn(timeline, replica.status()))) {
                return new OldService(command, timeline, replicas);
            }
        }
        Target other = replicas.stream()
                .filter(replica -> !isIn(timelines.get(timelines.size() - 1), replica.status()))
                .findFirst()
                .orElseThrow();
        throw CommandException.unknown(
                "other_service",
                other.node().url() + " runs another " + name + " than the archive has: its group " + other.group()
                        + " has the id " + other.status().groupId() + ". Nothing was changed. Check --url and the"
                        + " archive. If the service was just restored or recovered, wait until backup --follow has"
                        + " archived it. To leave these nodes alone, add --offline.");
    }

    /** A replica without a leader may have an empty disk, and cannot confirm a hold. */
    private static List<GroupStatus> replicasOn(NodeClient node, String name) {
        NodeClient.Response<NodeHealth<GroupStatus>> report =
                node.read(node.get("groups", RemoteCommand.STATUS_TIMEOUT), NodeHealth.class, GroupStatus.class);
        return report.value().groups().stream()
                .filter(status -> name.equals(Objects.requireNonNullElse(status.service(), status.group())))
                .filter(status -> !status.group().equals(name + "-placement"))
                .filter(status ->
                        status.leader() != null && status.replicaRole().participates())
                .toList();
    }

    private static boolean isIn(Timeline timeline, GroupStatus status) {
        return timeline.logs().stream()
                .anyMatch(log -> log.group().equals(status.group())
                        && log.groupId().toString().equals(status.groupId()));
    }

    /** Holds all work, and returns the index of each log by which the outcomes of all attempts are logged. */
    List<Long> hold() {
        HoldChanged changed = HoldRequest.send(command, replicas.get(0).node(), timeline.name(), true, HeldWork.ALL)
                .value();
        if (!changed.complete()) {
            throw CommandException.problem("hold_incomplete", String.join(" ", HoldRequest.problems(changed)));
        }
        return changed.shards().stream().map(shard -> shard.index()).toList();
    }

    /** Null if the placement group does not answer, or names no node. */
    @Nullable
    Hosts hosts() {
        Target replica = replicas.get(0);
        if (!timeline.isSharded()) {
            return Hosts.named(replica.status().members());
        }
        try {
            Hosts staying = Hosts.of(
                    replica.node().get("services/" + timeline.name(), ServicePlacement.class, command.statusTimeout()));
            return staying.names().isEmpty() ? null : staying;
        } catch (CommandException unavailable) {
            return null;
        }
    }
}
