package io.murmuration.tool.client;

import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeList;
import io.murmuration.tool.cli.CommandException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The listed nodes, followed by the other members that they name. */
public final class MemberDiscovery {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(.*\\.)?localhost\\.?|127(\\.[0-9]+){3}|0\\.0\\.0\\.0|\\[[0:]+1?]");

    /** Stands for the name of a listed node that has not answered. */
    private static final String UNNAMED = "";

    private final Map<NodeClient, String> names = new LinkedHashMap<>();
    private final Map<NodeClient, NodeList> answers = new LinkedHashMap<>();

    /** Asks each listed node, and fails only if none answers. */
    public MemberDiscovery(List<NodeClient> listed) {
        List<CommandException> failures = new ArrayList<>();
        for (NodeClient node : listed) {
            try {
                NodeList answer = ask(node);
                answers.put(node, answer);
                names.put(node, answer.node());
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

    /** Fails if the list may be incomplete, so that no command judges only a part. */
    public List<NodeClient> all() {
        Optional<String> gap = gap();
        if (gap.isPresent()) {
            throw CommandException.problem(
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
            Stream.of(status.members(), status.outgoing(), status.learners()).forEach(members::addAll);
        }));
        return members.isEmpty()
                ? known()
                : names.keySet().stream()
                        .filter(node -> members.contains(names.get(node)))
                        .toList();
    }

    private static Optional<GroupStatus> status(NodeClient node, String group) {
        try {
            return Optional.of(node.get("groups/" + group, GroupStatus.class, RemoteCommand.STATUS_TIMEOUT));
        } catch (CommandException absentOrDown) {
            return Optional.empty();
        }
    }

    private Optional<String> gap() {
        List<String> reasons = answers.values().stream()
                .flatMap(answer -> Stream.ofNullable(answer.why()))
                .toList();
        return reasons.size() == answers.size() ? Optional.of(reasons.get(0)) : Optional.empty();
    }

    private static NodeList ask(NodeClient node) {
        try {
            return node.get("nodes", NodeList.class, RemoteCommand.STATUS_TIMEOUT);
        } catch (CommandException failure) {
            if (!failure.code().equals("unreachable")) {
                throw failure;
            }
            throw failure.withMessage(failure.getMessage() + " Finding the members needs a running node in --url.");
        }
    }

    private void addOthers(boolean withUrl) {
        answers.forEach((source, answer) -> answer.others().forEach(other -> {
            String name = other.node();
            if ((other.url() != null) == withUrl && !names.containsValue(name)) {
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

    private static NodeClient client(NodeClient source, NodeList.Other other) {
        String name = other.node();
        if (other.url() == null) {
            return source.unreachableMember(
                    name, source.url() + " does not know this member's URL; it is down, cut off, or has no admin API");
        }
        URI given = URI.create(source.url());
        String announced = other.url();
        try {
            URI url = Connection.parse(announced);
            // The credentials must reach neither a weaker connection nor some process on the operator's own machine.
            if (url.getScheme().equals(given.getScheme()) && (!isLoopback(url) || isLoopback(given))) {
                return source.member(name, url);
            }
        } catch (CommandException malformed) {
            // Reported like any other URL that cannot be used.
        }
        return source.unreachableMember(
                name,
                "it announces " + announced + ", which cannot be used beside " + given + "; list the nodes in --url");
    }

    private static boolean isLoopback(URI url) {
        return LOOPBACK.matcher(url.getHost()).matches();
    }
}
