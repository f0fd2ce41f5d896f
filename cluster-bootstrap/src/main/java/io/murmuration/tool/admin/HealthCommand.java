package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Problem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ReplicaHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Collects a report from each node, once or until all are healthy. */
abstract class HealthCommand<G extends ReplicaHealth> extends ServiceCommand {
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Pattern SHARD_NUMBER = Pattern.compile("(?<=-)[0-9]{1,5}(?=-of-)");

    @Option(names = "--wait", description = "Wait until all is healthy, by default for up to 5m.")
    private boolean wait;

    private final Class<G> type;

    HealthCommand(Class<G> type) {
        this.type = type;
    }

    /** Prints the groups of all nodes as text. */
    abstract void print(List<G> groups);

    /** A sentence on each problem of a group, or none. */
    abstract Stream<String> problems(G group);

    /** How many of those problems do not affect the exit code. */
    long onlyPrinted(G group) {
        return 0;
    }

    @Override
    protected final Duration defaultTimeout() {
        return wait ? Duration.ofMinutes(5) : STATUS_TIMEOUT;
    }

    @Override
    public final Integer call() {
        checkService(service);
        while (true) {
            List<NodeClient> nodes = awaitNodes();
            Round round = new Round();
            nodes.forEach(round::ask);
            List<G> groups = round.groups.stream()
                    .sorted(Comparator.comparing(group -> sortKey(group.group())))
                    .toList();
            List<String> conflicts = GroupIds.conflicts(groups);
            boolean healthy = conflicts.isEmpty() && round.healthy;
            List<String> problems = round.problems;
            problems.addAll(0, conflicts);
            // A node that has just started may have named the members before it knew them all.
            if (healthy && connection.discovers() && awaitNodes().size() > nodes.size()) {
                continue;
            }
            if (healthy
                    || !wait
                    || !awaitRetry(RETRY, problems.isEmpty() ? "a node is not healthy." : problems.get(0))) {
                if (round.failures.size() == nodes.size()) {
                    throw combined(round.failures);
                }
                print(groups);
                problems.forEach(problem -> output.line("%s", problem));
                hintAtOtherMembers(nodes, groups);
                ObjectNode json = Output.object().put("healthy", healthy);
                conflicts.forEach(json.putArray("conflicts")::add);
                output.document(json.set("nodes", round.documents));
                long onlyPrinted = groups.stream().mapToLong(this::onlyPrinted).sum();
                // Scripts gate a rolling restart on --wait, which a failing effect must not stop.
                return healthy && (wait || problems.size() == onlyPrinted) ? ExitCodes.FINE : ExitCodes.PROBLEM;
            }
        }
    }

    /** Pads the number of a shard, so that shard 2 comes before shard 10. */
    private static String sortKey(String group) {
        return SHARD_NUMBER
                .matcher(group)
                .replaceAll(number -> "0".repeat(5 - number.group().length()) + number.group());
    }

    /** With {@code --wait}, the node that names the others may be restarting. */
    private List<NodeClient> awaitNodes() {
        while (true) {
            try {
                return connection.discovers() ? discover() : connection.listed();
            } catch (CommandException failure) {
                if (isFinal(failure) || !wait || !awaitRetry(RETRY, failure.getMessage())) {
                    throw failure;
                }
            }
        }
    }

    private List<NodeClient> discover() {
        MemberDiscovery discovery = new MemberDiscovery(connection.listed());
        return group().map(discovery::membersOf).orElseGet(discovery::known);
    }

    /** The verdict on one URL is about that node, because scripts rely on it. A person may have wanted all. */
    private void hintAtOtherMembers(List<NodeClient> nodes, List<G> groups) {
        boolean hasOthers = groups.stream()
                .anyMatch(group ->
                        group instanceof GroupStatus own && own.members().size() > 1);
        if (nodes.size() == 1 && hasOthers && !wait && !connection.discovers()) {
            output.hint("This is only " + groups.get(0).node() + ". Add --discover for all members.");
        }
    }

    /** Keeps a service's groups, and the problems of the whole node. Unlike the placement, names need no quorum. */
    private Response<NodeHealth<G>> ofService(NodeClient node, Response<NodeHealth<G>> report, String name) {
        NodeHealth<G> all = report.value();
        if (all.services() == null || !all.services().contains(name)) {
            throw CommandException.unknown("unknown_service", all.node() + " does not run the service " + name + ".");
        }
        boolean healthy = all.why() == null && !Boolean.TRUE.equals(all.chainExpired());
        for (int i = all.groups().size() - 1; i >= 0; i--) {
            if (all.groups().get(i).group().matches(name + "-([0-9]+-of-[0-9]+" + Partitions.SUFFIX + "|placement)")) {
                healthy &= all.groups().get(i).healthy();
            } else {
                report.json().withArrayProperty("groups").remove(i);
            }
        }
        return node.read(report.json().put("healthy", healthy), NodeHealth.class, type);
    }

    /** The answers to one request to each node. */
    private final class Round {
        private final ArrayNode documents = Output.object().arrayNode();
        private final List<G> groups = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private final List<CommandException> failures = new ArrayList<>();
        private boolean healthy = true;

        void ask(NodeClient node) {
            ObjectNode json = documents.addObject().put("url", node.url());
            try {
                var report = report(node, type, wait ? statusTimeout() : timeout());
                report = service == null ? report : ofService(node, report, service);
                json.setAll(report.json());
                add(report.value());
            } catch (CommandException failure) {
                if (isFinal(failure)) {
                    throw failure;
                }
                healthy = false;
                failures.add(failure);
                problems.add(String.valueOf(failure.getMessage()));
                json.put("healthy", false).put("error", failure.getMessage()).put("code", failure.code());
            }
        }

        private void add(NodeHealth<G> report) {
            healthy &= report.healthy();
            groups.addAll(report.groups());
            Stream.concat(Stream.ofNullable(report.why()), sentences(report.findings()))
                    .forEach(why -> problems.add(report.node() + ": " + why));
            report.groups().forEach(group -> problems(group).forEach(why -> problems.add(label(group) + ": " + why)));
        }
    }

    /** Words the findings of a group or a node. */
    static Stream<String> sentences(@Nullable List<Problem> findings) {
        return findings == null ? Stream.empty() : findings.stream().map(each -> each.kind() + ": " + each.sentence());
    }

    static String label(ReplicaHealth replica) {
        return replica.group() + "/" + replica.node();
    }
}
