package io.murmuration.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Asks one node for the management URLs of the others, for {@code --discover}. */
final class MemberDiscovery {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[[0:]+1]");

    private MemberDiscovery() {}

    /** Returns the node and all others. Fails if it cannot name them all, so that no command judges only a part. */
    static List<NodeClient> from(NodeClient first) {
        ObjectNode answer = ask(first);
        if (!answer.path("others").isArray()) {
            throw first.notAdminApi("unexpected JSON");
        } else if (answer.path("why").isTextual()) {
            throw new CommandException(
                    ExitCodes.PROBLEM,
                    "placement_unavailable",
                    first.url() + " cannot name all nodes, so list them in --url, without --discover. "
                            + answer.path("why").asText());
        }
        List<NodeClient> nodes = new ArrayList<>(List.of(first));
        for (JsonNode other : answer.path("others")) {
            nodes.add(client(first, other));
        }
        return nodes;
    }

    private static ObjectNode ask(NodeClient node) {
        try {
            return node.get("nodes", RemoteCommand.STATUS_TIMEOUT);
        } catch (CommandException failure) {
            if (!failure.code().equals("unreachable")) {
                throw failure;
            }
            throw new CommandException(
                    failure.exitCode(),
                    failure.code(),
                    failure.getMessage() + " --discover needs a running node of 0.3.0 or later in --url.");
        }
    }

    private static NodeClient client(NodeClient first, JsonNode other) {
        String name = other.path("node").asText();
        if (!other.path("url").isTextual()) {
            return first.unreachableMember(
                    name, first.url() + " does not know this member's URL; it is down, cut off, or has no admin API");
        }
        URI given = URI.create(first.url());
        URI url = Connection.parse(other.path("url").asText());
        // The credentials must reach neither a weaker connection nor some process on the operator's own machine.
        if (!url.getScheme().equals(given.getScheme()) || (isLoopback(url) && !isLoopback(given))) {
            return first.unreachableMember(
                    name,
                    "it announces " + url + ", which cannot be used beside " + given + "; list the nodes in --url,"
                            + " without --discover");
        }
        return first.at(url);
    }

    private static boolean isLoopback(URI url) {
        return LOOPBACK.matcher(url.getHost()).matches();
    }
}
