package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Finding;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Collects a report from each node, once or until all are healthy. */
abstract class HealthCommand extends RemoteCommand {
    private static final Duration RETRY = Duration.ofMillis(250);

    @Option(names = "--wait", description = "Wait until all is healthy, by default for up to 5m.")
    private boolean wait;

    /** Fetches one node's report; see {@link #report}. */
    abstract ObjectNode fetch(NodeClient node, Duration limit);

    /** Prints the groups of all nodes as text. */
    abstract void print(List<JsonNode> groups);

    /** A sentence on each problem of a group, or none. */
    abstract Stream<String> problems(JsonNode group);

    @Override
    protected final Duration defaultTimeout() {
        return wait ? Duration.ofMinutes(5) : STATUS_TIMEOUT;
    }

    @Override
    public final Integer call() {
        while (true) {
            List<NodeClient> nodes = awaitNodes();
            List<CommandException> failures = new ArrayList<>();
            List<ObjectNode> reports =
                    nodes.stream().map(node -> reportOrError(node, failures)).toList();
            List<String> conflicts = GroupIds.conflicts(groups(reports));
            boolean healthy = conflicts.isEmpty()
                    && reports.stream()
                            .allMatch(report -> report.path("healthy").asBoolean());
            List<String> problems = Stream.concat(
                            conflicts.stream(), reports.stream().flatMap(this::allProblems))
                    .toList();
            // A node that has just started may have named the members before it knew them all.
            if (healthy && connection.discovers() && awaitNodes().size() > nodes.size()) {
                continue;
            }
            if (healthy || !wait || elapsed().plus(RETRY).compareTo(timeout()) >= 0) {
                if (failures.size() == nodes.size()) {
                    throw combined(failures);
                }
                print(groups(reports));
                problems.forEach(problem -> output.line("%s", problem));
                document(reports, conflicts, healthy);
                // Scripts gate a rolling restart on --wait, which a failing effect must not stop.
                return healthy && (wait || problems.size() == starvationFindings(reports))
                        ? ExitCodes.FINE
                        : ExitCodes.PROBLEM;
            }
            progress("Waiting: " + problems.stream().findFirst().orElse("a node is not healthy."));
            pause(RETRY);
        }
    }

    /** They are only printed, because a busy machine must not fail a script while its groups work. */
    private static long starvationFindings(List<ObjectNode> reports) {
        return groups(reports).stream()
                .flatMap(group -> group.path("findings").findValuesAsText("kind").stream())
                .filter(Finding.Kind.CPU_STARVED.name()::equals)
                .count();
    }

    /** With {@code --wait}, the node that names the others may be restarting. */
    private List<NodeClient> awaitNodes() {
        while (true) {
            try {
                return connection.discovers() ? discover() : connection.listed();
            } catch (CommandException failure) {
                if (isFinal(failure) || !wait || elapsed().plus(RETRY).compareTo(timeout()) >= 0) {
                    throw failure;
                }
                progress("Waiting: " + failure.getMessage());
                pause(RETRY);
            }
        }
    }

    private List<NodeClient> discover() {
        MemberDiscovery discovery = new MemberDiscovery(connection.listed());
        return group().map(discovery::membersOf).orElseGet(discovery::known);
    }

    /** The verdict on one URL is about that node, because scripts rely on it. A person may have wanted all. */
    private void hintAtOtherMembers(List<ObjectNode> reports) {
        boolean alone = reports.get(0)
                .path("groups")
                .valueStream()
                .allMatch(group -> group.path("members").size() < 2);
        if (reports.size() == 1 && !alone && !wait && !connection.discovers()) {
            output.hint("This is only " + reports.get(0).path("node").asText() + ". Add --discover for all members.");
        }
    }

    private ObjectNode reportOrError(NodeClient node, List<CommandException> failures) {
        ObjectNode json = Output.object().put("url", node.url());
        try {
            return json.setAll(fetch(node, wait ? statusTimeout() : timeout()));
        } catch (CommandException failure) {
            if (isFinal(failure)) {
                throw failure;
            }
            failures.add(failure);
            return json.put("healthy", false).put("error", failure.getMessage()).put("code", failure.code());
        }
    }

    private static List<JsonNode> groups(List<ObjectNode> reports) {
        return reports.stream()
                .flatMap(report -> report.path("groups").valueStream())
                .sorted(Comparator.comparing(group -> group.path("group").asText()))
                .toList();
    }

    private void document(List<ObjectNode> reports, List<String> conflicts, boolean healthy) {
        hintAtOtherMembers(reports);
        ObjectNode json = Output.object().put("healthy", healthy);
        conflicts.forEach(json.putArray("conflicts")::add);
        json.putArray("nodes").addAll(reports);
        output.document(json);
    }

    private Stream<String> allProblems(ObjectNode report) {
        if (report.has("error")) {
            return Stream.of(report.path("error").asText());
        }
        Stream<String> own = Stream.concat(Stream.ofNullable(report.path("why").textValue()), findings(report))
                .map(why -> report.path("node").asText() + ": " + why);
        return Stream.concat(
                own,
                report.path("groups")
                        .valueStream()
                        .flatMap(group -> problems(group).map(problem -> label(group) + ": " + problem)));
    }

    /** The findings of a group or a node. */
    static Stream<String> findings(JsonNode subject) {
        return subject.path("findings")
                .valueStream()
                .map(finding -> finding.path("kind").asText() + ": "
                        + finding.path("sentence").asText());
    }

    static String label(JsonNode group) {
        return group.path("group").asText() + "/" + group.path("node").asText();
    }
}
