package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.ReplicaRole;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.client.RemoteCommand;
import io.murmuration.tool.client.RemoteCommand.Target;
import io.murmuration.tool.client.TimedRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Downloads groups from the given nodes that have healthy replicas of them, and follows replicas that move. It contacts
 * no other address, because each request carries the operator's credentials. Thread-safe.
 */
final class ReplicaDownloads {
    /** How long a group may fail. Deliveries are paused meanwhile, so this is far below the command's timeout. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final List<NodeClient> nodes;
    private final Set<String> groups;
    private final Supplier<Duration> remaining;
    private final Map<NodeClient, Integer> downloads = new ConcurrentHashMap<>();
    private final Map<BackupInfo, NodeClient> sources = new ConcurrentHashMap<>();
    private final Map<String, Long> received = new ConcurrentHashMap<>();
    private volatile Survey survey;

    private record Survey(Map<String, List<Target>> replicas, List<String> failures) {}

    ReplicaDownloads(List<NodeClient> nodes, List<String> groups, Supplier<Duration> remaining) {
        this.nodes = nodes;
        this.groups = Set.copyOf(groups);
        this.remaining = remaining;
        this.survey = survey(nodes, this.groups);
    }

    private static Survey survey(List<NodeClient> nodes, Set<String> groups) {
        Survey survey = new Survey(new HashMap<>(), new ArrayList<>());
        for (NodeClient node : nodes) {
            Response<NodeHealth<GroupStatus>> statuses;
            try {
                statuses = node.read(
                        node.get("groups", RemoteCommand.STATUS_TIMEOUT), NodeHealth.class, GroupStatus.class);
            } catch (CommandException failure) {
                survey.failures().add(failure.getMessage());
                continue;
            }
            statuses.value().groups().stream()
                    .filter(status -> groups.contains(status.group()))
                    .forEach(status -> add(survey, new Target(node, status)));
        }
        return survey;
    }

    private static void add(Survey survey, Target replica) {
        List<Target> replicas = survey.replicas().computeIfAbsent(replica.group(), group -> new ArrayList<>());
        for (Target other : replicas) {
            if (replica.participates()
                    && other.participates()
                    && !replica.status().groupId().equals(other.status().groupId())) {
                throw CommandException.unusable(
                        other.node().url() + " and " + replica.node().url() + " run different groups named "
                                + replica.group() + ". List the nodes of one cluster only.");
            }
        }
        replicas.add(replica);
    }

    /** Whether a listed node has a replica of the group, healthy or not. */
    boolean covers(String group) {
        return survey.replicas().containsKey(group);
    }

    /** The errors of the nodes that did not answer, each after a space. */
    String failures() {
        return survey.failures().stream().map(failure -> " " + failure).reduce("", String::concat);
    }

    /** The size of the files so far, finished or not. */
    long receivedBytes() {
        return received.values().stream().mapToLong(Long::longValue).sum();
    }

    BackupInfo download(String group, BackupDirectory directory) throws IOException {
        long failingSince = 0;
        while (true) {
            Survey used = survey;
            List<CommandException> failures = new ArrayList<>();
            for (Target replica : candidates(used, group)) {
                try {
                    return download(replica, directory);
                } catch (CommandException failure) {
                    if (RemoteCommand.isFinal(failure) || Thread.currentThread().isInterrupted()) {
                        throw failure;
                    }
                    failures.add(failure);
                }
            }
            if (failingSince == 0
                    || failures.stream().anyMatch(failure -> failure.code().equals("busy"))) {
                failingSince = System.nanoTime();
            }
            if (System.nanoTime() - failingSince > RETRY_TIME.toNanos()
                    || remaining.get().compareTo(RETRY_PAUSE) < 0) {
                throw failed(group, failures);
            }
            RemoteCommand.pause(RETRY_PAUSE);
            refresh(used);
        }
    }

    /** Tells each node that the files downloaded from it are part of a complete backup. */
    void reportStored(List<BackupInfo> backups, Output output) {
        for (NodeClient node : nodes) {
            BackupFiles.reportStored(
                    node,
                    backups.stream()
                            .filter(info -> node.equals(sources.get(info)))
                            .toList(),
                    output);
        }
    }

    /** Idle nodes first, then followers, because encoding a state can pause the replica. */
    private List<Target> candidates(Survey used, String group) {
        Map<NodeClient, Integer> busy = new HashMap<>(downloads);
        return used.replicas().getOrDefault(group, List.of()).stream()
                .filter(Target::participates)
                .sorted(Comparator.<Target>comparingInt(replica -> busy.getOrDefault(replica.node(), 0))
                        .thenComparing(replica -> replica.status().replicaRole() != ReplicaRole.FOLLOWER))
                .toList();
    }

    private BackupInfo download(Target replica, BackupDirectory directory) throws IOException {
        NodeClient node = replica.node();
        downloads.merge(node, 1, Integer::sum);
        try {
            ObjectNode taken = TimedRequest.run(
                    node, replica.path("backup"), Output.object(), remaining.get(), () -> requireLeader(replica));
            BackupInfo info = BackupFiles.download(
                    replica,
                    node.read(taken, BackupTaken.class).value(),
                    directory.newFile(replica.group()),
                    remaining.get(),
                    size -> received.put(replica.group(), size),
                    new ByteProgress(line -> {}));
            received.put(replica.group(), info.bytes());
            sources.put(info, node);
            return info;
        } finally {
            downloads.merge(node, -1, Integer::sum);
        }
    }

    /** A replica that is removed or cut off meanwhile would wait for the whole timeout. One that encodes may stall. */
    static void requireLeader(Target replica) {
        GroupStatus status =
                replica.node().get("groups/" + replica.group(), GroupStatus.class, RemoteCommand.STATUS_TIMEOUT);
        ReplicaRole role = status.replicaRole();
        if (role != ReplicaRole.STALLED && (status.leader() == null || role == ReplicaRole.LEARNER)) {
            throw CommandException.problem(
                    "no_leader", replica.node().url() + ": the replica was removed, or has lost its leader.");
        }
    }

    private synchronized void refresh(Survey outdated) {
        if (survey.equals(outdated)) {
            survey = survey(nodes, groups);
        }
    }

    private CommandException failed(String group, List<CommandException> failures) {
        if (failures.isEmpty()) {
            return CommandException.problem(
                    "unavailable",
                    "None of the listed nodes has a healthy replica of " + group + "." + failures()
                            + " List all nodes in --url or add --discover, and check them with murmuration explain.");
        }
        CommandException all = RemoteCommand.combined(failures);
        return all.withMessage("Group " + group + " could not be backed up. " + all.getMessage());
    }
}
