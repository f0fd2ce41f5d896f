package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration verify} command. */
@Command(
        name = "verify",
        description = "Compares a hash of every member's whole state at one index,"
                + " and checks indices against their rows."
                + " Exits with 1 if a member differs or does not answer. For each group, the"
                + " default timeout is 5m, and 1m more for each million entities or 250 MB.")
public final class VerifyCommand extends RemoteCommand {
    /** Rows are not counted, so this many bytes stand for an entity. */
    private static final int BYTES_PER_ENTITY = 250;

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "Verify all groups of a sharded service; list its nodes in --url, or add --discover.")
    private @Nullable String service;

    private long entities;

    @Override
    protected Duration defaultTimeout() {
        return timeoutFor(entities);
    }

    /** Each member reads and decodes every entity. A node accepts a timeout of up to a day. */
    static Duration timeoutFor(long entities) {
        return Duration.ofMinutes(Math.min(Duration.ofDays(1).toMinutes(), 5 + entities / 1_000_000));
    }

    @Override
    public Integer call() {
        if (service != null && group().isPresent()) {
            throw CommandException.unusable("Pass either --service or --group.");
        } else if (service != null && !isGroupName(service)) {
            throw CommandException.unusable("The service name \"" + service
                    + "\" is invalid; a name has 1 to 48 letters, digits, hyphens and underscores.");
        }
        List<NodeClient> nodes = connection.open();
        ObjectNode result = service == null ? verify(locate(nodes)) : verifyService(nodes, service);
        output.document(result);
        return result.path("consistent").asBoolean() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    /** Verifies one group at a time, to bound the load, and continues after one that fails. */
    private ObjectNode verifyService(List<NodeClient> nodes, String name) {
        List<String> groups = firstAnswer(nodes, node -> groupsOf(node, name));
        ObjectNode all = Output.object().put("service", name);
        ArrayNode results = all.putArray("groups");
        List<String> failed = new ArrayList<>();
        for (String group : groups) {
            continueWith(group);
            ObjectNode result;
            try {
                result = verify(locate(nodes));
            } catch (CommandException failure) {
                if (isFinal(failure)) {
                    throw failure;
                }
                String why = failure.getMessage()
                        + (failure.code().equals("unknown_group")
                                ? " List all nodes in --url, or add --discover."
                                : "");
                output.line("Group %s is not verified. %s", group, why);
                result = Output.object()
                        .put("group", group)
                        .put("consistent", false)
                        .put("why", why);
            }
            output.line("");
            results.add(result);
            if (!result.path("consistent").asBoolean()) {
                failed.add(group);
            }
        }
        output.line(
                "Service %s: %d of %d groups are consistent.%s",
                name,
                groups.size() - failed.size(),
                groups.size(),
                failed.isEmpty() ? "" : " See above for " + String.join(", ", failed) + ".");
        return all.put("consistent", failed.isEmpty());
    }

    private List<String> groupsOf(NodeClient node, String name) {
        List<String> groups = new ArrayList<>(
                node.get("services/" + name, statusTimeout()).path("shards").findValuesAsText("group"));
        if (groups.isEmpty() || !groups.stream().allMatch(RemoteCommand::isGroupName)) {
            throw node.notAdminApi("unexpected JSON");
        }
        groups.add(name + "-placement");
        return groups;
    }

    private ObjectNode verify(Target target) {
        JsonNode table = target.status().path("entities");
        entities = Math.max(table.path("count").asLong(), table.path("bytes").asLong() / BYTES_PER_ENTITY);
        ObjectNode result = run(target.node(), target.path("verify"), Output.object());
        List<String> differing =
                result.path("differing").valueStream().map(JsonNode::asText).toList();
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "RESULT", "HASH")));
        result.path("hashes")
                .forEachEntry((node, hash) ->
                        rows.add(List.of(node, differing.contains(node) ? "DIFFERS" : "ok", hash.asText())));
        result.path("unanswered")
                .forEachEntry((node, why) -> rows.add(List.of(node, isBadIndex(why) ? "BAD INDEX" : "NO ANSWER", "-")));
        output.table(rows);
        result.path("unanswered").forEachEntry((node, why) -> output.line("%s: %s", node, why.asText()));
        output.line(
                "Group %s at index %d: %s",
                target.group(), result.path("index").asLong(), verdict(result, target.group()));
        return result;
    }

    private static String verdict(ObjectNode result, String group) {
        JsonNode differing = result.path("differing");
        if (result.path("consistent").asBoolean()) {
            return "all members have the same state.";
        } else if (differing.isEmpty()
                && result.path("unanswered").valueStream().anyMatch(VerifyCommand::isBadIndex)) {
            return "an index does not match its rows. If only some members report that, reseed them.";
        } else if (differing.isEmpty()) {
            return "not verified, because not all members answered.";
        } else if (differing.size() == result.path("hashes").size()) {
            return "the states of " + names(differing) + " differ, and none has a majority.";
        }
        return "the state of " + names(differing) + " differs from the majority's. Fix the cause, then run"
                + " \"murmuration reseed --group " + group
                + "\" with the URL of each node that differs. During a migration, finish"
                + " the upgrade and verify again instead.";
    }

    private static boolean isBadIndex(JsonNode why) {
        return why.asText().startsWith(Refusals.INDEX_MISMATCH);
    }
}
