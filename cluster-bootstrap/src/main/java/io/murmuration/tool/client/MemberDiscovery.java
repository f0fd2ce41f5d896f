package io.murmuration.tool.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The listed nodes, followed by the other members that they name. */
public final class MemberDiscovery {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(.*\\.)?localhost\\.?|127(\\.[0-9]+){3}|0\\.0\\.0\\.0|\\[[0:]+1?]");

    /** Stands for the name of a listed node that has not answered. */
    private static final String UNNAMED = "";

    private final Map<NodeClient, String> names = new LinkedHashMap<>();
    private final Map<NodeClient, ObjectNode> answers = new LinkedHashMap<>();

    /** Asks each listed node, and fails only if none answers. */
    public MemberDiscovery(List<NodeClient> listed) {
        List<CommandException> failures = new ArrayList<>();
        for (NodeClient node : listed) {
            try {
                ObjectNode answer = ask(node);
                answers.put(node, answer);
                names.put(node, answer.path("node").asText());
            } catch (CommandException failure) {
                failures.add(failure);
                names.put(node, UNNAMED);
            }
        }
        if (answers.isEmpty()) {
            throw RemoteCommand.combined(failures);
        }
        // One node may know a URL that another lacks.
        addOthers(true);
        addOthers(false);
    }

    /** Returns the node and all others, or fails as {@link #all} does. */
    public static List<NodeClient> from(NodeClient first) {
        return new MemberDiscovery(List.of(first)).all();
    }

    /** Fails if the list may be incomplete, so that no command judges only a part. */
    List<NodeClient> all() {
        Optional<String> gap = gap();
        if (gap.isPresent()) {
            throw new CommandException(
                    ExitCodes.PROBLEM,
                    "placement_unavailable",
                    "Not all nodes can be found, so list them in --url, without --discover. " + gap.get());
        }
        return List.copyOf(names.keySet());
    }

    /** For a report, which is needed most during an outage: the nodes that cannot be named appear as one more. */
    public List<NodeClient> known() {
        List<NodeClient> nodes = new ArrayList<>(names.keySet());
        gap().ifPresent(why -> nodes.add(nodes.get(0)
                .unreachableMember("others", "not all nodes can be found. " + why.replaceFirst("\\.$", ""))));
        return nodes;
    }

    /** Leaves out the nodes that neither have a replica of the group nor should have one, unless no node has one. */
    public List<NodeClient> membersOf(String group) {
        Set<String> members = new HashSet<>();
        names.forEach((node, name) -> status(node, group).ifPresent(status -> {
            members.addAll(List.of(name, UNNAMED));
            for (String field : List.of("members", "outgoing", "learners")) {
                status.path(field).forEach(member -> members.add(member.asText()));
            }
        }));
        return members.isEmpty()
                ? known()
                : names.keySet().stream()
                        .filter(node -> members.contains(names.get(node)))
                        .toList();
    }

    private static Optional<ObjectNode> status(NodeClient node, String group) {
        try {
            return Optional.of(node.get("groups/" + group, RemoteCommand.STATUS_TIMEOUT));
        } catch (CommandException absentOrDown) {
            return Optional.empty();
        }
    }

    private Optional<String> gap() {
        List<String> reasons = answers.values().stream()
                .filter(answer -> answer.path("why").isTextual())
                .map(answer -> answer.path("why").asText())
                .toList();
        return reasons.size() == answers.size() ? Optional.of(reasons.get(0)) : Optional.empty();
    }

    private static ObjectNode ask(NodeClient node) {
        try {
            ObjectNode answer = node.get("nodes", RemoteCommand.STATUS_TIMEOUT);
            if (!answer.path("others").isArray()) {
                throw node.notAdminApi("unexpected JSON");
            }
            return answer;
        } catch (CommandException failure) {
            if (!failure.code().equals("unreachable")) {
                throw failure;
            }
            throw new CommandException(
                    failure.exitCode(),
                    failure.code(),
                    failure.getMessage() + " Finding the members needs a running node of 0.3.0 or later in --url.");
        }
    }

    private void addOthers(boolean withUrl) {
        answers.forEach((source, answer) -> answer.path("others").forEach(other -> {
            String name = other.path("node").asText();
            if (other.path("url").isTextual() == withUrl && !names.containsValue(name)) {
                NodeClient found = client(source, other);
                NodeClient client = names.keySet().stream()
                        .filter(listed -> UNNAMED.equals(names.get(listed))
                                && listed.url().equals(found.url()))
                        .findFirst()
                        .orElse(found);
                names.put(client, name);
            }
        }));
    }

    private static NodeClient client(NodeClient source, JsonNode other) {
        String name = other.path("node").asText();
        if (!other.path("url").isTextual()) {
            return source.unreachableMember(
                    name, source.url() + " does not know this member's URL; it is down, cut off, or has no admin API");
        }
        URI given = URI.create(source.url());
        String announced = other.path("url").asText();
        // The credentials must reach neither a weaker connection nor some process on the operator's own machine.
        return parse(announced)
                .filter(url -> url.getScheme().equals(given.getScheme()) && (!isLoopback(url) || isLoopback(given)))
                .map(url -> source.member(name, url))
                .orElseGet(() -> source.unreachableMember(
                        name,
                        "it announces " + announced + ", which cannot be used beside " + given
                                + "; list the nodes in --url"));
    }

    private static Optional<URI> parse(String announced) {
        try {
            return Optional.of(Connection.parse(announced));
        } catch (CommandException malformed) {
            return Optional.empty();
        }
    }

    private static boolean isLoopback(URI url) {
        return LOOPBACK.matcher(url.getHost()).matches();
    }
}
